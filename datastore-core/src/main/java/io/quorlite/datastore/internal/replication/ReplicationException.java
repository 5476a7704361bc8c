package io.quorlite.datastore.internal.replication;

/** Signals that the replicated log rejected an operation or cannot know its outcome. Has no stack trace. */
public final class ReplicationException extends Exception {
    private static final long serialVersionUID = 1;

    /** The reasons for which a replication operation can fail. */
    public enum Kind {
        /** No leader is known, or it cannot be reached. */
        NO_LEADER,
        /** The member that was contacted is not the leader, or not in the expected term. */
        NOT_LEADER,
        /** The leader changed while the call was in progress. */
        LEADER_CHANGED,
        /** The operation was rejected because a queue or a limit on in-flight requests is full. */
        OVERLOADED,
        /** The operation timed out before it got a response. */
        TIMEOUT,
        /** The entry is larger than {@link Replication#entryBytesMax()}. */
        TOO_LARGE,
        /** The membership change is not allowed in the cluster's current state. */
        MEMBERSHIP,
        /** This member is stopping or was stopped by an error. */
        STOPPED
    }

    private final Kind kind;

    public ReplicationException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
