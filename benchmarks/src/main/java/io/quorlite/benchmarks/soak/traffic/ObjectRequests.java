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
    private final WatchChecker chronicle;
    private final AtomicLong writes = new AtomicLong();

    ObjectRequests(AbortSignal alarm, WatchChecker chronicle) {
        this.alarm = alarm;
        this.chronicle = chronicle;
    }

    /**
     * Creates or updates an object, and then releases it to the pool {@code population}. {@code object} must be new or
     * have been taken from that pool.
     */
    void put(MemberClient api, ObjectPool population, StoredObject object) {
        long number = writes.incrementAndGet();
        ByteString value = object.value(number);
        StoredObject after = object.afterUnknownOutcome(number);
        try {
            long revision = write(api, object, ApiServerRequests.put(object.key(), object.modRevision(), value, 0));
            chronicle.acknowledged(revision, object.key(), value);
            after = object.written(revision, number);
        } finally {
            population.release(after);
        }
    }

    void delete(MemberClient api, ObjectPool population, StoredObject object) {
        boolean done = false;
        try {
            long revision = write(api, object, ApiServerRequests.delete(object.key(), object.modRevision()));
            chronicle.acknowledged(revision, object.key(), ByteString.EMPTY);
            done = true;
        } finally {
            if (!done) {
                population.release(object.afterUnknownOutcome(StoredObject.DELETION));
            }
        }
    }

    private long write(MemberClient api, StoredObject object, TxnRequest request) {
        TxnResponse answer = api.kv().txn(request);
        if (!answer.getSucceeded()) {
            alarm.raise(api.name() + " rejected the compare-and-swap of " + object.key()
                    + ", which was last written at revision " + object.modRevision() + "; it returned "
                    + found(answer.getResponses(0).getResponseRange()));
        }
        return answer.getHeader().getRevision();
    }

    void get(MemberClient api, ObjectPool population, StoredObject object) {
        StoredObject after = object;
        boolean there = true;
        try {
            RangeResponse answer = api.kv().range(ApiServerRequests.get(object.key()));
            there = answer.getKvsCount() > 0;
            boolean right = there ? object.confirmedBy(answer.getKvs(0)).isPresent() : object.mayBeAbsent();
            if (!right) {
                alarm.raise(api.name() + " returned " + found(answer) + " for a key whose expected state is " + object);
            }
            after = there ? object.confirmedBy(answer.getKvs(0)).orElse(object) : object;
        } finally {
            if (there) {
                population.release(after);
            }
        }
    }

    /**
     * Lists all objects in pages at one revision, and checks that those not written in the meantime have their known
     * revisions. Returns the number of pages.
     */
    int list(MemberClient api, ObjectPool population) {
        Map<String, Long> before = population.known();
        Map<String, Long> listed = new HashMap<>();
        ByteString from = ApiServerRequests.key(population.prefix());
        long revision = 0;
        int pages = 0;
        boolean more = true;
        while (more) {
            RangeResponse page = api.kv().range(ApiServerRequests.page(from, population.prefix(), revision, PAGE));
            List<KeyValue> kvs = page.getKvsList();
            kvs.forEach(kv -> listed.put(kv.getKey().toStringUtf8(), kv.getModRevision()));
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            pages++;
            more = page.getMore();
            from = more ? kvs.get(kvs.size() - 1).getKey().concat(ZERO) : from;
        }
        Map<String, Long> after = population.known();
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
