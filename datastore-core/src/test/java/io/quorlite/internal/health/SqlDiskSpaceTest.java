package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.Seeds;
import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SQL writers on small disks, whose free space is their capacity minus the size of the member's files. */
@Full
@RealTime
class SqlDiskSpaceTest {
    private static final long MIB = 1 << 20;

    /** The free space below which a disk of up to 128 MiB rejects puts. */
    private static final long KEYS_STOP_BYTES = 8 * MIB;

    private static final int WRITES_MAX = 2_000;
    private static final String NO_SPACE = "53100";
    private static final String INSERT = "INSERT INTO t(b) VALUES (randomblob(200000))";

    @TempDir
    Path temp;

    private final List<MemberStore> stores = new ArrayList<>();
    private final ExecutorService clients = Executors.newCachedThreadPool();

    private static final class SmallVolume implements Volume {
        final Path directory;
        final long capacity;
        final AtomicLong leastFree = new AtomicLong(Long.MAX_VALUE);
        volatile long foreignBytes;

        SmallVolume(Path directory, long capacity) {
            this.directory = directory;
            this.capacity = capacity;
        }

        @Override
        public long totalBytes() {
            return capacity;
        }

        @Override
        public long freeBytes() {
            long free = Math.max(0, capacity - foreignBytes - size(directory.toFile()));
            leastFree.accumulateAndGet(free, Math::min);
            return free;
        }

        /** Takes all but 6 MiB, as another program would, and also the space that the member frees meanwhile. */
        void fill(MemberStore member) {
            Polling.await("a full disk", () -> {
                foreignBytes = Math.max(foreignBytes, capacity - size(directory.toFile()) - 6 * MIB);
                return member.disk().isFull();
            });
        }

        private static long size(File file) {
            File[] children = file.listFiles();
            long bytes = children == null ? file.length() : 0;
            for (File child : children == null ? new File[0] : children) {
                bytes += size(child);
            }
            return bytes;
        }
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        stores.forEach(MemberStore::close);
    }

