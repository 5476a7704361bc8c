package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.MembershipRequests;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.membership.group.MembershipRequest;
import io.quorlite.internal.system.SystemTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the outcome of a membership change request if the leader changes or stops responding during it. */
class MemberOrdersTest {
    private final ScriptedReplication replication = new ScriptedReplication();
    private final LeaderRetries attempts = new LeaderRetries(Long.MAX_VALUE / 2, () -> 0);
    private final SystemTable table = SystemTable.of(List.of());
    private final SystemCalls records = new SystemCalls(
            () -> table,
            new AppliedBarriers(replication, new AppliedIndex(0, 1), attempts),
            new Proposer(replication, new Failover(replication, () -> 0), 77, Long.MAX_VALUE / 2, () -> 0));
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final MembershipRequests orders = new MembershipRequests(
            replication,
            new Failover(replication, () -> 0),
            records,
            new ExpectedMembers(replication, records, () -> false),
            attempts,
            true,
            false,
            () -> terminated,
            Callbacks.DIRECT);

    private CompletableFuture<MemberOutcome> sent(CompletableFuture<MemberOutcome> order) {
        replication.takeBarrier().complete(0L);
        return order;
    }

    private void answer(byte[] answer) {
        replication.leaderRequests.remove(0).complete(answer);
        attempts.tick();
    }

    private void fail(ReplicationException.Kind kind) {
        replication.leaderRequests.remove(0).completeExceptionally(new ReplicationException(kind, "scripted"));
        attempts.tick();
    }

    @Test
    void retryAfterLostResponseReportsAlreadyAppliedChangeAsDone() {
        CompletableFuture<MemberOutcome> promotion = sent(orders.promote(2));
        fail(ReplicationException.Kind.TIMEOUT);
        answer(MembershipRequest.encodeOutcome(MemberOutcome.NOT_A_LEARNER));
        CompletableFuture<MemberOutcome> removal = sent(orders.remove(2));
        fail(ReplicationException.Kind.LEADER_CHANGED);
        answer(MembershipRequest.encodeOutcome(MemberOutcome.NO_SUCH_MEMBER));

        assertThat(promotion).isCompletedWithValue(MemberOutcome.DONE);
        assertThat(removal).isCompletedWithValue(MemberOutcome.DONE);
    }

    @Test
    void reportsNotALearnerIfEarlierAttemptWasNeverSent() {
        CompletableFuture<MemberOutcome> promotion = sent(orders.promote(2));
        fail(ReplicationException.Kind.NO_LEADER);
        answer(MembershipRequest.encodeOutcome(MemberOutcome.NOT_A_LEARNER));

        assertThat(promotion).isCompletedWithValue(MemberOutcome.NOT_A_LEARNER);
    }

    @Test
    void removalHasUnknownOutcomeIfNewLeaderFailsRequest() {
        CompletableFuture<MemberOutcome> removal = sent(orders.remove(2));
        answer(MembershipRequest.inProgress());
        answer(MembershipRequest.notLeader());
        fail(ReplicationException.Kind.STOPPED);

        assertThat(removal).isCompletedExceptionally();
        assertThatThrownBy(removal::join)
                .cause()
                .isInstanceOfSatisfying(
                        DatastoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.OUTCOME_UNKNOWN));
    }
}
