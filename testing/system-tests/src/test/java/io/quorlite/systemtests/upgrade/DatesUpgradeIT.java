package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.statement.DatabaseDates.Form;
import io.quorlite.members.Release;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * The record of a database's date form during an upgrade from release 0.6, with that release's nodes and driver. Each
 * check runs through the leader and through the follower. This build's driver can connect only to upgraded nodes.
 */
@RealTime
@SafetyVerdict
class DatesUpgradeIT {
    private static final String CREATE = "CREATE TABLE IF NOT EXISTS sale (at TIMESTAMP, exact TEXT, price DECIMAL)";
    private static final String INSERT = "INSERT INTO sale (at) VALUES (?)";
    private static final String FORM = "PRAGMA quorlite_date_class";
    private static final String INTEGER = "&date_class=integer";
    private static final Timestamp SOLD = Timestamp.from(Instant.parse("2020-01-31T23:30:15.500Z"));

    /** The number of dates that were acknowledged in the database {@code old}. */
    private int oldDates;

    @Test
    void recordsNoFormUntilFinalizedAndThenRefusesTheOldDriverOnlyInUtcDatabases() throws Exception {
        FormerBuild former = FormerBuild.of(new Release(0, 6));
        try (AgentCluster cluster = AgentCluster.create();
                FormerDriver oldDriver = new FormerDriver(former)) {
            List<AgentNode> nodes = cluster.nodes(1, 2);
            AgentNode first = cluster.node(1);
            AgentNode second = cluster.node(2);
            former.form(nodes);
            Diagnostics.saveOnFailure(cluster, () -> {
                try (Connection old = oldDriver.connect(url(first, "old"))) {
                    execute(old, CREATE);
                }
                bothDriversShareTheOldDatabase(oldDriver, nodes, List.of());

                first.ok("upgrade", "run");
                for (AgentNode leader : List.of(second, first)) {
                    leader.ok("move-leader", leader.name());
                    bothDriversShareTheOldDatabase(oldDriver, nodes, List.of(first));
                    recordsNothing("led-by-" + leader.name(), oldDriver, nodes, List.of(first));
                }

                first.ok("upgrade", "rollback");
                assertThat(first.runs(former.launcher())).isTrue();
                bothDriversShareTheOldDatabase(oldDriver, nodes, List.of());
                try (Connection old = oldDriver.connect(url(first, "led-by-n1"))) {
                    execute(old, INSERT, SOLD);
                    assertThat(query(old, "SELECT count(*) FROM sale")).isEqualTo("3");
                }

                for (AgentNode node : nodes) {
                    node.ok("restart");
                }
                recordsNothing("all-upgraded", oldDriver, nodes, nodes);
                comparesDecimalsAsNumbers(nodes);
                first.ok("upgrade", "finalize", "--yes");
                bothDriversShareTheOldDatabase(oldDriver, nodes, nodes);
                utcDatabaseRefusesTheOldDriver(oldDriver, nodes);
            });
        }
    }

    /** This build's driver must name the old class to bind a date, and binds decimals without an option. */
    private void bothDriversShareTheOldDatabase(FormerDriver oldDriver, List<AgentNode> nodes, List<AgentNode> upgraded)
            throws Exception {
        for (AgentNode node : nodes) {
            try (Connection old = oldDriver.connect(url(node, "old"))) {
                addsAndFindsOldDates(old);
            }
        }
        for (AgentNode node : upgraded) {
            try (Connection explicit = DriverManager.getConnection(url(node, "old") + INTEGER);
                    Connection plain = DriverManager.getConnection(url(node, "old"))) {
                assertRefused(() -> execute(plain, INSERT, SOLD), "date_class");
                assertRefused(() -> query(plain, "SELECT count(*) FROM sale WHERE at < ?", SOLD), "date_class");
                addsAndFindsOldDates(explicit);
                bindsDecimals(plain);
            }
        }
    }

    /** Inserts a date, and checks that it equals every date that either driver has inserted. */
    private void addsAndFindsOldDates(Connection connection) throws SQLException {
        execute(connection, INSERT, SOLD);
        oldDates++;
        assertThat(query(connection, "SELECT count(at) || ' ' || sum(at = ?) FROM sale", SOLD))
                .isEqualTo(oldDates + " " + oldDates);
    }

