package io.quorlite.benchmarks.headline;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.MemberAddRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The client port of a server on loopback, for the calls that set a benchmark up. */
record EtcdEndpoint(ServerProcess server, int port, Path pki) {
    /** Long enough for a new member to receive a snapshot of 20 GB. */
    private static final Duration RETRY_TIME_MAX = Duration.ofMinutes(60);

    private static final long RETRY_MILLIS = 100;
    private static final long CALL_SECONDS = 10;
    private static final long READ_SECONDS = 1;
    private static final long REVISION_SECONDS = 60;
    private static final ByteString KEY = ByteString.copyFromUtf8("/ready");

    /** Waits until the server has responded to a linearizable read, which shows that it has caught up. */
    void awaitRead() throws IOException, InterruptedException {
        awaitRead(() -> {});
    }

    /**
     * Waits like {@link #awaitRead}, but writes a key through {@code member} before each attempt. After etcd 3.7.1 has
     * installed a snapshot, it serves no client until it has applied another log entry.
     */
    void awaitJoin(EtcdEndpoint member) throws IOException, InterruptedException {
        ManagedChannel writer = member.connect();
        try {
            awaitRead(() -> keys(writer, CALL_SECONDS)
                    .put(PutRequest.newBuilder().setKey(KEY).build()));
        } finally {
            writer.shutdownNow();
        }
    }

    private void awaitRead(Runnable beforeAttempt) throws IOException, InterruptedException {
        retry("a read", channel -> {
            beforeAttempt.run();
            keys(channel, READ_SECONDS)
                    .range(RangeRequest.newBuilder().setKey(KEY).build());
        });
    }

    private static KVGrpc.KVBlockingStub keys(ManagedChannel channel, long timeoutSeconds) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS);
    }

    /** Adds a voter. etcd rejects the request until its members have been connected for five seconds. */
    void addMember(String peerUrl) throws IOException, InterruptedException {
        MemberAddRequest add =
                MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build();
        retry(
                "adding a member",
                channel -> ClusterGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                        .memberAdd(add));
    }

    /** Returns the current revision of {@code cluster}, which must listen on 127.0.0.1. */
    static long revision(TlsCluster cluster) throws IOException {
        ManagedChannel channel = connect(URI.create(cluster.endpoints().get(0)).getPort(), cluster.pki());
        try {
            return keys(channel, REVISION_SECONDS)
                    .range(RangeRequest.newBuilder().setKey(KEY).build())
                    .getHeader()
                    .getRevision();
        } finally {
            channel.shutdownNow();
        }
    }

    private ManagedChannel connect() throws IOException {
        return connect(port, pki);
    }

    private static ManagedChannel connect(int port, Path pki) throws IOException {
        return Grpc.newChannelBuilderForAddress(
                        "127.0.0.1",
                        port,
                        TlsChannelCredentials.newBuilder()
                                .trustManager(pki.resolve("ca.crt").toFile())
                                .keyManager(
                                        pki.resolve("client.crt").toFile(),
                                        pki.resolve("client.key").toFile())
                                .build())
                .build();
    }

    private void retry(String action, Consumer<ManagedChannel> call) throws IOException, InterruptedException {
        ManagedChannel channel = connect();
        long deadlineNanos = System.nanoTime() + RETRY_TIME_MAX.toNanos();
        try {
            while (true) {
                try {
                    call.accept(channel);
                    return;
                } catch (StatusRuntimeException e) {
                    server.requireRunning();
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw new IOException(
                                action + " on port " + port + " has failed for " + RETRY_TIME_MAX.toMinutes()
                                        + " minutes",
                                e);
                    }
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                channel.resetConnectBackoff(); // otherwise gRPC's backoff would count as the server's startup time
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
