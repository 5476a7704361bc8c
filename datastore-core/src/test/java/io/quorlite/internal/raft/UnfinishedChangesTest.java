package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.membership.MembershipState;
import io.quorlite.replication.Member;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes that a leader change interrupted between two steps. */
@Timeout(180)
@Full
@RealTime
class UnfinishedChangesTest {
    @TempDir
    Path directory;

    @Test
    void newLeaderAddsBackLearnerOfInterruptedPromotion() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            addLearner(trio, leader);

            begin(trio, leader, MembershipState.JOINED);
            assertThat(trio.raft(leader).members())
                    .as("while it is out")
                    .anyMatch(member -> member.id() == 4 && member.learner());

            int next = handOver(trio, leader);
            Polling.await(
                    "a learner again",
                    () -> Objects.requireNonNull(trio.raft(next).member())
                            .membership()
                            .current()
                            .getLearners()
                            .contains(PeerIds.of(4)));
            Polling.await(
                    "promoted",
                    () -> !trio.raft(next)
                            .changeMember(
                                    // rejected while the interrupted change is being finished
                                    new MemberChange.Promote(4))
                            .handle((done, failure) -> failure)
                            .orTimeout(60, TimeUnit.SECONDS)
                            .thenApply(Objects::nonNull)
                            .join());
            assertThat(trio.raft(next).members())
                    .filteredOn(member -> !member.learner())
                    .hasSize(4);
        }
    }

    @Test
    void newLeaderFinishesInterruptedRemoval() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int leader = trio.leader();
            addLearner(trio, leader);

            begin(trio, leader, MembershipState.LEAVING);

            int next = handOver(trio, leader);
            Polling.await("told", () -> trio.replica(4).fatal instanceof RemovedFromClusterException);
            assertThat(trio.raft(next).members()).hasSize(3);
        }
    }

    private static int handOver(Trio trio, int leader) throws Exception {
        int next = leader % 3 + 1;
        trio.raft(leader).transferLeadership(next).get(60, TimeUnit.SECONDS);
        assertThat(trio.leader()).isEqualTo(next);
        return next;
    }

    private static void addLearner(Trio trio, int leader) throws Exception {
        Member newcomer = Trio.newMember(4);
        trio.start(newcomer, List.of());
        trio.raft(leader).changeMember(new MemberChange.AddLearner(newcomer)).get(60, TimeUnit.SECONDS);
    }

    /** Performs all steps of a change except the last: records the member's state and removes the learner. */
    private static void begin(Trio trio, int leader, MembershipState standing) throws Exception {
        RaftMember member = Objects.requireNonNull(trio.raft(leader).member());
        PeerId learner = PeerIds.of(4);
        CompletableFuture<Status> said = new CompletableFuture<>();
        byte[] entry = member.membership().registry().entryOf(4, standing);
        member.node().apply(new Task(ByteBuffer.wrap(entry), said::complete));
        assertThat(said.get(60, TimeUnit.SECONDS).isOk()).isTrue();
        CompletableFuture<Status> out = new CompletableFuture<>();
        member.node().removeLearners(List.of(learner), out::complete);
        assertThat(out.get(60, TimeUnit.SECONDS).isOk()).isTrue();
    }
}
