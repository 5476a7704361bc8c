package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.replication.Member;
import io.quorlite.replication.MemberChange;
import io.quorlite.replication.ReplicationStatus.Role;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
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
            write(trio, leader, "before", behind);
            trio.stop(behind);
            Member newcomer = Trio.newMember(4);
            trio.start(newcomer, List.of());
            change(trio, leader, new MemberChange.AddLearner(newcomer));
            change(trio, leader, new MemberChange.Promote(4));
            change(trio, leader, new MemberChange.Demote(replaced));

            loseLeader(trio, leader, 4, behind);
        }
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
