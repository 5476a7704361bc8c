/** Checkers of one invariant each that need no search: totals, sets, locks, hashes and logs. */
@NullMarked
package io.quorlite.faults.checkers.workloads;

import org.jspecify.annotations.NullMarked;
