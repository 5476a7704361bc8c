package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.StatusRequest;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Saturates the client port of a real leader. Clients must not delay its heartbeats enough to cause an election. */
@RealTime
class ClientOverloadIT {
    /**
     * The duration of each load. Followers replace a connected leader after at most four seconds without a heartbeat.
     */
    private static final Duration LOAD = Duration.ofSeconds(10);

    private static final int HANDSHAKES_AT_ONCE = 1_000;
    private static final int GETS_IN_FLIGHT = 5_000;
    private static final int LISTS_IN_FLIGHT = 8;
    private static final int LISTED_KEYS = 64;
    private static final int LISTED_VALUE_BYTES = 256 << 10;
    private static final int TIMEOUT_SECONDS = 60;
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("small")).build();

    private static AgentCluster cluster;

    /** A load on one node. */
    private interface Load {
        /** Returns the number of requests that the node has served. */
        int run(AgentNode node, long endNanos) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = AgentCluster.of(3);
        ManagedChannel channel = cluster.leader().channel();
        EtcdClients.put(channel, "small", "value");
        for (int i = 0; i < LISTED_KEYS; i++) {
            EtcdClients.put(channel, "large/" + i, "x".repeat(LISTED_VALUE_BYTES));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void handshakeStormCausesNoElection() throws Exception {
        assertNoElection(ClientOverloadIT::handshakes);
    }

    @Test
    void floodOfGetsCausesNoElection() throws Exception {
        assertNoElection((node, endNanos) -> reads(node, GET, GETS_IN_FLIGHT, endNanos));
    }

    @Test
    void largeListsCauseNoElection() throws Exception {
        RangeRequest list = RangeRequest.newBuilder()
                .setKey(EtcdClients.EVERYTHING)
                .setRangeEnd(EtcdClients.EVERYTHING)
                .build();
        assertNoElection((node, endNanos) -> reads(node, list, LISTS_IN_FLIGHT, endNanos));
    }

    private static void assertNoElection(Load load) throws Exception {
        AgentNode leader = cluster.leader();
        AgentNode follower = cluster.node(leader == cluster.node(1) ? 2 : 1);
        long term = term(follower);

        int served = load.run(leader, System.nanoTime() + LOAD.toNanos());

        assertThat(term(follower)).as("the Raft term").isEqualTo(term);
        assertThat(served).as("the requests that the leader served").isPositive();
    }

    private static long term(AgentNode node) throws IOException {
        return MaintenanceGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance())
                .getRaftTerm();
    }

    /** Starts many TLS handshakes at once, as the clients of a restarted control plane do. */
    private static int handshakes(AgentNode node, long endNanos) throws IOException, GeneralSecurityException {
        byte[] hello = clientHello();
        int port = URI.create(node.url()).getPort();
        int served = 0;
        while (System.nanoTime() - endNanos < 0) {
            List<Socket> sockets = new ArrayList<>();
            try {
                for (int i = 0; i < HANDSHAKES_AT_ONCE; i++) {
                    sockets.add(new Socket(node.address(), port));
                }
                for (Socket socket : sockets) {
                    socket.getOutputStream().write(hello);
                }
                for (Socket socket : sockets) {
                    served += receivesServerHello(socket) ? 1 : 0;
                }
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
        }
        return served;
    }

    private static boolean receivesServerHello(Socket socket) {
        try {
            socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
            return socket.getInputStream().read() == 0x16; // the type of a TLS handshake record
        } catch (IOException e) {
            return false; // an overloaded node may close the connection
        }
    }

    /**
     * Returns the first message of a TLS handshake. Sending it again costs the test nothing, and the node a signature.
     */
    private static byte[] clientHello() throws IOException, GeneralSecurityException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    private static int reads(AgentNode node, RangeRequest request, int inFlight, long endNanos) throws Exception {
        Semaphore slots = new Semaphore(inFlight);
        AtomicInteger served = new AtomicInteger();
        StreamObserver<RangeResponse> observer = new StreamObserver<>() {
            @Override
            public void onNext(RangeResponse response) {
                served.incrementAndGet();
            }

            @Override
            public void onError(Throwable failure) {
                slots.release(); // an overloaded node may reject reads
            }

            @Override
            public void onCompleted() {
                slots.release();
            }
        };
        KVGrpc.KVStub kv = KVGrpc.newStub(node.channel());
        while (System.nanoTime() - endNanos < 0) {
            slots.acquire();
            kv.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).range(request, observer);
        }
        slots.acquire(inFlight);
        return served.get();
    }
}
