package io.quorlite.internal.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.session.TransactionRunnerTest;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member with several databases. The test thread acts as the Raft apply thread. */
@Timeout(60)
@RealTime
@SafetyVerdict
class SqlDatabasesTest {
    @TempDir
    Path directory;

    private final BlockingQueue<SqlEntry> proposed = new LinkedBlockingQueue<>();
    private final Environment surroundings = new Environment(
            (round, term, lost) -> proposed.add(round),
            TimeUnit.SECONDS.toNanos(30),
            TimeUnit.SECONDS.toNanos(30),
            () -> 0,
            System::nanoTime,
            () -> null,
            InMemoryMember.THREADS,
            InMemoryMember::fail);
    private SqlDatabases databases;
    private long index;

    @BeforeEach
    void open() {
        databases = new SqlDatabases(directory, surroundings);
    }

    @AfterEach
    void close() {
        databases.close();
    }

    @Test
    void databasesAreCreatedAndDroppedIndependently() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L, 2L));
        write(1, "CREATE TABLE t AS SELECT 'one'");
        write(2, "CREATE TABLE t AS SELECT 'two'");
        assertThat(read(1) + read(2)).isEqualTo("onetwo");

        databases.reconcile(Set.of(2L, 3L));
        assertThat(databases.get(1)).isNull();
        assertThat(read(2)).isEqualTo("two");
        write(3, "CREATE TABLE t AS SELECT 'three'");
        databases.reconcile(Set.of(1L, 2L, 3L));
        write(1, "CREATE TABLE t AS SELECT 'new'");
        assertThat(read(1)).isEqualTo("new");
    }

    @Test
    void persistedDataSurvivesReopen() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L, 2L));
        write(1, "CREATE TABLE t AS SELECT 'one'");
        SqlDatabase slow = Objects.requireNonNull(databases.get(2));
        databases.dispatched(++index);
        slow.awaitApplied(index);
        Objects.requireNonNull(databases.get(1)).awaitApplied(index);
        assertThat(databases.persist()).isEqualTo(index);

        databases.close();
        databases.begin(Map.of(1L, 1L, 2L, 0L), Set.of(), index);
        assertThat(read(1)).isEqualTo("one");
    }

    @Test
    void leftoverFilesAreDeletedBySweepButNotByBegin() throws Exception {
        Path left = Files.createFile(directory.resolve("1.db"));

        databases.begin(Map.of(2L, 0L), Set.of(), 7);
        assertThat(left).exists();

        databases.deleteDroppedFiles();
        assertThat(left).doesNotExist();
    }

    /** The Raft log is compacted up to the reported index, so that index must be durable. */
    @Test
    void walLeftByCrashIsCheckpointedBeforeItCountsAsDurable() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        write(1, "CREATE TABLE t AS SELECT 'one'");
        Objects.requireNonNull(databases.get(1)).awaitApplied(index);
        Path killed = Files.createDirectory(directory.resolve("killed"));
        for (String file : List.of("1.db", "1.db-wal")) {
            Files.copy(directory.resolve(file), killed.resolve(file));
        }

        try (SqlDatabases again = new SqlDatabases(killed, surroundings)) {
            assertThat(again.begin(Map.of(1L, 1L), Set.of(), index)).isEqualTo(index);
            assertThat(killed.resolve("1.db-wal")).doesNotExist();
            assertThat(again.persist()).isEqualTo(index);
        }
    }

    /** A database stays registered while it closes to be reopened, and syncs its file only at the end. */
    @Test
    void databaseThatClosesWithUnsyncedChangesRetainsLog() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        write(1, "CREATE TABLE t AS SELECT 'one'");
        SqlDatabase closing = Objects.requireNonNull(databases.get(1));
        closing.awaitApplied(index);
        closing.abandon(); // never syncs
        assertThat(databases.persist()).isLessThan(index);
    }

    @Test
    void keepsNewestCorruptFilesOfDroppedDatabases() throws Exception {
        databases.reconcile(Set.of(1L, 2L));
        for (int id = 1; id <= 6; id++) {
            Path damaged = Files.createFile(directory.resolve(id + ".db.damaged"));
            Files.setLastModifiedTime(damaged, FileTime.fromMillis(id));
        }

        databases.reconcile(Set.of(1L));
        databases.close(); // waits until the dropped database is removed
        databases.begin(Map.of(1L, 0L), Set.of(), 7);
        databases.deleteDroppedFiles();

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("1.db.damaged", "4.db.damaged", "5.db.damaged", "6.db.damaged");
        }
    }

    /** A member may be permanently slower than its leader. */
    @Test
    void awaitDoneWaitsForGivenIndexOnly() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        List<SqlEntry> rounds =
                List.of(write(1, "CREATE TABLE t(a)"), write(1, "INSERT INTO t VALUES (1)"), write(1, "DELETE FROM t"));
        BlockingQueue<Runnable> later = new LinkedBlockingQueue<>();
        Environment slow = new Environment(
                (round, term, lost) -> {}, 1, 1, () -> 0, () -> 0, () -> null, later::add, InMemoryMember::fail);
        try (SqlDatabases follower = new SqlDatabases(directory.resolve("slow"), slow)) {
            follower.reconcile(Set.of(1L));
            follower.apply(rounds.get(0), 100, 1, 1);
            follower.dispatched(1);
            Thread waiting = new Thread(() -> follower.awaitDone(1));
            waiting.start();
            follower.apply(rounds.get(1), 100, 2, 1);
            follower.dispatched(2);
            assertThat(follower.persist()).isZero();
            assertThat(waiting.isAlive()).isTrue();
            later.take().run();
            waiting.join();
            assertThat(follower.persist()).isEqualTo(2);

            follower.apply(rounds.get(2), 100, 3, 1);
            follower.dispatched(3);
            Thread finishing = new Thread(follower::finish);
            finishing.start();
            while (finishing.getState() != Thread.State.TIMED_WAITING && finishing.isAlive()) {
                Thread.onSpinWait();
            }
            while (finishing.isAlive()) {
                Runnable next = later.poll(20, TimeUnit.MILLISECONDS);
                if (next != null) {
                    next.run();
                }
            }
            assertThat(follower.begin(Map.of(1L, 3L), Set.of(), 3))
                    .as("nothing is missing")
                    .isEqualTo(3);
        }
    }

    @Test
    void idleDatabaseIsClosedAndReopenedOnDemand() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        write(1, "CREATE TABLE t AS SELECT 'one' AS x");
        SqlDatabase idle = Objects.requireNonNull(databases.get(1));
        idle.awaitApplied(index);
        CommitGroupPosition before = idle.position();

        letGo(idle);
        assertThat(idle.position()).isEqualTo(before);
        assertThat(databases.persist()).isEqualTo(index);
        write(1, "UPDATE t SET x = 'more'");
        assertThat(read(1)).isEqualTo("more");
    }

    /** Clients are served until the snapshot is complete, and the first of them reopens the database file. */
    @Test
    void openingDatabaseKeepsStagedSnapshot() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        write(1, "CREATE TABLE t AS SELECT 'one'");
        SqlDatabase replaced = Objects.requireNonNull(databases.get(1));
        replaced.awaitApplied(index);
        Path coming = databases.stagingPath(1);
        replaced.copyTo(coming);
        letGo(replaced);

        assertThat(read(1)).isEqualTo("one");
        assertThat(coming).exists();

        databases.replace(Map.of(1L, coming));
        assertThat(databases.begin(Map.of(1L, 1L), Set.of(), index)).isEqualTo(index);
        assertThat(read(1)).isEqualTo("one");
    }

    @Test
    void partialSnapshotIsDeletedAtStart() throws Exception {
        Path half = databases.stagingPath(1);
        Files.writeString(half, "half of one");

        databases.begin(Map.of(1L, 0L), Set.of(), 7);

        assertThat(half).doesNotExist();
    }

    /** Commit groups that are discarded while the old instance closes are missing from any earlier snapshot. */
    @Test
    void rejectsSnapshotOlderThanDiscardedBacklog() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        write(1, "CREATE TABLE t AS SELECT 'old' AS x");
        SqlDatabase damaged = Objects.requireNonNull(databases.get(1));
        damaged.awaitApplied(index);
        Path copy = databases.stagingPath(1);
        damaged.copyTo(copy);
        long copyIndex = index;
        SqlEntry next = write(1, "UPDATE t SET x = 'new'");
        damaged.awaitApplied(index);
        Path newer = directory.resolve("newer");
        damaged.copyTo(newer);
        damaged.markCorrupt(new CorruptDatabaseException("made by a test"));
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread renewing = new Thread(() -> {
            try {
                databases.renew(1, copy, copyIndex);
            } catch (IOException e) {
                failure.set(e);
            }
        });
        synchronized (damaged.file()) { // blocks the old instance from closing
            renewing.start();
            while (renewing.getState() != Thread.State.BLOCKED) {
                Thread.sleep(1);
            }
            databases.apply(next, Long.MAX_VALUE / 2, index, 1);
        }
        renewing.join();

        assertThat(failure.get())
                .hasMessage("too many writes arrived to buffer while the database was unavailable;"
                        + " a newer snapshot is needed");
        assertThat(databases.needingSnapshots()).containsExactly(1L);
        databases.renew(1, newer, index);
        assertThat(databases.needingSnapshots()).isEmpty();
        assertThat(read(1)).isEqualTo("new");
    }

    @Test
    void replacingDatabaseDoesNotBlockApplyThread() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        List<SqlEntry> rounds = List.of(write(1, "CREATE TABLE t(a)"), write(1, "INSERT INTO t VALUES (1)"));
        BlockingQueue<Runnable> later = new LinkedBlockingQueue<>();
        Environment slow = new Environment(
                (round, term, lost) -> {}, 1, 1, () -> 0, () -> 0, () -> null, later::add, InMemoryMember::fail);
        try (SqlDatabases follower = new SqlDatabases(directory.resolve("slow"), slow)) {
            follower.reconcile(Set.of(1L));
            Objects.requireNonNull(follower.get(1)).markCorrupt(new CorruptDatabaseException("made by a test"));
            Objects.requireNonNull(follower.get(1)).stop(); // as its first task would
            for (int i = 0; i < 70_000; i++) { // more than the apply queue holds; all but two are duplicates
                follower.apply(rounds.get(Math.min(i, 1)), 100, i + 1, 1);
                follower.dispatched(i + 1);
            }
            Thread renewing = new Thread(() -> {
                try {
                    follower.resume(1);
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            renewing.start();
            while (renewing.getState() != Thread.State.WAITING) { // for queue capacity
                Thread.sleep(1);
            }

            Thread log = new Thread(follower::leadershipLost);
            log.start();
            log.join(20_000);
            boolean waits = log.isAlive();
            while (renewing.isAlive() || log.isAlive()) {
                Runnable next = later.poll(20, TimeUnit.MILLISECONDS);
                if (next != null) {
                    next.run();
                }
            }
            assertThat(waits).isFalse();
            for (Runnable next = later.poll(); next != null; next = later.poll()) {
                next.run();
            }
            assertThat(follower.needingSnapshots()).isEmpty();
            assertThat(Objects.requireNonNull(follower.get(1)).commitGroupCount())
                    .isEqualTo(2);
        }
    }

    /** Transferring a snapshot of all databases takes long, so the backlog can be large. */
    @Test
    void backlogDuringReplacementSpillsToDisk() throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L));
        List<SqlEntry> rounds =
                List.of(write(1, "CREATE TABLE t(a)"), write(1, "INSERT INTO t VALUES (1)"), write(1, "DELETE FROM t"));
        try (SqlDatabases follower = new SqlDatabases(directory.resolve("follower"), surroundings)) {
            follower.reconcile(Set.of(1L));
            Objects.requireNonNull(follower.get(1)).markCorrupt(new CorruptDatabaseException("made by a test"));
            for (int i = 0; i < 3; i++) {
                follower.apply(rounds.get(i), 60 << 20, i + 1, 1);
                follower.dispatched(i + 1);
            }

            follower.resume(1);

            SqlDatabase renewed = Objects.requireNonNull(follower.get(1));
            renewed.awaitApplied(3);
            assertThat(renewed.commitGroupCount()).isEqualTo(3);
        }
    }

    @Test
    void unusedDatabasesNeedNoThreadsOrFiles() throws Exception {
        ThreadPoolExecutor threads = (ThreadPoolExecutor) Executors.newCachedThreadPool();
        Environment counted = new Environment(
                (round, term, lost) -> {}, 1, 1, () -> 0, () -> 0, () -> null, threads, InMemoryMember::fail);
        try (SqlDatabases many = new SqlDatabases(directory.resolve("many"), counted)) {
            Map<Long, Long> unused =
                    LongStream.rangeClosed(1, 1_000).boxed().collect(Collectors.toMap(id -> id, id -> 0L));
            many.begin(unused, Set.of(), 7);
            many.dispatched(8);
            assertThat(many.persist()).isEqualTo(8);
            assertThat(threads.getLargestPoolSize()).isZero();
            assertThat(directory.resolve("many")).isEmptyDirectory();
        }
    }

    /** Closing a database waits for its running statement, and the apply thread also serves the key-value store. */
    @Test
    void droppingDatabaseDoesNotBlockApplyThread() throws Exception {
        Path home = directory.resolve("dropping");
        Queue<Runnable> tasks = new ArrayDeque<>();
        Environment surroundings = new Environment(
                (round, term, lost) -> {}, 1, 1, () -> 0, () -> 0, () -> null, tasks::add, InMemoryMember::fail);
        try (SqlDatabases dropping = new SqlDatabases(home, surroundings)) {
            dropping.reconcile(Set.of(1L, 2L));
            TransactionRunner session = Objects.requireNonNull(dropping.get(1)).session(() -> {});
            assertThat(home.resolve("1.db")).exists();

            dropping.reconcile(Set.of(2L));
            assertThat(dropping.get(1)).isNull();
            assertThat(home.resolve("1.db")).exists();
            tasks.forEach(Runnable::run);
            assertThat(home).isEmptyDirectory();
            assertThatThrownBy(() -> TransactionRunnerTest.run(session, "SELECT 1"))
                    .hasMessage("the database was closed on this member");
        }
    }

    @Test
    void openingADatabaseClosesTheLeastRecentlyUsedOneAtTheLimit() throws Exception {
        List<Long> ids =
                LongStream.rangeClosed(1, SqlDatabases.OPEN_MAX + 2).boxed().toList();
        databases.reconcile(Set.copyOf(ids));
        var unusedParts = Objects.requireNonNull(databases.get(1)).acquire();
        for (long id : ids) {
            SqlDatabase database = Objects.requireNonNull(databases.get(id));
            var unused = database.acquire();
            database.release();
        }
        assertThat(ids)
                .filteredOn(
                        id -> !Objects.requireNonNull(databases.get(id)).file().isOpen())
                .containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void scrubFindsACorruptPageAndAcceptsConcurrentWrites(boolean closed) throws Exception {
        databases.leadershipGained(1);
        databases.reconcile(Set.of(1L, 2L));
        write(1, "CREATE TABLE t AS SELECT zeroblob(3000000) AS x");
        write(2, "CREATE TABLE t AS SELECT zeroblob(2000000), 'balance=1000'");
        SqlDatabase corrupt = Objects.requireNonNull(databases.get(2));
        letGo(corrupt);
        FileDamage.replace(directory.resolve("2.db"), "balance=1000", "balance=9000");
        if (!closed) {
            var unused = corrupt.acquire();
        }
        SqlScrub scrub = databases.newScrub();
        Polling.await("the scrub", () -> {
            scrub.tick();
            write(1, "INSERT INTO t VALUES (1)");
            return corrupt.needsSnapshot();
        });
        assertThat(databases.needingSnapshots()).containsExactly(2L);
    }

    private static void letGo(SqlDatabase idle) throws InterruptedException {
        while (idle.file().isOpen()) { // the thread that applied the entry may not have finished yet
            idle.file().closeIfIdle(0);
            Thread.sleep(1);
        }
    }

    private SqlEntry write(long id, String sql) throws Exception {
        TransactionRunner session = session(id);
        InMemoryMember.awaitLeading(session);
        Thread client = new Thread(() -> {
            try {
                TransactionRunnerTest.run(session, sql);
            } catch (SqlFailure e) {
                throw new AssertionError(e);
            }
        });
        client.start();
        SqlEntry round = proposed.take();
        databases.apply(round, 100, ++index, 1);
        databases.dispatched(index);
        client.join();
        return round;
    }

    private String read(long id) throws SqlFailure {
        return TransactionRunnerTest.run(session(id), "SELECT * FROM t");
    }

    private TransactionRunner session(long id) {
        return Objects.requireNonNull(databases.get(id)).session(() -> {});
    }
}
