package io.quorlite.internal.raft.swarm;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.internal.raft.swarm.FaultyMember.succeeds;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.roles.RoleTargets;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests combinations of faults, and faults just below a threshold, on three complete members. */
@Full
@RealTime
@Timeout(240)
class CombinedFaultsTest {
    private static final int RING_SLOTS = 32;
    private static final int REQUEST_VOTE = 2;

    @TempDir
    Path temp;

    private FaultyCluster cluster;
    private FaultyMember leader;
    private FaultyMember second;
    private FaultyMember third;

    @BeforeEach
    void start() throws IOException {
        cluster = new FaultyCluster(temp, 0, 3, RING_SLOTS, config -> config.roleTargets(new RoleTargets(3, 0)));
        cluster.start();
        leader = cluster.awaitLeader(any -> true);
        second = cluster.others(leader).get(0);
        third = cluster.others(leader).get(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private FaultyMember nextLeader() {
        return cluster.awaitLeader(each -> each != leader);
    }

    @Test
    void writesOutlastPauseOfLeadersApplyThreadWhileOneMemberIsDown() {
        third.store().close();
        leader.pauseApply();

        for (int i = 0; i < 4 * RING_SLOTS; i++) {
            second.awaitWrite();
        }
        assertThat(nextLeader()).isSameAs(second);

        leader.heal();
        leader.awaitWrite();
    }

    @Hunt
    @Test
    void memberIsStuckAfterApplyThreadHasBlockedForAMinute() {
        second.pauseApply();
        leader.awaitWrite();

        await(
                "a long stall",
                () -> second.store().impairments().stream()
                        .anyMatch(each -> each.age().toSeconds() > 30));
        await(
                "the report",
                () -> second.store().impairments().stream().anyMatch(each -> each.kind() == Impairment.Kind.STUCK));
        second.heal();
        await("the recovery", () -> second.store().impairments().isEmpty());
    }

    @Test
    void leaderWithHungDiskHandsOverWhileTheLoggerBlocks() {
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> frozen = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                thawed.join();
            }
        };
        frozen.start();
        Logger all = (Logger) LoggerFactory.getLogger("io.quorlite");
        Logger engine = (Logger) LoggerFactory.getLogger("io.quorlite.sofajraft");
        all.addAppender(frozen);
        all.setLevel(Level.INFO);
        engine.setLevel(Level.INFO);
        try {
            leader.disk.shutWithVotes();
            second.awaitWrite();

            nextLeader().awaitWrite();
        } finally {
            thawed.complete(null);
            engine.setLevel(Level.OFF);
            all.setLevel(null);
            all.detachAppender(frozen);
        }
    }

    @Test
    void leaderHandsOverIfEachSyncStaysJustBelowTheStallThreshold() {
        leader.disk.delaySyncs(1_500);

        await(
                "writes under another leader",
                () -> succeeds(second.put("a")) && second.raft().leaderId() != leader.id());
    }

    @Test
    void memberWithFullDiskDoesNotKeepLeadershipThatItRegains() throws Exception {
        leader.diskFull = true;
        FaultyMember next = nextLeader();
        long term = next.raft().term();

        var unused = next.store().transferLeadership(leader.id());

        cluster.awaitLeader(each -> each != leader && each.raft().term() > term).awaitWrite();
    }

    @Test
    void drainingLeaderTransfersLeadership() throws Exception {
        get(new MemberRecords(leader.store().system())
                .change(leader.id(), known -> new MemberAttributes("", 0, Role.SPARE, null, false, true, false)));

        nextLeader().awaitWrite();
    }

    @Test
    void returningMemberCatchesUpAfterTransferHasTimedOut() throws Exception {
        cluster.network.kill(leader.id());
        leader.store().close();
        FaultyMember next = nextLeader();
        FaultyMember target = next == second ? third : second;
        next.awaitWrite();
        target.disk.shut();
        var unused = next.put("waits for the target");
        await("a hung write", () -> target.disk.waiting() > 0);
        assertThat(succeeds(next.store().transferLeadership(target.id()))).isFalse();
        target.heal();

        leader.start();

        leader.awaitWrite();
    }

