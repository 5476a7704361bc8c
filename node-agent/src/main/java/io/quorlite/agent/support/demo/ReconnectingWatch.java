package io.quorlite.agent.support.demo;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.util.concurrent.atomic.AtomicBoolean;

/** A watch on one node that discards its events and is reopened after the node restarts. Thread-safe. */
final class ReconnectingWatch implements StreamObserver<WatchResponse> {
    private final ManagedChannel channel;
    private final WatchRequest request;
    private final AtomicBoolean open = new AtomicBoolean();

    ReconnectingWatch(ManagedChannel channel, ByteString from, ByteString to) {
        this.channel = channel;
        this.request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(from).setRangeEnd(to))
                .build();
    }

    /**
     * Opens the watch unless it is already open. Call this after each successful request to the node, so that the watch
     * is reopened after a restart.
     */
    void ensureOpen() {
        if (!open.getAndSet(true)) {
            WatchGrpc.newStub(channel).watch(this).onNext(request);
        }
    }

    @Override
    public void onNext(WatchResponse events) {
        // Ignored: this watch exists only so that the node's watch metrics show activity.
    }

    @Override
    public void onError(Throwable failure) {
        open.set(false);
    }

    @Override
    public void onCompleted() {
        open.set(false);
    }
}
