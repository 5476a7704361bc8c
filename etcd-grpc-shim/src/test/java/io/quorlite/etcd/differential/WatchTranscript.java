package io.quorlite.etcd.differential;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.WatchCancelRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A watch stream and a transcript of each of its watches: creation, events and cancellation. It ignores how a server
 * batches events into responses, but records if a revision is split.
 */
final class WatchTranscript implements AutoCloseable {
    /** The id of the sentinel watch, whose event shows that all earlier events were delivered. */
    private static final long SENTINEL_WATCH = 1_000;

    private static final String SENTINEL_KEY = "zz/last-word";

    /** The first id of probe watches, which only measure the server's progress and are not compared. */
    private static final long FIRST_PROBE = SENTINEL_WATCH + 1;

    private final Map<Long, List<String>> linesByWatch = new TreeMap<>();
    private final Map<Long, Long> lastRevision = new TreeMap<>();
    private final StreamObserver<WatchRequest> requests;
    private long nextProbe = FIRST_PROBE;
    private int creations;
    private int answeredCreations;
    private boolean sentinelReceived;

    WatchTranscript(Peer peer) {
        requests = WatchGrpc.newStub(peer.channel()).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                onResponse(response);
            }

            @Override
            public void onError(Throwable error) {
                synchronized (WatchTranscript.this) {
                    line(
                            Long.MAX_VALUE,
                            "stream ended: " + Status.fromThrowable(error).getCode());
                }
            }

            @Override
            public void onCompleted() {}
        });
        create(WatchCreateRequest.newBuilder()
                .setKey(Steps.key(SENTINEL_KEY))
                .setWatchId(SENTINEL_WATCH)
                .build());
    }

    static String sentinelKey() {
        return SENTINEL_KEY;
    }

    void create(WatchCreateRequest request) {
        synchronized (this) {
            creations++;
        }
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    void cancel(long watchId) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
                .build());
    }

    /**
     * Waits for one sync round of lagging watches. etcd syncs all of them together every 100 ms. On return, other
     * watches of this round may still be pending, but those of the previous round are complete.
     *
     * @param past a watch on a key that changed at the watch's start revision
     */
    synchronized void awaitCaughtUp(WatchCreateRequest past) throws InterruptedException {
        long probe = nextProbe++;
        create(past.toBuilder().setWatchId(probe).build());
        await(() -> linesByWatch.getOrDefault(probe, List.of()).size() > 1, "a watch of the past");
    }

    /** Waits until a watch has received the events of {@code revision}. */
    synchronized void awaitRevision(long watch, long revision) throws InterruptedException {
        await(() -> lastRevision.getOrDefault(watch, 0L) >= revision, "revision " + revision + " of watch " + watch);
    }

    synchronized void awaitCancelled(long watch) throws InterruptedException {
        await(
                () -> linesByWatch.getOrDefault(watch, List.of()).stream()
                        .anyMatch(line -> line.startsWith("cancelled")),
                "the cancellation of watch " + watch);
    }

    /** Waits for all creation responses, so that the next write follows the creations on both servers. */
    synchronized void awaitCreations() throws InterruptedException {
        await(() -> answeredCreations == creations, "answers to " + creations + " creations, not " + answeredCreations);
    }

    /** Waits for the sentinel watch's event. */
    synchronized void awaitSentinel() throws InterruptedException {
        await(() -> sentinelReceived, "the last event");
    }

    synchronized String text() {
        StringBuilder text = new StringBuilder();
        linesByWatch.forEach((watch, lines) -> {
            if (watch < SENTINEL_WATCH || watch == Long.MAX_VALUE) {
                text.append("watch ").append(watch).append('\n');
                lines.forEach(line -> text.append("  ").append(line).append('\n'));
            }
        });
        return text.toString();
    }

    private synchronized void onResponse(WatchResponse response) {
        long watch = response.getWatchId();
        if (response.getCreated()) {
            answeredCreations++;
            line(watch, "created");
        }
        Long before = lastRevision.get(watch);
        if (before != null
                && response.getEventsCount() > 0
                && before == response.getEvents(0).getKv().getModRevision()) {
            line(watch, "revision " + before + " was split");
        }
        for (Event event : response.getEventsList()) {
            line(watch, TextFormat.printer().emittingSingleLine(true).printToString(event));
            sentinelReceived |= watch == SENTINEL_WATCH;
        }
        if (response.getEventsCount() > 0 && !response.getFragment()) {
            lastRevision.put(
                    watch,
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision());
        }
        if (response.getCanceled()) {
            line(
                    watch,
                    "cancelled, compacted at " + response.getCompactRevision() + ", because '"
                            + response.getCancelReason() + "'");
        }
        notifyAll();
    }

    private void line(long watch, String text) {
        linesByWatch.computeIfAbsent(watch, id -> new ArrayList<>()).add(text);
        notifyAll();
    }

    private interface Condition {
        boolean reached();
    }

    private void await(Condition level, String what) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!level.reached()) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (leftMillis <= 0) {
                throw new AssertionError("waited in vain for " + what + "; so far:\n" + text());
            }
            wait(leftMillis);
        }
    }

    /** Cancels the call, because a half-closed stream keeps watching on both servers. */
    @Override
    public void close() {
        ((ClientCallStreamObserver<WatchRequest>) requests).cancel("the sequence is over", null);
    }
}
