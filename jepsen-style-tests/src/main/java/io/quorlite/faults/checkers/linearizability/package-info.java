/**
 * Per-key linearizability checking: a search for an order of calls that a sequential model allows. It does not use
 * revisions.
 */
@NullMarked
package io.quorlite.faults.checkers.linearizability;

import org.jspecify.annotations.NullMarked;
