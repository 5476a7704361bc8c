package io.quorlite.faults.client;

import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.WatchCancelRequest;
import io.quorlite.etcd.proto.rpc.WatchProgressRequest;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import io.quorlite.faults.history.HistoryLine.WatchHeard.Kind;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.WatchSpec;
import java.util.List;

/** A watch on its own gRPC stream that records every message in the history. Thread-safe. */
public final class RecordedWatch implements StreamObserver<WatchResponse> {
    private final HistoryRecorder history;
    private final WatchSpec spec;
    private final int id;
    private final StreamObserver<WatchRequest> stream;
    private boolean ended;
    private boolean created;
    private long reportedRevision;
    private long compactedTo;

    private RecordedWatch(HistoryRecorder history, NodeClient client, WatchSpec spec) {
        this.history = history;
        this.spec = spec;
        this.reportedRevision = spec.startRevision() - 1;
        this.id = history.watchOpened(client.node(), spec);
        this.stream = client.watches().watch(this);
    }

    public static RecordedWatch open(HistoryRecorder history, NodeClient client, WatchSpec spec) {
        RecordedWatch watch = new RecordedWatch(history, client, spec);
        watch.send(WatchRequest.newBuilder()
                .setCreateRequest(EtcdMessages.watch(spec))
                .build());
        return watch;
    }

    /** Returns the revision up to which the watch has delivered all events. */
    public synchronized long reportedRevision() {
        return reportedRevision;
    }

    /** Returns the compacted revision if the watch was canceled because of compaction, otherwise 0. */
    public synchronized long compactedTo() {
        return compactedTo;
    }

    public synchronized boolean hasEnded() {
        return ended;
    }

    /** Returns whether the node has confirmed the watch's creation. */
    public synchronized boolean isCreated() {
        return created;
    }

    public WatchSpec spec() {
        return spec;
    }

    /** Requests a progress notification. */
    public void requestProgress() {
        send(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    public void cancel() {
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
                .build());
    }

    /**
     * Ignores all further messages of this watch instead of recording them in the history. Called at the end of a run.
     */
    public synchronized void stopRecording() {
        ended = true;
    }

    private void send(WatchRequest request) {
        try {
            synchronized (stream) {
                stream.onNext(request);
            }
        } catch (IllegalStateException e) {
            end(Kind.BROKEN, 0, 0); // the stream has closed; its observer is also notified
        }
    }

    @Override
    public void onNext(WatchResponse message) {
        long revision = message.getHeader().getRevision();
        if (message.getCanceled()) {
            end(
                    message.getCompactRevision() != 0 ? Kind.COMPACTED : Kind.CANCELLED,
                    revision,
                    message.getCompactRevision());
        } else if (message.getCreated()) {
            other(Kind.CREATED, revision);
        } else if (message.getEventsCount() == 0) {
            other(Kind.PROGRESS, revision);
        } else {
            events(message, revision);
        }
    }

    private synchronized void events(WatchResponse message, long revision) {
        if (ended) {
            return;
        }
        List<RecordedEvent> events =
                message.getEventsList().stream().map(EtcdResponses::event).toList();
        history.watchMessage(id, revision, events, message.getFragment());
        if (!message.getFragment()) {
            reportedRevision =
                    Math.max(reportedRevision, events.get(events.size() - 1).revision());
        }
    }

    private synchronized void other(Kind kind, long revision) {
        if (ended) {
            return;
        }
        history.watchMessage(id, kind, revision, 0);
        created = true;
        if (kind == Kind.PROGRESS) {
            reportedRevision = Math.max(reportedRevision, revision);
        }
    }

    @Override
    public void onError(Throwable error) {
        end(Kind.BROKEN, 0, 0);
    }

    @Override
    public void onCompleted() {
        end(Kind.BROKEN, 0, 0);
    }

    private synchronized void end(Kind kind, long revision, long compactRevision) {
        if (!ended) {
            ended = true;
            compactedTo = compactRevision;
            history.watchMessage(id, kind, revision, compactRevision);
        }
    }
}
