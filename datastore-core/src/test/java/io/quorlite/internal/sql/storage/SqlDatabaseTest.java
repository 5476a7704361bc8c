package io.quorlite.internal.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.StatementGroups;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.pages.WalCheckpoints;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.session.TransactionRunnerTest;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.write.CommitGroupLog;
import io.quorlite.internal.sql.write.Replicas;
import io.quorlite.internal.sql.write.WritableReplica;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader's database with a fake log that commits every proposal immediately. */
@Timeout(300)
@RealTime
@SafetyVerdict
@Full
class SqlDatabaseTest {
    @TempDir
    Path directory;

    private final List<SqlEntry> log = new ArrayList<>();
    private final Map<SqlDatabase, DispatchedIndex> logs = new IdentityHashMap<>();
    private final AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();

    @SuppressWarnings("NullAway.Init") // set by lead()
    private SqlDatabase database;

    @SuppressWarnings("NullAway.Init") // set by lead()
    private TransactionRunner session;

    @BeforeEach
    void open() throws Exception {
        lead("leader.db");
    }

    /** Replaces the log with one of release 0.2: the table, and then a group for each statement. */
    private void logStatements(String... statements) throws Exception {
        log.clear();
        try (WritableReplica old = Replicas.open(directory.resolve("statements.db"))) {
            log.addAll(StatementGroups.commit(old, "CREATE TABLE t(a INTEGER PRIMARY KEY, b)"));
            for (String sql : statements) {
                log.addAll(StatementGroups.commit(old, sql));
            }
        }
    }

