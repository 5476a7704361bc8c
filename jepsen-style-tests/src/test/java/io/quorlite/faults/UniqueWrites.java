package io.quorlite.faults;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.testing.InconclusiveError;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sequential clients that put unique keys until a given number of writes is acknowledged. After an error the write's
 * outcome is unknown, and the client continues with the next key on the next member.
 */
@SafetyVerdict
final class UniqueWrites {
    private final ProcessCluster cluster;
    private final int clients;
    private final long goal;
    private final Map<String, Long> acknowledged = new ConcurrentSkipListMap<>();
    private final Map<String, String> unknown = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final List<Thread> threads = new ArrayList<>();

    UniqueWrites(ProcessCluster cluster, int clients, long goal) {
        this.cluster = cluster;
        this.clients = clients;
        this.goal = goal;
    }

    void start() {
        for (int i = 0; i < clients; i++) {
            int client = i;
            Thread thread = new Thread(() -> write(client), "client-" + client);
            thread.start();
            threads.add(thread);
        }
    }

    long count() {
        return count.get();
    }

    /** Returns the revision of each acknowledged write, by key. */
    Map<String, Long> acknowledged() {
        return acknowledged;
    }

    /** Returns the error of each write with an unknown outcome, by key. */
    Map<String, String> unknown() {
        return unknown;
    }

    void join(long seconds) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (Thread thread : threads) {
            thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
        }
        boolean late = threads.stream().anyMatch(Thread::isAlive);
        stop.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
        if (late) {
            throw new InconclusiveError(
                    "only " + count + " of " + goal + " writes were acknowledged within " + seconds + " s");
        }
    }

    private void write(int client) {
        int member = client % cluster.size();
        for (int number = 0; count.get() < goal && !stop.get(); number++) {
            String key = String.format("client-%02d/%06d", client, number);
            try {
                long revision = cluster.kv(member)
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8("value of " + key))
                                .build())
                        .getHeader()
                        .getRevision();
                acknowledged.put(key, revision);
                count.incrementAndGet();
            } catch (StatusRuntimeException e) {
                unknown.put(key, e.getStatus().toString());
                member = (member + 1) % cluster.size();
            }
        }
    }
}
