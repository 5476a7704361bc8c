package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus.Role;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the loss of the leader when the only electable member was promoted during that leader's term. */
@Timeout(180)
@RealTime
@SafetyVerdict
@Full
class NewVoterTest {
    @TempDir
    Path directory;

    @Test
    void memberStartedAsLearnerStandsForElectionAfterPromotion() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            int promoted = leader % 3 + 1;
            int behind = promoted % 3 + 1;
            write(trio, leader, "before", behind);
            change(trio, leader, new MemberChange.Demote(promoted));
            Polling.await("a learner", () -> trio.raft(promoted).status().role() == Role.LEARNER);
            write(trio, leader, "as a learner", promoted);
            trio.stop(promoted);
            trio.start(promoted);
            trio.leader();
            change(trio, leader, new MemberChange.Promote(promoted));
            write(trio, leader, "as a voter", behind);
            trio.stop(behind);

            loseLeader(trio, leader, promoted, behind);
        }
    }

    @Test
    void memberThatMissedPromotionStillElectsNewVoter() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            int replaced = leader % 3 + 1;
            int behind = replaced % 3 + 1;
            replaceVoterWhileStopped(trio, leader, replaced, behind);

            loseLeader(trio, leader, 4, behind);
        }
    }

    @Test
    void memberThatLosesLeaderBeforeCatchingUpStillElectsNewVoter() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            int replaced = leader % 3 + 1;
            int behind = replaced % 3 + 1;
            replaceVoterWhileStopped(trio, leader, replaced, behind);
            write(trio, leader, "last", replaced);
            RaftEnvironment.Transports heartbeatsOnly = (config, book, admission) -> {
                trio.replica(behind).diskFull = true;
                return RaftEnvironment.REAL.transports().create(config, book, admission);
            };
            trio.start(
                    trio.members().get(behind - 1),
                    trio.members(),
                    new RaftEnvironment(Disk.local(), heartbeatsOnly, RaftEnvironment.REAL.timers()));
            Polling.await("a heartbeat", () -> trio.raft(behind).status().leaderId() == leader);
            PeerTransport transport = Objects.requireNonNull(trio.raft(replaced).transport());
            Polling.await("a handshake with the former voter", () -> transport.isConnected(behind));

            trio.cutOff(leader);
            trio.replica(behind).diskFull = false;

            assertThat(trio.leader(4, behind)).isEqualTo(4);
        }
    }

    /** Stops the member {@code behind}, and then makes member 4 a voter in place of {@code replaced}. */
    private static void replaceVoterWhileStopped(Trio trio, int leader, int replaced, int behind) throws Exception {
        write(trio, leader, "before", behind);
        trio.stop(behind);
        Member joining = Trio.newMember(4);
        trio.start(joining, List.of());
        change(trio, leader, new MemberChange.AddLearner(joining));
        change(trio, leader, new MemberChange.Promote(4));
        change(trio, leader, new MemberChange.Demote(replaced));
    }

    private static void loseLeader(Trio trio, int leader, int promoted, int behind) throws Exception {
        write(trio, leader, "last", promoted);
        trio.cutOff(leader);
        trio.start(behind);

        assertThat(trio.leader(promoted, behind)).isEqualTo(promoted);
        Polling.await("all is there", () -> trio.replica(behind).applied().contains("last"));
    }

    private static void change(Trio trio, int leader, MemberChange change) throws Exception {
        trio.raft(leader).changeMember(change).get(60, TimeUnit.SECONDS);
    }

    private static void write(Trio trio, int leader, String text, int seenBy) throws Exception {
        trio.replica(leader).propose(trio.raft(leader), text).get(60, TimeUnit.SECONDS);
        Polling.await(text, () -> trio.replica(seenBy).applied().contains(text));
    }
}
