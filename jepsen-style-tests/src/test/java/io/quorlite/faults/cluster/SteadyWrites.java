package io.quorlite.faults.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.faults.Waiting;
import io.quorlite.testing.Effort;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Clients that continuously write unique keys until {@link #close}. Like ordinary clients, they retry a timed-out or
 * UNAVAILABLE write on the next node, until it succeeds or the retry deadline passes.
 */
final class SteadyWrites implements AutoCloseable {
    private static final int CLIENTS = 4;
    private static final long RETRY_SECONDS = 60;
    private static final long RETRY_PAUSE_MILLIS = 10;
    private static final long REST_MILLIS = 60; // leaves CPU time for the nodes
    private static final long BACKGROUND_REST_MILLIS = Effort.isFull() ? REST_MILLIS : 4 * REST_MILLIS;

    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, Long> acknowledged = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> retried = new ConcurrentSkipListMap<>();
    private final ConcurrentLinkedQueue<String> failed = new ConcurrentLinkedQueue<>();
    private final long restMillis;
    private volatile boolean stop;
    private volatile long lastNanos = System.nanoTime();
    private volatile long longestNanos;

    private SteadyWrites(long restMillis) {
        this.restMillis = restMillis;
    }

    /**
     * Starts the clients.
     *
     * @param prefix the prefix of all keys, which no other writer may use
     */
    static SteadyWrites begin(String prefix, List<AgentNode> nodes) throws IOException {
        return begin(prefix, nodes, REST_MILLIS);
    }

    /** Starts writes that last for a whole long test. The gate writes at a quarter of the usual rate, to leave CPU time for other tests. */
    static SteadyWrites beginInBackground(List<AgentNode> nodes) throws IOException {
        return begin("all-the-while", nodes, BACKGROUND_REST_MILLIS);
    }

    private static SteadyWrites begin(String prefix, List<AgentNode> nodes, long restMillis) throws IOException {
        SteadyWrites writes = new SteadyWrites(restMillis);
        for (AgentNode node : nodes) {
            writes.addEndpoint(node);
        }
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            Thread thread = new Thread(() -> writes.writeAll(prefix, client), prefix + "-" + client);
            writes.threads.add(thread);
            thread.start();
        }
        return writes;
    }

    /** Adds a node to the clients' endpoints. */
    void addEndpoint(AgentNode node) throws IOException {
        channels.add(EtcdClients.channel(node.address(), 2379, node.directory().resolve("pki"), "client"));
    }

    private void writeAll(String prefix, int client) {
        int node = client;
        for (int number = 0; !stop; number++) {
            node = write(String.format(Locale.ROOT, "%s/%d/%06d", prefix, client, number), node);
            rest(restMillis);
        }
    }

    /** Writes one key with retries, and returns the index of the node to use next. */
    private int write(String key, int first) {
        int node = first;
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        while (true) {
            ManagedChannel channel = channels.get(node % channels.size());
            try {
                long revision = EtcdClients.put(channel, key, "value of " + key);
                acknowledged.put(key, revision);
                answered();
                return node;
            } catch (StatusRuntimeException e) {
                boolean again = isRetriable(e.getStatus()) && System.nanoTime() < deadlineNanos;
                if (stop && isRetriable(e.getStatus())) {
                    return node; // stopping: leave the outcome unknown
                }
                if (!again) {
                    failed.add(key + ": " + e.getStatus());
                    return node + 1;
                }
                retried.merge(describe(e.getStatus()), 1, Integer::sum);
                channel.resetConnectBackoff();
                node++;
                rest(RETRY_PAUSE_MILLIS);
            }
        }
    }

    /** Returns whether the error is caused by the node or the connection, not by the request. */
    private static boolean isRetriable(Status status) {
        // The gRPC client reports this exception if the server was killed during a write to the TLS connection.
        boolean lostWithConnection = status.getCause() instanceof ClosedChannelException;
        return lostWithConnection
                || status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    private static String describe(Status status) {
        String description = status.getDescription();
        return status.getCode()
                + (description == null
                        ? ""
                        : " " + description.lines().findFirst().orElse(""));
    }

    private synchronized void answered() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
    }

    private static void rest(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for {@code count} more acknowledged writes. */
    void awaitMore(int count) throws InterruptedException {
        int goal = acknowledged.size() + count;
        Waiting.until(count + " more writes", Duration.ofMinutes(3), () -> acknowledged.size() >= goal);
    }

    /** Stops new writes and retries, without waiting for the clients. */
    void giveUp() {
        stop = true;
    }

    /** Returns the longest gap between acknowledged writes since the previous call, in milliseconds. */
    synchronized long takeLongestPauseMillis() {
        answered();
        long pause = TimeUnit.NANOSECONDS.toMillis(longestNanos);
        longestNanos = 0;
        return pause;
    }

    /** Returns the revision of each acknowledged write, by key. */
    Map<String, Long> acknowledged() {
        return acknowledged;
    }

    /** Returns how often each error caused a retry. */
    Map<String, Integer> retried() {
        return retried;
    }

    /** Returns the writes that failed permanently. */
    List<String> failed() {
        return List.copyOf(failed);
    }

    @Override
    public void close() throws InterruptedException {
        stop = true;
        for (Thread thread : threads) {
            thread.join();
        }
        for (ManagedChannel channel : channels) {
            channel.shutdownNow();
        }
    }
}
