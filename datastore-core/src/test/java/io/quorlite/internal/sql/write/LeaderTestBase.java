package io.quorlite.internal.sql.write;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.statement.TableDump;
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
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
    /** A proposed log entry, with the number of transactions in its commit group. */
    record Proposed(SqlEntry entry, int transactions, Runnable lost) {}

    static final long OUTCOME_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    @TempDir
    Path directory;

    final BlockingQueue<Proposed> log = new LinkedBlockingQueue<>();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    final List<List<SqlEntry>> committed = new ArrayList<>();
    private final List<SqlEntry> chunks = new ArrayList<>(); // the committed entries of an incomplete group
    final ExecutorService clients = Executors.newCachedThreadPool();

    @SuppressWarnings("NullAway.Init") // set by start()
    WritableReplica replica;

    @SuppressWarnings("NullAway.Init") // set by lead()
    WriteScheduler scheduler;

    @SuppressWarnings("NullAway.Init") // set by lead()
    LeaderTransactions transactions;

    /** The scheduler's clock. While it stands still, no time limit expires, and no commit group is delayed. */
    final AtomicLong clock = new AtomicLong();

    long index;

    @Nullable WriteRejection refusal;

    private long seed;

    @BeforeEach
    void open() throws Exception {
        start("leader.db");
    }

    private void start(String file) throws Exception {
        replica = Replicas.open(directory.resolve(file));
        lead();
        write("CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE)");
    }

    void lead() {
        scheduler = new WriteScheduler(
                replica,
                (entry, term, lost) -> log.add(new Proposed(entry, openTransactions(), lost)),
                OUTCOME_NANOS_MAX,
                failures::add,
                clock::get);
        transactions =
                new LeaderTransactions(replica, scheduler, () -> 1_790_000_000_000L, () -> refusal, failures::add);
        scheduler.open(1);
    }

    private int openTransactions() {
        OpenCommitGroup group = replica.openGroup();
        return group == null ? 0 : group.size();
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        replica.close();
        assertThat(failures).isEmpty();
    }

    /** Runs a call and cancels it repeatedly until it fails. Asserts that nothing is proposed. */
    void cancelled(Callable<String> call, ScheduledTransaction scheduled) throws Exception {
        cancelled(clients.submit(call), scheduled);
    }

    void cancelled(Future<String> endless, ScheduledTransaction scheduled) throws Exception {
        cancelled(endless, scheduled, Kind.CANCELLED);
    }

    void cancelled(Future<?> endless, ScheduledTransaction scheduled, Kind told) throws Exception {
        while (!endless.isDone()) {
            scheduler.cancel(scheduled);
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
        try (WritableReplica other = follower("follower.db")) {
            assertThat(other.position().sequence()).isEqualTo(replica.position().sequence());
            assertThat(TableDump.of(other.writer())).isEqualTo(TableDump.of(replica.writer()));
        }
    }

    List<String> rows(String query) throws Exception {
        return TableDump.rows(replica.writer(), query);
    }

    ScheduledTransaction newTransaction() {
        return newTransaction(() -> {});
    }

    synchronized ScheduledTransaction newTransaction(ReadBarrier barrier) {
        return transactions.newTransaction(
                new TransactionTranscript(++seed, new SessionState(0, 0)), SteppedWrite.settings(barrier));
    }

    /** Runs a statement in auto-commit mode. */
    List<SqlResult> autoCommit(String sql) throws SqlFailure {
        return transactions.executeAndCommit(newTransaction(), sql, List.of(List.of()));
    }

    /** Runs a statement and returns its first value, or an empty string if it has no rows. */
    String run(ScheduledTransaction scheduled, String sql, Object... parameters) throws SqlFailure {
        SqlRows rows = transactions
                .execute(
                        scheduled,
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

    /** Starts an auto-commit statement, and lets the idle limit of the transaction that holds the write lock expire. */
    Future<?> preemptWith(String sql) throws InterruptedException {
        Future<?> started = clients.submit(() -> autoCommit(sql));
        awaitWaiting(1);
        clock.addAndGet(WriteQueue.LONG_IDLE_NANOS);
        return started;
    }

    /** Commits a statement after preempting the transaction that holds the write lock. */
    void writePreempting(String sql) throws Exception {
        Future<?> done = preemptWith(sql);
        commit(log.take());
        done.get();
    }

    /** Advances the clock in steps of {@code nanos} until a call has given up. */
    void expire(Future<?> call, long nanos) {
        await("the call to give up", () -> {
            clock.addAndGet(nanos);
            return call.isDone();
        });
    }

    /** Starts a call and waits until the call is queued for the write lock. */
    <T> Future<T> queued(Callable<T> call) throws InterruptedException {
        int before = scheduler.waiting();
        Future<T> started = clients.submit(call);
        awaitWaiting(before + 1);
        return started;
    }

    /** Proposes a commit group that keeps later transactions queued until the test commits it. */
    Proposed blockQueue() throws InterruptedException {
        clients.execute(new FutureTask<>(() -> autoCommit("INSERT INTO t(b) VALUES ('held')")));
        return log.take();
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
        Proposed next;
        do {
            next = log.take();
            commit(next);
        } while (!next.entry().isLast());
        done.get();
    }

    void commit(Proposed proposed) {
        if (proposed.entry() instanceof PageChunk chunk && chunk.number() == 0) {
            chunks.clear();
        }
        chunks.add(proposed.entry());
        if (!proposed.entry().isLast()) {
            scheduler.chunkCommitted((PageChunk) proposed.entry());
            return;
        }
        List<SqlEntry> group = List.copyOf(chunks);
        chunks.clear();
        apply(group, 1);
        assertThat(replica.position().sequence()).isEqualTo(proposed.entry().sequence());
    }

    /** Delivers a whole commit group to the scheduler. */
    void apply(List<SqlEntry> group, long term) {
        committed.add(group);
        scheduler.applyCommitted(Replicas.last(group), Replicas.earlierChunks(group), ++index, term);
    }

    /** Opens another member's replica, and applies the committed groups to it. */
    private WritableReplica follower(String file) throws Exception {
        WritableReplica other = Replicas.open(directory.resolve(file));
        committed.forEach(group -> Replicas.apply(other, group, other.position().appliedIndex() + 1));
        return other;
    }

    /** Returns a commit group from another leader, built on the committed state. */
    List<SqlEntry> foreignCommitGroup(String sql) throws Exception {
        try (WritableReplica other = follower("other.db")) {
            return Replicas.build(other, 77, sql);
        }
    }
}
