package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.DivergedException;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.InMemoryMember;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class for tests of a leader with a fake log. The test decides whether a commit group is committed, lost, or
 * overtaken by another leader's.
 */
@Timeout(60)
@RealTime
@SafetyVerdict
abstract class LeaderTestBase {
    record Proposed(CommitGroup round, Runnable lost) {}

    @TempDir
    Path directory;

    final BlockingQueue<Proposed> log = new LinkedBlockingQueue<>();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    final List<CommitGroup> committed = new ArrayList<>();
    final ExecutorService clients = Executors.newCachedThreadPool();
    SqlReplica replica;

    @SuppressWarnings("NullAway.Init") // set by lead()
    WriteScheduler scheduler;

    @SuppressWarnings("NullAway.Init") // set by lead()
    LeaderTransactions transactions;

    long index;

    @Nullable WriteRejection refusal;

    private long seed;

    @BeforeEach
    void open() throws Exception {
        replica = SqlReplica.open(directory.resolve("leader.db"), 1, InMemoryMember.THREADS, InMemoryMember::fail);
        lead(TimeUnit.SECONDS.toNanos(30));
        write("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)");
    }

    void lead(long outcomeNanosMax) {
        scheduler = new WriteScheduler(
                replica, (round, term, lost) -> log.add(new Proposed(round, lost)), outcomeNanosMax, failures::add);
        transactions =
                new LeaderTransactions(replica, scheduler, () -> 1_790_000_000_000L, () -> refusal, failures::add);
        scheduler.setGroupWait(Long.MAX_VALUE); // otherwise a pause of the JVM would split a commit group
        scheduler.open(1);
    }

    /** Restores the production limit on how long finished transactions wait for others in their commit group. */
    void limitGroupWait() {
        scheduler.setGroupWait(WriteScheduler.GROUP_WAIT_NANOS);
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        replica.close();
        assertThat(failures).isEmpty();
    }

    /** Runs a call and cancels it repeatedly until it fails. Asserts that nothing is proposed. */
    void cancelled(Callable<String> call, ScheduledTransaction turn) throws Exception {
        cancelled(clients.submit(call), turn);
    }

    void cancelled(Future<String> endless, ScheduledTransaction turn) throws Exception {
        cancelled(endless, turn, Kind.CANCELLED);
    }

    void cancelled(Future<?> endless, ScheduledTransaction turn, Kind told) throws Exception {
        while (!endless.isDone()) {
            scheduler.cancel(turn);
            assertThat(log).isEmpty();
            Thread.sleep(1);
        }
        assertThatThrownBy(endless::get).cause().satisfies(kind(told));
    }

    static Consumer<Throwable> kind(Kind kind) {
        return e -> assertThat(((SqlFailure) e).kind()).isEqualTo(kind);
    }

    void awaitWaiting(int transactions) throws InterruptedException {
        while (scheduler.waiting() < transactions) {
            Thread.sleep(1);
        }
    }

    /** Asserts that a follower that applies the committed groups ends up with the same data. */
    void assertFollowerMatches() throws Exception {
        try (SqlReplica other =
                SqlReplica.open(directory.resolve("follower.db"), 1, InMemoryMember.THREADS, InMemoryMember::fail)) {
            for (CommitGroup round : committed) {
                assertThat(other.applyCommitted(round, other.position().appliedIndex() + 1, 1))
                        .isEqualTo(SqlReplica.ApplyResult.OTHER);
            }
            assertThat(TableDump.of(other.writer())).isEqualTo(TableDump.of(replica.writer()));
        }
    }

    List<String> rows(String query) throws Exception {
        return TableDump.rows(replica.writer(), query);
    }

    ScheduledTransaction newTransaction() {
        return transactions.newTransaction(new TransactionTranscript(++seed, new SessionState(0, 0)), false);
    }

    /** Runs a statement in auto-commit mode. */
    List<SqlResult> autoCommit(String sql) throws SqlFailure {
        ScheduledTransaction turn;
        synchronized (this) {
            turn = newTransaction();
        }
        return transactions.executeAndCommit(turn, sql, List.of(List.of()));
    }

    /** Runs a statement and returns its first value, or an empty string if it has no rows. */
    String run(ScheduledTransaction turn, String sql, Object... parameters) throws SqlFailure {
        SqlRows rows = transactions
                .execute(
                        turn,
                        sql,
                        List.of(Arrays.stream(parameters).map(SqlValue::of).toList()))
                .get(0)
                .rows();
        return rows == null || rows.rows().isEmpty()
                ? ""
                : String.valueOf(rows.rows().get(0)[0]);
    }

    void write(String sql) throws Exception {
        commitNext(() -> autoCommit(sql));
    }

    interface Call {
        void run() throws SqlFailure;
    }

    /** Runs a call that waits for replication, and commits the group that it proposes. */
    void commitNext(Call call) throws Exception {
        Future<?> done = clients.submit(() -> {
            call.run();
            return null;
        });
        commit(log.take());
        done.get();
    }

    void commit(Proposed proposed) throws DivergedException {
        committed.add(proposed.round());
        assertThat(scheduler.applyCommitted(proposed.round(), ++index, 1)).isEqualTo(SqlReplica.ApplyResult.OWN);
    }

    /** Returns a commit group from another leader, built on the state after the first committed group. */
    CommitGroup foreignCommitGroup(String sql) throws Exception {
        try (SqlReplica other =
                SqlReplica.open(directory.resolve("other.db"), 1, InMemoryMember.THREADS, InMemoryMember::fail)) {
            other.applyCommitted(committed.get(0), 1, 1);
            OpenCommitGroup round = other.begin(0);
            LeaderTransaction transaction = round.begin(77, new SessionState(0, 0));
            transaction.execute(transaction.traits(sql), List.of(), 0, 0);
            round.finish();
            return other.seal();
        }
    }
}
