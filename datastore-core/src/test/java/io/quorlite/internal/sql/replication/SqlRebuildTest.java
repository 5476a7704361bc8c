package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.datastore.TestSqlClient.values;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the repair of an SQL database whose file was modified externally. */
@Timeout(180)
@RealTime
@SafetyVerdict
@Full
class SqlRebuildTest {
    @TempDir
    Path temp;

    private LoopbackCluster cluster;
    private final Callable<MemberStore> leader = () -> cluster.member(cluster.leader());

    @BeforeEach
    void start() throws Exception {
        cluster = new LoopbackCluster(temp, settings -> {}).startAll();
        await("the cluster's version", () -> leader.call().version().isAtLeast(0, Release.THIS.minor()));
        get(leader.call().databases().create("app"));
        repeat(leader, "app", "CREATE TABLE numbers (n INTEGER PRIMARY KEY)");
        repeat(leader, "app", "INSERT INTO numbers VALUES (1), (2), (3)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void divergedFollowerInstallsSnapshotWhileWritesContinue() throws Exception {
        int victim = cluster.follower();
        loseRow(victim, 2);
        try (TestSqlClient client = new TestSqlClient(leader)) {
            client.awaitMore(10);

            repeat(leader, "app", "DELETE FROM numbers WHERE n = 2");

            MemberStore member = cluster.member(victim);
            await(
                    "word of it",
                    () -> member.databases().status().get(0).needsCopy()
                            || DatastoreAccess.node(member).sql().rebuild().done() == 1);
            await("a copy", () -> DatastoreAccess.node(member).sql().rebuild().done() == 1);
            put(member, "meanwhile", "1");
            client.awaitMore(10);
            client.end();
        }
        requireEqual("SELECT count(*) FROM numbers WHERE n = 2", 0);
        assertThat(cluster.member(victim).databases().status())
                .singleElement()
                .satisfies(app -> assertThat(app.bytes()).isPositive())
                .satisfies(app -> assertThat(app.needsCopy()).isFalse())
                .satisfies(app -> assertThat(app.name()).isEqualTo("app"));
        assertThat(cluster.member(victim).counts().rebuilds()).isZero();
    }

    @Test
    void divergedLeaderTransfersLeadershipAndLosesNoWrite() throws Exception {
        int victim = cluster.leader();
        loseRow(victim, 2);
        MemberStore wrong = cluster.member(victim);
        await("the lead of the member that is wrong", () -> {
            if (!wrong.status().replication().isLeader()) {
                DatastoreAccess.node(leader.call())
                        .replication()
                        .transferLeadership(wrong.status().replication().memberId())
                        .handle((done, failure) -> true)
                        .get();
            }
            return wrong.status().replication().isLeader();
        });
        // would update only one row on this member, so the member must not commit it
        repeat(() -> wrong, "app", "UPDATE numbers SET n = n + 100 WHERE n < 3");

        await("a copy", () -> DatastoreAccess.node(wrong).sql().rebuild().done() == 1);

        repeat(leader, "app", "INSERT INTO numbers VALUES (4)");
        requireEqual("SELECT group_concat(n, ' ') FROM (SELECT n FROM numbers ORDER BY n)", "3 4 101 102");

        TimeUnit.MILLISECONDS.sleep(2 * SqlRebuild.TICK_MILLIS); // a second repair would start by now
        assertThat(wrong.databases().status().get(0).needsCopy()).isFalse();
        assertThat(DatastoreAccess.node(wrong).sql().rebuild().done())
                .as("repairs")
                .isOne();
    }

    /** Deletes a row directly from a member's database file, to simulate a hardware fault. */
    private void loseRow(int member, int number) throws Exception {
        for (MemberStore each : cluster.members()) {
            await(
                    "all rows",
                    () -> DatastoreAccess.database(each, "app") != null
                            && values(each, "app", "SELECT count(*) FROM numbers")
                                    .contains(3L));
        }
        cluster.stop(member);
        Path file = temp.resolve("n" + member + "/db/sql/1.db");
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = database.createStatement()) {
            assertThat(statement.executeUpdate("DELETE FROM numbers WHERE n = " + number))
                    .isEqualTo(1);
        }
        cluster.start(member);
    }

    private void requireEqual(String query, Object value) throws Exception {
        for (MemberStore member : cluster.members()) {
            assertThat(values(member, "app", query).get(0)).hasToString(value.toString());
        }
    }
}
