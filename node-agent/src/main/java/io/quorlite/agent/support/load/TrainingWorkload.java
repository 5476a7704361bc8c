package io.quorlite.agent.support.load;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.server.internal.grpc.NativeTlsPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The requests that the nodes of a training run serve. All nodes are on the loopback address. Stateless. */
public final class TrainingWorkload {
    private static final int CLIENTS = 32;
    private static final int KEYS = 300;
    private static final int PAGE_KEYS = 250;

    /**
     * The number of rounds (one read and update of an object) in each cycle of the workload. A single client sends the
     * first {@link #SEQUENTIAL_ROUNDS} of each cycle.
     */
    private static final int CYCLE_ROUNDS = 250;

    private static final int SEQUENTIAL_ROUNDS = 25;

    // The number of rounds between the rarer kinds of request. The numbers are primes, so that each kind reaches every
    // key and node.
    private static final int ROUNDS_PER_CONFLICT = 11;
    private static final int ROUNDS_PER_DELETE = 13;
    private static final int ROUNDS_PER_LIST = 17;
    private static final int ROUNDS_PER_PUT = 19;
    private static final int ROUNDS_PER_CONNECTION = 23;

    /**
     * One failure is tolerated per this many rounds, because an election or a timeout on a busy build host does not
     * spoil the JVM's method profiles.
     */
    private static final int ROUNDS_PER_TOLERATED_FAILURE = 50;

    private static final int[] VALUE_BYTES = {100, 500, 1_000, 2_000, 2_000, 4_000, 9_000};
    private static final String HOST = "127.0.0.1";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration UNANSWERED_TIMEOUT = Duration.ofMillis(300);
    private static final ByteString PREFIX = ByteString.copyFromUtf8("/registry/rehearsal/");
    private static final ByteString END = ByteString.copyFromUtf8("/registry/rehearsal0");

    private TrainingWorkload() {}

    /**
     * Sends one call of each kind that kube-apiserver uses, and two JSON gateway calls, to a node without TLS. The node
     * then loads its request-handling classes, which the JVM records in the CDS archive.
     *
     * @throws StatusRuntimeException if a call fails or times out
     */
    public static void callOnce(int port) throws IOException, InterruptedException {
        try (LoadGenerator node = connect(port, null, CALL_TIMEOUT)) {
            loadClientClasses();
            ByteString key = key(0);
            PutRequest put = PutRequest.newBuilder()
                    .setKey(key)
                    .setValue(key)
                    .setLease(node.grantLease(60))
                    .build();
            node.watchOnce(
                    WatchCreateRequest.newBuilder().setKey(key).setPrevKv(true),
                    () -> node.kv().put(put));
            long revision = node.revision(key);
            node.kv()
                    .range(firstPage()
                            .setRevision(revision)
                            .setSerializable(true)
                            .build());
            node.update(put, revision);
            node.delete(key);
            node.status();
            post(port, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"YQ==\"}");
            post(port, "/v3/kv/range", "{\"key\":\"YQ==\"}");
        }
    }

    /**
     * Loads the gRPC client's classes by calling a dummy socket that never responds. The CDS archive stores classes in
     * load order, so doing this first keeps client classes from being interleaved with the server's request-handling
     * classes.
     */
    private static void loadClientClasses() throws IOException {
        try (ServerSocket dummy = new ServerSocket(0, 1, InetAddress.getByName(HOST));
                LoadGenerator client = connect(dummy.getLocalPort(), null, UNANSWERED_TIMEOUT)) {
            client.status();
        } catch (StatusRuntimeException unanswered) {
            // expected: the socket never responds
        }
    }

