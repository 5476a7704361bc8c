package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Directories.copy;
import static io.quorlite.testing.Directories.copyRunning;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Databases.Export;
import io.quorlite.datastore.DatabasesTest;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests restarts after a crash that left each database file at a different point. The tests copy a directory at two
 * idle moments and combine files from both copies.
 */
@Timeout(120)
@RealTime
@SafetyVerdict
@Full
class SqlRestartTest {
    private static final String SQL = "db/sql";
    private static final String FIRST_SEGMENT = "raft/log/00000000000000000001.segment";
    private static final List<String> KEYS = List.of("db/quorlite.db", "db/quorlite.db-wal", "db/quorlite.db-shm");

    @TempDir
    Path temp;

    private Path earlier;
    private Path later;

    /** Copies a running member's directory after ten rows ({@code earlier}) and after twenty ({@code later}). */
    @BeforeEach
    void write() throws Exception {
        Path running = temp.resolve("running");
        earlier = temp.resolve("earlier");
        later = temp.resolve("later");
        try (MemberStore store = open(running)) {
            get(store.databases().create("app"));
            get(store.databases().create("idle"));
            DatabasesTest.run(store, "idle", "CREATE TABLE t(a)");
            DatabasesTest.run(store, "app", "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
            insert(store, 10);
            DatastoreAccess.node(store).replica().persist();
            copyRunning(running, earlier);
            insert(store, 10);
            DatastoreAccess.node(store).replica().persist();
            copyRunning(running, later);
        }
    }

    @Test
    void replaysLogToDatabaseThatIsBehindKeys() throws Exception {
        replace(SQL);
        assertGoesOn(later);
    }

    @Test
    void databaseAheadOfKeysAppliesNothingTwice() throws Exception {
        for (String file : KEYS) {
            replace(file);
        }
        assertGoesOn(later);
    }

    /** Otherwise a rolled-back quorum could overwrite those entries, and this member would keep their pages. */
    @Test
    void killedMemberKnowsThatItsAppliedSqlEntriesAreCommitted() throws Exception {
        Path killed = temp.resolve("killed");
        long before;
        try (MemberStore store = open(later)) {
            insert(store, 1);
            before = DatastoreAccess.node(store).replica().appliedIndex();
            insert(store, 1);
            copyRunning(later, killed);
        }
        assertThat(QuorumLoss.inspect(killed).committedIndex()).isGreaterThan(before);
    }

    @Test
    void rebuildsMissingDatabaseFromLog() throws Exception {
        delete(later.resolve(SQL));
        assertGoesOn(later);
    }

    @Test
    void rebuildsCorruptDatabaseFromLogAndKeepsCorruptFile() throws Exception {
        open(later).close(); // checkpoints the WAL, which also holds the first page
        try (RandomAccessFile file =
                new RandomAccessFile(later.resolve(SQL + "/1.db").toFile(), "rw")) {
            file.write(new byte[8_192]);
        }
        assertGoesOn(later);
        assertThat(later.resolve(SQL + "/1.db.damaged")).exists();
    }

    /** An operator who installed the wrong key-value database must still be able to put the right one back. */
    @Test
    void refusedStartDeletesNoSqlDatabase() throws Exception {
        try (MemberStore store = open(later)) {
            await("a leader", () -> store.status().replication().isLeader());
            LoopbackCluster.put(store, "key", "value");
            // A background write during a compaction keeps the segment, from which a start would rebuild the database.
            await("the deletion of the first segment", () -> {
                get(store.compactLog());
                return Files.notExists(later.resolve(FIRST_SEGMENT));
            });
        }
        Path keys = later.resolve(KEYS.get(0));
        Path right = temp.resolve("right");
        Files.move(keys, right);

        assertThatThrownBy(() -> open(later)).hasStackTraceContaining("recover salvage");

        delete(keys);
        Files.move(right, keys);
        assertGoesOn(later);
    }

    @Test
    void rebuildsLostKeysIfCompactedLogStillHasItsFirstSegment() throws Exception {
        long revision;
        try (MemberStore store = MemberStore.open(
                DatastoreConfig.builder(later).name("one").logTailEntries(1).build())) {
            await("a leader", () -> store.status().replication().isLeader());
            revision = LoopbackCluster.put(store, "key", "value");
            get(store.compactLog());
        }
        assertThat(later.resolve(FIRST_SEGMENT)).exists();
        Files.delete(later.resolve(KEYS.get(0)));

        try (MemberStore store = open(later)) {
            assertThat(LoopbackCluster.put(store, "key", "next")).isEqualTo(revision + 1);
        }
        assertThat(later.resolve("raft.damaged-1")).exists();
        assertGoesOn(later);
    }

    /** After log compaction, only another member could supply the data. */
    @Test
    void lostDatabaseIsNotMistakenForEmptyOne() throws Exception {
        try (MemberStore store = open(later)) {
            await("a leader", () -> store.status().replication().isLeader());
            LoopbackCluster.put(store, "key", "value");
            get(store.compactLog());
        }
        delete(later.resolve(SQL));
        for (int start = 0; start < 2; start++) {
            try (MemberStore store = open(later)) {
                LoopbackCluster.put(store, "key", "value");
                assertThatThrownBy(() -> DatabasesTest.run(store, "app", "SELECT * FROM t"))
                        .isInstanceOfSatisfying(
                                SessionException.class,
                                e -> assertThat(e.is(Condition.UNREACHABLE)).isTrue());
                get(store.databases().create("other"));
                DatabasesTest.repeat(() -> store, "other", "CREATE TABLE IF NOT EXISTS t(a)");
                get(store.compactLog()); // the lost database does not hold back compaction
            }
        }
    }

    /** No other member has more data, so the operator can export what is left and recreate the database. */
    @Test
    void singleNodeExportsIncompleteDatabaseAsStale() throws Exception {
        try (MemberStore store = open(later)) {
            await("a leader", () -> store.status().replication().isLeader());
            LoopbackCluster.put(store, "key", "value");
            get(store.compactLog());
        }
        replace(SQL);
        Path file = temp.resolve("left.db");
        try (MemberStore store = open(later)) {
            LoopbackCluster.put(store, "key", "value");
            await(
                    "what is missing",
                    () -> Objects.requireNonNull(DatastoreAccess.database(store, "app"))
                            .needsSnapshot());
            assertThatThrownBy(() -> store.databases().export("app", file))
                    .hasMessageContaining("replica of the SQL database is incomplete");
            store.databases().export("app", file, Export.STALE);
        }
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var rows = connection.createStatement().executeQuery("SELECT count(*) FROM t")) {
            assertThat(rows.getInt(1)).isEqualTo(10);
        }
    }