    /** New deadlines in the same term would let the leader renew a lease whose revocation is already queued. */
    @Test
    void leaseDeadlinesSurviveTransferThatTimesOut() throws Exception {
        get(leader.store().grantLease(1, 200));
        await(
                "an older lease",
                () -> get(leader.store().leaseTimeToLive(1, false)).remainingSeconds() < 199);
        second.disk.shut();
        leader.awaitWrite();

        assertThat(succeeds(leader.store().transferLeadership(second.id()))).isFalse();

        assertThat(get(leader.store().leaseTimeToLive(1, false)).remainingSeconds())
                .isLessThan(199);
    }

    @Test
    void writesResumeIfTargetOfTransferNeverStartsItsElection() {
        leader.awaitWrite();
        await(
                "a complete log",
                () -> leader.store().membership().progress().stream()
                        .allMatch(each -> each.matchIndex() == leader.raft().lastIndex()));
        long term = leader.raft().term();
        cluster.isolate(second);

        assertThat(succeeds(leader.store().transferLeadership(second.id()))).isFalse();

        third.awaitWrite();
        assertThat(leader.raft().term()).isEqualTo(term);
    }

    /** A stopping leader waits for its transfer, also if all members stop at once. */
    @Test
    void transferEndsIfOtherVotersStopDuringTheElection() {
        leader.awaitWrite();
        cluster.network.loseResponses(REQUEST_VOTE);
        var transfer = leader.store().transferLeadership(second.id());
        await("the election", () -> !leader.raft().isLeader());

        cluster.network.kill(second.id());
        cluster.network.kill(third.id());

        assertThatThrownBy(() -> get(transfer)).hasMessageContaining("no quorum of voters is connected");
    }

    @Test
    void transferSucceedsOnSlowDisks() throws Exception {
        cluster.members.forEach(each -> each.disk.delaySyncs(600));

        get(leader.store().transferLeadership(second.id()));

        assertThat(nextLeader()).isSameAs(second);
    }

    @Test
    void healthyVoterCannotBeRemovedWhileAnotherDiskIsStalled() {
        second.disk.shut();
        leader.awaitWrite();

        assertThatThrownBy(() -> get(leader.store().membership().remove(third.id())))
                .hasMessageContaining("too few of the 2 voters");
        await(
                "a refusal",
                () -> leader.store()
                        .membership()
                        .refusal(QuorumGuard.Action.STOP, third.id(), Duration.ofMinutes(1))
                        .isPresent());
    }

    @Test
    void memberStopsIfRolledBackVoterHasElectedLeaderWithoutItsWrites() throws Exception {
        third.store().close();
        second.store().close();
        Path directory = second.config.directory();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, temp.resolve("image").resolve(directory.relativize(file)));
            }
        }
        second.start();
        for (int i = 0; i < 50; i++) {
            leader.awaitWrite();
        }
        long revision = leader.store().revision();
        cluster.isolate(leader);
        leader.store().close(); // a connected member would prevent the election
        second.store().close();
        FileTrees.delete(directory);
        Files.move(temp.resolve("image"), directory);
        second.start();
        third.start();
        nextLeader().awaitWrite();

        leader.start();
        cluster.heal();

        await("the member with the lost writes to stop", () -> {
            assertThat(succeeds(leader.read("probe")))
                    .as("a stale read succeeds")
                    .isFalse();
            return leader.store().terminated().isDone();
        });
        assertThatThrownBy(leader.store().terminated()::join)
                .hasMessageContaining("the cluster has lost committed writes");
        leader.store().close();
        assertThatThrownBy(leader::start).hasMessageContaining("the cluster has lost committed writes");
        QuorumLoss.forceNewGroup(leader.config.directory(), 7);
        try (MemberStore survivor = MemberStore.open(DatastoreConfig.builder(leader.config.directory())
                .name(leader.config.name())
                .clusterToken(leader.config.clusterToken())
                .build())) {
            assertThat(get(survivor.checkLinearizable())).isGreaterThanOrEqualTo(revision);
        }
    }
}