    /** Sends a POST over a raw socket. The JDK's HTTP client would load classes that a node does not need. */
    private static void post(int port, String path, String json) throws IOException {
        try (Socket socket = new Socket(HOST, port)) {
            socket.setSoTimeout((int) CALL_TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(("POST " + path + " HTTP/1.1\r\nHost: " + HOST + "\r\nConnection: close\r\nContent-Length: "
                                    + json.length() + "\r\n\r\n" + json)
                            .getBytes(StandardCharsets.US_ASCII));
            var unused = socket.getInputStream().readAllBytes();
        }
    }

    /**
     * Sends kube-apiserver's requests round-robin to the nodes of one cluster. From them the JVM records the method
     * profiles in a node's AOT cache.
     *
     * <p>C2 omits every branch that a profile has not seen, and a node that takes such a branch must compile the method
     * again. The workload therefore alternates between one client and many, varies the size of the values, and includes
     * conflicts and missing keys.
     *
     * @param pki a node's certificate directory; null if the nodes do not use TLS
     * @param rounds the number of times that an object is read and then updated
     * @throws ExecutionException if more than a few rounds fail
     */
    public static void runRounds(List<Integer> ports, @Nullable Path pki, int rounds)
            throws IOException, InterruptedException, ExecutionException {
        List<LoadGenerator> nodes = new ArrayList<>();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            for (int port : ports) {
                nodes.add(connect(port, pki, CALL_TIMEOUT));
            }
            nodes.get(0)
                    .watch(WatchCreateRequest.newBuilder()
                            .setKey(PREFIX)
                            .setRangeEnd(END)
                            .setPrevKv(true));
            List<Future<?>> inFlight = new ArrayList<>();
            int failuresLeft = rounds / ROUNDS_PER_TOLERATED_FAILURE;
            for (int round = 0; round < rounds; round++) {
                int number = round;
                inFlight.add(clients.submit(() -> round(nodes.get(number % nodes.size()), number)));
                if (round % ROUNDS_PER_CONNECTION == 0) {
                    inFlight.add(clients.submit(() -> {
                        try (LoadGenerator newcomer = connect(ports.get(number % ports.size()), pki, CALL_TIMEOUT)) {
                            return newcomer.get(key(0));
                        }
                    }));
                }
                if (round % CYCLE_ROUNDS < SEQUENTIAL_ROUNDS || round == rounds - 1) {
                    failuresLeft = await(inFlight, failuresLeft);
                    inFlight.clear();
                }
            }
        } finally {
            clients.shutdownNow();
            nodes.forEach(LoadGenerator::close);
        }
    }

    /**
     * Waits for the submitted rounds of requests, and returns how many more failures are tolerated. Throws if more than
     * {@code failuresLeft} rounds fail.
     */
    private static int await(List<Future<?>> rounds, int failuresLeft) throws InterruptedException, ExecutionException {
        int left = failuresLeft;
        for (Future<?> round : rounds) {
            try {
                round.get();
            } catch (ExecutionException e) {
                if (--left < 0) {
                    throw e;
                }
            }
        }
        return left;
    }

    private static LoadGenerator connect(int port, @Nullable Path pki, Duration timeout) throws IOException {
        ChannelCredentials credentials = pki == null
                ? InsecureChannelCredentials.create()
                : NettySslContextChannelCredentials.create(NativeTlsPolicy.clientContext()
                        .trustManager(pki.resolve("ca.crt").toFile())
                        .keyManager(
                                pki.resolve("client.crt").toFile(),
                                pki.resolve("client.key").toFile())
                        .build());
        return new LoadGenerator(HOST + ":" + port, credentials, timeout);
    }

    private static void round(LoadGenerator node, int round) {
        ByteString key = key(round % KEYS);
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES[round % VALUE_BYTES.length]]))
                .build();
        long revision = node.revision(key);
        node.update(put, revision);
        if (round % ROUNDS_PER_CONFLICT == 0) {
            node.update(put, revision);
        }
        if (round % ROUNDS_PER_PUT == 0) {
            node.kv().put(put);
        }
        if (round % ROUNDS_PER_DELETE == 0) {
            node.delete(key);
        }
        if (round % ROUNDS_PER_LIST == 0) {
            node.kv().range(firstPage().build());
        }
    }

    private static ByteString key(int number) {
        return PREFIX.concat(ByteString.copyFromUtf8(Integer.toString(number)));
    }

    private static RangeRequest.Builder firstPage() {
        return RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).setLimit(PAGE_KEYS);
    }
}