    private void lead(String file) throws Exception {
        database = open(file, this::commit);
        database.leadershipGained(1);
        session = database.session(() -> database.awaitApplied(log.size()));
        InMemoryMember.awaitLeading(session);
        run("CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
    }

    private SqlDatabase open(String file, CommitGroupLog rounds) {
        return open(file, rounds, TimeUnit.SECONDS.toNanos(30));
    }

    private SqlDatabase open(String file, CommitGroupLog rounds, long statementNanosMax) {
        return open(file, rounds, statementNanosMax, ApplySpace.UNLIMITED);
    }

    private SqlDatabase open(String file, CommitGroupLog rounds, long statementNanosMax, ApplySpace room) {
        DispatchedIndex passed = new DispatchedIndex();
        SqlDatabase opened = new SqlDatabase(
                directory.resolve(file),
                1,
                passed,
                new Environment(
                        rounds,
                        TimeUnit.SECONDS.toNanos(30),
                        statementNanosMax,
                        () -> 0,
                        System::nanoTime,
                        () -> null,
                        InMemoryMember.THREADS,
                        fatal::set,
                        room,
                        () -> false,
                        SqlExtensions.NONE),
                new SqlQuota(List.of()),
                () -> {});
        logs.put(opened, passed);
        return opened;
    }

    private void commit(SqlEntry round, long term, Runnable lost) {
        log.add(round);
        apply(database, log.size());
    }

    /** Applies one log entry to a database. */
    private void apply(SqlDatabase member, int index) {
        member.apply(log.get(index - 1), 100, index, 1);
        Objects.requireNonNull(logs.get(member)).set(index);
    }

    @AfterEach
    void close() {
        session.close();
        database.close();
        assertThat(fatal.get()).isNull();
    }

    @Test
    void persistedChangesSurvivePowerLoss() throws Exception {
        Path file = directory.resolve("leader.db");
        for (int i = 0; i < 20; i++) {
            run("INSERT INTO t(b) VALUES (hex(randomblob(300)))");
        }
        database.awaitApplied(21); // the client is notified just before the applied index advances
        assertThat(database.persist()).isEqualTo(21);
        byte[] durable = Files.readAllBytes(file);
        int synced = (int) Files.size(DatabaseFiles.sibling(file, "-wal"));
        for (int i = 0; i < 5; i++) {
            run("INSERT INTO t(b) VALUES (hex(randomblob(300)))");
        }
        byte[] wal = Files.readAllBytes(DatabaseFiles.sibling(file, "-wal"));

        for (int kept : new int[] {synced, synced + (wal.length - synced) / 3, (synced + wal.length) / 2, wal.length}) {
            Path crashed =
                    Files.createDirectory(directory.resolve("crash-" + kept)).resolve("leader.db");
            Files.write(crashed, durable);
            Files.write(DatabaseFiles.sibling(crashed, "-wal"), Arrays.copyOf(wal, kept));
            try (WritableReplica after = Replicas.open(crashed)) {
                assertThat(after.position().appliedIndex()).isBetween(21L, 26L);
                for (int i = 1; i <= log.size(); i++) {
                    Replicas.apply(after, List.of(log.get(i - 1)), i); // replay the log from its start
                }
                assertThat(TableDump.rows(after.writer(), "SELECT count(*) FROM t"))
                        .containsExactly("25");
            }
        }
    }

    @Test
    void snapshotResumesFromItsAppliedPosition() throws Exception {
        run("INSERT INTO t(b) VALUES (random())");
        database.copyTo(directory.resolve("follower.db"));
        run("UPDATE t SET b = b || random()");
        run("INSERT INTO t(b) SELECT b FROM t");

        try (SqlDatabase follower = open("follower.db", (round, term, lost) -> lost.run())) {
            for (int index = 1; index <= log.size(); index++) {
                apply(follower, index);
            }
            follower.awaitApplied(log.size());
            TransactionRunner reading = follower.session(() -> {});
            String all = "SELECT group_concat(a || b) FROM t";
            assertThat(TransactionRunnerTest.run(reading, all)).isEqualTo(TransactionRunnerTest.run(session, all));
            assertThatThrownBy(() -> TransactionRunnerTest.run(reading, "DELETE FROM t"))
                    .hasMessage("the leader changed; retry the transaction");
        }
    }

    /** A replica that needs a snapshot may still have open sessions. */
    @Test
    void snapshotReplacesDatabaseWithActiveSessions() throws Exception {
        run("INSERT INTO t(b) VALUES ('all')");
        Path copy = directory.resolve("copy.db");
        database.copyTo(copy);
        SqlDatabase used = open("used.db", (round, term, lost) -> {});
        used.leadershipGained(1);
        TransactionRunner writing = used.session(() -> {});
        InMemoryMember.awaitLeading(writing);
        writing.begin(true);
        TransactionRunner reading = used.session(() -> {});
        Thread endless = new Thread(() -> assertThatThrownBy(() -> TransactionRunnerTest.run(
                        reading,
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"))
                .isInstanceOf(SqlFailure.class));
        endless.start();

        used.close();
        endless.join();
        DatabaseFiles.replace(copy, directory.resolve("used.db"));
        assertThatThrownBy(() -> TransactionRunnerTest.run(writing, "SELECT 1"))
                .hasMessage("the database was closed on this member");
        assertThatThrownBy(() -> TransactionRunnerTest.run(reading, "SELECT 1"))
                .hasMessage("the database was closed on this member");
        try (SqlDatabase replaced = open("used.db", (round, term, lost) -> {})) {
            assertThat(TransactionRunnerTest.run(replaced.session(() -> {}), "SELECT b FROM t"))
                    .isEqualTo("all");
        }
    }

    @Test
    void divergedReplicaStopsServing() throws Exception {
        logStatements("INSERT INTO t(b) VALUES ('a')", "UPDATE t SET b = 'b'");
        try (WritableReplica other = Replicas.open(directory.resolve("other.db"))) {
            Replicas.apply(other, List.of(log.get(0)), 1);
            other.writer().run("INSERT INTO t(b) VALUES ('from nowhere')", List.of(), RowSink.DISCARD);
        }

        try (SqlDatabase other = open("other.db", (round, term, lost) -> lost.run())) {
            apply(other, 2);
            apply(other, 3);
            assertThatThrownBy(() -> other.awaitApplied(3))
                    .hasMessageMatching(".*(currently unavailable|corrupt, incomplete or diverged).*");
            awaitNeedsSnapshot(other);
        }
    }

    /** The commit groups would be based on corrupt rows, and this member would never report their outcome. */
    @Test
    void corruptDatabaseRejectsWrites() throws Exception {
        int rounds = log.size();
        database.markCorrupt(new CorruptDatabaseException("made by a test"));
        String refusal = "this member's replica of the database is corrupt, incomplete or diverged,"
                + " and is waiting for a snapshot; retry on another member";
        assertThatThrownBy(() -> run("INSERT INTO t(b) VALUES (1)")).hasMessageStartingWith(refusal);
        session.begin(false);
        assertThatThrownBy(() -> run("INSERT INTO t(b) VALUES (1)")).hasMessageStartingWith(refusal);
        assertThat(session.inTransaction()).isFalse();
        assertThat(log).hasSize(rounds);
    }

    /** The interrupted entry is replayed from the log after reopening. */
    @Test
    void closeInterruptsApplyOfLongStatement() throws Exception {
        logStatements(
                "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500000) SELECT i FROM n");
        CountDownLatch running = new CountDownLatch(1);
        ApplySpace room = new ApplySpace() {
            @Override
            public long freeBytes() {
                return Long.MAX_VALUE;
            }

            @Override
            public boolean isExhausted() {
                running.countDown();
                return false;
            }
        };
        SqlDatabase follower =
                open("follower.db", (round, term, lost) -> lost.run(), TimeUnit.SECONDS.toNanos(30), room);
        apply(follower, 1);
        follower.awaitApplied(1);
        apply(follower, 2);
        running.await();
        follower.close();
        try (SqlDatabase again = open("follower.db", (round, term, lost) -> lost.run())) {
            again.loadPosition();
            assertThat(again.position().sequence()).isEqualTo(1);
            apply(again, 2);
            again.awaitApplied(2);
            assertThat(again.position().sequence()).isEqualTo(2);
        }
    }

    /**
     * The free space is checked while the statement runs, because the WAL can grow even if the database file does not.
     */
    @Test
    void fullDiskPausesApplyAndRetainsLogEntry() throws Exception {
        logStatements(
                "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500000) SELECT i FROM n");
        AtomicInteger looks = new AtomicInteger();
        ApplySpace room = new ApplySpace() {
            @Override
            public long freeBytes() {
                return 50L << 30;
            }

            @Override
            public boolean isExhausted() {
                return looks.incrementAndGet() > 3;
            }
        };
        try (SqlDatabase follower =
                open("follower.db", (round, term, lost) -> lost.run(), TimeUnit.SECONDS.toNanos(30), room)) {
            apply(follower, 1);
            follower.awaitApplied(1);
            apply(follower, 2);
            while (!follower.isPaused()) {
                Thread.sleep(1);
            }
            assertThat(follower.needsSnapshot()).isFalse();
            assertThat(follower.position().sequence()).isEqualTo(1);
            assertThat(follower.persist()).as("up to where the log may be cut").isEqualTo(1);
            assertThat(follower.isResumeDue()).isFalse();
        }
    }

    @Test
    void unexpectedErrorSuspendsOnlyTheDatabaseAndRetainsTheLog() throws Exception {
        run("INSERT INTO t(b) VALUES ('a')");
        AtomicBoolean failing = new AtomicBoolean();
        ApplySpace room = new ApplySpace() {
            @Override
            public long freeBytes() {
                if (failing.get()) {
                    throw new IllegalStateException("made by a test");
                }
                return Long.MAX_VALUE;
            }

            @Override
            public boolean isExhausted() {
                return false;
            }
        };
        long timeoutNanos = TimeUnit.SECONDS.toNanos(30);
        Environment surroundings = new Environment(
                (round, term, lost) -> lost.run(),
                timeoutNanos,
                timeoutNanos,
                () -> 0,
                () -> 0,
                () -> null,
                InMemoryMember.THREADS,
                fatal::set,
                room,
                () -> false,
                SqlExtensions.NONE);
        try (SqlDatabases all = new SqlDatabases(directory.resolve("follower"), surroundings)) {
            all.reconcile(Set.of(1L));
            SqlDatabase follower = Objects.requireNonNull(all.get(1));
            all.apply(log.get(0), 100, 1, 1);
            all.dispatched(1);
            follower.awaitApplied(1);
            failing.set(true);
            all.apply(log.get(1), 100, 2, 1);
            all.dispatched(2);
            while (!follower.isPaused() && fatal.get() == null) {
                Thread.sleep(1);
            }

            assertThat(fatal.get()).isNull();
            assertThat(follower.needsSnapshot()).isFalse();
            assertThat(follower.persist())
                    .as("the index up to which the log may be compacted")
                    .isEqualTo(1);
            assertThatThrownBy(() -> follower.awaitApplied(1)).hasMessageContaining("made by a test");

            failing.set(false);
            all.resume(1);
            SqlDatabase reopened = Objects.requireNonNull(all.get(1));
            reopened.awaitApplied(2);
            assertThat(reopened.commitGroupCount()).isEqualTo(2);
        }
    }

    /** The next commit group's base hash reveals the divergence, even if its own results would match. */
    @Test
    void replicaWithDifferentBaseHashStopsServing() throws Exception {
        logStatements("INSERT INTO t(b) VALUES ('a')");
        try (WritableReplica other = Replicas.open(directory.resolve("past.db"))) {
            Replicas.apply(other, List.of(log.get(0)), 1);
            CommitGroupPosition had = other.position();
            other.writer().begin();
            CommitGroupTable.create(
                    other.writer().connection(), new CommitGroupPosition(had.sequence(), had.hash() + 1, 1, 1));
            other.writer().commit();
        }

        try (SqlDatabase other = open("past.db", (round, term, lost) -> lost.run())) {
            apply(other, 1);
            other.awaitApplied(1);
            apply(other, 2);
            assertThatThrownBy(() -> other.awaitApplied(2)).isInstanceOf(SqlFailure.class);
            awaitNeedsSnapshot(other);
        }
    }

    @Test
    void statementTimeoutCancelsStatementAndKeepsTransaction() throws Exception {
        try (SqlDatabase strict = open("strict.db", (round, term, lost) -> lost.run(), 1)) {
            strict.leadershipGained(1);
            TransactionRunner client = strict.session(() -> {});
            InMemoryMember.awaitLeading(client);
            client.begin(true);
            assertThatThrownBy(() -> TransactionRunnerTest.run(
                            client,
                            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"))
                    .hasMessage("the statement was cancelled or timed out");
            assertThat(TransactionRunnerTest.run(client, "SELECT 5")).isEqualTo("5");
            client.rollback();
        }
    }

    /** Sorting in memory could fail on members that have less of it. */
    @Test
    void largeSortUsesTempFilesInDatabaseDirectory() throws Exception {
        Path files = Path.of("/proc/self/fd");
        assumeTrue(Files.isDirectory(files) && System.getenv("SQLITE_TMPDIR") == null);
        try (WritableReplica replica = Replicas.open(directory.resolve("large.db"));
                Statement statement = replica.writer().connection().createStatement();
                ResultSet sorted = statement.executeQuery(
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200000)"
                                + " SELECT hex(randomblob(20)) AS a FROM n ORDER BY a")) {
            assertThat(sorted.next()).isTrue();
            List<String> open = new ArrayList<>();
            for (File each : Objects.requireNonNull(files.toFile().listFiles())) {
                if (Files.isSymbolicLink(each.toPath())) {
                    open.add(Files.readSymbolicLink(each.toPath()).toString());
                }
            }
            assertThat(open).anyMatch(name -> name.startsWith(directory + "/etilqs_"));
        }
    }

    /** SQLite's automatic checkpoints are off, so only the checkpointer limits the WAL. */
    @Test
    void walSizeStaysBounded() throws Exception {
        for (int i = 0; i < 40; i++) {
            run("INSERT OR REPLACE INTO t VALUES (1, randomblob(2000000))");
        }
        assertThat(Files.size(DatabaseFiles.sibling(directory.resolve("leader.db"), "-wal")))
                .isLessThan(70L << 20);
    }

    @Test
    void abortsIdleReadTransactionThatKeepsWalTooLarge() throws Exception {
        run(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1500) INSERT INTO t(b) SELECT zeroblob(3000) FROM n");
        String changeEveryPage = "UPDATE t SET b = hex(randomblob(4)) || hex(zeroblob(1496))";
        Path wal = directory.resolve("leader.db-wal");
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Session idle = database.open(() -> {}, () -> true, timer)) {
            idle.begin(Transaction.DEFERRED);
            idle.execute(Request.of("SELECT count(*) FROM t"));
            for (int i = 0; i < 40 && Files.size(wal) <= WalCheckpoints.WAL_BYTES_LIMIT; i++) {
                run(changeEveryPage);
            }
            assertThat(Files.size(wal)).isGreaterThan(WalCheckpoints.WAL_BYTES_LIMIT);

            for (int i = 0; i < 60 && Files.size(wal) > WalCheckpoints.WAL_BYTES_LIMIT; i++) {
                Thread.sleep(500); // the transaction must be idle for 5 s
                run(changeEveryPage);
            }

            assertThat(Files.size(wal)).isLessThan(WalCheckpoints.WAL_BYTES_LIMIT);
            assertThatThrownBy(idle::commit).hasMessageContaining("idle for too long");
        } finally {
            timer.shutdownNow();
        }
    }

    /** The page checksums are already in memory, so the change must be detected when the page is read. */
    @Test
    void leaderDoesNotReplicateCorruptPage() throws Exception {
        run("INSERT INTO t(b) VALUES ('intact')");
        database.awaitApplied(2);
        corrupt("leader.db");

        assertThatThrownBy(() -> run("INSERT INTO t(b) VALUES ('next')")).isInstanceOf(SqlFailure.class);

        assertThat(log).hasSize(2);
        assertThat(database.needsSnapshot()).isTrue();
    }

    @Test
    void followerWithCorruptPageNeedsSnapshot() throws Exception {
        run("INSERT INTO t(b) VALUES ('intact')");
        run("INSERT INTO t(b) VALUES ('next')");
        try (SqlDatabase follower = open("follower.db", (round, term, lost) -> lost.run())) {
            apply(follower, 1);
            apply(follower, 2);
            follower.awaitApplied(2);
            corrupt("follower.db");

            apply(follower, 3);

            assertThatThrownBy(() -> follower.awaitApplied(3)).isInstanceOf(SqlFailure.class);
            assertThat(follower.position().sequence()).isEqualTo(2);
            awaitNeedsSnapshot(follower);
        }
    }

    /** Waits for the flag, which the apply queue sets after it has woken the readers. */
    private static void awaitNeedsSnapshot(SqlDatabase member) throws InterruptedException {
        while (!member.needsSnapshot()) {
            Thread.sleep(1);
        }
    }

    /** Changes the value {@code intact} in a database's WAL. */
    private void corrupt(String file) throws IOException {
        Path wal = directory.resolve(file + "-wal");
        int offset = Files.readString(wal, StandardCharsets.ISO_8859_1).lastIndexOf("intact");
        try (RandomAccessFile content = new RandomAccessFile(wal.toFile(), "rw")) {
            content.seek(offset);
            content.write('X');
        }
    }

    private void run(String sql) throws SqlFailure {
        TransactionRunnerTest.run(session, sql);
    }
}
