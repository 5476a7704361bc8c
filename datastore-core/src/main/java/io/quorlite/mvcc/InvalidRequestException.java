package io.quorlite.mvcc;

/**
 * Thrown if a request is malformed, regardless of the store's content. The kinds correspond to etcd's errors; the etcd
 * API layer maps them to etcd's messages.
 *
 * <p>It has no stack trace, because it is a normal result of validation.
 */
public final class InvalidRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Kind {
        EMPTY_KEY,
        /** The transaction has too many operations, including those of nested transactions. */
        TOO_MANY_OPERATIONS,
        /** One transaction puts a key twice, or both puts and deletes it. */
        DUPLICATE_KEY,
        /** A put has both a value and {@code ignore_value}. */
        VALUE_PROVIDED,
        /** A put has both a lease and {@code ignore_lease}. */
        LEASE_PROVIDED,
        /** The sort order or sort target is unknown. Only requests through the etcd API can cause this. */
        INVALID_SORT,
        /**
         * An operation in a transaction is empty: it is neither a range, put, delete nor nested transaction. etcd
         * reports this as "key not found". Only requests through the etcd API can cause this.
         */
        KEY_NOT_FOUND
    }

    private final Kind kind;

    public InvalidRequestException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
