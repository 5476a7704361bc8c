package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.jdbc.session.Description;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that transactions stay atomic under cancellation, leader changes, full disks and constraint failures. */
@RealTime
@SafetyVerdict
class LeaderTransactionsTest extends LeaderTestBase {
    private static final String ENDLESS_INSERT =
            "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n";

    /** The statements replayed before the cancellation must not be committed without the rest. */
    @Test
    void transactionCancelledDuringReplayStaysAtomic() throws Exception {
        write("CREATE TABLE n AS SELECT 1 AS n");
        ScheduledTransaction thinker = newTransaction();
        run(thinker, "INSERT INTO t(b) VALUES ('first')");
        run(
                thinker,
                "INSERT INTO t(b) WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c WHERE i < (SELECT n FROM n))"
                        + " SELECT max(i) FROM c");
        writePreempting("UPDATE n SET n = 1000000000000");
        cancelled(() -> run(thinker, "SELECT 1"), thinker);
        Future<?> committed = clients.submit(() -> {
            transactions.commit(thinker);
            return null;
        });
        cancelled(committed, thinker, Kind.CONFLICT); // CANCELLED would imply that the commit can be retried
        assertThat(rows("SELECT b FROM t")).isEmpty();
    }

    /** An interrupted write makes SQLite roll back everything, so no savepoint is left to roll back to. */
    @Test
    void stepDownDuringReplayCausesConflict() throws Exception {
        write("CREATE TABLE n AS SELECT 1 AS n");
        ScheduledTransaction thinker = newTransaction();
        run(thinker, "INSERT INTO t(b) VALUES ('first')");
        run(
                thinker,
                "INSERT INTO t(b) WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c WHERE i < (SELECT n FROM n))"
                        + " SELECT max(i) FROM c");
        writePreempting("UPDATE n SET n = 1000000000000");
        CountDownLatch repeating = new CountDownLatch(1);
        replica.writer().connection().addUpdateListener((type, database, table, row) -> repeating.countDown());
        Future<String> repeated = clients.submit(() -> run(thinker, "SELECT 1"));
        repeating.await();
        scheduler.close();
        assertThatThrownBy(repeated::get).cause().satisfies(kind(Kind.CONFLICT));
        scheduler.open(2);
        write("INSERT INTO t(b) VALUES ('next')");
        assertThat(rows("SELECT b FROM t")).containsExactly("next");
    }

    @Test
    void stepDownWhileDiskFillsCausesConflict() throws Exception {
        List<Future<?>> closing = new ArrayList<>();
        AtomicInteger looks = new AtomicInteger();
        transactions = new LeaderTransactions(
                replica,
                scheduler,
                () -> 0,
                () -> {
                    if (looks.incrementAndGet() == 1) {
                        return null; // the check before the statement starts
                    }
                    closing.add(clients.submit(scheduler::close));
                    while (!replica.writer().isDiscarding()) {
                        Thread.onSpinWait();
                    }
                    return new WriteRejection("the disk is full", false);
                },
                failures::add);
        assertThatThrownBy(() -> autoCommit(ENDLESS_INSERT)).satisfies(kind(Kind.CONFLICT));
        closing.get(0).get();
        assertThat(rows("SELECT b FROM t")).isEmpty();
    }

    /** After SQLite has rolled back on its own, each further statement would be autocommitted on this member only. */
    @Test
    void replayStopsAtFailureWhileGroupIsBeingDiscarded() throws Exception {
        TransactionTranscript transcript = Replicas.transcript(7);
        LeaderTransaction before = Replicas.begin(replica).begin(transcript);
        transcript.executeAndRecord(before, "INSERT INTO t(b) VALUES (zeroblob(100000))", List.of(), 0);
        transcript.executeAndRecord(before, "INSERT INTO t(b) VALUES ('stray')", List.of(), 0);
        replica.undo();
        LeaderTransaction again = Replicas.begin(replica).begin(transcript);
        try (Statement limit = replica.writer().connection().createStatement()) {
            limit.execute("PRAGMA max_page_count = 1"); // simulates a full disk
        }
        replica.flags().setDiscarding(true);
        assertThatThrownBy(again::validate).satisfies(kind(Kind.CANCELLED));
        replica.flags().setDiscarding(false);
        replica.undo();
        assertThat(rows("SELECT b FROM t")).isEmpty();
    }

