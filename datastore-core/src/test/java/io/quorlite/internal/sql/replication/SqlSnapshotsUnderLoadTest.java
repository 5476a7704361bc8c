package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.awaitValues;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members that repeatedly restart after log compaction and need a snapshot, while databases are written, created
 * and dropped.
 */
@Full
@Timeout(240)
@RealTime
@SafetyVerdict
class SqlSnapshotsUnderLoadTest {
    private static final int TIMES = 6;
    private static final String ALL = "SELECT group_concat(n || ' ' || r) FROM (SELECT n, r FROM numbers ORDER BY n)";

    @TempDir
    Path temp;

    @Test
    void everyMemberHasEachRowExactlyOnce() throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        try (LoopbackCluster cluster = new LoopbackCluster(
                        temp, settings -> settings.snapshotEntries(40).logTailEntries(5))
                .startAll()) {
            Callable<MemberStore> leader = () -> cluster.member(cluster.leader());
            await("the cluster's version", () -> leader.call().version().isAtLeast(0, Release.THIS.minor()));
            get(leader.call().databases().create("app"));
            repeat(leader, "app", "CREATE TABLE numbers (n INTEGER PRIMARY KEY, r DEFAULT (random()))");
            try (TestSqlClient client = new TestSqlClient(leader)) {
                for (int i = 0; i < TIMES; i++) {
                    int away = random.nextInt(LoopbackCluster.SIZE);
                    client.awaitMore(5);
                    cluster.stop(away);
                    if (random.nextBoolean()) {
                        interruptInstallation(leader.call(), away);
                    }
                    String name = "d" + i;
                    GrowingCluster.retried(() -> get(leader.call().databases().create(name)));
                    repeat(leader, name, "CREATE TABLE IF NOT EXISTS t AS SELECT " + i + " AS a");
                    if (i > 1) {
                        int dropped = i - 2;
                        GrowingCluster.retried(
                                () -> get(leader.call().databases().drop("d" + dropped)));
                    }
                    client.awaitMore(60);
                    cluster.start(away);
                }
                int written = client.end();

                List<MemberStore> members = cluster.members();
                List<Object> rows = awaitValues(leader.call(), "app", ALL);
                assertThat(awaitValues(leader.call(), "app", "SELECT count(*) || ' ' || max(n) FROM numbers"))
                        .as("seed %s", seed)
                        .containsExactly(written + " " + (written - 1));
                for (MemberStore member : members) {
                    await(
                            "all databases",
                            () -> member.databases().names().equals(List.of("app", "d4", "d5"))
                                    && member.databases().status().size() == 3);
                    assertThat(awaitValues(member, "app", ALL))
                            .as("seed %s", seed)
                            .isEqualTo(rows);
                    assertThat(awaitValues(member, "d5", "SELECT a FROM t")).containsExactly(5L);
                }
            }
        }
    }

    /**
     * Simulates a crash during snapshot installation: the SQL databases are installed, but the key-value database is
     * not.
     */
    private void interruptInstallation(MemberStore leader, int stopped) throws Exception {
        for (String name : leader.databases().names()) {
            SqlDatabase database = Objects.requireNonNull(DatastoreAccess.database(leader, name));
            Path copy = temp.resolve("copy-" + System.nanoTime());
            database.copyTo(copy);
            Path decided = temp.resolve("n" + stopped + "/db/sql/" + Long.toHexString(database.id()) + ".db.install");
            // An atomic move replaces the file of an earlier iteration, which remains if the database was not opened
            // since.
            Files.move(copy, decided, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
