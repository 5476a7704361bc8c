package io.quorlite.internal.kv.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.RequestLoop;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how many commands {@link Proposer} puts into each log entry. */
class BatchingTest {
    private boolean quick;
    private long now;
    private final ScriptedReplication replication = new ScriptedReplication() {
        @Override
        public boolean commitsQuickly() {
            return quick;
        }
    };
    private final Proposer proposer =
            new Proposer(replication, new Failover(replication, () -> 0), 77, TimeUnit.SECONDS.toNanos(5), () -> now);

    private void commitQuickly(boolean quickly) {
        quick = quickly;
        propose(1);
        proposer.expire();
        while (!replication.sent.isEmpty()) {
            applyOldest();
        }
    }

    private void propose(int commands) {
        for (int i = 0; i < commands; i++) {
            proposeValue("value");
        }
    }

    private void proposeValue(String value) {
        var unused = proposer.propose(new Command.Write(Txn.of(Op.Put.of(Bytes.utf8("key"), Bytes.utf8(value)))));
    }

    private void applyOldest() {
        List<Proposal> proposals = replication.take().proposals();
        Outcome outcome = new Outcome.Written(new TxnResult(1, true, List.of()), List.of());
        proposer.applied(1, proposals, Collections.nCopies(proposals.size(), outcome));
    }

    private List<Integer> inFlight() {
        return replication.sent.stream().map(sent -> sent.proposals().size()).toList();
    }

    @Test
    void quickCommitsBatchAsManyCommandsAsAreInFlight() {
        commitQuickly(true);

        propose(11);
        assertThat(inFlight()).containsExactly(1, 1, 2, 4);

        applyOldest();
        applyOldest();
        applyOldest();
        assertThat(inFlight()).containsExactly(4);
        applyOldest();
        assertThat(inFlight()).containsExactly(3);
    }

    @Test
    void commandsStopWaitingWhenCommitsBecomeSlow() {
        commitQuickly(true);
        commitQuickly(false);

        propose(Proposer.IN_FLIGHT_MAX);

        assertThat(inFlight()).hasSize(Proposer.IN_FLIGHT_MAX);
    }

    @Test
    void manyOrLargeCommandsDoNotWait() {
        commitQuickly(true);

        propose(3 * BatchingPolicy.WAITING_COMMANDS_MAX);
        proposeValue("x".repeat(BatchingPolicy.WAITING_BYTES_MAX));

        assertThat(inFlight()).endsWith(BatchingPolicy.WAITING_COMMANDS_MAX, BatchingPolicy.WAITING_COMMANDS_MAX, 1);
    }

    @Test
    void lostEntriesDelayCommandOnlyUntilNextTick() {
        commitQuickly(true);
        propose(3);
        assertThat(inFlight()).containsExactly(1, 1);

        now += BatchingPolicy.WAIT_NANOS_MAX;
        proposer.expire();

        assertThat(inFlight()).containsExactly(1, 1, 1);
    }

    @Test
    void entryWithUnknownOutcomeDelaysNoCommand() {
        commitQuickly(true);
        propose(3);

        replication.take().listener().unknown(new ReplicationException(ReplicationException.Kind.TIMEOUT, "scripted"));

        assertThat(inFlight()).containsExactly(1, 1);
    }

    @Test
    void commandsOfOneIterationOfRequestLoopShareEntry() {
        List<Runnable> tasks = new ArrayList<>();

        RequestLoop.run(() -> tasks::add, () -> propose(5));
        tasks.forEach(Runnable::run);

        assertThat(inFlight()).containsExactly(5);
    }
}
