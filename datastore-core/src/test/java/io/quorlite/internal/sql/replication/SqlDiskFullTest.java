package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three members, of which a learner has a small disk. A voter's small disk would limit the writes instead. */
@Timeout(180)
@RealTime
@SafetyVerdict
@Full
class SqlDiskFullTest {
    private static final long LITTLE = 100L << 20;
    private static final long PLENTY = 50L << 30;

    /** An insert that does not fit on the small disk, as it needs space both in the WAL and in the database file. */
    private static final String LARGE =
            "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                    + " WHERE i < 60) SELECT zeroblob(1000000) FROM n";

    private static final class FakeVolume implements Volume {
        volatile long free = PLENTY;

        @Override
        public long totalBytes() {
            return 2 * PLENTY;
        }

        @Override
        public long freeBytes() {
            return free;
        }
    }

    @TempDir
    Path temp;

    private final FakeVolume small = new FakeVolume();
    private final FakeVolume large = new FakeVolume();
    private final List<MemberStore> stores = new CopyOnWriteArrayList<>();
    private final Callable<MemberStore> leader = this::leader;
    private LoopbackCluster cluster;
    private int victim;

    @BeforeEach
    void open() throws Exception {
        cluster = new LoopbackCluster(temp, config -> {});
        for (int i = 0; i < LoopbackCluster.SIZE; i++) {
            stores.add(open(i, large));
        }
        await("the cluster's version", () -> leader().version().isAtLeast(0, Release.THIS.minor()));
        victim = (stores.indexOf(leader()) + 1) % LoopbackCluster.SIZE;
        get(leader().membership()
                .demote(stores.get(victim).status().replication().memberId()));
        small.free = LITTLE;
        stores.get(victim).close();
        stores.set(victim, open(victim, small));
        for (String name : List.of("app", "other")) {
            get(leader().databases().create(name));
            repeat(leader, name, "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
        }
    }

    @AfterEach
    void close() {
        stores.forEach(MemberStore::close);
    }

    @Test
    void followerPausesOnlyAffectedDatabaseUntilSpaceIsFreed() throws Exception {
        repeat(leader, "app", LARGE);
        await("word of it", () -> status("app").lacksRoom());
        assertThat(status("app").needsCopy()).isFalse();
        assertThat(Files.size(temp.resolve("n" + victim + "/db/sql/1.db-wal"))).isLessThan(10 << 20);
        assertServesAllElse();

        stores.get(victim).close();
        stores.set(victim, open(victim, small));
        await("word of it after a start", () -> status("app").lacksRoom());
        assertServesAllElse();
        repeat(leader, "app", "INSERT INTO t(b) VALUES ('later')");

        small.free = PLENTY;

        await("room", () -> !status("app").lacksRoom());
        assertThat(values(stores.get(victim), "app", "SELECT count(*) FROM t")).containsExactly(61L);
        assertThat(DatastoreAccess.node(stores.get(victim)).sql().rebuild().done())
                .as("copies")
                .isZero();
    }

    private void assertServesAllElse() throws Exception {
        MemberStore member = stores.get(victim);
        put(member, "key", "value");
        repeat(leader, "other", "INSERT INTO t(b) VALUES ('small')");
        assertThat(values(member, "other", "SELECT DISTINCT b FROM t")).containsExactly("small");
        assertThatThrownBy(() -> values(member, "app", "SELECT count(*) FROM t"))
                .hasMessageContaining("this member");
    }

    private DatabaseStatus status(String name) {
        return stores.get(victim).databases().status().stream()
                .filter(database -> database.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private MemberStore open(int member, Volume volume) throws Exception {
        return DatastoreAccess.open(cluster.config(member).build(), RaftLog::create, Disks.on(volume));
    }

    private MemberStore leader() throws Exception {
        MemberStore[] found = {null};
        await("a leader", () -> {
            for (MemberStore store : stores) {
                if (store.status().replication().isLeader()) {
                    found[0] = store;
                }
            }
            return found[0] != null;
        });
        return found[0];
    }
}
