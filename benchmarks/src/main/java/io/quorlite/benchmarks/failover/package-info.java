/** A benchmark of how long clients cannot write after the leader fails. */
@NullMarked
package io.quorlite.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
