package io.quorlite.faults.cluster;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import io.quorlite.faults.Waiting;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A watch on all keys of one node, on its own connection. It never reconnects, so any interruption is visible. */
@SafetyVerdict
final class OpenWatch implements AutoCloseable {
    private final AgentNode node;
    private final ManagedChannel channel;
    private final StreamObserver<WatchRequest> requests;
    private final Map<String, Long> seen = new ConcurrentHashMap<>();
    private volatile @Nullable String ended;

    /** Opens the watch with the node's current client certificate. */
    OpenWatch(AgentNode node) throws IOException {
        this.node = node;
        this.channel =
                EtcdClients.channel(node.address(), 2379, node.directory().resolve("pki"), "client");
        this.requests = WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                if (response.getCanceled()) {
                    ended = response.getCompactRevision() > 0
                            ? "compacted to " + response.getCompactRevision() // clients detect compaction by this field
                            : "cancelled: " + response.getCancelReason();
                }
                for (Event event : response.getEventsList()) {
                    seen.put(
                            event.getKv().getKey().toStringUtf8(), event.getKv().getModRevision());
                }
            }

            @Override
            public void onError(Throwable cause) {
                ended = cause.toString();
            }

            @Override
            public void onCompleted() {
                ended = "completed";
            }
        });
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[] {0}))
                        .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
                        .setStartRevision(1))
                .build());
    }

    /** Returns why the watch ended, or null while it is open. */
    @Nullable String ended() {
        return ended;
    }

    /** Waits until the watch has delivered every key of {@code written} at its revision. */
    void awaitAll(Map<String, Long> written) throws InterruptedException {
        Waiting.until("the watch at " + node.name() + " to tell everything", Duration.ofSeconds(60), () -> {
            if (ended != null) {
                throw new AssertionError("the watch at " + node.name() + " ended: " + ended);
            }
            return seen.entrySet().containsAll(written.entrySet());
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
