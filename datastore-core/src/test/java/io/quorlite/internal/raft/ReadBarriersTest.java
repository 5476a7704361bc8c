package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.membership.AppliedHistory;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@RealTime
@SafetyVerdict
class ReadBarriersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AppliedHistory history = new AppliedHistory(Path.of("unused"), () -> 1, failure -> {});
    private final EngineNode engine = new EngineNode("ended", PeerIds.of(1));
    private final Leadership leadership = new Leadership(view -> {});
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    /** A node that was never started rejects entries just like a stopped one, and stands in for it here. */
    @Test
    void barrierDuringMembershipChangeFailsIfNodeIsStopped() throws Exception {
        leadership.leading(1, 1);
        leadership.ready();
        LeaderRounds rounds = new LeaderRounds(engine, leadership, () -> true, timer, TIMEOUT);
        ReadBarriers barriers = new ReadBarriers(rounds, engine.pairs(), leadership, () -> 1, history, null, TIMEOUT);

        CompletableFuture<Throwable> refusal = barriers.barrier().handle((index, failure) -> failure);

        assertThat(refusal.get(30, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                        ReplicationException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(Kind.STOPPED));
    }

    @Test
    void followerSendsItsDurableTermAsProof() {
        AtomicLong durableTerm = new AtomicLong(5);
        try (RecordingTransport transport = new RecordingTransport()) {
            LeaderRounds rounds = new LeaderRounds(engine, leadership, () -> false, timer, TIMEOUT);
            ReadBarriers barriers =
                    new ReadBarriers(rounds, engine.pairs(), leadership, durableTerm::get, history, transport, TIMEOUT);
            leadership.following(2, 5);

            transport.response = PeerResponse.done(new byte[] {0, 0, 0, 0, 0, 0, 0, 43, 1});
            assertThat(barriers.barrier()).isCompletedWithValue(43L);
            assertThat(transport.request).containsExactly(5, 5);

            durableTerm.set(6); // the member has voted, and its apply thread has not noticed yet
            assertThat(barriers.barrier()).isCompleted();
            assertThat(transport.request).containsExactly(5, 6);
        }
    }

    /** A transport that records the last request's fields, and responds at once. */
    private static final class RecordingTransport extends PeerTransport {
        byte[] response = {};
        long[] request = {};

        RecordingTransport() {
            super(PeerTransportConfig.of(77, 1, new PeerAddress("127.0.0.1", 0)), new AddressBook());
        }

        @Override
        public CompletableFuture<byte[]> call(long memberId, int kind, byte[] payload, Duration timeout) {
            request = new long[payload.length / Long.BYTES];
            ByteBuffer.wrap(payload).asLongBuffer().get(request);
            return CompletableFuture.completedFuture(response);
        }
    }
}
