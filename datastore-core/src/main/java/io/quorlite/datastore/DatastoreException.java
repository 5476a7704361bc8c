package io.quorlite.datastore;

/**
 * Reports that an operation failed or that its outcome is unknown. If {@link Kind#isOutcomeUnknown()} is true for its
 * kind, the operation may have been applied or may still be applied. Otherwise the operation had no effect and is safe
 * to retry.
 */
public final class DatastoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reasons for which an operation can fail. */
    public enum Kind {
        /** The requested revision has been compacted. */
        COMPACTED,
        /** The requested revision is higher than the current revision. */
        FUTURE_REVISION,
        /** The operation needs a key or an SQL database that does not exist. */
        KEY_NOT_FOUND,
        /** The lease does not exist. */
        LEASE_NOT_FOUND,
        /** A lease with the requested id already exists. */
        LEASE_EXISTS,
        /** The requested TTL exceeds the maximum. */
        LEASE_TTL_TOO_LARGE,
        /** The key is empty. */
        EMPTY_KEY,
        /** The transaction modifies the same key more than once. */
        DUPLICATE_KEY,
        /** The transaction has too many compares or operations. */
        TOO_MANY_OPERATIONS,
        /** The request, or its result, exceeds a size limit. */
        REQUEST_TOO_LARGE,
        /** The put request contains a value although it sets {@code ignoreValue}. */
        VALUE_PROVIDED,
        /** The put request contains a lease although it sets {@code ignoreLease}. */
        LEASE_PROVIDED,
        /** The range request's sort option is invalid. */
        INVALID_SORT,
        /** A quota or the disk is full. Only operations that free space are accepted. */
        NO_SPACE,
        /** Too many operations are in progress. Retry later. */
        OVERLOADED,
        /** There is no leader. Nothing was proposed. */
        NO_LEADER,
        /** The leader changed, and the operation was definitely not applied. */
        LEADER_CHANGED,
        /** A read timed out. */
        TIMEOUT,
        /** A write timed out or its result was lost. The write may have been applied, or may still be. */
        OUTCOME_UNKNOWN,
        /** This member is a learner and does not serve the operation. */
        LEARNER,
        /** The cluster's current membership or version does not allow the operation. */
        MEMBERSHIP,
        /** The store is closed or was stopped by an error. */
        STOPPED,
        /**
         * Either this member's data failed a checksum, and the member is out of service until it has a peer's snapshot;
         * or the {@code CORRUPT} alarm is raised, which blocks all changes.
         */
        CORRUPT;

        /** Returns whether an operation that failed with this kind may nevertheless take effect. */
        public boolean isOutcomeUnknown() {
            return this == OUTCOME_UNKNOWN;
        }
    }

    private final Kind kind;
    private final boolean elsewhere;
    private final boolean resultTooLarge;
    private final boolean prefixQuota;

    public DatastoreException(Kind kind, String message) {
        this(kind, message, false, false, false);
    }

    private DatastoreException(
            Kind kind, String message, boolean elsewhere, boolean resultTooLarge, boolean prefixQuota) {
        super(message, null, false, false);
        this.kind = kind;
        this.elsewhere = elsewhere;
        this.resultTooLarge = resultTooLarge;
        this.prefixQuota = prefixQuota;
    }

    /** Creates an error that affects only this member, so the client should retry on another member. */
    public static DatastoreException retryOnAnotherMember(Kind kind, String message) {
        return new DatastoreException(kind, message, true, false, false);
    }

    /** Creates an error for which {@link #isResultTooLarge} is true. */
    public static DatastoreException resultTooLarge(Kind kind, String message) {
        return new DatastoreException(kind, message, false, true, false);
    }

    /** Creates an error for which {@link #isPrefixQuota} is true. */
    public static DatastoreException prefixQuota(Kind kind, String message) {
        return new DatastoreException(kind, message, false, false, true);
    }

    /**
     * Returns whether the quota of a key prefix rejected the write. The kind is then {@link Kind#NO_SPACE} if the
     * quota's limit on bytes or keys was reached, and {@link Kind#OVERLOADED} if its limit on writes per second was
     * reached. Writes to other prefixes are not affected.
     */
    public boolean isPrefixQuota() {
        return prefixQuota;
    }

    /**
     * Returns whether the request's result did not fit in the member's memory. With {@link Kind#OUTCOME_UNKNOWN} the
     * write was committed and only its result is lost; with any other kind nothing has changed.
     */
    public boolean isResultTooLarge() {
        return resultTooLarge;
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Returns whether the error is temporary and specific to this member, so that another member can serve the request.
     */
    public boolean isServedElsewhere() {
        return elsewhere;
    }
}
