package io.quorlite.agent.support.warmup;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.Compare;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.etcd.proto.rpc.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A sample workload that makes a node load its request-handling classes, so that they are recorded in the JVM's CDS
 * archive. It makes one call of each kind that kube-apiserver uses, and two JSON gateway calls, against a node without
 * TLS.
 */
public final class EtcdCalls {
    private static final long CALL_SECONDS = 10;
    private static final long SILENT_MILLIS = 300;
    private static final ByteString KEY = ByteString.copyFromUtf8("rehearsal");

    private EtcdCalls() {}

    /**
     * Sends one etcd call of each common kind to the plaintext node at {@code host} and {@code port}.
     *
     * @throws io.grpc.StatusRuntimeException if a call fails or times out
     */
    public static void make(String host, int port) throws IOException, InterruptedException {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
        try {
            loadClient(host);
            make(channel);
            post(host, port, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
            post(host, port, "/v3/kv/range", "{\"key\":\"YQ==\"}");
        } finally {
            channel.shutdownNow().awaitTermination(CALL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /**
     * Loads the gRPC client's classes by calling a dummy socket that never responds. The CDS archive stores classes in
     * load order, so doing this first keeps client classes from being interleaved with the server's request-handling
     * classes.
     */
    private static void loadClient(String host) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(host, silent.getLocalPort())
                    .usePlaintext()
                    .build();
            try {
                MaintenanceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(SILENT_MILLIS, TimeUnit.MILLISECONDS)
                        .status(StatusRequest.getDefaultInstance());
            } catch (StatusRuntimeException unanswered) {
                // expected: the socket never responds
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Sends a POST over a raw socket. The JDK's HTTP client would load classes that a node does not need. */
    private static void post(String host, int port, String path, String json) throws IOException {
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(CALL_SECONDS));
            socket.getOutputStream()
                    .write(("POST " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\nContent-Length: "
                                    + json.length() + "\r\n\r\n" + json)
                            .getBytes(StandardCharsets.US_ASCII));
            var unused = socket.getInputStream().readAllBytes();
        }
    }

    private static void make(ManagedChannel channel) throws InterruptedException {
        KVGrpc.KVBlockingStub kv =
                KVGrpc.newBlockingStub(channel).withDeadlineAfter(6 * CALL_SECONDS, TimeUnit.SECONDS);
        long lease = LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
        CountDownLatch events = new CountDownLatch(2); // the "created" response and the put event
        StreamObserver<WatchRequest> watch = WatchGrpc.newStub(channel).watch(counting(events));
        watch.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setPrevKv(true))
                .build());
        PutRequest put = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(KEY)
                .setLease(lease)
                .build();
        kv.put(put);
        events.await(CALL_SECONDS, TimeUnit.SECONDS);
        watch.onCompleted();
        long revision = kv.range(RangeRequest.newBuilder().setKey(KEY).build())
                .getKvs(0)
                .getModRevision();
        kv.range(RangeRequest.newBuilder()
                .setKey(KEY)
                .setRangeEnd(ByteString.copyFromUtf8("rehearsam"))
                .setLimit(500)
                .setRevision(revision)
                .setSerializable(true)
                .build());
        kv.txn(update(put, revision));
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    /**
     * Returns the compare-and-swap transaction with which kube-apiserver updates an object last seen at
     * {@code revision}.
     */
    static TxnRequest update(PutRequest put, long revision) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(put.getKey())
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(put.getKey())))
                .build();
    }

    static StreamObserver<WatchResponse> counting(CountDownLatch events) {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                events.countDown();
            }

            @Override
            public void onError(Throwable failure) {
                events.countDown();
            }

            @Override
            public void onCompleted() {
                events.countDown();
            }
        };
    }
}
