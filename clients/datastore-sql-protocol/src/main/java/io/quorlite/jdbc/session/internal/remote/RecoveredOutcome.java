package io.quorlite.jdbc.session.internal.remote;

/** The outcome of a call whose response was lost, as far as a {@link SqlTransport} can tell. */
public sealed interface RecoveredOutcome {
    /** The call may have committed, or may still commit. */
    record Unknown() implements RecoveredOutcome {}

    /** The call has committed nothing, and never will. */
    record NotCommitted() implements RecoveredOutcome {}

    /** A statement of the call has committed a transaction, and returned neither rows nor an error. */
    record Committed(long changes, long lastRowid) implements RecoveredOutcome {}
}
