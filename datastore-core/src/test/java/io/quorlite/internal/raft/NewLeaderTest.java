package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that reach a new leader while its apply thread lags behind the election. */
@Timeout(180)
@RealTime
@Full
class NewLeaderTest {
    @TempDir
    Path directory;

    @Test
    void acceptsMembershipChangeBeforeItsFirstEntryIsApplied() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int old = trio.leader();
            int next = old % 3 + 1;
            long index = trio.replica(old).propose(trio.raft(old), "applied").get(60, TimeUnit.SECONDS);
            trio.raft(old).readBarrier().get(60, TimeUnit.SECONDS);
            long last = Math.max(index, trio.raft(old).status().lastIndex());
            Polling.await("an idle apply thread", () -> trio.replica(next).appliedIndex() >= last);
            trio.replica(next).pause();
            trio.raft(old).transferLeadership(next).get(60, TimeUnit.SECONDS);
            assertThat(trio.leader()).isEqualTo(next);

            CompletableFuture<Void> demotion = trio.raft(next).changeMember(new MemberChange.Demote(old));
            trio.replica(next).resume();

            demotion.get(60, TimeUnit.SECONDS);
            assertThat(trio.raft(next).members())
                    .filteredOn(Member::learner)
                    .extracting(Member::id)
                    .containsExactly((long) old);
        }
    }

    @Test
    void rejectsTransferUntilItReportsItselfAsLeader() throws Exception {
        try (Trio trio = new Trio(directory, b -> b).startAll()) {
            int old = trio.leader();
            int next = old % 3 + 1;
            trio.replica(next).pause();
            trio.replica(old).propose(trio.raft(old), "blocks").get(60, TimeUnit.SECONDS);
            Polling.await("a blocked apply thread", trio.replica(next)::isBlocked);
            trio.raft(old).transferLeadership(next).get(60, TimeUnit.SECONDS);
            assertThat(Objects.requireNonNull(trio.raft(next).member()).node().isLeader())
                    .isTrue();

            CompletableFuture<Void> transfer = trio.raft(next).transferLeadership(old);
            trio.replica(next).resume();

            assertThatThrownBy(() -> transfer.get(60, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOfSatisfying(
                            ReplicationException.class,
                            e -> assertThat(e.kind()).isEqualTo(ReplicationException.Kind.NOT_LEADER));
            assertThat(trio.leader()).isEqualTo(next);
        }
    }
}
