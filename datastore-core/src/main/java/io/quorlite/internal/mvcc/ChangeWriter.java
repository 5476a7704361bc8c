package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of one transaction: assigns each a revision, appends it to the history, updates lease attachments,
 * and collects the events. Not thread-safe; the writer thread creates one per transaction.
 */
final class ChangeWriter {
    private final KeySpace keys;
    private final LeaseAttachments leases;
    private final long begin;
    private final int subLimit;
    private final List<KeyEvent> events = new ArrayList<>(1);
    private long main;
    private int sub;

    ChangeWriter(KeySpace keys, LeaseAttachments leases, int subLimit) {
        this.keys = keys;
        this.leases = leases;
        this.begin = keys.currentRevision();
        this.subLimit = subLimit;
        this.main = begin + 1;
    }

    /**
     * Returns the main revision that this transaction sees: the store's revision before the first change, and the new
     * revision after it.
     */
    long revision() {
        return events.isEmpty() ? begin : main;
    }

    List<KeyEvent> events() {
        return events;
    }

    OpResult.Put put(Op.Put op, ResultMemory.Budget budget) {
        boolean prevKv = op.prevKv() && !budget.isDiscarded();
        KeyValue before = op.ignoreValue()
                ? keys.get(op.key(), KeySpace.LATEST)
                : prevKv ? budget.read(() -> keys.get(op.key(), KeySpace.LATEST)) : null;
        Bytes value = op.ignoreValue() ? existing(before, op).value() : op.value();
        long lease = op.ignoreLease() ? leases.leaseOf(op.key()) : op.lease();
        KeyState state = keys.latest(op.key());
        Revision revision = nextRevision();
        append(revision, put(op.key(), value, lease, state, revision.main()));
        moveLease(op.key(), state == null ? 0 : leases.leaseOf(op.key()), lease);
        return new OpResult.Put(revision.main(), prevKv && before != null && fits(before, budget) ? before : null);
    }

    OpResult.DeleteRange delete(Op.DeleteRange op, ResultMemory.Budget budget) {
        KeyRange range = op.keys();
        if (range.single() && keys.latest(range.from()) == null) {
            // the in-memory index shows that the key does not exist
            return new OpResult.DeleteRange(revision(), 0, List.of());
        }
        List<Bytes> keysToDelete = keys.latestKeys(range);
        List<KeyValue> previous = new ArrayList<>(0);
        if (op.prevKv()) {
            var unused = budget.read(() -> {
                keys.scan(range, KeySpace.LATEST, true, kv -> fits(kv, budget) && previous.add(kv));
                return previous;
            });
        }
        keysToDelete.forEach(this::delete);
        return new OpResult.DeleteRange(revision(), keysToDelete.size(), previous);
    }

    private static boolean fits(KeyValue kv, ResultMemory.Budget budget) {
        try {
            if (!budget.isDiscarded()) {
                budget.take(kv);
            }
            return !budget.isDiscarded();
        } catch (ResultMemory.ExceededException e) {
            return false;
        }
    }

    /** Deletes a key, which must exist. */
    void delete(Bytes key) {
        Revision revision = nextRevision();
        append(revision, KeyValue.tombstone(key, revision.main()));
        leases.detach(key);
    }

    /** Ends the transaction. If it wrote anything, its revision becomes the newest complete revision. */
    void complete() {
        if (!events.isEmpty()) {
            keys.complete(main);
        }
    }

    private static KeyValue existing(@Nullable KeyValue before, Op.Put op) {
        if (before == null) {
            throw new IllegalStateException("key " + op.key() + " vanished between check and put");
        }
        return before;
    }

    private static KeyValue put(Bytes key, Bytes value, long lease, @Nullable KeyState state, long main) {
        return state == null
                ? new KeyValue(key, value, main, main, 1, lease)
                : new KeyValue(key, value, state.createRevision(), main, state.version() + 1, lease);
    }

    private Revision nextRevision() {
        if (sub == subLimit) {
            main++;
            sub = 0;
        }
        return new Revision(main, sub++);
    }

    private void append(Revision revision, KeyValue kv) {
        keys.append(revision, kv);
        events.add(new KeyEvent(kv, revision.sub(), null));
    }

    private void moveLease(Bytes key, long from, long to) {
        if (from == to) {
            return;
        }
        if (to == 0) {
            leases.detach(key);
        } else {
            leases.attach(to, key);
        }
    }
}
