package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteCommitListener;

/** Tests the scheduling of the write lock, and when clients learn the outcome of their transactions. */
@RealTime
@SafetyVerdict
class WriteSchedulerTest extends LeaderTestBase {
    /** A statement whose pages need three chunks. */
    private static final String LARGE_INSERT = "INSERT INTO t(b) VALUES (randomblob(600000))";

    @Test
    void proposesEachChunkOnceAfterItsPredecessorIsCommitted() throws Exception {
        Future<?> large = clients.submit(() -> autoCommit(LARGE_INSERT));
        Proposed first = log.take();
        scheduler.chunkCommitted(new PageChunk(1, first.entry().sequence(), -1, 0, Bytes.EMPTY, null));
        assertThat(log).as("after a chunk of another group").isEmpty();
        commit(first);
        Proposed second = log.remove();
        scheduler.chunkCommitted((PageChunk) first.entry());
        assertThat(log).as("after a duplicate").isEmpty();
        commit(second);
        assertThat(large.isDone()).isFalse();
        commit(log.remove());

        large.get();
        assertThat(rows("SELECT length(b) FROM t")).containsExactly("600000");
        assertFollowerMatches();
    }

    /** The last chunk was never proposed, so the outcome is certain. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatFailsBetweenChunksCausesConflict(boolean stepsDown) throws Exception {
        Future<?> large = clients.submit(() -> autoCommit(LARGE_INSERT));
        commit(log.take());
        Proposed second = log.remove();
        if (stepsDown) {
            scheduler.close();
            commit(second);
            scheduler.open(1); // as after a failed transfer of leadership
        } else {
            second.lost().run();
        }

        assertThatThrownBy(large::get).cause().satisfies(kind(Kind.CONFLICT));
        assertThat(log.remove().entry()).isEqualTo(((PageChunk) second.entry()).abandonment());
        write("INSERT INTO t(b) VALUES ('next')");
        assertThat(rows("SELECT b FROM t")).containsExactly("next");
        assertFollowerMatches();
    }

    @Test
    void retriesAbandonmentOnlyWithinItsTerm() throws Exception {
        Future<?> large = clients.submit(() -> autoCommit(LARGE_INSERT));
        commit(log.take());
        log.remove().lost().run();
        assertThatThrownBy(large::get).cause().satisfies(kind(Kind.CONFLICT));
        Proposed abandonment = log.remove();

        abandonment.lost().run();
        scheduler.close();
        scheduler.open(1);
        Proposed retried = log.remove();
        assertThat(retried.entry()).isEqualTo(abandonment.entry());

        retried.lost().run();
        scheduler.close();
        scheduler.open(2);
        assertThat(log).isEmpty();
    }

    @Test
    void closingDatabaseAbandonsIncompleteGroup() throws Exception {
        Future<?> large = clients.submit(() -> autoCommit(LARGE_INSERT));
        commit(log.take());
        PageChunk second = (PageChunk) log.remove().entry();

        scheduler.retire();

        assertThatThrownBy(large::get).hasCauseInstanceOf(SqlFailure.class);
        assertThat(log.remove().entry()).isEqualTo(second.abandonment());
    }

    @Test
    void groupCommitsIfLeadershipIsLostAfterItsLastChunkIsProposed() throws Exception {
        Future<?> large = clients.submit(() -> autoCommit(LARGE_INSERT));
        commit(log.take());
        commit(log.remove());
        scheduler.close();
        commit(log.remove());

        large.get();
        assertFollowerMatches();
    }

    @Test
    void transactionsQueuedDuringReplicationFormOneGroup() throws Exception {
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        Proposed alone = log.take();
        List<Future<?>> others = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            String insert = "INSERT INTO t(b) VALUES ('n" + i + "')";
            others.add(clients.submit(() -> autoCommit(insert)));
        }
        awaitWaiting(8);
        assertThat(first.isDone()).as("told before the log has it").isFalse();
        commit(alone);
        first.get();
        Proposed together = log.take();
        assertThat(together.transactions()).isEqualTo(8);
        commit(together);
        for (Future<?> other : others) {
            other.get();
        }
        assertThat(rows("SELECT count(*) FROM t")).containsExactly("9");
    }

    @Test
    void delayedGroupIncludesReturningWriter() throws Exception {
        Future<?> early = delayedWriter();

        Future<?> returning = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('returning')"));

        Proposed together = log.take();
        assertThat(together.transactions()).isEqualTo(2);
        commit(together);
        early.get();
        returning.get();
    }

    @Test
    void delayedGroupIsProposedIfNoWriterReturns() throws Exception {
        Future<?> early = delayedWriter();

        clock.addAndGet(CommitDelay.NANOS_MAX);

        commit(log.take());
        early.get();
    }

    @Test
    void delayedGroupIsProposedIfItsOnlyClientStopsWaiting() throws Exception {
        delayedWriter().cancel(true);

        commit(log.take());
        assertThat(rows("SELECT b FROM t ORDER BY a")).containsExactly("first", "early");
    }

    /** Returns a finished transaction whose group stays open for one more writer. */
    private Future<?> delayedWriter() throws Exception {
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        Proposed alone = log.take();
        ScheduledTransaction early = newTransaction();
        CountDownLatch ended = new CountDownLatch(1);
        Future<?> committed = clients.submit(() -> {
            run(early, "INSERT INTO t(b) VALUES ('early')");
            transactions.end(early, true);
            ended.countDown();
            scheduler.awaitOutcome(early);
            return null;
        });
        awaitWaiting(1);
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        commit(alone);
        first.get();
        ended.await();
        assertThat(log).isEmpty();
        return committed;
    }

