package io.quorlite.internal.kv.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposerTest {
    private static final long ORIGIN = 77;

    private final ScriptedReplication replication = new ScriptedReplication();
    private long now;
    private final Failover failover = new Failover(replication, () -> now);
    private final Proposer proposer = new Proposer(replication, failover, ORIGIN, 1_000, () -> now);

    @Test
    void sendsImmediatelyWhenIdleAndBatchesWhenBusy() {
        for (int i = 0; i < Proposer.IN_FLIGHT_MAX + 10; i++) {
            propose(i);
        }
        assertThat(replication.sent).hasSize(Proposer.IN_FLIGHT_MAX);

        apply(replication.take(), 1);

        assertThat(replication.sent).hasSize(Proposer.IN_FLIGHT_MAX);
        assertThat(replication.sent.get(Proposer.IN_FLIGHT_MAX - 1).proposals()).hasSize(10);
    }

    @Test
    void limitsOperationsPerEntry() {
        for (int i = 0; i < Proposer.IN_FLIGHT_MAX + 600; i++) {
            propose(i);
        }
        for (int i = 0; i < Proposer.IN_FLIGHT_MAX; i++) {
            apply(replication.take(), 1);
        }

        assertThat(replication.take().proposals()).hasSize(Proposer.ENTRY_OPERATIONS_MAX);
        assertThat(replication.take().proposals()).hasSize(600 - Proposer.ENTRY_OPERATIONS_MAX);
        assertThat(replication.sent).isEmpty();
    }

    @Test
    void completesWithAppliedOutcome() {
        CompletableFuture<Outcome> first = propose(1);
        CompletableFuture<Outcome> second = propose(2);
        ScriptedReplication.Sent sent = replication.take();

        Outcome result = apply(sent, 1);

        assertThat(first).isCompletedWithValue(result);
        assertThat(second).isNotDone();
    }

    @Test
    void ignoresCommandOfAnotherOrigin() {
        CompletableFuture<Outcome> mine = propose(1);
        Proposal other = new Proposal(new RequestId(ORIGIN + 1, 1), put(1));

        proposer.applied(1, List.of(other), List.of(result(1)));

        assertThat(mine).isNotDone();
    }

    @Test
    void repeatsLostCommandOnlyAfterEntryOfLaterTermAndBeforeNewerCommands() {
        failover.leaderChanged(1, 3);
        CompletableFuture<Outcome> lost = propose(1);
        ScriptedReplication.Sent first = replication.take();
        first.listener().sent(3);
        first.listener().unknown(reason(ReplicationException.Kind.LEADER_CHANGED));
        failover.leaderChanged(2, 4);
        proposer.leaderKnown();
        propose(2);
        assertThat(replication.sent).isEmpty();

        proposer.applied(4, List.of(), List.of());

        ScriptedReplication.Sent again = replication.take();
        assertThat(again.proposals())
                .extracting(proposal -> proposal.id().sequence())
                .containsExactly(1L, 2L);
        apply(again, 4);
        assertThat(lost).isCompleted();
    }

    @Test
    void repeatsCommandReportedAsSentInPastTermOnce() {
        propose(1);
        proposer.applied(4, List.of(), List.of());
        ScriptedReplication.Sent first = replication.take();

        first.listener().sent(3);
        proposer.leaderKnown();
        first.listener().refused(reason(ReplicationException.Kind.NOT_LEADER));
        proposer.leaderKnown();

        assertThat(replication.sent).hasSize(1);
    }

    @Test
    void repeatsNeitherLeadersDecisionNorCommandThatSnapshotMayContain() {
        CompletableFuture<Outcome> skipped = propose(1);
        replication.take().listener().sent(3);
        proposer.failSentAsUnknown();
        CompletableFuture<Outcome> expiry = proposer.proposeInTerm(new Command.LeaseRevoke(9), 3);
        replication.take().listener().sent(3);

        proposer.applied(4, List.of(), List.of());
        proposer.expire();

        assertThat(FailureKinds.kindOf(skipped)).isEqualTo(Kind.OUTCOME_UNKNOWN);
        assertThat(FailureKinds.kindOf(expiry)).isEqualTo(Kind.LEADER_CHANGED);
        assertThat(replication.sent).isEmpty();
    }

    @Test
    void reportsUnknownOutcomeOnlyAtDeadline() {
        CompletableFuture<Outcome> result = propose(1);
        replication.take().listener().unknown(reason(ReplicationException.Kind.LEADER_CHANGED));
        assertThat(result).isNotDone();

        now = 1_000;
        proposer.expire();

        assertThat(FailureKinds.kindOf(result)).isEqualTo(Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void commandWithUnknownOutcomeSucceedsWhenApplied() {
        CompletableFuture<Outcome> result = propose(1);
        ScriptedReplication.Sent sent = replication.take();
        sent.listener().unknown(reason(ReplicationException.Kind.LEADER_CHANGED));

        Outcome applied = apply(sent, 1);

        assertThat(result).isCompletedWithValue(applied);
    }

    @Test
    void resendsRejectedCommandsOnceLeaderIsKnown() {
        CompletableFuture<Outcome> first = propose(1);
        replication.take().listener().refused(reason(ReplicationException.Kind.NO_LEADER));
        propose(2);
        assertThat(replication.sent).isEmpty();

        proposer.leaderKnown();

        List<Proposal> again = replication.sent.get(0).proposals();
        assertThat(again).extracting(proposal -> proposal.id().sequence()).containsExactly(1L, 2L);
        apply(replication.take(), 1);
        assertThat(first).isCompleted();
    }

    @Test
    void failsWithNoLeaderAtDeadlineAndDoesNotResend() {
        CompletableFuture<Outcome> result = propose(1);
        replication.take().listener().refused(reason(ReplicationException.Kind.NOT_LEADER));

        now = 1_000;
        proposer.expire();
        proposer.leaderKnown();

        assertThat(FailureKinds.kindOf(result)).isEqualTo(Kind.NO_LEADER);
        assertThat(replication.sent).isEmpty();
    }

    @Test
    void doesNotResendTermBoundCommand() {
        CompletableFuture<Outcome> result = proposer.proposeInTerm(new Command.LeaseRevoke(9), 3);

        replication.take().listener().refused(reason(ReplicationException.Kind.NOT_LEADER));
        proposer.leaderKnown();

        assertThat(FailureKinds.kindOf(result)).isEqualTo(Kind.NO_LEADER);
        assertThat(replication.sent).isEmpty();
    }

    @Test
    void rejectsCommandsBeyondCountAndSizeLimits() {
        for (int i = 0; i < Proposer.PENDING_MAX; i++) {
            propose(i);
        }

        assertThat(FailureKinds.kindOf(propose(0))).isEqualTo(Kind.OVERLOADED);

        Op.Put huge = Op.Put.of(Bytes.utf8("key"), Bytes.wrap(new byte[replication.entryBytesMax()]));
        assertThat(FailureKinds.kindOf(new Proposer(replication, failover, ORIGIN, 1_000, () -> now)
                        .propose(new Command.Write(Txn.of(huge)))))
                .isEqualTo(Kind.REQUEST_TOO_LARGE);
    }

    /** The limit is half of the 1,000 ns timeout. Internal commands are still queued. */
    @Test
    void rejectsClientCommandsWhenQueueDelayExceedsLimit() {
        for (int i = 0; i <= Proposer.IN_FLIGHT_MAX; i++) {
            propose(i); // the last one is queued
        }
        now = 500;
        CompletableFuture<Outcome> behind = proposer.proposeForClient(put(1));
        now = 501;

        assertThat(FailureKinds.kindOf(proposer.proposeForClient(put(2)))).isEqualTo(Kind.OVERLOADED);
        assertThat(propose(3)).isNotDone();

        apply(replication.take(), 1); // sends the queued commands
        assertThat(proposer.proposeForClient(put(4))).isNotDone();
        assertThat(behind).isNotDone();
    }

    @Test
    void queueDelayLimitDoesNotApplyWithoutLeader() {
        propose(1);
        replication.take().listener().refused(reason(ReplicationException.Kind.NO_LEADER));
        now = 999;

        assertThat(proposer.proposeForClient(put(2))).isNotDone();
    }

    /**
     * The failure is delivered by {@code expire}, not by the thread that installs the snapshot, because a callback may
     * close the store.
     */
    @Test
    void sentCommandHasUnknownOutcomeAfterSnapshotInstall() {
        CompletableFuture<Outcome> result = propose(1);
        replication.take().listener().sent(3);

        proposer.failSentAsUnknown();
        proposer.applied(4, List.of(), List.of());
        assertThat(result).isNotDone();
        proposer.expire();

        assertThat(FailureKinds.kindOf(result)).isEqualTo(Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void stopFailsSentCommandsAsUnknownAndQueuedOnesAsStopped() {
        List<CompletableFuture<Outcome>> sent = new ArrayList<>();
        for (int i = 0; i < Proposer.IN_FLIGHT_MAX; i++) {
            sent.add(propose(i));
        }
        CompletableFuture<Outcome> waiting = propose(99);

        proposer.stop(ExceptionMapper.stopped());

        assertThat(sent)
                .allSatisfy(result -> assertThat(FailureKinds.kindOf(result)).isEqualTo(Kind.OUTCOME_UNKNOWN));
        assertThat(FailureKinds.kindOf(waiting)).isEqualTo(Kind.STOPPED);
        assertThat(FailureKinds.kindOf(propose(100))).isEqualTo(Kind.STOPPED);
    }

    /** Memory may be available again a moment later, and nothing else would restart sending. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendsNextCommandAfterOutOfMemory(boolean whileBatching) {
        ScriptedReplication poor = new ScriptedReplication() {
            private boolean failed;

            @Override
            public void propose(byte[] entry, ProposalListener listener) {
                if (!failed && !whileBatching) {
                    failed = true;
                    throw new SimulatedOutOfMemory();
                }
                super.propose(entry, listener);
            }
        };
        AtomicInteger clockReads = new AtomicInteger();
        Proposer failing = new Proposer(poor, failover, ORIGIN, 1_000, () -> {
            if (whileBatching && clockReads.incrementAndGet() == 2) { // the first read sets the deadline
                throw new SimulatedOutOfMemory();
            }
            return now;
        });
        if (whileBatching) {
            assertThatThrownBy(() -> failing.propose(put(1))).isInstanceOf(SimulatedOutOfMemory.class);
        } else {
            CompletableFuture<Outcome> first = failing.propose(put(1));
            now = 1_000;
            failing.expire();
            assertThat(FailureKinds.kindOf(first)).isEqualTo(Kind.OUTCOME_UNKNOWN);
        }
        failing.propose(put(2));
        assertThat(poor.sent).hasSize(1);
    }

    /** A stand-in for {@code OutOfMemoryError}, which would abort the test run. */
    private static final class SimulatedOutOfMemory extends Error {
        private static final long serialVersionUID = 1;
    }

    private CompletableFuture<Outcome> propose(int number) {
        return proposer.propose(put(number));
    }

    /** Applies a sent entry and returns the outcome given to its first command. */
    private Outcome apply(ScriptedReplication.Sent sent, long term) {
        List<Proposal> proposals = sent.proposals();
        List<Outcome> results = new ArrayList<>();
        proposals.forEach(proposal -> results.add(result(proposal.id().sequence())));
        proposer.applied(term, proposals, results);
        return results.get(0);
    }

    private static Outcome result(long revision) {
        return new Outcome.Written(new TxnResult(revision, true, List.of()), List.of());
    }

    private static Command put(int number) {
        return new Command.Write(Txn.of(Op.Put.of(Bytes.utf8("key-" + number), Bytes.utf8("value"))));
    }

    private static ReplicationException reason(ReplicationException.Kind kind) {
        return new ReplicationException(kind, "scripted");
    }
}