    /**
     * A leader can lose its log tail in a power failure, if only the other members, now lost, had synced the last
     * entries.
     */
    @Test
    void survivorWithTruncatedLogContinuesWithRemainingEntries() throws Exception {
        replace(SQL);
        SegmentedLogStorage log = SegmentedLogStorage.open(later.resolve("raft/log"), LogOptions.DEFAULT, failed -> {});
        assertThat(log.truncateSuffix(log.getLastLogIndex() - 4)).isTrue();
        log.shutdown();

        QuorumLoss.forceNewGroup(later, 0xBEEF);

        long rows = 0;
        for (int start = 0; start < 3; start++) {
            try (MemberStore store = open(later)) {
                LoopbackCluster.put(store, "key", "value");
                long found = (Long) Objects.requireNonNull(DatabasesTest.value(store, "app", "SELECT count(*) FROM t"));
                assertThat(found).isBetween(rows == 0 ? 15L : rows, rows == 0 ? 19L : rows);
                DatabasesTest.run(store, "app", "INSERT INTO t(b) VALUES ('more')");
                rows = found + 1;
                get(store.compactLog());
            }
        }
    }

    private static MemberStore open(Path directory) throws IOException {
        return MemberStore.open(
                DatastoreConfig.builder(directory).name("one").logTailEntries(0).build());
    }

    private static void insert(MemberStore store, int rows) throws Exception {
        for (int i = 0; i < rows; i++) {
            DatabasesTest.run(store, "app", "INSERT INTO t(b) VALUES (random())");
        }
    }

    private static void assertGoesOn(Path directory) throws Exception {
        for (long rows = 21; rows < 23; rows++) {
            try (MemberStore store = open(directory)) {
                DatabasesTest.repeat(() -> store, "app", "INSERT INTO t(b) VALUES ('more')");
                assertThat(DatabasesTest.value(store, "app", "SELECT count(*) || ' ' || max(a) FROM t"))
                        .isEqualTo(rows + " " + rows);
                assertThat(DatabasesTest.value(store, "idle", "SELECT count(*) FROM t"))
                        .isEqualTo(0L);
                get(store.compactLog());
            }
        }
    }

    private void replace(String part) throws IOException {
        delete(later.resolve(part));
        if (Files.exists(earlier.resolve(part))) {
            copy(earlier.resolve(part), later.resolve(part));
        }
    }

    private static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            try (Stream<Path> files = Files.walk(path)) {
                for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
