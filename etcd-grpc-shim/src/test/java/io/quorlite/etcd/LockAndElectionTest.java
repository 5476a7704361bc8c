package io.quorlite.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.lock.LockResponse;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.lock.LockGrpc;
import io.quorlite.etcd.proto.lock.LockRequest;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests etcd's lock and election services through jetcd. All tests share one store, and each uses its own lock or
 * election name.
 */
@Timeout(60)
@RealTime
@SafetyVerdict
class LockAndElectionTest {
    @TempDir
    static Path folder;

    private static MemberStore store;
    private static RunningServer server;
    private static Client client;
    private static Lock locks;
    private static Election elections;

    @BeforeAll
    static void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        client = Client.builder().endpoints("http://127.0.0.1:" + server.port()).build();
        locks = client.getLockClient();
        elections = client.getElectionClient();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
        store.close();
    }

    @Test
    void waitersAcquireLockInFifoOrder() throws Exception {
        ByteSequence first = locks.lock(bytes("order"), lease()).get().getKey();
        CompletableFuture<LockResponse> second = locks.lock(bytes("order"), lease());
        awaitQueueLength("order", 2);
        CompletableFuture<LockResponse> third = locks.lock(bytes("order"), lease());
        awaitQueueLength("order", 3);

        locks.unlock(first).get();
        ByteSequence next = second.get().getKey();
        assertThat(third).isNotDone();
        locks.unlock(next).get();

        assertThat(third.get().getKey().toString(UTF_8)).startsWith("order/");
        assertThat(queueLength("order")).isEqualTo(1);
    }

    @Test
    void lockIsReentrantForSameLease() throws Exception {
        long lease = lease();

        ByteSequence key = locks.lock(bytes("again"), lease).get().getKey();

        assertThat(locks.lock(bytes("again"), lease).get().getKey()).isEqualTo(key);
        assertThat(key.toString(UTF_8)).isEqualTo("again/" + Long.toHexString(lease));
    }

    @Test
    void waiterFailsIfItsLeaseIsRevoked() throws Exception {
        locks.lock(bytes("lost"), lease()).get();
        long lease = lease();
        CompletableFuture<LockResponse> waiting = locks.lock(bytes("lost"), lease);
        awaitQueueLength("lost", 2);

        client.getLeaseClient().revoke(lease).get();

        assertThatThrownBy(waiting::get).hasMessageContaining("mutex: session is expired");
    }

    @Test
    void cancelledWaiterLeavesNoKey() throws Exception {
        ByteSequence held = locks.lock(bytes("given-up"), lease()).get().getKey();
        ManagedChannel channel = channel(server.port());
        Context.CancellableContext caller = Context.current().withCancellation();
        caller.run(() -> LockGrpc.newStub(channel).lock(request("given-up", 0), new ErrorObserver()));
        awaitQueueLength("given-up", 2);

        caller.cancel(null);

        awaitQueueLength("given-up", 1);
        channel.shutdownNow();
        locks.unlock(held).get();
        assertThat(queueLength("given-up")).isZero();
    }

    @Test
    void waitersCountAsStreamsAndFailWhenServerStops() throws Exception {
        locks.lock(bytes("stopped"), lease()).get();
        EtcdServerConfig few = EtcdServerConfig.builder()
                .listen("127.0.0.1", 0)
                .clients(new ClientLimits(100, 20, 1 << 20, 1 << 20))
                .build();
        List<ErrorObserver> answers = new ArrayList<>();
        ManagedChannel channel;
        int threads = Thread.activeCount();
        try (RunningServer other = RunningServer.start(store, few)) {
            channel = channel(other.port());
            for (int i = 0; i < 21; i++) {
                answers.add(new ErrorObserver());
                LockGrpc.newStub(channel).lock(request("stopped", lease()), answers.get(i));
            }
            awaitQueueLength("stopped", 21);

            assertThat(answers.get(20).end.get()).hasMessageContaining("RESOURCE_EXHAUSTED");
            assertThat(Thread.activeCount() - threads).isLessThan(20);
        }
        for (ErrorObserver answer : answers.subList(0, 20)) {
            assertThat(answer.end.get()).hasMessage("UNAVAILABLE: etcdserver: server stopped");
        }
        channel.shutdownNow();
        assertThat(queueLength("stopped")).as("those who were told have left").isEqualTo(1);
    }

    @Test
    void leaderCanProclaimUntilItResigns() throws Exception {
        LeaderKey leader =
                elections.campaign(bytes("office"), lease(), bytes("one")).get().getLeader();
        CompletableFuture<?> next = elections.campaign(bytes("office"), lease(), bytes("two"));

        elections.proclaim(leader, bytes("one, still")).get();
        assertThat(value(elections.leader(bytes("office")).get())).isEqualTo("one, still");
        elections.resign(leader).get();
        next.get();

        assertThat(value(elections.leader(bytes("office")).get())).isEqualTo("two");
        assertThatThrownBy(() -> elections.proclaim(leader, bytes("one")).get())
                .hasCauseInstanceOf(NotLeaderException.class);
        assertThatThrownBy(() -> elections.leader(bytes("nothing")).get()).hasCauseInstanceOf(NoLeaderException.class);
    }

    @Test
    void observerSeesEveryShortLivedLeader() throws Exception {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        long lease = lease();
        LeaderKey before =
                elections.campaign(bytes("short"), lease, bytes("before")).get().getLeader();
        elections.observe(bytes("short"), listener(heard));
        assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("before");

        elections.resign(before).get();
        for (int i = 0; i < 5; i++) {
            LeaderKey leader = elections
                    .campaign(bytes("short"), lease, bytes("leader " + i))
                    .get()
                    .getLeader();
            elections.proclaim(leader, bytes("word " + i)).get();
            elections.resign(leader).get();
        }

        for (int i = 0; i < 5; i++) {
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("leader " + i);
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("word " + i);
        }
    }

    private static Election.Listener listener(BlockingQueue<String> heard) {
        return new Election.Listener() {
            @Override
            public void onNext(LeaderResponse response) {
                heard.add(value(response));
            }

            @Override
            public void onError(Throwable cause) {
                heard.add(cause.toString());
            }

            @Override
            public void onCompleted() {
                heard.add("completed");
            }
        };
    }

    /** Captures the error with which a lock call ends. Acquiring the lock fails the test. */
    private static final class ErrorObserver implements StreamObserver<io.quorlite.etcd.proto.lock.LockResponse> {
        final CompletableFuture<Throwable> end = new CompletableFuture<>();

        @Override
        public void onNext(io.quorlite.etcd.proto.lock.LockResponse response) {
            end.completeExceptionally(new AssertionError("it has the lock: " + response));
        }

        @Override
        public void onError(Throwable cause) {
            end.complete(cause);
        }

        @Override
        public void onCompleted() {}
    }

    private static ManagedChannel channel(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    private static LockRequest request(String name, long lease) {
        return LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setLease(lease)
                .build();
    }

    private static long lease() throws Exception {
        return client.getLeaseClient().grant(600).get().getID();
    }

    private static long queueLength(String name) {
        Op.Range range = Op.Range.count(KeyRange.prefix(Bytes.utf8(name + "/")));
        return store.range(range, ReadLevel.LINEARIZABLE).join().count();
    }

    private static void awaitQueueLength(String name, int count) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (queueLength(name) != count && System.nanoTime() < deadlineNanos) {
            TimeUnit.MILLISECONDS.sleep(2);
        }
        assertThat(queueLength(name)).isEqualTo(count);
    }

    private static String value(LeaderResponse response) {
        return response.getKv().getValue().toString(UTF_8);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
