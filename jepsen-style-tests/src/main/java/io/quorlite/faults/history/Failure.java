package io.quorlite.faults.history;

/** The reason why a call did not succeed. Immutable. */
public record Failure(Kind kind, String message) {
    /** The errors that checkers distinguish. */
    public enum Kind {
        /** The requested revision has been compacted. */
        COMPACTED,
        /** The requested revision does not exist yet. */
        FUTURE_REVISION,
        LEASE_NOT_FOUND,
        LEASE_EXISTS,
        /** The call was rejected and had no effect, for a reason that has no constant of its own. */
        REFUSED,
        /** The call timed out or the connection broke, so the outcome is unknown. */
        NO_ANSWER
    }
}
