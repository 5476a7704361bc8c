/** The execution of runs: cluster setup, load, faults, final reads and checking. */
@NullMarked
package io.quorlite.faults.run;

import org.jspecify.annotations.NullMarked;
