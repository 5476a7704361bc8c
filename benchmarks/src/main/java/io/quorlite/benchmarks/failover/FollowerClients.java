package io.quorlite.benchmarks.failover;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.PutRequest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Clients of one kind that each send one request at a time, never retry, and count their failures. */
final class FollowerClients implements AutoCloseable {
    private static final int CLIENTS_PER_MEMBER = 2;
    private static final long PAUSE_MILLIS = 20;

    /** Longer than both servers' request timeouts, so that the server decides when a request fails. */
    private static final long CALL_SECONDS = 20;

    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(2 * CLIENTS_PER_MEMBER);
    private final List<AutoCloseable> connections = new ArrayList<>();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();

    void startPuts(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        connections.add(channel::shutdownNow);
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("client"))
                .build();
        for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
            repeat(() -> KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                    .put(put));
        }
    }

    void startInserts(int port) throws SQLException {
        for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
            Connection connection = DriverManager.getConnection(
                    "jdbc:quorlite://127.0.0.1:" + port + "/failover?create=true&connectTimeout=60");
            connections.add(connection);
            Statement statement = connection.createStatement();
            statement.execute("CREATE TABLE IF NOT EXISTS t(n)");
            repeat(() -> statement.executeUpdate("INSERT INTO t VALUES (1)"));
        }
    }

    private void repeat(Callable<?> request) {
        var unused = threads.scheduleWithFixedDelay(
                () -> {
                    long sentNanos = System.nanoTime();
                    try {
                        request.call();
                    } catch (Exception e) {
                        failed.incrementAndGet();
                    }
                    slowestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
                },
                0,
                PAUSE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Waits for the requests in flight, and returns how many requests have failed. */
    long finish() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(2 * CALL_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a request has not ended within " + 2 * CALL_SECONDS + " s");
        }
        return failed.get();
    }

    /** Returns the duration of the slowest request since the previous call. */
    long takeSlowestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(slowestNanos.getAndSet(0));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        for (AutoCloseable connection : connections) {
            try {
                connection.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close a client's connection", e);
            }
        }
    }
}
