package io.quorlite.internal.sql.replication;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.internal.node.SqlParts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests statements whose function does not return. */
@Full
@RealTime
@Timeout(120)
class HungWriterTest {
    private static final String WRITE = "INSERT INTO t VALUES (hang()) RETURNING a";

    private final AtomicInteger passes = new AtomicInteger(); // the calls that return before one hangs
    private final AtomicReference<Statement> running = new AtomicReference<>();
    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @TempDir
    private Path folder;

    private DatastoreConfig.Builder configure(DatastoreConfig.Builder config, Duration timeout) {
        return config.sqlStatementTimeout(timeout).sqlFunction("hang", 0, false, none -> {
            if (passes.getAndDecrement() > 0) {
                return true;
            }
            entered.countDown();
            return released.await(100, TimeUnit.SECONDS);
        });
    }

    private LoopbackCluster start(Duration timeout) throws Exception {
        return new LoopbackCluster(folder, config -> configure(config, timeout)).startAll();
    }

    private FutureTask<Long> hang(MemberStore leader) throws Exception {
        return hang(leader, () -> value(leader, WRITE));
    }

    private FutureTask<Long> hang(MemberStore leader, Callable<Long> client) throws Exception {
        try (Connection connection = leader.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a)");
        }
        FutureTask<Long> call = inBackground(client);
        await("the call of the function", () -> entered.getCount() == 0);
        return call;
    }

    private static long value(MemberStore member, String sql) throws SQLException {
        try (Connection connection = member.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }

    private MemberStore open(Duration timeout) throws IOException {
        return MemberStore.open(configure(DatastoreConfig.builder(folder.resolve("data")), timeout)
                .build());
    }

    private static <T> FutureTask<T> inBackground(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }

    private static boolean isReported(MemberStore member) {
        return member.databases().status().get(0).lacksRoom();
    }

    private static boolean isAnyThreadIn(String method) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    @Test
    void leaderReportsHungWriterTransfersLeadershipAndRecovers() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofSeconds(1))) {
            int first = cluster.leader();
            MemberStore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                await("a paused database", () -> isReported(hung));
                await("another leader", () -> cluster.leader() != first);
                assertThat(value(cluster.member(cluster.leader()), "INSERT INTO t VALUES (10) RETURNING a"))
                        .isEqualTo(10);
                assertThat(LoopbackCluster.put(hung, "key", "value")).isPositive();
                assertThatThrownBy(() -> value(hung, "SELECT sum(a) FROM t"))
                        .hasMessageContaining("hangs beyond its timeout");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).cause().hasFieldOrPropertyWithValue("SQLState", "57P02");
            await("a resumed database", () -> !isReported(hung));
            assertThat(value(hung, "SELECT sum(a) FROM t")).isEqualTo(10);
        }
    }

    @Test
    void followerFetchesSnapshotIfItsWriterKeepsHanging() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofSeconds(1))) {
            int first = cluster.leader();
            MemberStore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                await("another leader", () -> cluster.leader() != first);
                value(cluster.member(cluster.leader()), "INSERT INTO t VALUES (10) RETURNING a");
                SqlRebuild rebuild = DatastoreAccess.node(hung).sql().rebuild();
                await("a snapshot", () -> {
                    rebuild.tick();
                    return rebuild.done() > 0;
                });

                assertThat(isReported(hung)).isFalse();
                assertThat(TestSqlClient.awaitValues(hung, "app", "SELECT group_concat(a) FROM t"))
                        .containsExactly("10");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            await("the closing of the old file", () -> !isAnyThreadIn("closeAfterReturn"));
        }
    }

    @Test
    void leaderGivesUpReplicaWhoseWalAHungReadRetains() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofSeconds(10))) {
            int first = cluster.leader();
            MemberStore hung = cluster.member(first);
            FutureTask<Long> read = hang(hung, () -> execute(hung, "SELECT hang() FROM sqlite_schema"));
            try {
                Statement query = Objects.requireNonNull(running.get());
                for (int i = 0; i < 10; i++) {
                    execute(hung, "INSERT INTO t VALUES (zeroblob(4000000))");
                }
                query.cancel();
                await("another leader", () -> cluster.leader() != first);
                execute(cluster.member(cluster.leader()), "INSERT INTO t VALUES (1)");
                SqlRebuild rebuild = DatastoreAccess.node(hung).sql().rebuild();
                await("a snapshot", () -> {
                    rebuild.tick();
                    return rebuild.done() > 0;
                });

                assertThat(TestSqlClient.awaitValues(hung, "app", "SELECT count(*) || '' FROM t"))
                        .containsExactly("11");
            } finally {
                released.countDown();
            }
            await("the end of the read", read::isDone);
            await("the closing of the old file", () -> !isAnyThreadIn("closeAfterReturn"));
        }
    }

    @Test
    void deposedLeaderDoesNotBlockItsTimerOnHungWriter() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofMinutes(10))) {
            int first = cluster.leader();
            MemberStore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                cluster.stop((first + 1) % LoopbackCluster.SIZE);
                cluster.stop((first + 2) % LoopbackCluster.SIZE);
                await("a step-down", () -> !hung.status().replication().isLeader());
                await("the wait for the statement", () -> isAnyThreadIn("takeOver"));
                FutureTask<Boolean> ticks = inBackground(() -> {
                    DatastoreAccess.node(hung).sql().replicas().closeIdle();
                    return true;
                });
                assertThat(ticks.get(15, TimeUnit.SECONDS)).isTrue();
                await("a report long before the statement's timeout", () -> isReported(hung));
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).cause().hasFieldOrPropertyWithValue("SQLState", "57P02");
        }
    }

    @Test
    void snapshotReplacesDatabaseAndHungWriterCannotChangeIt() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofSeconds(1))) {
            int first = cluster.leader();
            MemberStore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                await("another leader", () -> cluster.leader() != first);
                MemberStore leader = cluster.member(cluster.leader());
                value(leader, "INSERT INTO t VALUES (10) RETURNING a");
                installSnapshot(leader, hung);
                await("the thread that waits for the statement", () -> isAnyThreadIn("closeAfterReturn"));
                value(leader, "INSERT INTO t VALUES (20) RETURNING a");
                assertThat(value(hung, "SELECT sum(a) FROM t")).isEqualTo(30);
                assertThat(LoopbackCluster.put(hung, "key", "value")).isPositive();
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            await("the closing of the old file", () -> !isAnyThreadIn("closeAfterReturn"));
            assertThat(folder.resolve("n" + first + "/db/sql/1.db-wal")).isNotEmptyFile();
            cluster.stop(first);
            assertThat(TestSqlClient.awaitValues(cluster.start(first), "app", "SELECT group_concat(a) FROM t"))
                    .containsExactly("10,20");
        }
    }

    /** Replaces the SQL databases of a follower in an idle cluster. */
    private void installSnapshot(MemberStore leader, MemberStore follower) throws Exception {
        Path copy = folder.resolve("snapshot");
        long index = DatastoreAccess.node(leader)
                .sql()
                .snapshots()
                .copyTo(copy)
                .position()
                .appliedIndex();
        await(
                "the follower",
                () -> DatastoreAccess.node(follower).log().applied().get() >= index);
        SqlParts sql = DatastoreAccess.node(follower).sql();
        sql.snapshots().install(copy, keys -> sql.replicas().replaced());
    }

    @Test
    void memberReportsHungReadServesOtherClientsAndCloses() throws Exception {
        try (MemberStore store = open(Duration.ofSeconds(1))) {
            FutureTask<Long> read = hang(store, () -> execute(store, "SELECT hang() FROM sqlite_schema"));
            try {
                Objects.requireNonNull(running.get()).cancel();
                await("a report", () -> isReported(store));
                assertThat(value(store, "INSERT INTO t VALUES (10) RETURNING a"))
                        .isEqualTo(10);
                assertClosesButStaysLocked(store);
            } finally {
                released.countDown();
            }
            await("the end of the read", read::isDone);
        }
        assertThat(rowsAfterReopening()).isEqualTo(1);
    }

    @Test
    void memberReportsHungReplayAndCloses() throws Exception {
        passes.set(1);
        try (MemberStore store = open(Duration.ofSeconds(1))) {
            // The timeout of the endless statement makes SQLite roll back the first one too.
            FutureTask<Long> write = hang(
                    store,
                    () -> execute(
                            store,
                            "BEGIN",
                            "INSERT INTO t VALUES (hang())",
                            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) INSERT INTO t SELECT max(i) FROM n"));
            try {
                await("a report", () -> isReported(store));
                assertClosesButStaysLocked(store);
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
        }
        assertThat(rowsAfterReopening()).isZero();
    }

    private long execute(MemberStore member, String... statements) throws SQLException {
        try (Connection connection = member.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            running.set(statement);
            for (String sql : statements) {
                statement.execute(sql);
            }
            return statement.getUpdateCount();
        }
    }

    private void assertClosesButStaysLocked(MemberStore store) throws Exception {
        inBackground(Executors.callable(store::close)).get(30, TimeUnit.SECONDS);
        assertThatThrownBy(() -> open(Duration.ofSeconds(1))).hasMessageContaining("in use");
        await("the thread that waits for the statement", () -> isAnyThreadIn("closeAfterReturn"));
    }

    private long rowsAfterReopening() throws Exception {
        await("the release of the directory", () -> !isAnyThreadIn("closeAfterReturn"));
        try (MemberStore store = open(Duration.ofMinutes(1))) {
            return value(store, "SELECT count(*) FROM t");
        }
    }

    @Test
    void singleNodeReportsHungWriterAndStillServesReads() throws Exception {
        try (MemberStore store = open(Duration.ofSeconds(1))) {
            FutureTask<Long> write = hang(store);
            try {
                await("a paused database", () -> isReported(store));
                assertThat(value(store, "SELECT count(*) FROM t")).isZero();
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            assertThat(isReported(store)).isFalse();
            assertThat(value(store, "INSERT INTO t VALUES (10) RETURNING a")).isEqualTo(10);
        }
    }

    @Test
    void restoreReplacesDatabaseAndSavesUndoFileAfterHungWriterReturns() throws Exception {
        try (MemberStore store = open(Duration.ofSeconds(1))) {
            Path backup = folder.resolve("backup.db");
            execute(store, "CREATE TABLE early(a)");
            store.backup(backup);
            FutureTask<Long> write = hang(store);
            long revision;
            try {
                await("a paused database", () -> isReported(store));
                revision = store.restoreCluster(backup, true, bytes -> {});
                assertThat(value(store, "INSERT INTO early VALUES (10) RETURNING a"))
                        .isEqualTo(10);
                await(
                        "a postponed undo file",
                        () -> store.preRestoreData().outcome(revision).state() == PreRestoreData.State.FAILED);
                assertThat(store.preRestoreData().outcome(revision).problem()).contains("hung SQL statement");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            await(
                    "the undo file",
                    () -> store.preRestoreData().outcome(revision).state() == PreRestoreData.State.SAVED);
            Path undo = folder.resolve("data")
                    .resolve(store.preRestoreData().outcome(revision).file());
            store.restoreCluster(undo, true, bytes -> {});
            assertThat(value(store, "SELECT count(*) FROM t")).isZero();
        }
    }

    @Test
    void droppedDatabaseCanBeRecreatedWhileItsWriterHangs() throws Exception {
        try (MemberStore store = open(Duration.ofSeconds(1))) {
            FutureTask<Long> write = hang(store);
            try {
                await("a paused database", () -> isReported(store));
                store.databases().drop("app").join();
                execute(store, "CREATE TABLE t(a)", "INSERT INTO t VALUES (10), (20)");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
        }
        assertThat(rowsAfterReopening()).isEqualTo(2);
    }

    @Test
    void memberClosesBeforeHungWritersTimeOut() throws Exception {
        try (MemberStore store = open(Duration.ofMinutes(10))) {
            FutureTask<Long> write = hang(store);
            try {
                for (String name : List.of("b", "c", "d")) {
                    int calls = passes.get();
                    var unused = inBackground(() -> {
                        try (Connection other =
                                store.databases().dataSource(name).getConnection()) {
                            return other.createStatement().execute("CREATE TABLE t AS SELECT hang()");
                        }
                    });
                    await("the call in " + name, () -> passes.get() < calls);
                }
                assertClosesButStaysLocked(store);
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
        }
        assertThat(rowsAfterReopening()).isZero();
    }
}
