package io.quorlite.server.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.EncodedReply;
import io.quorlite.server.internal.flow.EncodedReplyMarshaller;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.http.HttpReply;
import io.quorlite.server.internal.http.ServiceFamily;
import io.quorlite.server.internal.metrics.CallCounts;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the server with two non-etcd service families on one port. */
@Timeout(60)
@RealTime
@JdkSensitive
class GrpcServerTest {
    private static final int STREAMS_MAX = 1;

    /** A service family that responds with its own name. Its streaming call never completes. */
    private static final class Family implements ServiceFamily {
        final String name;
        final CountDownLatch looks = new CountDownLatch(1);
        final CountDownLatch stops = new CountDownLatch(1);
        final CountDownLatch slowAsked = new CountDownLatch(1);
        final CompletableFuture<HttpReply> slow = new CompletableFuture<>();

        Family(String name) {
            this.name = name;
        }

        private MethodDescriptor<EncodedReply, EncodedReply> method(MethodDescriptor.MethodType type) {
            return MethodDescriptor.newBuilder(EncodedReplyMarshaller.INSTANCE, EncodedReplyMarshaller.INSTANCE)
                    .setFullMethodName(name + "/" + type)
                    .setType(type)
                    .build();
        }

        @Override
        public List<BindableService> services() {
            return List.of(() -> ServerServiceDefinition.builder(name)
                    .addMethod(
                            method(MethodDescriptor.MethodType.UNARY),
                            ServerCalls.asyncUnaryCall((request, client) -> new UnaryReplies(this::status)
                                    .send(client, () -> CompletableFuture.completedFuture(name), Family::encoded)))
                    .addMethod(
                            method(MethodDescriptor.MethodType.SERVER_STREAMING),
                            ServerCalls.asyncServerStreamingCall((request, client) -> client.onNext(encoded(name))))
                    .build());
        }

        static EncodedReply encoded(String text) {
            return EncodedReply.of(text.getBytes(StandardCharsets.UTF_8), List.of());
        }

        @Override
        public Map<String, Probe> probes() {
            return Map.of(
                    "/" + name,
                    query -> CompletableFuture.completedFuture(HttpReply.ok(name)),
                    "/" + name + "/slow",
                    query -> {
                        slowAsked.countDown();
                        return slow;
                    });
        }

        @Override
        public Status status(Throwable failure) {
            return Status.UNAVAILABLE.withDescription(name + " cannot");
        }

        @Override
        public void checkStalledClients() {
            looks.countDown();
        }

        @Override
        public void stop() {
            slow.complete(HttpReply.ok("late"));
            stops.countDown();
        }
    }

    private final Family sql = new Family("sql");
    private final Family other = new Family("other");
    private GrpcServer server;
    private ManagedChannel channel;

    private GrpcServer start(ServiceFamily... families) throws Exception {
        PortConfig config = new PortConfig(
                ClientListener.of(List.of(new InetSocketAddress("127.0.0.1", 0)), null),
                KeepAlive.DEFAULT,
                Duration.ofMillis(500),
                1 << 20,
                100,
                new ClientLimits(100, STREAMS_MAX, 1 << 20, 1 << 20),
                Set.of(),
                () -> CompletableFuture.completedFuture(""));
        ReplicationStatus status = new ReplicationStatus(1, ReplicationStatus.Role.FOLLOWER, 1, 2, 1, 1);
        ReplicationView replication = new ReplicationView(() -> status, () -> status);
        return GrpcServer.start(
                config, replication, new ResponseMemoryLimiter(1 << 20), new CallCounts(), List.of(families));
    }

    @BeforeEach
    void start() throws Exception {
        server = start(sql, other);
        int port = ((InetSocketAddress) server.addresses().get(0)).getPort();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        server.stop();
    }

    private String call(Family family, MethodDescriptor.MethodType type) {
        CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
        EncodedReply reply = type == MethodDescriptor.MethodType.UNARY
                ? ClientCalls.blockingUnaryCall(channel, family.method(type), soon, Family.encoded("?"))
                : ClientCalls.blockingServerStreamingCall(channel, family.method(type), soon, Family.encoded("?"))
                        .next();
        return new String(reply.head(), StandardCharsets.UTF_8);
    }

    @Test
    void servesAllFamiliesOnOnePort() throws Exception {
        for (Family family : List.of(sql, other)) {
            assertThat(call(family, MethodDescriptor.MethodType.UNARY)).isEqualTo(family.name);
            assertThat(server.probe("GET", "/" + family.name + "?a=b").join().body())
                    .isEqualTo(family.name);
            assertThat(family.looks.await(60, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(server.probe("GET", "/nothing").join()).isEqualTo(HttpReply.error(404, "404 page not found"));

        server.stop();
        assertThat(List.of(sql.stops.getCount(), other.stops.getCount())).containsOnly(0L);
    }

    @Test
    void completesInFlightHttpRequestsOnStop() throws Exception {
        int port = ((InetSocketAddress) server.addresses().get(0)).getPort();
        try (Socket client = new Socket("127.0.0.1", port)) {
            client.setSoTimeout(30_000);
            client.getOutputStream()
                    .write("GET /sql/slow HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(sql.slowAsked.await(30, TimeUnit.SECONDS)).isTrue();

            server.stop(); // the family responds when it is stopped

            assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .endsWith("late");
        }
    }

    /** The stream limit is shared by all families, and each family formats its own error. */
    @Test
    void appliesOneStreamLimitToAllFamilies() {
        assertThat(call(sql, MethodDescriptor.MethodType.SERVER_STREAMING)).isEqualTo("sql");

        assertThatThrownBy(() -> call(other, MethodDescriptor.MethodType.SERVER_STREAMING))
                .hasMessageStartingWith("UNAVAILABLE: other cannot: the limit of 1 open streams");
    }

    @Test
    void rejectsDuplicateProbePaths() {
        assertThatThrownBy(() -> start(sql, new Family("sql")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("two service families register the HTTP path /sql");
    }

    /**
     * HTTP/1.1 connections never complete gRPC's handshake. {@code LongConnectionsIT} waits out the real two minutes.
     */
    @Test
    void disablesTheHandshakeTimeoutOfGrpc() {
        assertThat(server)
                .extracting("servers", InstanceOfAssertFactories.LIST)
                .extracting("handshakeTimeoutMillis")
                .containsExactly(Long.MAX_VALUE);
    }
}
