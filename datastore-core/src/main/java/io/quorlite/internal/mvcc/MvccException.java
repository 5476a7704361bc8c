package io.quorlite.internal.mvcc;

/**
 * Thrown if the key space rejects a request; nothing has changed. The kinds correspond to etcd's errors; the etcd API
 * layer maps them to etcd's messages.
 *
 * <p>It has no stack trace, because it is a normal result that every replica computes.
 */
public final class MvccException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Kind {
        /**
         * The requested revision is below the compacted revision, or a compaction was requested for a revision that is
         * already compacted.
         */
        COMPACTED,
        /** The requested revision is above the current revision. */
        FUTURE_REVISION,
        /** A put has {@code ignore_value} or {@code ignore_lease}, but the key does not exist. */
        KEY_NOT_FOUND,
        LEASE_NOT_FOUND,
        LEASE_EXISTS
    }

    private final Kind kind;

    public MvccException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
