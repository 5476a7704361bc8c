package io.quorlite.faults.history;

/** The outcome of a call, in Jepsen's terms. */
public enum CallOutcome {
    /** The call took effect, and its response is known. */
    OK,
    /** The call definitely had no effect. */
    FAIL,
    /** The outcome is unknown: the call may have taken effect, or may take effect later or never. */
    INFO
}
