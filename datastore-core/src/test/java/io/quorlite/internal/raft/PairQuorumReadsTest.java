package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.Admission;
import io.quorlite.internal.raft.transport.FrameBody;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.internal.raft.transport.ReplyListener;
import io.quorlite.replication.Member;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.util.timer.Timer;
import io.quorlite.sofajraft.util.timer.TimerTask;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the reads that the leader confirms with one other voter. The tests drop heartbeats and suspend the election
 * timers, so a read index that arrives cannot come from a heartbeat round.
 */
@Timeout(180)
@RealTime
@SafetyVerdict
@Full
class PairQuorumReadsTest {
    private static final int APPEND_ENTRIES = 1; // part of the protocol
    private static final Set<Long> ALL = Set.of(1L, 2L, 3L, 4L);

    @TempDir
    Path directory;

    private final RaftEnvironment environment = new RaftEnvironment(Disk.local(), Lossy::new, Suspendable::new);
    private final ThreadLocal<AtomicInteger> heartbeatsOfThread = ThreadLocal.withInitial(AtomicInteger::new);
    private volatile Set<Long> withoutHeartbeats = Set.of();
    private volatile boolean suspended;
    private Trio trio;
    private int leader;
    private int follower;

    @BeforeEach
    void start() throws Exception {
        trio = new Trio(directory, settings -> settings);
        for (Member member : trio.members()) {
            trio.start(member, trio.members(), environment);
        }
        trio.write(trio.leader(), "first");
        suspended = true;
        leader = trio.leader();
        follower = leader % 3 + 1;
    }

    @AfterEach
    void stop() throws Exception {
        withoutHeartbeats = Set.of();
        trio.close();
    }

    @Test
    void followerGetsCommitIndexWithoutHeartbeatRoundButLeaderDoesNot() throws Exception {
        Polling.await("a first read index", () -> succeeds(trio.raft(follower).readBarrier()));
        trio.write(leader, "second");
        long committed = trio.raft(leader).status().lastIndex();
        withoutHeartbeats = ALL;

        assertThat(trio.raft(follower).readBarrier().get(60, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(committed);
        assertThat(succeeds(trio.raft(leader).readBarrier())).isFalse();
    }

    @Test
    void requestWithoutProofOrFromLaterTermNeedsHeartbeatRound() {
        long term = trio.raft(leader).status().term();
        withoutHeartbeats = ALL;

        assertThat(request(follower, term, term).outcome()).isEqualTo(PeerResponse.Outcome.DONE);
        assertThat(request(follower, term).reason().kind()).isEqualTo(Kind.TIMEOUT);
        assertThat(request(follower, term, term + 1).reason().kind()).isEqualTo(Kind.TIMEOUT);
    }

    @Test
    void proofOfLearnerNeedsHeartbeatRound() throws Exception {
        long term = trio.raft(leader).status().term();
        addLearner();
        withoutHeartbeats = ALL;

        assertThat(request(follower, term, term).outcome()).isEqualTo(PeerResponse.Outcome.DONE);
        assertThat(request(4, term, term).reason().kind()).isEqualTo(Kind.TIMEOUT);
    }

    @Test
    void proofOfOneOfFourVotersNeedsHeartbeatRound() throws Exception {
        long term = trio.raft(leader).status().term();
        addLearner();
        trio.raft(leader).changeMember(new MemberChange.Promote(4)).get(60, TimeUnit.SECONDS);
        withoutHeartbeats = ALL;

        assertThat(request(follower, term, term).reason().kind()).isEqualTo(Kind.TIMEOUT);
    }

    @Test
    void proofNeedsQuorumWhileConfigurationChangeIsUncommitted() throws Exception {
        long term = trio.raft(leader).status().term();
        long lastIndex = trio.raft(leader).status().lastIndex();
        withoutHeartbeats = ALL;
        Node node = Objects.requireNonNull(trio.raft(leader).member()).node();
        node.removePeer(PeerIds.of(follower % 3 + 1), status -> {});
        Polling.await(
                "the configuration entry", () -> trio.raft(leader).status().lastIndex() > lastIndex);

        assertThat(request(follower, term, term).reason().kind()).isEqualTo(Kind.TIMEOUT);
    }

    @Test
    void leaderSendsOneHeartbeatAndTurnsToOtherFollowerIfThatOneHangs() throws Exception {
        for (long hanging : List.of((long) follower, follower % 3 + 1L)) {
            withoutHeartbeats = Set.of();
            Polling.await("a round with one heartbeat", () -> {
                heartbeatsOfThread.get().set(0);
                return succeeds(trio.raft(leader).readBarrier())
                        && heartbeatsOfThread.get().get() == 1;
            });
            withoutHeartbeats = Set.of(hanging);

            assertThat(trio.raft(leader).readBarrier().get(60, TimeUnit.SECONDS))
                    .isPositive();
        }
    }

    private void addLearner() throws Exception {
        Member fourth = Trio.newMember(4);
        trio.start(fourth, List.of(), environment);
        trio.raft(leader).changeMember(new MemberChange.AddLearner(fourth)).get(60, TimeUnit.SECONDS);
        trio.write(4, "as a learner");
    }

    private static boolean succeeds(CompletableFuture<Long> barrier) {
        return barrier.handle((index, error) -> error == null).join();
    }

    /** Sends a read index request that consists of {@code fields} from a member to the leader. */
    private PeerResponse request(int from, long... fields) {
        ByteBuffer request = ByteBuffer.allocate(fields.length * Long.BYTES);
        request.asLongBuffer().put(fields);
        return PeerResponse.decode(Objects.requireNonNull(trio.raft(from).transport())
                .call(leader, PeerKinds.BARRIER, request.array(), Duration.ofSeconds(60))
                .join());
    }

    /** A transport that drops the AppendEntries requests to the members in {@link #withoutHeartbeats}. */
    private final class Lossy extends PeerTransport {
        Lossy(PeerTransportConfig config, AddressBook book, Admission admission) {
            super(config, book, admission);
        }

        @Override
        public void call(long memberId, int kind, FrameBody body, long timeoutNanos, ReplyListener listener) {
            if (kind == APPEND_ENTRIES) {
                heartbeatsOfThread.get().incrementAndGet();
            }
            if (kind != APPEND_ENTRIES || !withoutHeartbeats.contains(memberId)) {
                super.call(memberId, kind, body, timeoutNanos, listener);
            }
        }
    }

    /** A timer whose tasks do not run once {@link #suspended} is set. */
    private final class Suspendable implements Timer {
        private final Timer timer;

        Suspendable(Timer timer) {
            this.timer = timer;
        }

        @Override
        public io.quorlite.sofajraft.util.timer.Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            return timer.newTimeout(
                    timeout -> {
                        if (!suspended) {
                            task.run(timeout);
                        }
                    },
                    delay,
                    unit);
        }

        @Override
        public Set<io.quorlite.sofajraft.util.timer.Timeout> stop() {
            return timer.stop();
        }
    }
}
