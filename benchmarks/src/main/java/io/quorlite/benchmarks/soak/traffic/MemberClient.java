package io.quorlite.benchmarks.soak.traffic;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.benchmarks.soak.cluster.SoakNode;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** A mutual-TLS client for one member's etcd API that records response latencies. Never retries. Thread-safe. */
public final class MemberClient implements AutoCloseable {
    /** The call deadline, which is longer than any timeout inside a node. */
    static final long CALL_SECONDS = 10;

    private static final int PORT = 2379;
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(1);
    private static final int DIGITS = 2;
    private static final long UNAVAILABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final ManagedChannel channel;
    private final Recorder writes = new Recorder(HIGHEST_MICROS, DIGITS);
    private final Recorder reads = new Recorder(HIGHEST_MICROS, DIGITS);
    private volatile long awayUntilNanos = System.nanoTime();

    MemberClient(String name, ManagedChannel channel) {
        this.name = name;
        this.channel = channel;
    }

    /**
     * Connects to a member.
     *
     * @param pki a node's directory with the CA and the client certificate
     */
    public static MemberClient of(SoakNode member, Path pki) throws IOException {
        return new MemberClient(
                member.name(),
                NettyChannelBuilder.forAddress(member.address(), PORT)
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(pki.resolve("ca.crt").toFile())
                                .keyManager(
                                        pki.resolve("client.crt").toFile(),
                                        pki.resolve("client.key").toFile())
                                .build())
                        .disableRetry()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build());
    }

    String name() {
        return name;
    }

    /** Marks the member as unavailable for one second, during which requests go to other members. */
    void markUnavailable() {
        awayUntilNanos = System.nanoTime() + UNAVAILABLE_NANOS;
    }

    boolean isUnavailable() {
        return awayUntilNanos - System.nanoTime() > 0;
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(connected()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    LeaseGrpc.LeaseBlockingStub lease() {
        return LeaseGrpc.newBlockingStub(connected()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    LeaseGrpc.LeaseStub keepAlives() {
        return LeaseGrpc.newStub(connected());
    }

    WatchGrpc.WatchStub watches() {
        return WatchGrpc.newStub(connected());
    }

    /** Returns the channel with its backoff reset, so that it reconnects immediately to a restarted member. */
    private ManagedChannel connected() {
        channel.resetConnectBackoff();
        return channel;
    }

    void recordLatency(boolean write, long nanos) {
        (write ? writes : reads).recordValue(Math.min(HIGHEST_MICROS, nanos / 1_000));
    }

    /** Returns the write latencies since the previous call, in microseconds. */
    public Histogram takeWrites() {
        return writes.getIntervalHistogram();
    }

    /** Returns the read latencies since the previous call, in microseconds. */
    public Histogram takeReads() {
        return reads.getIntervalHistogram();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
