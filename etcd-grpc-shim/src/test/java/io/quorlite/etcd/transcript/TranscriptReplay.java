package io.quorlite.etcd.transcript;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantResponse;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Replays a recorded client's requests against an empty cluster and compares the results with the recording, after
 * normalizing them with {@link TranscriptNormalizer}. It compares every response, and each watch's events as far as the
 * recorded client is known to have received them.
 *
 * <p>Calls are sent one at a time, round-robin across the endpoints. A lease that expired in the recording is revoked
 * at the same point, which looks the same to other clients. Single use, not thread-safe.
 */
public final class TranscriptReplay implements AutoCloseable {
    private static final Duration WATCH_LIMIT = Duration.ofSeconds(60);
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    private final List<ManagedChannel> endpoints = new ArrayList<>();
    private final TranscriptNormalizer normalizer = new TranscriptNormalizer();
    private final Differences differences = new Differences();
    private final List<ReplayedWatch> watches = new ArrayList<>();
    private int calls;
    private int watched;
    private int events;
    private long revision = 1;

    /**
     * The result of a replay.
     *
     * @param calls the number of calls made and compared
     * @param watches the number of watches opened
     * @param events the number of watch events compared
     * @param differences the differences from the recording, as readable text
     */
    public record Report(int calls, int watches, int events, List<String> differences) {
        @Override
        public String toString() {
            return calls + " calls, " + watches + " watches with " + events + " events, " + differences.size()
                    + " differences" + (differences.isEmpty() ? "" : ":\n" + String.join("\n\n", differences));
        }
    }

    /**
     * A cluster that was restored from a backup of the previous cluster.
     *
     * @param revision its first revision, at which it has the previous cluster's final data
     */
    public record Restored(List<String> endpoints, long revision) {}

    /** Connects to the {@code endpoints} of one cluster, each as {@code host:port}. */
    public TranscriptReplay(List<String> endpoints) {
        connect(endpoints);
    }

    private void connect(List<String> endpoints) {
        for (String endpoint : endpoints) {
            this.endpoints.add(NettyChannelBuilder.forTarget(endpoint)
                    .usePlaintext()
                    .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                    .build());
        }
    }

    public Report run(Transcript transcript) throws InvalidProtocolBufferException {
        return run(ReplayPlan.of(transcript), Long.MAX_VALUE);
    }

    /**
     * Replays a transcript across a restore. At revision {@code lost} it calls {@code restoration} and continues on the
     * restored cluster. Watches that were open are recreated from the next revision.
     */
    public Report run(Transcript transcript, long lost, Callable<Restored> restoration) throws Exception {
        List<ReplayStep> steps = ReplayPlan.of(transcript);
        int first =
                (int) steps.stream().takeWhile(step -> step.revision() <= lost).count();
        run(steps.subList(0, first), lost);
        disconnect();
        Restored restored = restoration.call();
        normalizer.restored(lost, restored.revision());
        connect(restored.endpoints());
        for (ReplayStep step : steps.subList(0, first)) {
            if (step.action() instanceof ReplayStep.OpenWatch open
                    && open.watch().seenRevision() > lost) {
                open(open.watch().after(lost));
            }
        }
        return run(steps.subList(first, steps.size()), Long.MAX_VALUE);
    }

    private Report run(List<ReplayStep> steps, long last) {
        for (ReplayStep step : steps) {
            if (step.action() instanceof ReplayStep.Unary unary) {
                call(unary);
            } else if (step.action() instanceof ReplayStep.OpenWatch open) {
                open(open.watch().upTo(last));
            } else if (step.action() instanceof ReplayStep.Expire expire) {
                LeaseGrpc.newBlockingStub(next())
                        .leaseRevoke(LeaseRevokeRequest.newBuilder()
                                .setID(normalizer.replayedLease(expire.recordedLease()))
                                .build());
            }
            revision = step.revision();
        }
        awaitWatches();
        watches.forEach(this::compareWatch);
        return new Report(calls, watched, events, differences.found());
    }

    private Channel next() {
        return endpoints.get(calls % endpoints.size());
    }

    // Unary calls

    private void call(ReplayStep.Unary unary) {
        if (unary.request() instanceof CompactionRequest) {
            awaitWatches(); // watches must receive their events before the compaction, as in the recording
        }
        String where = unary.call().method() + ", call " + unary.call().number();
        Message answer;
        try {
            answer = unary.method().call(next(), normalizer.request(unary.request()));
        } catch (StatusRuntimeException e) {
            differences.add(where, "  + " + e.getStatus());
            return;
        } finally {
            calls++;
        }
        compare(where, unary.response(), answer);
    }

