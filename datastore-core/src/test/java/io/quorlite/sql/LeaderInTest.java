package io.quorlite.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.command.SqlRound;
import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlValue;
import io.quorlite.sql.SqlFailure.Kind;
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
abstract class LeaderInTest {
    record Proposed(SqlRound round, Runnable lost) {}

    @TempDir
    Path directory;

    final BlockingQueue<Proposed> log = new LinkedBlockingQueue<>();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    final List<SqlRound> committed = new ArrayList<>();
    final ExecutorService clients = Executors.newCachedThreadPool();
    SqlReplica replica;

    @SuppressWarnings("NullAway.Init") // set by lead()
    WriterTurns turns;

    @SuppressWarnings("NullAway.Init") // set by lead()
    LeaderTransactions transactions;

    long index;

    @Nullable WriteRefusal refusal;

    private long seed;

    @BeforeEach
    void open() throws Exception {
        replica = SqlReplica.open(directory.resolve("leader.db"), 1, MemberOfGroup.THREADS, MemberOfGroup::fail);
        lead(TimeUnit.SECONDS.toNanos(30));
        write("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)");
    }

    void lead(long outcomeNanosMax) {
        turns = new WriterTurns(
                replica, (round, term, lost) -> log.add(new Proposed(round, lost)), outcomeNanosMax, failures::add);
        transactions = new LeaderTransactions(replica, turns, () -> 1_790_000_000_000L, () -> refusal, failures::add);
        turns.setGroupWait(Long.MAX_VALUE); // otherwise a pause of the JVM would split a commit group
        turns.open(1);
    }

    /** Restores the production limit on how long finished transactions wait for others in their commit group. */
    void limitGroupWait() {
        turns.setGroupWait(WriterTurns.GROUP_WAIT_NANOS);
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        replica.close();
        assertThat(failures).isEmpty();
    }

    /** Runs a call and cancels it repeatedly until it fails. Asserts that nothing is proposed. */
    void cancelled(Callable<String> call, Turn turn) throws Exception {
        cancelled(clients.submit(call), turn);
    }

    void cancelled(Future<String> endless, Turn turn) throws Exception {
        cancelled(endless, turn, Kind.CANCELLED);
    }

    void cancelled(Future<?> endless, Turn turn, Kind told) throws Exception {
        while (!endless.isDone()) {
            turns.cancel(turn);
            assertThat(log).isEmpty();
            Thread.sleep(1);
        }
        assertThatThrownBy(endless::get).cause().satisfies(kind(told));
    }

    static Consumer<Throwable> kind(Kind kind) {
        return e -> assertThat(((SqlFailure) e).kind()).isEqualTo(kind);
    }

    void awaitWaiting(int transactions) throws InterruptedException {
        while (turns.waiting() < transactions) {
            Thread.sleep(1);
        }
    }

    /** Asserts that a follower that applies the committed groups ends up with the same data. */
    void requireSameElsewhere() throws Exception {
        try (SqlReplica other =
                SqlReplica.open(directory.resolve("follower.db"), 1, MemberOfGroup.THREADS, MemberOfGroup::fail)) {
            for (SqlRound round : committed) {
                assertThat(other.meet(round, other.position().appliedIndex() + 1, 1))
                        .isEqualTo(SqlReplica.Met.OTHER);
            }
            assertThat(Tables.of(other.writer())).isEqualTo(Tables.of(replica.writer()));
        }
    }

    List<String> rows(String query) throws Exception {
        return Tables.rows(replica.writer(), query);
    }

    Turn turn() {
        return transactions.turn(new Transcript(++seed, new Memory(0, 0)), false);
    }

    /** Runs a statement in auto-commit mode. */
    List<SqlResult> single(String sql) throws SqlFailure {
        Turn turn;
        synchronized (this) {
            turn = turn();
        }
        return transactions.executeAndCommit(turn, sql, List.of(List.of()));
    }

    /** Runs a statement and returns its first value, or an empty string if it has no rows. */
    String run(Turn turn, String sql, Object... parameters) throws SqlFailure {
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
        commitNext(() -> single(sql));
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
        assertThat(turns.meet(proposed.round(), ++index, 1)).isEqualTo(SqlReplica.Met.OWN);
    }

    /** Returns a commit group from another leader, built on the state after the first committed group. */
    SqlRound others(String sql) throws Exception {
        try (SqlReplica other =
                SqlReplica.open(directory.resolve("other.db"), 1, MemberOfGroup.THREADS, MemberOfGroup::fail)) {
            other.meet(committed.get(0), 1, 1);
            OwnRound round = other.begin(0);
            OwnTransaction transaction = round.begin(77, new Memory(0, 0));
            transaction.execute(transaction.traits(sql), List.of(), 0, 0);
            round.finish();
            return other.seal();
        }
    }
}
