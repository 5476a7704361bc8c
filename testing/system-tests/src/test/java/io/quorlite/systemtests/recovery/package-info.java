/** The ways to recover a cluster, run as an operator runs them. */
@NullMarked
package io.quorlite.systemtests.recovery;

import org.jspecify.annotations.NullMarked;
