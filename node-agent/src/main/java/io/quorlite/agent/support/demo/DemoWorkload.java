package io.quorlite.agent.support.demo;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.support.load.LoadGenerator;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The demo's workload. Each client writes the numbers 0, 1, 2, ... as values, and retries each write on the next node
 * until it is acknowledged. A count per client is therefore enough to know which writes were acknowledged, and to
 * verify them later. The clients also read and watch, so that the status page's charts show these operations.
 * Thread-safe.
 */
public final class DemoWorkload implements AutoCloseable {
    private static final int CLIENTS = 4;
    /** The number of keys per client, which are overwritten cyclically. */
    private static final int KEYS = 5_000;

    private static final long PAUSE_MILLIS = 15; // leaves CPU time for the nodes and the browser
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final long READ_SECONDS = 60;
    private static final String PREFIX = "demo/";
    private static final String PREFIX_END = "demo0"; // range end of "demo/": '0' follows '/' in ASCII

    private final List<LoadGenerator> generators = new ArrayList<>();
    private final AtomicLong missed = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    // acknowledged writes per client; it and the fields below are guarded by this
    private final long[] acknowledged = new long[CLIENTS];
    private long total;
    private Count last = new Count(System.nanoTime(), 0, 0);
    private long waitedNanos;
    private @Nullable Next next;

    /**
     * A future that completes when the first write that starts after {@code afterNanos} is acknowledged. The demo uses
     * it to measure the failover time.
     */
    private record Next(long afterNanos, CompletableFuture<Long> acknowledgedNanos) {}

    private record Count(long atNanos, long writes, long waitedNanos) {}

    /**
     * Statistics of the demo's writes.
     *
     * @param total the number of acknowledged writes since the start
     * @param perSecond the write rate since the previous call of {@code stats()}
     * @param millis the mean latency in milliseconds in that interval, including failed attempts
     */
    public record Stats(long total, double perSecond, double millis) {}

    /**
     * The result of reading back the demo's acknowledged writes.
     *
     * @param checked the number of writes that were checked: the last acknowledged write of each key
     * @param lost the number of acknowledged writes that were not found, either now or by the read that directly
     *     followed each write
     */
    public record ReadBack(long checked, long lost) {}

    private DemoWorkload() {}

    public static DemoWorkload begin(List<DemoNode> nodes) {
        DemoWorkload writes = new DemoWorkload();
        for (DemoNode node : nodes) {
            writes.generators.add(
                    new LoadGenerator(node.endpoint(), InsecureChannelCredentials.create(), ATTEMPT_TIMEOUT));
        }
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            Thread thread = DaemonThreads.create("writes-" + client, () -> writes.writeAll(client));
            writes.threads.add(thread);
        }
        writes.threads.forEach(Thread::start);
        return writes;
    }

    /** Returns the prefix of all keys that the workload writes. */
    public static String prefix() {
        return PREFIX;
    }

    private static ByteString key(int client, long number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%s%d/%04d", PREFIX, client, number % KEYS));
    }

    private void writeAll(int client) {
        int node = client;
        for (long number = 0; !stopped; number++) {
            node = write(client, number, node);
            checkReadAfterWrite(client, number, (int) ((node + number) % generators.size()));
            pause();
        }
    }

    /**
     * Puts {@code number} into one of the client's keys, trying the nodes in rotation from index {@code first} until
     * one acknowledges the write.
     *
     * @return the node to use for the client's next write
     */
    private int write(int client, long number, int first) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key(client, number))
                .setValue(ByteString.copyFromUtf8(Long.toString(number)))
                .build();
        long startNanos = System.nanoTime();
        for (int node = first; !stopped; node++) {
            long begunNanos = System.nanoTime();
            LoadGenerator generator = generators.get(node % generators.size());
            try {
                long revision = generator.kv().put(put).getHeader().getRevision();
                acknowledged(client, startNanos, begunNanos);
                // a node's restart closes the watch, which exists only so that the watch metrics show activity
                generator.watch(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(PREFIX))
                        .setRangeEnd(ByteString.copyFromUtf8(PREFIX_END)));
                if (client == 0 && number > 0 && number % KEYS == 0) {
                    // compact, so that the history does not grow without limit
                    var unused = generator
                            .kv()
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .build());
                }
                return node;
            } catch (StatusRuntimeException e) {
                // reconnect without backoff, because a killed node may restart at any time
                generator.reconnect();
                pause();
            }
        }
        return first;
    }

    /** Checks that an acknowledged write is immediately visible on the given node. */
    private void checkReadAfterWrite(int client, long number, int node) {
        try {
            KeyValue found = generators.get(node).get(key(client, number));
            if (found == null || number(found) < number) {
                missed.incrementAndGet();
            }
        } catch (StatusRuntimeException e) {
            generators.get(node).reconnect(); // not a lost write: the node is down or the demo is ending
        }
    }

    private static long number(KeyValue written) {
        return Long.parseLong(written.getValue().toStringUtf8());
    }

    private synchronized void acknowledged(int client, long startNanos, long begunNanos) {
        long now = System.nanoTime();
        acknowledged[client]++;
        total++;
        waitedNanos += now - startNanos;
        if (next != null && begunNanos - next.afterNanos() > 0) {
            next.acknowledgedNanos().complete(now);
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns a future that completes, with the {@link System#nanoTime} value, when a write that starts after this call
     * is acknowledged.
     */
    public synchronized CompletableFuture<Long> next() {
        next = new Next(System.nanoTime(), new CompletableFuture<>());
        return next.acknowledgedNanos();
    }

    public synchronized Stats stats() {
        Count now = new Count(System.nanoTime(), total, waitedNanos);
        long writes = now.writes() - last.writes();
        Stats stats = new Stats(
                total,
                writes * 1e9 / Math.max(1, now.atNanos() - last.atNanos()),
                writes == 0 ? 0 : (now.waitedNanos() - last.waitedNanos()) / 1e6 / writes);
        last = now;
        return stats;
    }

    private synchronized long[] snapshot() {
        return acknowledged.clone();
    }

    /**
     * Verifies the writes that have been acknowledged so far, while writing continues.
     *
     * @param node the index of the node to read from
     * @throws StatusRuntimeException if the node does not respond
     */
    public ReadBack readBack(int node) {
        long checked = 0;
        long lost = missed.get();
        long[] before = snapshot();
        for (int client = 0; client < CLIENTS; client++) {
            long written = before[client];
            long[] found = read(node, client);
            for (long number = Math.max(0, written - KEYS); number < written; number++) {
                checked++;
                if (found[(int) (number % KEYS)] < number) {
                    // a higher number is fine: a later write has overwritten the key
                    lost++;
                }
            }
        }
        return new ReadBack(checked, lost);
    }

    /**
     * Reads all keys of one demo client from a node. Returns the number stored in each key, indexed by key, with -1 for
     * a missing key.
     */
    private long[] read(int node, int client) {
        long[] found = new long[KEYS];
        Arrays.fill(found, -1);
        String own = PREFIX + client;
        for (KeyValue one : generators
                .get(node)
                .kv()
                .withWaitForReady()
                .withDeadlineAfter(READ_SECONDS, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(own + "/"))
                        .setRangeEnd(ByteString.copyFromUtf8(own + "0"))
                        .build())
                .getKvsList()) {
            int key = Integer.parseInt(one.getKey().toStringUtf8().substring(own.length() + 1));
            found[key] = number(one);
        }
        return found;
    }

    @Override
    public void close() {
        stopped = true;
        generators.forEach(LoadGenerator::close);
        threads.forEach(Thread::interrupt);
    }
}