    private void compare(String where, Message recorded, Message answer) {
        if (answer instanceof StatusResponse status) {
            compareStatus(where, (StatusResponse) recorded, status);
        } else if (answer instanceof LeaseGrantResponse lease) {
            LeaseGrantResponse known = (LeaseGrantResponse) recorded;
            normalizer.leaseGranted(known.getID(), lease.getID());
            LeaseGrantResponse levelled = lease.toBuilder()
                    .setID(known.getID())
                    .setTTL(lease.getTTL() - TranscriptNormalizer.EXTRA_TTL_SECONDS)
                    .build();
            differences.compare(where, TranscriptNormalizer.recorded(recorded), normalizer.replayed(levelled));
        } else {
            differences.compare(where, TranscriptNormalizer.recorded(recorded), normalizer.replayed(answer));
        }
    }

    /**
     * Compares only the errors and the revision, because sizes, indexes and versions are specific to a server. A
     * follower's revision may lag.
     */
    private void compareStatus(String where, StatusResponse recorded, StatusResponse replayed) {
        if (!replayed.getErrorsList().equals(recorded.getErrorsList())) {
            differences.add(where, "  + errors " + replayed.getErrorsList());
        }
        long expected = recorded.getHeader().getRevision();
        long found = normalizer.replayed(replayed.getHeader()).getRevision();
        if (found > expected || (endpoints.size() == 1 && found != expected)) {
            differences.add(where, "  - revision " + expected + "\n  + revision " + found);
        }
    }

    // Watches

    private void open(TranscriptWatch recorded) {
        ReplayedWatch watch = new ReplayedWatch(
                recorded, normalizer.request(recorded.request()), endpoints.get(watches.size() % endpoints.size()));
        watches.add(watch);
        watched++;
        watch.awaitCreated(WATCH_LIMIT);
    }

    private void awaitWatches() {
        for (ReplayedWatch watch : watches) {
            watch.awaitRevision(normalizer.replayedRevision(revision), WATCH_LIMIT);
        }
    }

    private void compareWatch(ReplayedWatch watch) {
        String where = "watch of call " + watch.recorded().call().number() + " on "
                + watch.recorded().request().getKey().toStringUtf8();
        compareCreated(where, watch);
        compareEvents(where, watch);
        checkResponses(where, watch.responses());
    }

    private void compareCreated(String where, ReplayedWatch watch) {
        WatchResponse recorded = TranscriptNormalizer.recorded(watch.recorded().created());
        WatchResponse replayed = normalizer.replayed(watch.created());
        if (endpoints.size() > 1) { // a follower may lag
            recorded = recorded.toBuilder().clearHeader().build();
            replayed = replayed.toBuilder().clearHeader().build();
        }
        differences.compare(where + ", created", recorded, replayed);
    }

    private void compareEvents(String where, ReplayedWatch watch) {
        List<Event> recorded = watch.recorded().events();
        List<Event> replayed = watch.events().stream()
                .map(normalizer::replayed)
                .filter(event ->
                        event.getKv().getModRevision() <= watch.recorded().seenRevision())
                .toList();
        events += recorded.size();
        if (recorded.size() != replayed.size()) {
            differences.add(where, "  - " + recorded.size() + " events\n  + " + replayed.size() + " events");
        }
        for (int i = 0; i < Math.min(recorded.size(), replayed.size()); i++) {
            differences.compare(where + ", event " + i, recorded.get(i), replayed.get(i));
        }
    }

    /**
     * Checks the invariants of any watch stream: revisions increase, no revision is split across responses, and no
     * header revision is below that of its events.
     */
    private void checkResponses(String where, List<WatchResponse> responses) {
        long before = 0;
        for (WatchResponse response : responses) {
            long last = before;
            for (Event event : response.getEventsList()) {
                long mod = event.getKv().getModRevision();
                if (mod < last || mod == before) {
                    differences.add(where, "  + revision " + mod + " after a response up to " + before);
                }
                last = mod;
            }
            if (response.getEventsCount() > 0 && response.getHeader().getRevision() < last) {
                differences.add(where, "  + a header of before its events:\n" + Differences.text(response));
            }
            before = last;
        }
    }

    @Override
    public void close() {
        disconnect();
    }

    private void disconnect() {
        watches.forEach(ReplayedWatch::close);
        watches.clear();
        endpoints.forEach(ManagedChannel::shutdownNow);
        for (ManagedChannel endpoint : endpoints) {
            try {
                endpoint.awaitTermination(5, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        endpoints.clear();
    }
}