    @Test
    void lostGroupFailsItsTransactionsWithConflict() throws Exception {
        Future<?> lost = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('lost')"));
        log.take().lost().run();
        assertThatThrownBy(lost::get).cause().satisfies(kind(Kind.CONFLICT));
        assertThat(rows("SELECT * FROM t")).isEmpty();
        write("INSERT INTO t(b) VALUES ('next')");
    }

    /** A re-elected leader has applied all entries of earlier terms, so a missing group will never arrive. */
    @Test
    void groupFromEarlierTermIsLostAfterReelection() throws Exception {
        Future<?> lost = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('lost')"));
        Proposed before = log.take();
        scheduler.close();
        assertThat(lost.isDone()).isFalse();
        scheduler.open(2);
        assertThatThrownBy(lost::get).cause().satisfies(kind(Kind.CONFLICT));
        before.lost().run(); // a late notification
        write("INSERT INTO t(b) VALUES ('next')");
        assertThat(rows("SELECT b FROM t")).containsExactly("next");
    }

    @Test
    void ignoresLossNotificationAfterDatabaseIsClosed() throws Exception {
        Future<?> open = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('open')"));
        Proposed proposed = log.take();
        scheduler.retire();
        assertThatThrownBy(open::get).cause().satisfies(kind(Kind.OUTCOME_UNKNOWN));
        replica.close();
        proposed.lost().run();
        replica = Replicas.open(directory.resolve("leader.db"));
        assertThat(rows("SELECT * FROM t")).isEmpty();
    }

    /** The group's clients were told that their transactions failed, so it must never be committed later. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neverProposesCommitGroupAfterWriterError(boolean ends) throws Exception {
        Future<?> held = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('held')"));
        Proposed before = log.take();
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        awaitWaiting(1);
        ScheduledTransaction last = newTransaction();
        Future<?> thinks = clients.submit(() -> run(last, "INSERT INTO t(b) VALUES ('last')"));
        awaitWaiting(2);
        commit(before);
        held.get();
        thinks.get();
        Future<?> waits = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('waits')"));
        awaitWaiting(1);
        try (Statement statement = replica.writer().connection().createStatement()) {
            statement.execute("ROLLBACK"); // as after a disk failure: the savepoints are gone
        }
        if (ends) { // the group is discarded, and the next transaction starts a new one
            assertThatThrownBy(() -> transactions.commit(last)).satisfies(kind(Kind.CONFLICT));
            assertThatThrownBy(first::get).cause().satisfies(kind(Kind.CONFLICT));
            commit(log.take());
            waits.get();
            assertThat(rows("SELECT b FROM t ORDER BY a")).containsExactly("held", "waits");
            assertFollowerMatches();
            return;
        }
        clock.addAndGet(WriteQueue.GROUP_WAIT_NANOS);
        assertThatThrownBy(first::get).hasCauseInstanceOf(SqlFailure.class);
        assertThatThrownBy(waits::get).hasCauseInstanceOf(SqlFailure.class);
        scheduler.close();
        scheduler.open(2);
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES ('next')")).satisfies(kind(Kind.UNAVAILABLE));
        assertThat(log).isEmpty();
        assertThat(failures).isNotEmpty();
        failures.clear();
    }

    /** Otherwise writes would hang without an error until another member became the leader. */
    @Test
    void outOfMemoryDuringProposalStopsAllWrites() throws Exception {
        scheduler = new WriteScheduler(
                replica,
                (round, term, lost) -> {
                    throw new OutOfMemoryError("made by a test");
                },
                OUTCOME_NANOS_MAX,
                failures::add,
                clock::get);
        transactions = new LeaderTransactions(replica, scheduler, () -> 0, () -> null, failures::add);
        scheduler.open(1);
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (1)")).satisfies(kind(Kind.OUTCOME_UNKNOWN));
        assertThat(failures).hasOnlyElementsOfType(OutOfMemoryError.class).hasSize(1);
        failures.clear();
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (2)")).satisfies(kind(Kind.UNAVAILABLE));
    }