    /** A statement after an {@code OR ROLLBACK} failure must not run, or it would take effect on this member only. */
    @Test
    void constraintRollbackDuringReplayLeavesNoChanges() throws Exception {
        ScheduledTransaction thinker = newTransaction();
        run(thinker, "INSERT OR ROLLBACK INTO t(b) VALUES ('x')");
        run(thinker, "INSERT INTO t(b) VALUES ('stray')");
        Future<?> others = preemptWith("INSERT INTO t(b) VALUES ('x')");
        Proposed before = log.take();
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('y')"));
        awaitWaiting(1);
        Future<?> repeated = clients.submit(() -> run(thinker, "SELECT 1"));
        awaitWaiting(2);
        commit(before);
        others.get();
        assertThatThrownBy(repeated::get).cause().satisfies(kind(Kind.CONFLICT));
        commit(log.take());
        first.get();
        assertThat(rows("SELECT b FROM t")).containsExactly("x", "y");
        assertFollowerMatches();
    }

    @Test
    void cancelledStatementKeepsTransactionOpen() throws Exception {
        ScheduledTransaction scheduled = newTransaction();
        run(scheduled, "INSERT INTO t(b) VALUES ('kept')");
        cancelled(
                () -> run(
                        scheduled,
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"),
                scheduled);
        commitNext(() -> transactions.commit(scheduled));
        assertThat(rows("SELECT b FROM t")).containsExactly("kept");
    }

    @Test
    void fullDiskRejectsGrowthButAcceptsDeletes() throws Exception {
        write("INSERT INTO t(b) VALUES (1), (2)");
        refusal = new WriteRejection("the disk is full", false);
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (3)")).hasMessage("the disk is full");
        ScheduledTransaction scheduled = newTransaction();
        assertThatThrownBy(() -> run(scheduled, "UPDATE t SET b = 3")).hasMessage("the disk is full");
        run(scheduled, "DELETE FROM t WHERE b = 1");
        commitNext(() -> transactions.commit(scheduled));
        assertThat(rows("SELECT b FROM t")).containsExactly("2");
    }

    @Test
    void abortsRunningStatementWhenDiskBecomesFull() throws Exception {
        AtomicInteger looks = new AtomicInteger();
        transactions = new LeaderTransactions(
                replica,
                scheduler,
                () -> 0,
                () -> looks.incrementAndGet() < 5 ? null : new WriteRejection("the disk is full", false),
                InMemoryMember::fail);
        ScheduledTransaction scheduled = newTransaction();
        run(scheduled, "INSERT INTO t(b) VALUES ('kept')");

        assertThatThrownBy(() -> run(scheduled, ENDLESS_INSERT)).hasMessage("the disk is full");

        assertThat(run(
                        scheduled,
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000)"
                                + " SELECT max(i) || ' ' || (SELECT b FROM t) FROM n"))
                .isEqualTo("100000 kept");
        commitNext(() -> transactions.commit(scheduled));
        assertThat(rows("SELECT b FROM t")).containsExactly("kept");
    }

    /**
     * A deferred constraint fails the commit of the whole group on all members, so the group must contain no other
     * transaction.
     */
    @Test
    void deferredConstraintViolationFailsOnlyItsTransaction() throws Exception {
        write("CREATE TABLE c(t REFERENCES t)");
        ScheduledTransaction scheduled = newTransaction();
        run(scheduled, "INSERT INTO t(b) VALUES ('mine')");
        run(scheduled, "PRAGMA defer_foreign_keys = ON");
        run(scheduled, "INSERT INTO c VALUES (99)");
        assertThatThrownBy(() -> commitNext(() -> transactions.commit(scheduled)))
                .cause()
                .hasMessage("FOREIGN KEY constraint failed");
        assertThat(rows("SELECT * FROM t, c")).isEmpty();
        write("INSERT INTO t(b) VALUES ('next')");
    }

    /**
     * SQLite applies {@code defer_foreign_keys} when it prepares the pragma, for all clients that share the SQLite
     * transaction.
     */
    @Test
    void deferForeignKeysDoesNotAffectOtherTransactions() throws Exception {
        write("CREATE TABLE c(t REFERENCES t)");
        write("INSERT INTO t VALUES (1, 1)");
        write("INSERT INTO c VALUES (1)");
        Future<?> held = clients.submit(() -> autoCommit("INSERT INTO t VALUES (2, 2)"));
        Proposed before = log.take();
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t VALUES (3, 3)"));
        awaitWaiting(1);
        ScheduledTransaction deferring = newTransaction();
        Future<?> defers = clients.submit(() -> {
            run(deferring, "PRAGMA defer_foreign_keys = ON");
            run(deferring, "DELETE FROM t WHERE a = 1");
            run(deferring, "DELETE FROM c");
            transactions.commit(deferring);
            return null;
        });
        awaitWaiting(2);
        Future<?> deletes = clients.submit(() -> autoCommit("INSERT INTO c VALUES (1)"));
        awaitWaiting(3);

        commit(before);
        held.get();
        commit(log.take());
        first.get();
        commit(log.take());
        defers.get();
        assertThatThrownBy(deletes::get).cause().hasMessage("FOREIGN KEY constraint failed");
        assertThat(rows("SELECT a FROM t")).containsExactly("2", "3");
        assertFollowerMatches();
    }

