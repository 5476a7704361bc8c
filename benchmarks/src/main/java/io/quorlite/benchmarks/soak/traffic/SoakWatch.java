package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchProgressRequest;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch on one member that lasts for the whole run. If its stream ends, for example at a restart, a new stream
 * resumes at the next revision. Thread-safe.
 */
final class SoakWatch {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private final MemberClient api;
    private final WatchChecker.Reader reader;
    private final AbortSignal alarm;
    private @Nullable Stream stream; // guarded by this

    SoakWatch(MemberClient api, WatchChecker.Reader reader, AbortSignal alarm) {
        this.api = api;
        this.reader = reader;
        this.alarm = alarm;
    }

    /**
     * Reopens the stream if it has ended. Otherwise requests a progress notification, as kube-apiserver does before it
     * serves a list from its cache.
     */
    synchronized void poll() {
        if (stream == null || stream.over) {
            stream = new Stream();
            stream.open();
        } else if (stream.created) {
            stream.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    synchronized void close() {
        if (stream != null) {
            stream.over = true;
            stream.cancel();
        }
    }

    private WatchCreateRequest create() {
        boolean all = reader.prefix().isEmpty();
        return WatchCreateRequest.newBuilder()
                .setKey(all ? ALL : ApiServerRequests.key(reader.prefix()))
                .setRangeEnd(all ? ALL : ApiServerRequests.end(reader.prefix()))
                .setStartRevision(reader.resumeAt())
                .setProgressNotify(true)
                .setPrevKv(true)
                .build();
    }

    private final class Stream implements StreamObserver<WatchResponse> {
        private volatile boolean created;
        private volatile boolean over;
        private @Nullable ClientCallStreamObserver<WatchRequest> requests;

        void open() {
            requests = (ClientCallStreamObserver<WatchRequest>) api.watches().watch(this);
            send(WatchRequest.newBuilder().setCreateRequest(create()).build());
        }

        void send(WatchRequest request) {
            if (requests != null) {
                requests.onNext(request);
            }
        }

        void cancel() {
            if (requests != null) {
                requests.cancel("the run is over", null);
            }
        }

        @Override
        public void onNext(WatchResponse response) {
            if (over) {
                return;
            }
            if (response.getCanceled()) {
                over = true;
                cancel();
                if (response.getCompactRevision() != 0) {
                    alarm.raise(reader.name() + " was cancelled because of a compaction at revision "
                            + response.getCompactRevision());
                }
            } else if (response.getCreated()) {
                created = true;
            } else if (response.getEventsCount() == 0) {
                reader.progress(response.getHeader().getRevision());
            } else {
                List<WatchedChange> events =
                        response.getEventsList().stream().map(WatchedChange::of).toList();
                reader.onEvents(events);
            }
        }

        @Override
        public void onError(Throwable error) {
            if (!over && !ExpectedErrors.isUnavailable(Status.fromThrowable(error))) {
                alarm.raise(reader.name() + " failed: " + error);
            }
            over = true;
        }

        @Override
        public void onCompleted() {
            over = true;
        }
    }
}
