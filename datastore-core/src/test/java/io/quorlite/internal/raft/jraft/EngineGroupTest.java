package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorlite.sofajraft.Status;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests a three-member SOFAJRaft cluster in one JVM, with real sockets and in-memory stores. */
@Timeout(180)
@Full
@RealTime
@SafetyVerdict
class EngineGroupTest {
    /** An election timeout in milliseconds for tests in which the leader must not change, even on a busy machine. */
    private static final int LONG_ELECTION_MILLIS = 2_000;

    private static final int SHORT_ELECTION_MILLIS = 400;

    private EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS);
    private List<EngineMember> members = List.of();

    @BeforeAll
    static void quietEngine() {
        ((Logger) LoggerFactory.getLogger("io.quorlite.sofajraft")).setLevel(Level.ERROR);
        ((Logger) LoggerFactory.getLogger("io.grpc.netty")).setLevel(Level.INFO);
    }

    private void start(int electionTimeoutMillis) throws Exception {
        group = new EngineGroup(electionTimeoutMillis, 0x11L, 0x22L, 0x33L);
        members = group.members;
        group.start();
    }

    @AfterEach
    void stopAll() {
        group.close();
    }

    private static void proposeAll(EngineMember leader, int from, int to) throws Exception {
        List<CompletableFuture<Status>> outcomes = new ArrayList<>();
        for (int number = from; number < to; number++) {
            outcomes.add(leader.propose(number));
            if (outcomes.size() == 256) {
                awaitOk(outcomes);
            }
        }
        awaitOk(outcomes);
    }

    private static void awaitOk(List<CompletableFuture<Status>> outcomes) throws Exception {
        for (CompletableFuture<Status> outcome : outcomes) {
            assertThat(outcome.get(60, TimeUnit.SECONDS).isOk()).isTrue();
        }
        outcomes.clear();
    }

    private void awaitAppliedEverywhere(int count) throws Exception {
        Polling.await(
                "all applied " + count, () -> members.stream().allMatch(member -> member.appliedCount() == count));
        List<Integer> expected = IntStream.range(0, count).boxed().toList();
        for (EngineMember member : members) {
            assertThat(member.applied()).isEqualTo(expected);
        }
    }

    @Test
    void electsLeaderAndReplicatesPipelinedEntries() throws Exception {
        start(SHORT_ELECTION_MILLIS);
        proposeAll(group.leader(), 0, 10_000);

        awaitAppliedEverywhere(10_000);
    }

    /** SOFAJRaft's executor can miss a wake-up, which would delay a follower's response by a second. */
    @Test
    void appendEntriesBypassesSofaJraftExecutor() throws Exception {
        start(LONG_ELECTION_MILLIS);
        proposeAll(group.leader(), 0, 100);
        awaitAppliedEverywhere(100);

        Polling.await(
                "no thread of the engine's is kept for appended entries",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().contains("AppendEntriesThread")));
    }

    @Test
    void servesReadIndexOnLeaderAndFollower() throws Exception {
        start(LONG_ELECTION_MILLIS);
        EngineMember leader = group.leader();
        proposeAll(leader, 0, 10);
        awaitAppliedEverywhere(10); // a quorum can commit before the third member knows the leader

        long onLeader = leader.readIndex().get(60, TimeUnit.SECONDS);
        long onFollower = group.follower().readIndex().get(60, TimeUnit.SECONDS);

        assertThat(onLeader).isGreaterThanOrEqualTo(11); // the configuration entry plus ten entries
        assertThat(onFollower).isGreaterThanOrEqualTo(onLeader);
    }

    @Test
    void electsNewLeaderWhenLeaderTransportStops() throws Exception {
        start(SHORT_ELECTION_MILLIS);
        EngineMember old = group.leader();
        proposeAll(old, 0, 100);

        old.transport().close();
        Polling.await(
                "another leads", () -> members.stream().anyMatch(member -> member != old && EngineGroup.leads(member)));
        EngineMember next = members.stream()
                .filter(member -> member != old && EngineGroup.leads(member))
                .findFirst()
                .orElseThrow();
        proposeAll(next, 100, 300);
        Polling.await("the old leader noticed", () -> !EngineGroup.leads(old));
        old.stop();
        old.start();

        awaitAppliedEverywhere(300);
    }

    @Test
    void restartedFollowerCatchesUp() throws Exception {
        start(LONG_ELECTION_MILLIS);
        EngineMember leader = group.leader();
        proposeAll(leader, 0, 100);
        EngineMember follower = group.follower();

        follower.stop();
        proposeAll(group.leader(), 100, 1_000);
        follower.start();
        proposeAll(group.leader(), 1_000, 1_100);

        awaitAppliedEverywhere(1_100);
    }

    @Test
    void replicationContinuesWhenConnectionsBreakUnderLoad() throws Exception {
        start(LONG_ELECTION_MILLIS);
        EngineMember leader = group.leader();
        int proposed = 0;
        for (int round = 0; round < 20; round++) {
            EngineMember current = group.leader();
            List<CompletableFuture<Status>> outcomes = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                outcomes.add(current.propose(proposed++));
            }
            for (EngineMember member : members) {
                if (member != current) {
                    member.transport().disconnect(current.id, "the test says so");
                }
            }
            awaitOk(outcomes);
        }

        assertThat(group.leader()).isSameAs(leader); // lost connections are re-established within the election timeout
        awaitAppliedEverywhere(proposed);
    }

    @Test
    void transfersLeadership() throws Exception {
        start(LONG_ELECTION_MILLIS);
        EngineMember leader = group.leader();
        EngineMember next = group.follower();
        proposeAll(leader, 0, 10);

        Status handed = leader.node().transferLeadershipTo(PeerIds.of(next.id));

        assertThat(handed.isOk()).isTrue();
        Polling.await("the other leads", () -> EngineGroup.leads(next));
        proposeAll(next, 10, 20);
        awaitAppliedEverywhere(20);
    }
}
