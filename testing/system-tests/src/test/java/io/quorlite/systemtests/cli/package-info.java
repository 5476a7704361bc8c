/** Tests of the command line's contract with scripts and terminals. */
@NullMarked
package io.quorlite.systemtests.cli;

import org.jspecify.annotations.NullMarked;
