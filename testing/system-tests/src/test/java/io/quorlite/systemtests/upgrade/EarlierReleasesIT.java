package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.faults.RunningCommand;
import io.quorlite.members.Release;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The binaries of all earlier releases against this build: their clusters continue on this build after a full stop, and
 * their commands and JDBC drivers work with its nodes. {@link FormerReleaseTest} covers the rolling upgrade from the
 * previous release.
 */
@RealTime
@SafetyVerdict
class EarlierReleasesIT {
    /** The first release with SQL databases, and the only one that replicates them by statements. */
    private static final Release STATEMENT_REPLICATION = new Release(0, 2);

    private static final int VERSION_SKEW = 10;
    private static final int WRITES = 100;
    private static final long COMMAND_SECONDS = 120;

    static List<Release> releases() {
        return FormerBuild.releases();
    }

    static List<Release> releasesWithSql() {
        return releases().stream()
                .filter(release -> release.compareTo(STATEMENT_REPLICATION) >= 0)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void killedClusterContinuesOnThisBuildWithEveryAcknowledgedKey(Release release) throws Exception {
        FormerBuild former = FormerBuild.of(release);
        try (AgentCluster cluster = AgentCluster.create()) {
            List<AgentNode> all = cluster.nodes(1, 2, 3);
            former.form(all);
            Diagnostics.saveOnFailure(cluster, () -> {
                SteadyWrites writes = SteadyWrites.begin("key", all);
                try (writes) {
                    writes.awaitMore(WRITES);
                    killAllAndStartThisBuild(all);
                    writes.awaitMore(WRITES);
                    assertThat(clusterVersion(cluster)).isEqualTo(Release.FLOOR.toString());
                    String[] setQuota = {"quota", "set", "/tenant/", "--keys", "1"};
                    cluster.node(1).ok("upgrade", "finalize", "--yes");
                    cluster.node(1).ok(setQuota);
                    assertThat(clusterVersion(cluster)).isEqualTo(Release.THIS.toString());
                    writes.awaitMore(WRITES);
                }
                assertThat(writes.failed()).isEmpty();
                for (AgentNode node : all) {
                    node.awaitHas(writes.acknowledged());
                }
                cluster.awaitSameHash();
                cluster.node(4).joinBy(cluster.node(2)); // the release's CA signs a certificate of this build
                cluster.node(4).awaitHas(writes.acknowledged());
                assertThat(former.ok(cluster.node(1), "members", "-o", "quiet")
                                .out()
                                .lines())
                        .containsExactlyInAnyOrder("n1", "n2", "n3", "n4");
            });
        }
    }

    @Test
    void killedClusterOfRelease02ConvertsItsDatabaseToPagesUnderLoad() throws Exception {
        FormerBuild former = FormerBuild.of(STATEMENT_REPLICATION);
        try (AgentCluster cluster = AgentCluster.create()) {
            List<AgentNode> all = cluster.nodes(1, 2, 3);
            AgentNode n1 = cluster.node(1);
            former.form(all);
            Diagnostics.saveOnFailure(cluster, () -> {
                former.ok(n1, "sql", "--create", "app", "-c", SqlInsertLoad.CREATE_TABLE);
                try (SqlInsertLoad inserts = new SqlInsertLoad(all, former)) {
                    inserts.awaitProgress();
                    killAllAndStartThisBuild(all);
                    inserts.awaitProgress();
                    createTempTable(n1);
                    n1.ok("upgrade", "finalize", "--yes");
                    inserts.awaitProgress();
                    inserts.judge(all);
                }
                // The conversion replaces a node's rows with the leader's, so only this file would show a difference.
                for (AgentNode node : all) {
                    assertThat(node.directory().resolve("db/sql"))
                            .isDirectoryContaining("glob:**.db")
                            .isDirectoryNotContaining("glob:**.diverged");
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void memberRefusesToStartBesideOlderPeersButServesWithoutALostOne(int minor) throws Exception {
        FormerBuild former = FormerBuild.of(new Release(0, minor));
        try (AgentCluster cluster = AgentCluster.create()) {
            List<AgentNode> all = cluster.nodes(1, 2, 3);
            AgentNode n1 = cluster.node(1);
            AgentNode n3 = cluster.node(3);
            former.form(all);
            Diagnostics.saveOnFailure(cluster, () -> {
                former.ok(n1, "sql", "--create", "app", "-c", "CREATE TABLE t(n); INSERT INTO t VALUES (1)");
                n3.kill();

                assertThat(n3.exits(VERSION_SKEW, "start").all()).contains("an older release runs on");

                former.ok(n3, "start");
                former.ok(n3, "sql", "app", "-c", "INSERT INTO t VALUES (2)");
                for (AgentNode node : all) {
                    node.kill();
                }
                startThisBuild(cluster.nodes(1, 2));
                assertThat(n1.ok("sql", "app", "-c", "INSERT INTO t VALUES (4); SELECT 'sum ' || sum(n) FROM t")
                                .out())
                        .contains("sum 7");

                n3.ok("start");
                assertThat(n3.ok("sql", "app", "-c", "SELECT 'sum ' || sum(n) FROM t")
                                .out())
                        .contains("sum 7");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void commandsRefuseToMixThisBuildWithARunningOlderRelease(int minor) throws Exception {
        FormerBuild former = FormerBuild.of(new Release(0, minor));
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode older = cluster.node(1);
            AgentNode joining = cluster.node(2);
            former.form(List.of(older));

            assertThat(older.exits(VERSION_SKEW, "upgrade", "run").err())
                    .contains("upgrade to version 0." + (minor + 1) + " first");
            joining.exits(VERSION_SKEW, joining.joining(older.token()));

            assertThat(older.runs(former.launcher())).isTrue();
            assertThat(older.members()).containsExactly(older.name());
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithSql")
    void jdbcDriverOfReleaseWritesDatabaseWithoutDateRecord(Release release) throws Exception {
        try (FormerDriver driver = new FormerDriver(FormerBuild.of(release));
                AgentCluster cluster = AgentCluster.of(1)) {
            AgentNode node = cluster.node(1);
            node.ok("sql", "--create", "app", "-c", "SELECT 1"); // a write would record the form utc
            try (Connection connection = driver.connect(SqlInsertLoad.url(List.of(node)))) {
                connection.createStatement().execute("CREATE TABLE item (name TEXT UNIQUE, image BLOB)");
                commitsAndRollsBack(connection);

                node.ok("sql", "app", "-c", "PRAGMA quorlite_date_class = utc");
                connection.setAutoCommit(true);
                assertThatThrownBy(() -> connection.createStatement().execute("DELETE FROM item"))
                        .hasMessageContaining("Upgrade the driver");
            }
        }
    }

    private static void commitsAndRollsBack(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO item VALUES (?, ?)")) {
            insert.setString(1, "discarded");
            insert.setBytes(2, new byte[] {0, -1});
            insert.executeUpdate();
            connection.rollback();
            insert.setString(1, "Grüße");
            insert.executeUpdate();
            connection.commit();
            assertThatThrownBy(insert::executeUpdate).isInstanceOf(SQLIntegrityConstraintViolationException.class);
            connection.rollback();
        }
        try (ResultSet rows = connection.createStatement().executeQuery("SELECT name, image FROM item")) {
            assertThat(rows.next()).isTrue();
            assertThat(rows.getString(1)).isEqualTo("Grüße");
            assertThat(rows.getBytes(2)).containsExactly(0, -1);
            assertThat(rows.next()).isFalse();
        }
    }

    private static void killAllAndStartThisBuild(List<AgentNode> nodes) throws Exception {
        for (AgentNode node : nodes) {
            node.kill();
        }
        startThisBuild(nodes);
    }

    /** Starts all nodes at once, because each start waits for a quorum. */
    static void startThisBuild(List<AgentNode> nodes) throws Exception {
        List<RunningCommand> starts = new ArrayList<>();
        for (AgentNode node : nodes) {
            starts.add(node.begin("start"));
        }
        for (RunningCommand start : starts) {
            start.await(COMMAND_SECONDS).expect(AgentNode.OK, "start");
        }
    }

    private static String clusterVersion(AgentCluster cluster) throws Exception {
        return cluster.node(1).status().get("clusterVersion").getAsString();
    }

    private static void createTempTable(AgentNode node) throws SQLException {
        try (Connection connection = SqlInsertLoad.connect(List.of(node));
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMP TABLE scratch AS SELECT n FROM inserted");
        }
    }
}
