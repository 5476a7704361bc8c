package io.quorlite.internal.sql.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ScheduledSteps;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CommitGroupProposerTest {
    private static final CommitGroup ROUND = new CommitGroup(1, 2, 3, 4, false, false, 5, List.of());

    private final ScriptedReplication replication = new ScriptedReplication();
    private long now;
    private final Proposer proposer =
            new Proposer(replication, new Failover(replication, () -> 0), 77, 1_000, () -> now);
    private final Queue<Runnable> undoing = new ArrayDeque<>();
    private final ScheduledSteps timer = new ScheduledSteps();
    private final CommitGroupProposer rounds = new CommitGroupProposer(proposer, undoing::add, timer);
    private final AtomicInteger lost = new AtomicInteger();

    @Test
    void reportsRejectedCommitGroupAsLost() {
        rounds.propose(ROUND, 6, lost::incrementAndGet);
        refuse(replication.take());
        assertThat(lost).as("undone by the log's own thread").hasValue(0);
        undoing.remove().run();
        assertThat(lost).hasValue(1);
        assertThat(replication.sent).isEmpty();
    }

    /** Without a retry the outcome could stay unknown, which would block writes until the next leader change. */
    @Test
    void reproposesCommitGroupWithUnknownOutcome() {
        rounds.propose(ROUND, 6, lost::incrementAndGet);
        ScriptedReplication.Sent sent = replication.take();
        for (int i = 1; i <= 3; i++) {
            now = i * 1_000;
            proposer.expire();
            assertThat(replication.sent).hasSize(1);
            sent = replication.take();
            assertThat(sent.proposals()).extracting(Proposal::command).containsExactly(new Command.InTerm(6, ROUND));
        }
        refuse(sent);
        assertThat(undoing).as("the log may have the first one").isEmpty();
        assertThat(replication.sent).isEmpty();

        proposer.leaderKnown(); // as after a failed transfer of leadership, which keeps the term
        timer.runAll();
        assertThat(replication.take().proposals())
                .extracting(Proposal::command)
                .containsExactly(new Command.InTerm(6, ROUND));
    }

    @Test
    void reportsChunkAsLostIfItsRetryAfterOverloadIsRejected() {
        rounds.propose(new PageChunk(1, 2, 3, 1, Bytes.EMPTY, null), 6, lost::incrementAndGet);
        refuse(replication.take(), ReplicationException.Kind.OVERLOADED);
        assertThat(undoing).isEmpty();

        timer.runAll();
        refuse(replication.take());

        undoing.remove().run();
        assertThat(lost).hasValue(1);
    }

    /** The original may never have entered the log, and only a duplicate can settle that. */
    @Test
    void retriesDuplicateLaterAfterOverload() {
        rounds.propose(ROUND, 6, lost::incrementAndGet);
        replication.take();
        now = 1_000;
        proposer.expire();
        refuse(replication.take(), ReplicationException.Kind.OVERLOADED);
        assertThat(replication.sent).isEmpty();
        timer.runAll();
        assertThat(replication.take().proposals())
                .extracting(Proposal::command)
                .containsExactly(new Command.InTerm(6, ROUND));
        assertThat(undoing).isEmpty();
    }

    @Test
    void doesNotReproposeAfterStoreStops() {
        rounds.propose(ROUND, 6, lost::incrementAndGet);
        replication.take();
        proposer.stop(new DatastoreException(DatastoreException.Kind.STOPPED, "closed"));
        assertThat(replication.sent).isEmpty();
        assertThat(undoing).isEmpty();
    }

    private static void refuse(ScriptedReplication.Sent sent) {
        refuse(sent, ReplicationException.Kind.NOT_LEADER);
    }

    private static void refuse(ScriptedReplication.Sent sent, ReplicationException.Kind reason) {
        sent.listener().refused(new ReplicationException(reason, "made by a test"));
    }
}
