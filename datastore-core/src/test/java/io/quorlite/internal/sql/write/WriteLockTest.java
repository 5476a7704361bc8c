package io.quorlite.internal.sql.write;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a transaction keeps the write lock, and when it is evicted from its commit group or preempted. */
@RealTime
@SafetyVerdict
class WriteLockTest extends LeaderTestBase {
    @Test
    void preemptsIdleTransactionAndReplaysItUnlessItsReadsChanged() throws Exception {
        write("INSERT INTO t VALUES (1, 10), (2, 20)");
        ScheduledTransaction idle = newTransaction();
        assertThat(run(idle, "SELECT b FROM t WHERE a = 1")).isEqualTo("10");
        run(idle, "UPDATE t SET b = b + 1 WHERE a = 1 RETURNING random()");
        writePreempting("UPDATE t SET b = 21 WHERE a = 2");
        run(idle, "UPDATE t SET b = b * 2 WHERE a = 1");
        commitNext(() -> transactions.commit(idle));
        assertThat(rows("SELECT b FROM t")).containsExactly("22", "21");

        ScheduledTransaction late = newTransaction();
        assertThat(run(late, "SELECT b FROM t WHERE a = 2")).isEqualTo("21");
        writePreempting("UPDATE t SET b = 30 WHERE a = 2");
        assertThatThrownBy(() -> run(late, "UPDATE t SET b = 22 WHERE a = 2")).satisfies(kind(Kind.CONFLICT));
        assertThat(rows("SELECT b FROM t")).containsExactly("22", "30");
    }

    /** A preempted transaction has nothing to roll back, and it does not matter that its reads have changed. */
    @Test
    void rollbackOfPreemptedTransactionNeedsNoWriteLock() throws Exception {
        write("INSERT INTO t VALUES (1, 10)");
        ScheduledTransaction idle = newTransaction();
        run(idle, "UPDATE t SET b = b + 1 WHERE a = 1 RETURNING b");
        writePreempting("UPDATE t SET b = 20 WHERE a = 1");
        ScheduledTransaction other = newTransaction();
        run(other, "SELECT 1");
        transactions.rollback(idle);
        assertThat(other.execution()).isNotNull();
        transactions.rollback(other);
    }

    /** A finished transaction does not wait for a slow statement of the next transaction in its commit group. */
    @Test
    void proposesGroupWithoutSlowStatement() throws Exception {
        Proposed before = blockQueue();
        Future<?> quick = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('quick')"));
        ScheduledTransaction slow = newTransaction();
        CountDownLatch inserting = new CountDownLatch(3); // the rows of both transactions
        replica.writer().connection().addUpdateListener((type, database, table, row) -> inserting.countDown());
        Future<String> endless = queued(() -> {
            run(slow, "INSERT INTO t(b) VALUES ('slow')");
            return run(
                    slow,
                    "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)"
                            + " SELECT i FROM n WHERE i = 1");
        });
        commit(before);
        inserting.await();

        clock.addAndGet(WriteQueue.GROUP_WAIT_NANOS);

        Proposed left = log.take();
        assertThat(left.transactions()).isEqualTo(1);
        commit(left);
        quick.get();
        cancelled(endless, slow);
        commitNext(() -> transactions.commit(slow));
        assertThat(rows("SELECT b FROM t")).containsExactly("held", "quick", "slow");
        assertFollowerMatches();
    }

    /** Each reason to leave a commit group must keep the rowid that the client has received. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "", // the client is idle
                "SELECT count(*) FROM t",
                "PRAGMA defer_foreign_keys = ON",
                "INSERT INTO t(b) VALUES ('first')"
            })
    void evictedTransactionRunsBeforeQueuedOnes(String statement) throws Exception {
        Proposed before = blockQueue();
        Future<?> first = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        ScheduledTransaction evicted = newTransaction();
        Future<?> inserted = queued(() -> run(evicted, "INSERT INTO t(b) VALUES ('evicted')"));
        Future<?> next = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('next')"));
        commit(before);
        inserted.get();

        Future<?> continued = clients.submit(() -> statement.isEmpty()
                ? clock.addAndGet(WriteQueue.GROUP_IDLE_NANOS)
                : catchThrowable(() -> run(evicted, statement)));
        Proposed left = log.take();
        assertThat(left.transactions()).isEqualTo(1);
        commit(left);
        first.get();
        continued.get();

        Future<?> ends = clients.submit(() -> {
            transactions.commit(evicted);
            return null;
        });
        Proposed resumed = log.take();
        commit(resumed);
        ends.get();
        if (resumed.transactions() == 1) { // deferred constraints need a group of their own
            commit(log.take());
        }
        next.get();
        assertThat(rows("SELECT b FROM t ORDER BY a")).containsExactly("held", "first", "evicted", "next");
        assertFollowerMatches();
    }

    @Test
    void cancelledAutoCommitStatementReleasesLockWhileItIsEvicted() throws Exception {
        Proposed before = blockQueue();
        Future<?> first = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        ScheduledTransaction vacuum = newTransaction();
        Future<?> evicted = queued(() -> transactions.executeAndCommit(vacuum, "VACUUM", List.of(List.of())));
        commit(before);
        Proposed left = log.take();

        cancelled(evicted, vacuum, Kind.CANCELLED);

        commit(left);
        first.get();
        write("INSERT INTO t(b) VALUES ('next')");
    }

    @Test
    void laterWaiterPreemptsHolderAfterEarlierOnesLeaveQueue() throws Exception {
        run(newTransaction(), "INSERT INTO t(b) VALUES ('forgotten')");
        ScheduledTransaction first = newTransaction();
        Future<String> cancelled = queued(() -> run(first, "SELECT 1"));
        Future<?> interrupted = queued(() -> autoCommit("SELECT 1"));
        Future<?> last = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('last')"));
        cancelled(cancelled, first);
        interrupted.cancel(true);
        await("the interrupted call to leave the queue", () -> scheduler.waiting() == 1);

        clock.addAndGet(WriteQueue.IDLE_NANOS);

        commit(log.take());
        last.get();
        assertThat(rows("SELECT b FROM t")).containsExactly("last");
    }
}
