package io.quorlite.benchmarks.load;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The benchmark client's connections to all members of a cluster, several per member. Its asynchronous stubs use no
 * retries and run callbacks directly on the I/O threads.
 */
public final class ClusterConnections implements AutoCloseable {
    private static final int CHANNELS = 6;
    private static final int REPLY_BYTES_MAX = 256 << 20;

    private final List<Integer> ports;
    private final List<ManagedChannel> channels;
    private final List<Channel> named;

    private ClusterConnections(List<Integer> ports, List<ManagedChannel> channels, List<Channel> named) {
        this.ports = ports;
        this.channels = channels;
        this.named = named;
    }

    public ClusterConnections(List<Integer> ports) {
        this(List.copyOf(ports), new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < Math.max(CHANNELS, ports.size()); i++) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", ports.get(i % ports.size()))
                    .usePlaintext()
                    .directExecutor()
                    .disableRetry() // otherwise gRPC buffers every call for a possible retry
                    .maxInboundMessageSize(REPLY_BYTES_MAX)
                    .build());
        }
        named.addAll(channels);
    }

    /** Returns a view of these connections that adds an auth token to each request. */
    ClusterConnections with(String token) {
        Metadata header = new Metadata();
        header.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        ClientInterceptor adding = MetadataUtils.newAttachHeadersInterceptor(header);
        return new ClusterConnections(
                ports,
                channels,
                channels.stream()
                        .map(channel -> ClientInterceptors.intercept(channel, adding))
                        .toList());
    }

    /**
     * Returns the KV stub for the request with sequence number {@code number}. Consecutive numbers go to different
     * members.
     */
    KVGrpc.KVStub kv(int number) {
        return KVGrpc.newStub(channel(number));
    }

    LeaseGrpc.LeaseStub lease(int number) {
        return LeaseGrpc.newStub(channel(number));
    }

    WatchGrpc.WatchStub watch(int number) {
        return WatchGrpc.newStub(channel(number));
    }

    /** Compacts up to the newest revision and returns when the superseded rows are gone. */
    public void compactPhysically(long secondsMax) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel(0)).withDeadlineAfter(secondsMax, TimeUnit.SECONDS);
        long revision = kv.range(RangeRequest.newBuilder()
                        .setKey(Puts.key(0, 1))
                        .setCountOnly(true)
                        .build())
                .getHeader()
                .getRevision();
        kv.compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    Channel channel(int number) {
        return named.get(Math.floorMod(number, named.size()));
    }

    /**
     * Waits until the cluster acknowledges a put. Until all client ports are open it only tries TCP connections, to
     * leave the CPU to the starting servers.
     */
    public void awaitFirstPut(long seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        LoadOperation put = new Puts(this, 1, 1);
        while (!arePortsOpen() || new ClosedLoop(put).once(2) == 0) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("no put succeeded within " + seconds + " s");
            }
            TimeUnit.MILLISECONDS.sleep(5);
            channels.forEach(ManagedChannel::resetConnectBackoff);
        }
    }

    private boolean arePortsOpen() {
        for (int port : ports) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