    @Test
    void randomWritersLeaveSpaceForKeysAndRecoverByDeleting() throws Exception {
        for (long seed : Seeds.take(6)) {
            SplittableRandom random = new SplittableRandom(seed);
            SmallVolume volume = new SmallVolume(temp.resolve("seed-" + seed), random.nextLong(64, 129) * MIB);
            MemberStore store = open(volume);
            int databases = random.nextInt(8, 25);
            for (int i = 0; i < databases; i++) {
                create(store, "d" + i);
            }
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < databases + 4; i++) {
                String name = "d" + i % databases;
                SplittableRandom own = random.split();
                writers.add(clients.submit(() -> writeUntilRejected(store, name, own)));
            }
            for (Future<?> writer : writers) {
                Polling.await("a writer of seed " + seed, () -> {
                    LoopbackCluster.put(store, "bystander", "1");
                    return writer.isDone();
                });
                writer.get();
            }
            fill(store, "d0");
            putMegabyte(store);
            assertThat(volume.leastFree).as("seed " + seed).hasValueGreaterThan(KEYS_STOP_BYTES);

            for (int i = 0; i < databases; i++) {
                switch (random.nextInt(3)) {
                    case 0 -> execute(store, "d" + i, "DELETE FROM t");
                    case 1 -> execute(store, "d" + i, "DROP TABLE t");
                    default -> LoopbackCluster.get(store.databases().drop("d" + i));
                }
            }
            Polling.await("free space", () -> volume.freeBytes() > 4 * KEYS_STOP_BYTES);
            create(store, "again");
            awaitAccepted(store, "again", "INSERT INTO t(b) VALUES (randomblob(1000000))");
            store.close();
        }
    }

    /** Runs random writes until three are rejected. Checks that exactly the acknowledged rows were added. */
    private static long writeUntilRejected(MemberStore store, String database, SplittableRandom random)
            throws SQLException {
        long writer = random.nextLong();
        long rows = 0;
        try (Connection connection = store.databases().dataSource(database).getConnection();
                Statement statement = connection.createStatement()) {
            for (int i = 0, rejected = 0; rejected < 3; i++) {
                assertThat(i).isLessThan(WRITES_MAX);
                int bytes = 1 << random.nextInt(12, 25);
                int count = 1 << random.nextInt(8);
                boolean inserts = random.nextInt(5) > 0;
                try {
                    int changed = statement.executeUpdate(
                            inserts
                                    ? "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
                                            + count + ") SELECT " + writer + ", randomblob(" + bytes / count
                                            + ") FROM n"
                                    : "UPDATE t SET b = randomblob(length(b))");
                    rows += inserts ? changed : 0;
                } catch (SQLException e) {
                    assertThat(e.getSQLState()).as(e.toString()).isEqualTo(NO_SPACE);
                    rejected++;
                }
            }
            try (ResultSet found = statement.executeQuery("SELECT count(*) FROM t WHERE writer = " + writer)) {
                assertThat(found.next()).isTrue();
                assertThat(found.getLong(1)).isEqualTo(rows);
            }
        }
        return rows;
    }

    @Test
    void vacuumReleasesMoreThanTheDiskHasFree() throws Exception {
        SmallVolume volume = new SmallVolume(temp, 96 * MIB);
        MemberStore store = open(volume);
        create(store, "app");
        assertThat(fill(store, "app")).hasMessageContaining("delete rows, drop a table or a database");
        volume.fill(store);
        assertThatThrownBy(() -> LoopbackCluster.get(store.databases().create("other")))
                .hasMessageContaining("cannot create the database other");

        execute(store, "app", "DELETE FROM t");
        execute(store, "app", "VACUUM");

        assertThat(store.databases().fileBytes()).isLessThan(MIB);
        assertThat(volume.leastFree).hasValueGreaterThan(MIB);
        Polling.await("space for keys", () -> !store.disk().isFull());
        putMegabyte(store);
    }

    @Test
    void vacuumInStepsObeysTheQueryTimeout() throws Exception {
        MemberStore store = open(new SmallVolume(temp, 96 * MIB));
        create(store, "app");
        for (int i = 0; i < 100; i++) {
            execute(store, "app", INSERT);
        }
        execute(store, "app", "DELETE FROM t WHERE rowid = 1");
        try (Connection holder = store.databases().dataSource("app").getConnection();
                Statement lock = holder.createStatement();
                Connection connection = store.databases().dataSource("app").getConnection();
                Statement vacuum = connection.createStatement()) {
            lock.execute("BEGIN IMMEDIATE");
            vacuum.setQueryTimeout(1);
            long freePages = SqliteDatabase.queryLong(connection, "PRAGMA freelist_count");

            assertThatThrownBy(() -> vacuum.execute("VACUUM")).hasFieldOrPropertyWithValue("SQLState", "57014");

            assertThat(SqliteDatabase.queryLong(connection, "PRAGMA freelist_count"))
                    .isPositive()
                    .isEqualTo(freePages);
        }
    }

    @Test
    void statementThatOutgrowsItsFirstReservationRunsOnce() throws Exception {
        MemberStore store = open(new SmallVolume(temp, 128 * MIB));
        create(store, "app");
        try (Connection connection = store.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute(INSERT);
            statement.execute("INSERT INTO t(b) VALUES (x'00'), (randomblob(12000000))");
            connection.commit();
            try (ResultSet found = statement.executeQuery("SELECT count(*) FROM t")) {
                assertThat(found.next()).isTrue();
                assertThat(found.getLong(1)).isEqualTo(3);
            }
        }
    }

    /** The size limit is set with pragmas, which make SQLite parse the client's edited schema. */
    @Test
    void invalidSchemaEditFailsOnlyItsOwnTransaction() throws Exception {
        MemberStore store = open(new SmallVolume(temp, 128 * MIB));
        create(store, "app");
        for (String reload : List.of(
                "PRAGMA schema_version = 99",
                "ALTER TABLE t ADD c",
                "SAVEPOINT s; CREATE TABLE u(x); ROLLBACK TO s; PRAGMA user_version = 3")) {
            try (Connection connection = store.databases().dataSource("app").getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA writable_schema = ON");
                statement.execute("BEGIN");
                statement.execute("UPDATE sqlite_schema SET sql = 'CREATE TABLE t(writer,, b)' WHERE name = 't'");
                statement.execute("PRAGMA writable_schema = OFF");

                assertThatThrownBy(() -> {
                            for (String sql : reload.split(";", -1)) {
                                statement.execute(sql);
                            }
                        })
                        .as(reload)
                        .hasMessageContaining("syntax error");
                assertThatThrownBy(() -> statement.execute("COMMIT")).hasMessageContaining("syntax error");
            }
            execute(store, "app", INSERT);
        }
    }

    /** The log would be compacted only after 64 MiB, which is more than SQL databases may use of the disk. */
    @Test
    void raftLogOfUpdatesDoesNotStopSqlPermanently() throws Exception {
        LoopbackCluster cluster = new LoopbackCluster(temp, config -> config.logSegmentBytes(16 * MIB));
        List<SmallVolume> volumes = openCluster(cluster, 64 * MIB, 64 * MIB, 64 * MIB);
        create(stores.get(0), "app");
        execute(stores.get(0), "app", "INSERT INTO t(b) VALUES (zeroblob(2000000))");

        for (int i = 0; i < 22; i++) {
            awaitAccepted(stores.get(0), "app", "UPDATE t SET b = randomblob(length(b))");
        }

        assertThat(volumes).allSatisfy(volume -> assertThat(volume.leastFree).hasValueGreaterThan(KEYS_STOP_BYTES));
    }

    @Test
    void followerWithSmallerDiskKeepsSpaceForKeys() throws Exception {
        LoopbackCluster cluster = new LoopbackCluster(temp, config -> config.logSegmentBytes(MIB));
        SmallVolume small = openCluster(cluster, 1L << 40, 1L << 40, 64 * MIB).get(2);
        MemberStore large = stores.get(0);
        Polling.await("the large leader", () -> {
            for (MemberStore store : stores) {
                if (!store.equals(large) && store.status().replication().isLeader()) {
                    store.transferLeadership(large.status().replication().memberId())
                            .handle((done, failure) -> true)
                            .get(1, TimeUnit.MINUTES);
                }
            }
            return large.status().replication().isLeader();
        });
        create(large, "app");
        Polling.await(
                "the small disk's report",
                () -> !DatastoreAccess.node(large)
                        .health()
                        .voterSpace()
                        .others()
                        .isEmpty());

        assertThat(fill(large, "app"))
                .hasMessageContaining("the disk of " + cluster.config(2).build().name());

        putMegabyte(stores.get(2));
        assertThat(small.leastFree).hasValueGreaterThan(KEYS_STOP_BYTES);

        Polling.await("the news of the full disk", () -> {
            small.fill(stores.get(2));
            return DatastoreAccess.node(large).health().voterSpace().others().isEmpty();
        });
        execute(large, "app", "DELETE FROM t");
        Polling.await(
                "the release of the rows' pages",
                () -> stores.get(2).databases().fileBytes() < MIB);
        small.foreignBytes = 0;
        awaitAccepted(large, "app", "INSERT INTO t(b) VALUES (randomblob(4000000))");
    }

    private MemberStore open(SmallVolume volume) throws Exception {
        DatastoreConfig config =
                DatastoreConfig.builder(volume.directory).logSegmentBytes(MIB).build();
        MemberStore store = DatastoreAccess.open(config, RaftLog::create, Disks.on(volume));
        stores.add(store);
        return store;
    }

    private List<SmallVolume> openCluster(LoopbackCluster cluster, long... capacities) throws Exception {
        List<SmallVolume> volumes = new ArrayList<>();
        for (int i = 0; i < capacities.length; i++) {
            DatastoreConfig config = cluster.config(i).build();
            volumes.add(new SmallVolume(config.directory(), capacities[i]));
            stores.add(DatastoreAccess.open(config, RaftLog::create, Disks.on(volumes.get(i))));
        }
        for (MemberStore store : stores) {
            Polling.await(
                    "a leader",
                    () -> store.checkLinearizable()
                            .handle((revision, failure) -> failure == null)
                            .join());
        }
        return volumes;
    }

    private static void create(MemberStore store, String database) throws Exception {
        Polling.await(
                "the database " + database,
                () -> store.databases()
                        .create(database)
                        .handle((done, failure) -> failure == null)
                        .join());
        awaitAccepted(store, database, "CREATE TABLE t(writer, b)");
    }

    /** Inserts rows until one is rejected for lack of space, and returns that error. */
    private static Throwable fill(MemberStore store, String database) {
        for (int i = 0; i < WRITES_MAX; i++) {
            try {
                execute(store, database, INSERT);
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.toString()).isEqualTo(NO_SPACE);
                return e;
            }
        }
        throw new AssertionError("no write was rejected");
    }

    private static void awaitAccepted(MemberStore store, String database, String sql) {
        Polling.await("space for " + sql, () -> {
            try {
                execute(store, database, sql);
                return true;
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.toString()).isEqualTo(NO_SPACE);
                return false;
            }
        });
    }

    private static void execute(MemberStore store, String database, String sql) throws SQLException {
        try (Connection connection = store.databases().dataSource(database).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void putMegabyte(MemberStore store) throws Exception {
        for (int i = 0; i < 10; i++) {
            LoopbackCluster.put(store, "key-" + i, "x".repeat(100_000));
        }
    }
}