    @Test
    void otherLeadersGroupAbortsWriteLockHolder() throws Exception {
        ScheduledTransaction mine = newTransaction();
        run(mine, "INSERT INTO t(b) VALUES ('mine')");
        Future<?> running = clients.submit(() -> run(
                mine,
                "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n"));
        List<SqlEntry> others = foreignCommitGroup("INSERT INTO t(b) VALUES ('theirs')");

        apply(others, 2);
        assertThatThrownBy(running::get).cause().satisfies(kind(Kind.CONFLICT));
        assertThatThrownBy(() -> transactions.commit(mine)).satisfies(kind(Kind.CONFLICT));
        assertThat(rows("SELECT b FROM t")).containsExactly("theirs");
        write("INSERT INTO t(b) VALUES ('next')");
    }

    /** The losing group is certain to have failed, so its clients must get a conflict and not an unknown outcome. */
    @Test
    void losingGroupGetsConflictEvenIfWinningGroupDiverges() throws Exception {
        Future<?> mine = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('mine')"));
        log.take();
        PageChunk theirs = (PageChunk)
                foreignCommitGroup("INSERT INTO t(b) VALUES ('theirs')").get(0);
        PageChunk.Commit commit = Objects.requireNonNull(theirs.commit());
        PageChunk differs = new PageChunk(
                theirs.database(),
                theirs.sequence(),
                theirs.group(),
                0,
                theirs.pages(),
                new PageChunk.Commit(false, false, commit.base(), commit.checksum() + 1, commit.pageCount()));
        assertThatThrownBy(() -> apply(List.of(differs), 2)).isInstanceOf(CorruptDatabaseException.class);
        assertThatThrownBy(mine::get).cause().satisfies(kind(Kind.CONFLICT));
    }

    @Test
    void transactionWithUnknownOutcomeMayStillCommit() throws Exception {
        Future<?> late = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('late')"));
        Proposed proposed = log.take();
        expire(late, OUTCOME_NANOS_MAX);
        assertThatThrownBy(late::get).cause().satisfies(kind(Kind.OUTCOME_UNKNOWN));
        scheduler.close();
        commit(proposed);
        assertThat(rows("SELECT b FROM t")).containsExactly("late");
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (1)")).satisfies(kind(Kind.CONFLICT));
    }

    @Test
    void queuedTransactionGivesUpIfReplicationStalls() throws Exception {
        blockQueue();
        Future<?> waits = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('waits')"));

        clock.addAndGet(TimeUnit.SECONDS.toNanos(10));

        assertThatThrownBy(waits::get).cause().satisfies(kind(Kind.CONFLICT)).hasMessageContaining("no progress");
    }

    @Test
    void stepDownRollsBackUnproposedTransaction() throws Exception {
        ScheduledTransaction open = newTransaction();
        run(open, "INSERT INTO t(b) VALUES ('open')");
        scheduler.close();
        assertThatThrownBy(() -> transactions.commit(open)).satisfies(kind(Kind.CONFLICT));
        transactions.rollback(open);
        assertThat(rows("SELECT * FROM t")).isEmpty();
    }

    /**
     * A rollback may take long, and cancelling a statement must not wait for it, because that would delay heartbeats.
     */
    @Test
    void rollbackDoesNotHoldSchedulerLock() throws Exception {
        CountDownLatch undoing = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        ScheduledTransaction left = newTransaction();
        run(left, "INSERT INTO t(b) VALUES ('left')");
        replica.writer().connection().addCommitListener(new SQLiteCommitListener() {
            @Override
            public void onCommit() {}

            @Override
            public void onRollback() {
                undoing.countDown();
                try {
                    goesOn.await();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
        });
        Future<?> abandoned = clients.submit(() -> transactions.abandon(left));
        undoing.await();
        ScheduledTransaction next = newTransaction();
        cancelled(() -> run(next, "SELECT 1"), next);
        goesOn.countDown();
        abandoned.get();
        write("INSERT INTO t(b) VALUES ('next')");
        assertThat(rows("SELECT b FROM t")).containsExactly("next");
    }
}
