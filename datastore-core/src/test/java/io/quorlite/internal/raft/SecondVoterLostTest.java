package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.log.SyncSkippingDisk;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a single-node cluster whose second member becomes unreachable during its promotion, for longer than an election
 * timeout.
 */
@Timeout(180)
@Full
@RealTime
class SecondVoterLostTest {
    @TempDir
    Path directory;

    private final CountDownLatch cutOff = new CountDownLatch(1);

    @Test
    void clusterElectsLeaderAfterSecondVoterReturns() throws Exception {
        Member first = Trio.newMember(1);
        Member second = Trio.newMember(2);
        try (Trio pair = new Trio(directory, b -> b.networked(true))) {
            pair.start(first, List.of(first));
            Polling.await(
                    "a leader that is ready",
                    () -> pair.replica(1).events.stream().anyMatch(event -> event.startsWith("gained")));
            pair.start(second, List.of(), new SyncSkippingDisk(Disk.local(), (call, path) -> hold(pair.raft(2))));
            pair.raft(1).changeMember(new MemberChange.AddLearner(second)).get(60, TimeUnit.SECONDS);

            var unused = pair.raft(1).changeMember(new MemberChange.Promote(2));
            Polling.await("two majorities needed", () -> isJoint(pair.raft(2)));
            pair.cutOff(2);
            cutOff.countDown();
            Polling.await("stepped down", () -> !pair.raft(1).status().isLeader());
            assertThat(membership(pair.raft(1)).hasConnectedQuorum())
                    .as("alone, where both must vote")
                    .isFalse();
            pair.stop(2);
            pair.start(second, List.of());

            pair.leader(1, 2);
            pair.replica(1).propose(pair.raft(1), "after that").get(60, TimeUnit.SECONDS);
        }
    }

    /** Blocks the second member's sync of the joint configuration, so that the member never acknowledges it. */
    private boolean hold(RaftReplication second) {
        if (second.member() != null && isJoint(second)) {
            try {
                cutOff.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return false;
    }

    private static boolean isJoint(RaftReplication raft) {
        return membership(raft).joint();
    }

    private static Membership membership(RaftReplication raft) {
        return Objects.requireNonNull(raft.member()).membership();
    }
}
