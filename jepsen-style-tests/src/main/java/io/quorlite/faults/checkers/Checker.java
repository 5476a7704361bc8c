package io.quorlite.faults.checkers;

import io.quorlite.faults.history.History;

/**
 * A check of one guarantee of the store, based only on a recorded history. Implementations keep no state between calls.
 */
public interface Checker {
    /** Returns a short name for reports, such as {@code revisions} or {@code watch-rules}. */
    String name();

    Verdict check(History history);
}
