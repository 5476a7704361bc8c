package io.quorlite.internal.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseKeeperTest {
    private static final long TERM = 1; // the term in which ScriptedReplication leads
    private static final long EXTEND_MILLIS = 500;

    private final ScriptedReplication replication = new ScriptedReplication();
    private final LeaseTable table = new LeaseTable();
    private final AppliedIndex applied = new AppliedIndex(0, 1);
    private long nowMillis;
    private int clockReadsUntilRenewal; // 0 if no renewal is pending
    private final Proposer proposer =
            new Proposer(replication, new Failover(replication, () -> 0), 77, Long.MAX_VALUE / 2, this::nowNanos);
    private final LeaseKeeper keeper = new LeaseKeeper(
            replication,
            new AppliedBarriers(replication, applied, new LeaderRetries(Long.MAX_VALUE / 2, this::nowNanos)),
            proposer,
            () -> table,
            EXTEND_MILLIS,
            this::nowNanos);

    @Test
    void proposesRevocationOfExpiredLeaseBoundToCurrentTerm() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM);
        nowMillis = 10_000 + EXTEND_MILLIS - 1;
        keeper.tick();
        assertThat(replication.sent).isEmpty();

        nowMillis++;
        keeper.tick();

        assertThat(proposed()).containsExactly(new Command.InTerm(TERM, new Command.LeaseRevoke(7)));
    }

    @Test
    void followerNeitherRevokesNorRenews() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM);
        keeper.demote();
        nowMillis = 1_000_000;

        keeper.tick();

        assertThat(replication.sent).isEmpty();
        assertThat(renew(7)).isCompletedWithValueMatching(answer -> !LeaseRequest.isSuccess(answer));
    }

    @Test
    void revokesNothingIfRaftTermDiffers() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM + 1);
        nowMillis = 1_000_000;

        keeper.tick();

        assertThat(replication.sent).isEmpty();
    }

    @Test
    void renewalCompletesOnlyAfterLeadershipIsConfirmed() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM);

        CompletableFuture<byte[]> answer = renew(7);
        assertThat(answer).isNotDone();
        replication.takeBarrier().complete(0L);

        assertThat(LeaseRequest.decodeTtl(answer.join())).isEqualTo(10);
    }

    @Test
    void renewalExtendsDeadline() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM);
        nowMillis = 9_000;
        renewed(7);
        nowMillis = 18_900;
        keeper.tick();
        assertThat(replication.sent).isEmpty();

        nowMillis = 19_000;
        keeper.tick();

        assertThat(proposed()).hasSize(1);
    }

    @Test
    void renewalOfUnknownLeaseReturnsZero() {
        keeper.promote(TERM);

        assertThat(renewed(7)).isZero();
    }

    @Test
    void renewalOfExpiredLeaseWaitsForRevocation() {
        table.grant(new Lease(7, 10, 0));
        keeper.promote(TERM);
        nowMillis = 20_000;
        CompletableFuture<byte[]> answer = renew(7);
        replication.takeBarrier().complete(0L);
        assertThat(answer).isNotDone();

        table.remove(7);
        keeper.revoked(7);

        assertThat(LeaseRequest.isSuccess(answer.join())).isFalse(); // the requester retries
        assertThat(renewed(7)).isZero();
    }

    @Test
    void resetsCheckpointBeforeRenewal() {
        table.grant(new Lease(7, 1_000, 300));
        keeper.promote(TERM);
        CompletableFuture<byte[]> answer = renew(7);
        replication.takeBarrier().complete(0L);
        assertThat(answer).isNotDone();

        ScriptedReplication.Sent sent = replication.take();
        assertThat(sent.proposals())
                .extracting(Proposal::command)
                .containsExactly(new Command.InTerm(
                        TERM, new Command.LeaseCheckpoint(List.of(new Command.LeaseCheckpoint.Remaining(7, 0)))));
        table.checkpoint(7, 0);
        proposer.applied(TERM, sent.proposals(), List.of(new Outcome.LeasesCheckpointed(List.of())));
        assertThat(answer).isNotDone();
        replication.takeBarrier().complete(0L);

        assertThat(LeaseRequest.decodeTtl(answer.join())).isEqualTo(1_000);
        assertThat(renewed(7)).isEqualTo(1_000);
    }

    @Test
    void checkpointsRemainingTtlOfLongLeases() {
        table.grant(new Lease(7, 1_000, 0));
        keeper.promote(TERM);
        nowMillis = TimeUnit.MINUTES.toMillis(5) + EXTEND_MILLIS;

        keeper.tick();

        assertThat(proposed())
                .containsExactly(new Command.InTerm(
                        TERM, new Command.LeaseCheckpoint(List.of(new Command.LeaseCheckpoint.Remaining(7, 700)))));
    }

    @Test
    void checkpointResetNeverPrecedesCheckpointInLog() {
        table.grant(new Lease(7, 1_000, 0));
        keeper.promote(TERM);
        nowMillis = TimeUnit.MINUTES.toMillis(5) + EXTEND_MILLIS;
        CompletableFuture<byte[]> answer = renew(7);
        // The proposer reads the clock just before it queues the checkpoint; run the renewal at that moment.
        clockReadsUntilRenewal = 3;

        keeper.tick();

        assertThat(clockReadsUntilRenewal).isZero();
        assertThat(proposed())
                .containsExactly(new Command.InTerm(
                        TERM, new Command.LeaseCheckpoint(List.of(new Command.LeaseCheckpoint.Remaining(7, 700)))));
        assertThat(LeaseRequest.isSuccess(answer.join())).isFalse(); // the requester retries
        var unused = renew(7);
        replication.takeBarrier().complete(0L);
        assertThat(proposed())
                .last()
                .isEqualTo(new Command.InTerm(
                        TERM, new Command.LeaseCheckpoint(List.of(new Command.LeaseCheckpoint.Remaining(7, 0)))));
    }

    @Test
    void timeToLiveReturnsTheRemainingTtlWithoutKeys() {
        table.grant(new Lease(7, 10, 0));
        table.attach(7, Bytes.utf8("a"));
        keeper.promote(TERM);
        nowMillis = 3_000 + EXTEND_MILLIS;
        CompletableFuture<byte[]> answer = keeper.handle(new LeaseRequest(LeaseRequest.Kind.TIME_TO_LIVE, 7));
        replication.takeBarrier().complete(0L);

        assertThat(LeaseRequest.decodeStatus(7, answer.join())).isEqualTo(new LeaseStatus(7, 10, 7, List.of()));
    }

    @Test
    void leaseRequestRoundTripsAndRejectsUnknownVersion() {
        LeaseRequest question = new LeaseRequest(LeaseRequest.Kind.TIME_TO_LIVE, -5);

        assertThat(LeaseRequest.decode(question.encode())).isEqualTo(question);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LeaseRequest.decode(new byte[] {9, 0, 0, 0, 0, 0, 0, 0, 0, 0}));
    }

    private CompletableFuture<byte[]> renew(long leaseId) {
        return keeper.handle(new LeaseRequest(LeaseRequest.Kind.RENEW, leaseId));
    }

    private long renewed(long leaseId) {
        CompletableFuture<byte[]> answer = renew(leaseId);
        replication.takeBarrier().complete(0L);
        assertThat(LeaseRequest.isSuccess(answer.join())).isTrue();
        return LeaseRequest.decodeTtl(answer.join());
    }

    private List<Command> proposed() {
        List<Command> commands = new ArrayList<>();
        replication.sent.forEach(sent -> sent.proposals().forEach(proposal -> commands.add(proposal.command())));
        return commands;
    }

    private long nowNanos() {
        if (clockReadsUntilRenewal > 0 && --clockReadsUntilRenewal == 0) {
            replication.takeBarrier().complete(0L);
        }
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }
}