    @Test
    void describingDeferForeignKeysHasNoEffect() throws Exception {
        write("CREATE TABLE c(t REFERENCES t)");
        ScheduledTransaction scheduled = newTransaction();
        run(scheduled, "INSERT INTO t VALUES (1, 1)");
        assertThat(transactions.describe(scheduled, "PRAGMA defer_foreign_keys = ON"))
                .isEqualTo(new Description(0, List.of()));
        assertThatThrownBy(() -> run(scheduled, "INSERT INTO c VALUES (9)"))
                .hasMessage("FOREIGN KEY constraint failed");
        commitNext(() -> transactions.commit(scheduled));
        assertFollowerMatches();
    }

    @Test
    void insertOrRollbackDiscardsWholeTransaction() throws Exception {
        write("INSERT INTO t(b) VALUES (1)");
        ScheduledTransaction scheduled = newTransaction();
        run(scheduled, "INSERT INTO t(b) VALUES (2)");
        assertThatThrownBy(() -> run(scheduled, "INSERT OR ROLLBACK INTO t(b) VALUES (1)"))
                .hasMessage("UNIQUE constraint failed: t.b");
        assertThatThrownBy(() -> run(scheduled, "SELECT 1")).satisfies(kind(Kind.ENDED));
        transactions.rollback(scheduled);
        assertThat(rows("SELECT b FROM t")).containsExactly("1");
    }

    /**
     * After such an error the write connection's state is unknown, and its lock must not stay held by the failed call.
     */
    @Test
    void outOfMemoryErrorStopsAllWrites() throws Exception {
        transactions = new LeaderTransactions(
                replica,
                scheduler,
                () -> 0,
                () -> {
                    throw new OutOfMemoryError("made by a test");
                },
                failures::add);
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (1)")).satisfies(kind(Kind.SUSPECT));
        assertThat(failures).hasOnlyElementsOfType(OutOfMemoryError.class).hasSize(1);
        failures.clear();
        assertThatThrownBy(() -> autoCommit("INSERT INTO t(b) VALUES (2)")).satisfies(kind(Kind.UNAVAILABLE));
        scheduler.close(); // must be able to take the write connection
        assertThat(log).isEmpty();
    }

    /** A timeout cancels repeatedly, so it would also cancel a read barrier that follows the interrupted statement. */
    @Test
    void cancelledWriteThatEndsItsTransactionIsReportedAsCancelled() throws Exception {
        ReadBarrier cancelledBarrier = () -> {
            throw SqlFailure.cancelled();
        };
        ScheduledTransaction scheduled = newTransaction(cancelledBarrier);
        run(scheduled, "INSERT INTO t(b) VALUES ('first')");
        scheduled.transcript.forgoReplay();

        cancelled(() -> run(scheduled, ENDLESS_INSERT), scheduled);

        assertThat(transactions.isOver(scheduled)).isTrue();
    }

    /**
     * The statement fitted on the disk, but its chunks in the Raft log would take the space that the key-value store
     * needs.
     */
    @Test
    void largeGroupFailsIfDiskFillsBetweenItsChunks() throws Exception {
        AtomicBoolean full = new AtomicBoolean();
        replica.close();
        replica = Replicas.open(directory.resolve("leader.db"), new ApplySpace() {
            @Override
            public long freeBytes() {
                return full.get() ? 0 : Long.MAX_VALUE;
            }

            @Override
            public boolean isExhausted() {
                return false;
            }
        });
        lead();
        Future<?> large = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES (randomblob(1000000))"));
        Proposed first = log.take();

        full.set(true);
        commit(first);

        assertThatThrownBy(large::get).cause().hasMessageContaining("the disk became full");
        assertThat(log.take().entry()).isEqualTo(((PageChunk) first.entry()).abandonment());
        write("DELETE FROM t");
        assertFollowerMatches();
    }
}
