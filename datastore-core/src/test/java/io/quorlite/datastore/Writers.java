package io.quorlite.datastore;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.Futures;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Polling;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Background clients that continuously write new keys, round-robin across the running members. */
@SafetyVerdict
public final class Writers {
    private final LoopbackCluster cluster;
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>(); // acknowledged and refused are guarded by this
    private final List<String> failed = new ArrayList<>();
    private volatile boolean stopped;

    public Writers(LoopbackCluster cluster, int count) {
        this.cluster = cluster;
        for (int i = 0; i < count; i++) {
            int number = i;
            Thread thread = new Thread(() -> write(number), "writer-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    /** Waits until {@code count} more writes are acknowledged. */
    public void awaitAcknowledged(int count) throws Exception {
        int before = acknowledged().size();
        Polling.await(count + " more writes", () -> acknowledged().size() >= before + count);
    }

    /** Stops the clients and returns the keys whose writes were acknowledged. */
    public List<String> stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        return acknowledged();
    }

    /** Returns the keys whose writes definitely failed, and so must never appear. */
    public synchronized List<String> failed() {
        return List.copyOf(failed);
    }

    private synchronized List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    private void write(int writer) {
        for (int i = 0; !stopped; i++) {
            String key = "writer-" + writer + "-" + i;
            List<MemberStore> members = cluster.members();
            write(members.get(i % members.size()), key);
        }
    }

    private void write(MemberStore store, String key) {
        try {
            store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"))).get(30, TimeUnit.SECONDS);
            add(acknowledged, key);
        } catch (ExecutionException e) {
            if (!((DatastoreException) Futures.unwrap(e)).kind().isOutcomeUnknown()) {
                add(failed, key);
            }
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("no answer to the write of " + key, e);
        }
    }

    private synchronized void add(List<String> keys, String key) {
        keys.add(key);
    }
}
