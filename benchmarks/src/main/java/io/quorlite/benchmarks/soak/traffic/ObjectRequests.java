package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes, reads and lists objects as kube-apiserver does, and checks each response against the acknowledged writes.
 * Every write is a compare-and-swap. No other client writes these keys, so a failed comparison is as much an error as a
 * wrong read. Thread-safe.
 */
final class ObjectRequests {
    private static final int PAGE = 100;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final AbortSignal alarm;
    private final WatchChecker watchChecker;
    private final AtomicLong writes = new AtomicLong();

    ObjectRequests(AbortSignal alarm, WatchChecker watchChecker) {
        this.alarm = alarm;
        this.watchChecker = watchChecker;
    }

    /**
     * Creates or updates a simulated Kubernetes object in the store, and then releases the object to {@code pool}.
     * {@code object} must be new or have been taken from that pool.
     */
    void put(MemberClient api, ObjectPool pool, StoredObject object) {
        long number = writes.incrementAndGet();
        ByteString value = object.value(number);
        StoredObject after = object.afterUnknownOutcome(number);
        try {
            long revision = write(api, object, ApiServerRequests.put(object.key(), object.modRevision(), value, 0));
            watchChecker.acknowledged(revision, object.key(), value);
            after = object.written(revision, number);
        } finally {
            pool.release(after);
        }
    }

    void delete(MemberClient api, ObjectPool pool, StoredObject object) {
        boolean done = false;
        try {
            long revision = write(api, object, ApiServerRequests.delete(object.key(), object.modRevision()));
            watchChecker.acknowledged(revision, object.key(), ByteString.EMPTY);
            done = true;
        } finally {
            if (!done) {
                pool.release(object.afterUnknownOutcome(StoredObject.DELETION));
            }
        }
    }

    private long write(MemberClient api, StoredObject object, TxnRequest request) {
        TxnResponse response = api.kv().txn(request);
        if (!response.getSucceeded()) {
            alarm.raise(api.name() + " rejected the compare-and-swap of " + object.key()
                    + ", which was last written at revision " + object.modRevision() + "; it returned "
                    + found(response.getResponses(0).getResponseRange()));
        }
        return response.getHeader().getRevision();
    }

    void get(MemberClient api, ObjectPool pool, StoredObject object) {
        StoredObject after = object;
        boolean there = true;
        try {
            RangeResponse response = api.kv().range(ApiServerRequests.get(object.key()));
            there = response.getKvsCount() > 0;
            boolean right = there ? object.confirmedBy(response.getKvs(0)).isPresent() : object.mayBeAbsent();
            if (!right) {
                alarm.raise(
                        api.name() + " returned " + found(response) + " for a key whose expected state is " + object);
            }
            after = there ? object.confirmedBy(response.getKvs(0)).orElse(object) : object;
        } finally {
            if (there) {
                pool.release(after);
            }
        }
    }

    /**
     * Lists all objects in pages at one revision, and checks that those not written in the meantime have their known
     * revisions. Returns the number of pages.
     */
    int list(MemberClient api, ObjectPool pool) {
        Map<String, Long> before = pool.known();
        Map<String, Long> listed = new HashMap<>();
        ByteString from = ApiServerRequests.key(pool.prefix());
        long revision = 0;
        int pages = 0;
        boolean more = true;
        while (more) {
            RangeResponse page = api.kv().range(ApiServerRequests.page(from, pool.prefix(), revision, PAGE));
            List<KeyValue> kvs = page.getKvsList();
            kvs.forEach(kv -> listed.put(kv.getKey().toStringUtf8(), kv.getModRevision()));
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            pages++;
            more = page.getMore();
            from = more ? kvs.get(kvs.size() - 1).getKey().concat(ZERO) : from;
        }
        Map<String, Long> after = pool.known();
        before.forEach((key, modRevision) -> {
            if (modRevision.equals(after.get(key)) && !modRevision.equals(listed.get(key))) {
                alarm.raise(api.name() + " listed " + key + " with mod revision " + listed.get(key) + " instead of "
                        + modRevision);
            }
        });
        return pages;
    }

    private static String found(RangeResponse range) {
        if (range.getKvsCount() == 0) {
            return "nothing";
        }
        KeyValue kv = range.getKvs(0);
        return "revision " + kv.getModRevision() + " with " + kv.getValue().size() + " bytes";
    }
}
