package io.quorlite.faults.history;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The response to a successful call. Immutable. */
public sealed interface Response {
    /** Returns the header's revision, or 0 if the response has no header or is nested in a transaction's response. */
    default long revision() {
        return 0;
    }

    /** The response to a put. */
    record PutResult(long revision, @Nullable RecordedKeyValue prevKv) implements Response {}

    /**
     * The response to a range read.
     *
     * @param count the number of matching keys, regardless of the limit
     */
    record RangeResult(long revision, List<RecordedKeyValue> kvs, long count, boolean more) implements Response {
        public RangeResult {
            kvs = List.copyOf(kvs);
        }
    }

    /** The response to a delete. */
    record DeleteResult(long revision, long deleted, List<RecordedKeyValue> prevKvs) implements Response {
        public DeleteResult {
            prevKvs = List.copyOf(prevKvs);
        }
    }

    /** The response to a transaction. The revisions of nested responses are normalized to 0. */
    record TxnResult(long revision, boolean succeeded, List<Response> responses) implements Response {
        public TxnResult {
            responses = responses.stream().map(TxnResult::withoutRevision).toList();
        }

        private static Response withoutRevision(Response part) {
            if (part instanceof PutResult put) {
                return new PutResult(0, put.prevKv());
            } else if (part instanceof RangeResult range) {
                return new RangeResult(0, range.kvs(), range.count(), range.more());
            } else if (part instanceof DeleteResult delete) {
                return new DeleteResult(0, delete.deleted(), delete.prevKvs());
            } else if (part instanceof TxnResult txn) {
                return new TxnResult(0, txn.succeeded(), txn.responses());
            }
            throw new IllegalArgumentException("this response cannot be nested in a transaction's response: " + part);
        }
    }

    /** The response to a compaction. */
    record CompactResult(long revision) implements Response {}

    /**
     * The response to a lease grant, renewal, TTL query or revocation.
     *
     * @param ttlSeconds the granted or remaining time; 0 or less if the lease does not exist or was revoked
     */
    record LeaseResult(long revision, long id, long ttlSeconds) implements Response {}

    /** A member's hash of the key versions between the compacted revision and {@code hashRevision}. */
    record HashResult(long revision, long hashRevision, long compactRevision, long hash) implements Response {}

    /** The elements of a set, including any duplicates. */
    record SetElements(List<String> elements) implements Response {
        public SetElements {
            elements = List.copyOf(elements);
        }
    }

    /** The response to a list-append transaction: its steps, with the lists that it read. */
    record ListTxnResult(List<ListStep> steps) implements Response {
        public ListTxnResult {
            steps = List.copyOf(steps);
        }
    }

    /** The response to a read in the bank workload: the balance of every account. */
    record Balances(SortedMap<String, Long> balances) implements Response {
        public Balances {
            balances = Collections.unmodifiableSortedMap(new TreeMap<>(balances));
        }
    }

    /**
     * The evidence that an order exists.
     *
     * @param key the order's generated key; null if the client saw only a constraint error
     */
    record OrderFound(@Nullable Long key) implements Response {}

    /** The evidence that an order does not exist. */
    record OrderMissing() implements Response {}

    /** The generated keys of all orders, by name. */
    record Orders(SortedMap<String, Long> keys) implements Response {
        public Orders {
            keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        }
    }

    /**
     * The response to a successful lock acquisition or renewal.
     *
     * @param fence the fencing token, which increases with every new holder
     * @param heldNanos how long the owner may rely on the lock, measured from when it sent the request
     */
    record LockHeld(long fence, long heldNanos) implements Response {}

    /** The response to a successful operation that returns no data. */
    record Done() implements Response {}
}
