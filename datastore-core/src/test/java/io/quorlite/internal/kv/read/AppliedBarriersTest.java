package io.quorlite.internal.kv.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.replication.ReplicationStatus.Role;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppliedBarriersTest {
    private final ScriptedReplication replication = new ScriptedReplication();
    private final AppliedIndex applied = new AppliedIndex(5, 1);
    private long now;
    private final LeaderRetries attempts = new LeaderRetries(1_000, () -> now);
    private final AppliedBarriers barriers = new AppliedBarriers(replication, applied, attempts);

    @Test
    void completesOnceReadIndexIsApplied() {
        CompletableFuture<Void> pass = barriers.pass();
        replication.takeBarrier().complete(7L);
        applied.advance(6, 1);
        assertThat(pass).isNotDone();

        applied.advance(7, 1);

        assertThat(pass).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"LEADER, 1, 5, true", "LEADER, 1, 6, false", "LEADER, 2, 5, false", "FOLLOWER, 1, 5, false"})
    void leaderIsCaughtUpAfterApplyingCommitIndexOfItsOwnTerm(Role role, long term, long committed, boolean caughtUp) {
        replication.setStatus(new ReplicationStatus(1, role, term, 1, committed, committed));

        assertThat(barriers.caughtUpLeader() != null).isEqualTo(caughtUp);
        assertThat(barriers.stillLeads(1)).isEqualTo(role == Role.LEADER && term == 1);
    }

    @Test
    void retriesWhenThereIsNoLeader() {
        CompletableFuture<Void> pass = barriers.pass();
        refuse(ReplicationException.Kind.NO_LEADER);
        assertThat(replication.barriers).isEmpty();

        attempts.tick();
        replication.takeBarrier().complete(5L);

        assertThat(pass).isCompleted();
    }

    @Test
    void failsWithLastErrorOrTimeoutAtDeadline() {
        CompletableFuture<Void> leaderless = barriers.pass();
        refuse(ReplicationException.Kind.NO_LEADER);
        CompletableFuture<Void> unanswered = barriers.pass();

        now = 1_000;
        attempts.tick();

        assertThat(FailureKinds.kindOf(leaderless)).isEqualTo(Kind.NO_LEADER);
        assertThat(FailureKinds.kindOf(unanswered)).isEqualTo(Kind.TIMEOUT);
    }

    @Test
    void failsImmediatelyOnNonRetryableError() {
        CompletableFuture<Void> pass = barriers.pass();
        refuse(ReplicationException.Kind.OVERLOADED);

        assertThat(FailureKinds.kindOf(pass)).isEqualTo(Kind.OVERLOADED);
    }

    @Test
    void stopFailsPendingAndLaterBarriers() {
        CompletableFuture<Void> waiting = barriers.pass();

        attempts.stop(ExceptionMapper.stopped());

        assertThat(FailureKinds.kindOf(waiting)).isEqualTo(Kind.STOPPED);
        assertThat(FailureKinds.kindOf(barriers.pass())).isEqualTo(Kind.STOPPED);
    }

    private void refuse(ReplicationException.Kind kind) {
        replication.takeBarrier().completeExceptionally(new ReplicationException(kind, "scripted"));
    }
}
