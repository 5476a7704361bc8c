package io.quorlite.internal.kv.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScriptedReplication;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.remote.RecoveredOutcome;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailoverTest {
    private long now;
    private final Failover failover = new Failover(new ScriptedReplication(), () -> now);

    @Test
    void abandonsRequestsOnlyForAnotherLeader() {
        failover.leaderChanged(1, 3);
        CompletableFuture<byte[]> renewal = failover.requests().ask(new byte[0]);
        CompletableFuture<byte[]> sql = failover.requests().askSql(new byte[0]);
        failover.leaderChanged(0, 4);
        failover.requests().tick();
        assertThat(renewal).isNotDone();

        failover.leaderChanged(2, 4);
        failover.requests().tick();
        assertThat(renewal).isCompletedExceptionally();
        assertThat(sql).isNotDone();

        now = ForwardedRequests.SQL_GRACE_NANOS;
        failover.requests().tick();
        assertThat(sql).isCompletedExceptionally();
    }

    @Test
    void missingReceiptProvesFailureOnlyAfterEntryOfLaterTerm() {
        CallReceipts.TrackedCall call = failover.receipts().track(5, 3);
        failover.leaderChanged(2, 4);
        failover.applied(3);
        assertThat(call.awaitOutcome(0)).isEqualTo(new RecoveredOutcome.Unknown());

        failover.applied(4);
        assertThat(call.awaitOutcome(0)).isEqualTo(new RecoveredOutcome.NotCommitted());
    }

    @Test
    @Full
    void missingReceiptProvesNothingAfterSnapshot(@TempDir Path temp) throws Exception {
        try (MemberStore store = DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve("data")).build(),
                (config, identity, directory) -> new ScriptedReplication())) {
            MemberNode node = DatastoreAccess.node(store);
            CallReceipts.TrackedCall call = node.log().failover().receipts().track(5, 3);
            node.replica().copyTo(temp.resolve("snapshot"));

            node.replica().install(temp.resolve("snapshot"));
            node.replica().apply(List.of(new CommittedEntry(1, 4, new byte[0])));

            assertThat(call.awaitOutcome(0)).isEqualTo(new RecoveredOutcome.Unknown());
            assertThat(node.log().failover().receipts().track(7, 3).awaitOutcome(0))
                    .isEqualTo(new RecoveredOutcome.NotCommitted());
        }
    }

    @Test
    void repeatsNeitherUnknownOutcomeNorOrdinaryConflict() {
        failover.leaderChanged(2, 4);

        assertThat(failover.mayRepeat(new SessionException(Condition.OUTCOME_UNKNOWN, "the leader changed"), 3))
                .isFalse();
        assertThat(failover.mayRepeat(new SessionException(Condition.CONFLICT, "lock timeout"), 4))
                .isFalse();
        assertThat(failover.mayRepeat(SessionException.ofLeaderChange("deposed"), 4))
                .isTrue();
    }
}
