package io.quorlite.internal.sql.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a write whose function does not return. */
@Full
@RealTime
@Timeout(120)
class HungWriterTest {
    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @TempDir
    private Path folder;

    private DatastoreConfig.Builder configure(DatastoreConfig.Builder config, Duration timeout) {
        return config.sqlStatementTimeout(timeout).sqlFunction("hang", 0, false, none -> {
            entered.countDown();
            return released.await(100, TimeUnit.SECONDS);
        });
    }

    private LoopbackCluster start(Duration timeout) throws Exception {
        return new LoopbackCluster(folder, config -> configure(config, timeout)).startAll();
    }

    private FutureTask<Long> hang(Datastore leader) throws Exception {
        try (Connection connection = leader.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a)");
        }
        FutureTask<Long> write = new FutureTask<>(() -> value(leader, "INSERT INTO t VALUES (hang()) RETURNING a"));
        new Thread(write).start();
        entered.await();
        return write;
    }

    private static long value(Datastore member, String sql) throws SQLException {
        try (Connection connection = member.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        for (int polls = 0; !condition.call(); polls++) {
            assertThat(polls).as(what).isLessThan(600);
            Thread.sleep(50);
        }
    }

    @Test
    void leaderReportsHungWriterTransfersLeadershipAndRecovers() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofSeconds(1))) {
            int first = cluster.leader();
            Datastore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                await(
                        "a paused database",
                        () -> hung.databases().status().get(0).lacksRoom());
                await("another leader", () -> cluster.leader() != first);
                assertThat(value(cluster.member(cluster.leader()), "INSERT INTO t VALUES (10) RETURNING a"))
                        .isEqualTo(10);
                assertThat(LoopbackCluster.put(hung, "key", "value")).isPositive();
                assertThatThrownBy(() -> value(hung, "SELECT sum(a) FROM t"))
                        .hasMessageContaining("hangs beyond its timeout");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            await("a resumed database", () -> !hung.databases().status().get(0).lacksRoom());
            assertThat(value(hung, "SELECT sum(a) FROM t")).isEqualTo(10);
        }
    }

    @Test
    void deposedLeaderDoesNotBlockItsTimerOnHungWriter() throws Exception {
        try (LoopbackCluster cluster = start(Duration.ofMinutes(10))) {
            int first = cluster.leader();
            Datastore hung = cluster.member(first);
            FutureTask<Long> write = hang(hung);
            try {
                cluster.stop((first + 1) % LoopbackCluster.SIZE);
                cluster.stop((first + 2) % LoopbackCluster.SIZE);
                await("a step-down", () -> !hung.status().replication().isLeader());
                FutureTask<Boolean> ticks = new FutureTask<>(() -> {
                    for (int i = 0; i < 10; i++) {
                        Thread.sleep(50);
                        DatastoreAccess.node(hung).sql().replicas().closeIdle();
                    }
                    return true;
                });
                new Thread(ticks).start();
                assertThat(ticks.get(15, TimeUnit.SECONDS)).isTrue();
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
        }
    }

    @Test
    void snapshotInstallationFailsInsteadOfWaitingForHungWriter() throws Exception {
        try (Datastore store =
                Datastore.open(configure(DatastoreConfig.builder(folder.resolve("data")), Duration.ofSeconds(1))
                        .build())) {
            StoreSnapshots snapshots = DatastoreAccess.node(store).sql().snapshots();
            Path copy = folder.resolve("snapshot");
            FutureTask<Long> write = hang(store);
            try {
                snapshots.copyTo(copy);
                FutureTask<Boolean> installation = new FutureTask<>(() -> {
                    snapshots.install(copy, keys -> {});
                    return true;
                });
                new Thread(installation).start();
                assertThatThrownBy(() -> installation.get(20, TimeUnit.SECONDS))
                        .hasMessageContainingAll("cannot install the snapshot", "hangs beyond its timeout");
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            assertThat(value(store, "INSERT INTO t VALUES (10) RETURNING a")).isEqualTo(10);
        }
    }

    @Test
    void singleNodeReportsHungWriterAndStillServesReads() throws Exception {
        try (Datastore store = Datastore.open(configure(DatastoreConfig.builder(folder), Duration.ofSeconds(1))
                .build())) {
            FutureTask<Long> write = hang(store);
            try {
                await(
                        "a paused database",
                        () -> store.databases().status().get(0).lacksRoom());
                assertThat(value(store, "SELECT count(*) FROM t")).isZero();
            } finally {
                released.countDown();
            }
            assertThatThrownBy(write::get).hasCauseInstanceOf(SQLException.class);
            assertThat(store.databases().status().get(0).lacksRoom()).isFalse();
            assertThat(value(store, "INSERT INTO t VALUES (10) RETURNING a")).isEqualTo(10);
        }
    }
}
