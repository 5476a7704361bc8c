package io.quorlite.mvcc;

/** One operation of a transaction. */
public sealed interface Op permits Op.Range, Op.Put, Op.DeleteRange, Op.Nested, Op.Invalid {

    /** The field by which range results are sorted. */
    enum SortTarget {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /** The sort direction. As in etcd, {@code NONE} means ascending if the target is not the key. */
    enum SortOrder {
        NONE,
        ASCEND,
        DESCEND
    }

    /**
     * Reads a range of keys. The four revision bounds filter the returned keys but do not affect the count.
     *
     * @param revision the main revision to read at; 0 or less means the newest
     * @param limit the maximum number of keys to return; 0 or less means no limit
     * @param minModRevision the lowest modification revision to return; 0 means no bound, as for the other three bounds
     */
    record Range(
            KeyRange keys,
            long revision,
            long limit,
            SortTarget sortTarget,
            SortOrder sortOrder,
            boolean keysOnly,
            boolean countOnly,
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision)
            implements Op {
        public static Range of(KeyRange keys) {
            return of(keys, 0, 0);
        }

        public static Range of(KeyRange keys, long revision, long limit) {
            return new Range(keys, revision, limit, SortTarget.KEY, SortOrder.NONE, false, false, 0, 0, 0, 0);
        }

        public static Range count(KeyRange keys) {
            return new Range(keys, 0, 0, SortTarget.KEY, SortOrder.NONE, false, true, 0, 0, 0, 0);
        }

        /**
         * Returns whether this range asks for ascending key order and has no revision bounds, so that a scan of the
         * keys can stop as soon as it reaches the limit.
         */
        public boolean isNaturalOrder() {
            return sortTarget == SortTarget.KEY
                    && sortOrder != SortOrder.DESCEND
                    && minModRevision == 0
                    && maxModRevision == 0
                    && minCreateRevision == 0
                    && maxCreateRevision == 0;
        }
    }

    /**
     * Puts a key.
     *
     * @param lease the lease to attach the key to; 0 detaches it from any lease
     * @param prevKv whether the result includes the previous version
     * @param ignoreValue whether to keep the current value; the key must exist
     * @param ignoreLease whether to keep the current lease; the key must exist
     */
    record Put(Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
            implements Op {
        public static Put of(Bytes key, Bytes value) {
            return new Put(key, value, 0, false, false, false);
        }

        public static Put of(Bytes key, Bytes value, long lease) {
            return new Put(key, value, lease, false, false, false);
        }
    }

    /** Deletes a range of keys. */
    record DeleteRange(KeyRange keys, boolean prevKv) implements Op {}

    /** A transaction inside a transaction. */
    record Nested(Txn txn) implements Op {}

    /**
     * A placeholder for an invalid operation in a gRPC transaction request. The error is deferred until
     * {@code TxnValidator} reaches this operation, so that a request with several errors reports the same one as etcd
     * does. It is never evaluated.
     */
    record Invalid(InvalidRequestException.Kind kind) implements Op {}
}
