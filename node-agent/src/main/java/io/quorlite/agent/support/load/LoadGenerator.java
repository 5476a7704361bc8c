package io.quorlite.agent.support.load;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests that kube-apiserver uses to one node; a workload chooses their order and their keys. A call
 * blocks, and throws a {@link StatusRuntimeException} if it fails or times out. Thread-safe.
 */
public final class LoadGenerator implements AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    private final ManagedChannel channel;
    private final Duration timeout;
    private final AtomicBoolean watching = new AtomicBoolean();
    /** A latch that opens after a watch's first two responses: the "created" response and the first event. */
    private final CountDownLatch firstEvent = new CountDownLatch(2);

    /**
     * Creates a generator, which connects at its first call.
     *
     * @param endpoint {@code host:port}
     * @param timeout the timeout of each call
     */
    public LoadGenerator(String endpoint, ChannelCredentials credentials, Duration timeout) {
        this.channel = NettyChannelBuilder.forTarget(endpoint, credentials)
                .directExecutor()
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .build();
        this.timeout = timeout;
    }

    private <S extends AbstractStub<S>> S timed(S stub) {
        return stub.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns a stub for one call of the KV service. */
    public KVGrpc.KVBlockingStub kv() {
        return timed(KVGrpc.newBlockingStub(channel));
    }

    /** Returns a key's current version, or null if the key does not exist. */
    public @Nullable KeyValue get(ByteString key) {
        RangeResponse found = kv().range(RangeRequest.newBuilder().setKey(key).build());
        return found.getKvsCount() == 0 ? null : found.getKvs(0);
    }

    /** Returns a key's mod revision, or 0 if the key does not exist. */
    long revision(ByteString key) {
        KeyValue found = get(key);
        return found == null ? 0 : found.getModRevision();
    }

    /** Sends the compare-and-swap with which kube-apiserver updates an object that it last saw at {@code revision}. */
    void update(PutRequest put, long revision) {
        kv().txn(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(put.getKey())
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(put.getKey())))
                .build());
    }

    void delete(ByteString key) {
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    }

    /**
     * Grants a lease, and returns its ID. Waits for a node that is still starting, so a workload can use this method as
     * its first call.
     */
    long grantLease(long ttlSeconds) {
        return timed(LeaseGrpc.newBlockingStub(channel))
                .withWaitForReady()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
    }

    void status() {
        timed(MaintenanceGrpc.newBlockingStub(channel)).status(StatusRequest.getDefaultInstance());
    }

    /** Opens a watch that discards its events, unless this generator's watch is still open. Does not block. */
    public void watch(WatchCreateRequest.Builder request) {
        if (!watching.getAndSet(true)) {
            var unused = openWatch(request);
        }
    }

    /** Opens a watch, runs {@code write}, and closes the watch after its first event or the timeout. */
    void watchOnce(WatchCreateRequest.Builder request, Runnable write) throws InterruptedException {
        StreamObserver<WatchRequest> watch = openWatch(request);
        write.run();
        var unused = firstEvent.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        watch.onCompleted();
    }

    private StreamObserver<WatchRequest> openWatch(WatchCreateRequest.Builder request) {
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(channel).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                firstEvent.countDown();
            }

            @Override
            public void onError(Throwable failure) {
                watching.set(false);
            }

            @Override
            public void onCompleted() {
                watching.set(false);
            }
        });
        watch.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
        return watch;
    }

    /** Makes the next call reconnect without backoff. */
    public void reconnect() {
        channel.resetConnectBackoff();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