    private static void bindsDecimals(Connection connection) throws SQLException {
        BigDecimal price = new BigDecimal("19.90");
        BigDecimal large = new BigDecimal("12345678901234567.89");
        for (BigDecimal exact : List.of(price, large)) {
            execute(connection, "INSERT INTO sale (exact, price) VALUES (?, ?)", exact, price);
            assertThat(query(connection, "SELECT exact || ' ' || price FROM sale WHERE exact = ?", exact))
                    .isEqualTo(exact + " 19.9");
        }
        execute(connection, "DELETE FROM sale WHERE price IS NOT NULL");
    }

    /** A node of release 0.6 binds a decimal as text, so this needs upgraded nodes, but no finalization. */
    private static void comparesDecimalsAsNumbers(List<AgentNode> nodes) throws SQLException {
        for (AgentNode node : nodes) {
            try (Connection plain = DriverManager.getConnection(url(node, "old"))) {
                assertThat(query(plain, "SELECT 19.9 * 2 < ?", new BigDecimal("19.90")))
                        .isEqualTo("0");
            }
        }
    }

    /** Creates a database with this build's driver, which must leave no record while a rollback is possible. */
    private static void recordsNothing(
            String database, FormerDriver oldDriver, List<AgentNode> nodes, List<AgentNode> upgraded) throws Exception {
        for (AgentNode node : upgraded) {
            try (Connection plain = DriverManager.getConnection(url(node, database))) {
                execute(plain, CREATE);
                assertRefused(() -> execute(plain, INSERT, SOLD), "date_class");
            }
        }
        for (AgentNode node : nodes) {
            String url = url(node, database) + INTEGER;
            try (Connection explicit =
                    upgraded.contains(node) ? DriverManager.getConnection(url) : oldDriver.connect(url)) {
                execute(explicit, INSERT, SOLD);
                assertThatThrownBy(() -> execute(explicit, FORM + " = utc")).isInstanceOf(SQLException.class);
            }
        }
        assertThat(anyFileHasARecord(nodes)).isFalse();
    }

    private static void utcDatabaseRefusesTheOldDriver(FormerDriver oldDriver, List<AgentNode> nodes) throws Exception {
        try (Connection plain = DriverManager.getConnection(url(nodes.get(0), "new"))) {
            execute(plain, CREATE);
            execute(plain, INSERT, SOLD);
            assertThat(query(plain, FORM)).isEqualTo("utc");
            assertThat(anyFileHasARecord(nodes)).isTrue();
        }
        for (AgentNode node : nodes) {
            try (Connection old = oldDriver.connect(url(node, "new"));
                    Connection plain = DriverManager.getConnection(url(node, "new"))) {
                assertRefused(() -> execute(old, INSERT, SOLD), "Upgrade the driver");
                assertRefused(() -> query(old, "SELECT at FROM sale"), "Upgrade the driver");
                assertThat(query(plain, "SELECT group_concat(at) FROM sale")).isEqualTo("2020-01-31 23:30:15.500");
            }
        }
    }

    private static void assertRefused(ThrowingCallable call, String advice) {
        assertThatThrownBy(call)
                .hasMessageContaining(advice)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("55000"));
    }

    /** Searches the files, because release 0.6 lacks the pragma, and hides the record from queries of the schema. */
    private static boolean anyFileHasARecord(List<AgentNode> nodes) throws IOException {
        for (AgentNode node : nodes) {
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(node.directory().resolve("db/sql"), "*.{db,db-wal}")) {
                for (Path file : files) {
                    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                    if (content.contains(Form.UTC.table()) || content.contains(Form.EXPLICIT.table())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static String url(AgentNode node, String database) {
        return SqlInsertLoad.url(List.of(node)).replace("/app?create=false", "/" + database + "?create=true");
    }

    private static void execute(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, values)) {
            statement.execute();
        }
    }

    private static String query(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, values);
                ResultSet row = statement.executeQuery()) {
            assertThat(row.next()).as("a row of %s", sql).isTrue();
            return row.getString(1);
        }
    }

    private static PreparedStatement prepare(Connection connection, String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }
}
