/**
 * Mutation testing of the harness. Each mutant is one small bug that a Java agent injects into the server's classes at
 * startup. The server has no support for mutants, and no release contains them. A harness that misses a mutant would
 * also miss the real bug.
 */
@NullMarked
package io.quorlite.faults.mutants;

import org.jspecify.annotations.NullMarked;
