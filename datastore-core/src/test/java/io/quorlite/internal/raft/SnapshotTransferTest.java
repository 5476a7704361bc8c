package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.membership.MembershipState;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.internal.raft.transport.FaultyTransport;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes, log retention and elections while a member receives a snapshot. */
@Timeout(240)
@Full
@RealTime
@SafetyVerdict
class SnapshotTransferTest {
    private static final int FOURTH = 4;

    private static final int INSTALL_SNAPSHOT = 3; // the request kind in EngineMessage

    @TempDir
    Path directory;

    @Test
    void memberRemovedJustBeforeSnapshotStaysRemovedOnReceiver() throws Exception {
        try (Trio trio = new Trio(directory, b -> b.logTailEntries(0)).startAll()) {
            Member fourth = Trio.newMember(FOURTH);
            trio.start(fourth, List.of());
            trio.raft(trio.leader())
                    .changeMember(new MemberChange.AddLearner(fourth))
                    .get();
            LaggingMember copied = new LaggingMember(trio, 1);
            trio.replica(copied.leader).beforeCopy(() -> copied.change(new MemberChange.Remove(FOURTH)));

            trio.start(copied.lagging);
            copied.awaitSnapshotInstalled();

            Polling.await(
                    "a member less", () -> trio.raft(copied.lagging).members().size() == 3);
            assertThat(registry(trio, copied.lagging).state(FOURTH)).isEqualTo(MembershipState.REMOVED);
        }
    }

    @Test
    void receiverLearnsAddressOfMemberAddedJustBeforeSnapshot() throws Exception {
        try (Trio trio = new Trio(directory, b -> b.logTailEntries(0)).startAll()) {
            Member fourth = Trio.newMember(FOURTH);
            LaggingMember copied = new LaggingMember(trio, 1);
            trio.replica(copied.leader).beforeCopy(() -> {
                try {
                    trio.start(fourth, List.of());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                copied.change(new MemberChange.AddLearner(fourth));
            });

            trio.start(copied.lagging);
            copied.awaitSnapshotInstalled();

            Polling.await(
                    "a member more", () -> trio.raft(copied.lagging).members().size() == 4);
            assertThat(trio.raft(copied.lagging).members())
                    .extracting(Member::peerAddress)
                    .contains(fourth.peerAddress());
        }
    }

    /** Without log retention the log would be compacted every second, while the snapshot transfer takes several. */
    @Test
    void oneSnapshotSufficesUnderContinuousWrites() throws Exception {
        try (Trio trio = new Trio(directory, b -> b.logTailEntries(0).snapshotEntries(20)).startAll()) {
            LaggingMember copied = new LaggingMember(trio, 5);

            copied.start(new SlowSnapshotTransports(1_000));

            catchesUpUnderWrites(trio, copied);
        }
    }

    /** SOFAJRaft resends InstallSnapshot after a timeout, regardless of the state of the previous request. */
    @Test
    void snapshotTransferMayOutlastInstallSnapshotTimeout() throws Exception {
        try (Trio trio = new Trio(directory, b -> b.logTailEntries(0).snapshotEntries(20)).startAll()) {
            for (int id = 1; id <= 3; id++) {
                Objects.requireNonNull(trio.raft(id).member())
                        .node()
                        .getOptions()
                        .setRpcInstallSnapshotTimeout(500);
            }
            LaggingMember copied = new LaggingMember(trio, 5);

            copied.start(new SlowSnapshotTransports(1_000));

            catchesUpUnderWrites(trio, copied);
        }
    }

    /** Simulates a hanging connection. No election ends SOFAJRaft's wait for the response, so only a timeout can. */
    @Test
    void leaderResendsLostInstallSnapshotRequest() throws Exception {
        try (FaultyNetwork network = new FaultyNetwork(1);
                Trio trio = new Trio(directory, b -> b.logTailEntries(0).electionTimeout(Duration.ofMillis(250)))) {
            RaftEnvironment ports = new RaftEnvironment(
                    Disk.local(),
                    (config, book, admission) -> new FaultyTransport(network, config, book, admission),
                    RaftEnvironment.REAL.timers());
            for (Member member : trio.members()) {
                trio.start(member, trio.members(), ports);
            }
            LaggingMember copied = new LaggingMember(trio, 1);
            network.loseNext(INSTALL_SNAPSHOT);

            trio.start(copied.lagging);
            copied.awaitSnapshotInstalled();

            assertThat(network.hasLost()).isTrue();
        }
    }

    private static void catchesUpUnderWrites(Trio trio, LaggingMember copied) {
        FileReplica leader = trio.replica(copied.leader);
        AtomicBoolean held = new AtomicBoolean();
        Polling.await("caught up while writes go on", () -> {
            held.compareAndSet(false, trio.raft(copied.leader).counts().isHeld());
            long before = leader.appliedIndex();
            copied.writeUnchecked("load");
            return trio.replica(copied.lagging).appliedIndex() >= before;
        });
        assertThat(trio.replica(copied.lagging).installs).isEqualTo(1);
        assertThat(held).as("the log is held, and metrics tell").isTrue();
        Polling.await(
                "it is held no more", () -> !trio.raft(copied.leader).counts().isHeld());
    }

    @Test
    void reconnectsDuringSnapshotDoNotBlockVoteThreads() throws Exception {
        CountDownLatch copying = new CountDownLatch(1);
        try (Trio trio =
                new Trio(directory, b -> b.logTailEntries(0).electionTimeout(Duration.ofSeconds(2))).startAll()) {
            LaggingMember copied = new LaggingMember(trio, 1);
            trio.replica(copied.leader).beforeCopy(() -> await(copying));
            trio.start(copied.lagging);
            for (int cuts = 0; cuts < 6; cuts++) {
                Polling.await("asked to install", () -> isReceivingSnapshot(trio, copied));
                Objects.requireNonNull(trio.raft(copied.lagging).transport())
                        .disconnect(copied.leader, "a flaky network");
                Polling.await("the request is lost", () -> !isReceivingSnapshot(trio, copied));
            }
            Polling.await("asked to install", () -> isReceivingSnapshot(trio, copied));

            assertThat(threadsThatInstall(copied.lagging)).isZero();
            trio.cutOff(copied.leader);
            trio.leader(copied.other, copied.lagging);
        } finally {
            copying.countDown();
        }
    }

    private static boolean isReceivingSnapshot(Trio trio, LaggingMember copied) {
        return trio.raft(copied.leader).progress().stream()
                .anyMatch(progress -> progress.memberId() == copied.lagging && progress.copying());
    }

    private static long threadsThatInstall(int id) {
        String name = "raft-rpc-" + MemberIds.text(id);
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().startsWith(name))
                .map(Map.Entry::getValue)
                .filter(frames -> Arrays.stream(frames)
                        .anyMatch(frame -> frame.getMethodName().equals("installSnapshot")))
                .count();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static MemberRegistry registry(Trio trio, int id) {
        return Objects.requireNonNull(trio.raft(id).member()).membership().registry();
    }
}
