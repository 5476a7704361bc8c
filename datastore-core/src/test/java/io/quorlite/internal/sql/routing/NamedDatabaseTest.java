package io.quorlite.internal.sql.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests opening databases as applications do: through a store's {@code DataSource} and by URL. */
@Timeout(300)
class NamedDatabaseTest {
    @TempDir
    Path temp;

    private MemberStore open(String name) throws IOException {
        return MemberStore.open(
                DatastoreConfig.builder(temp.resolve(name)).name(name).build());
    }

    private static Connection connect(String nodeAndDatabase) throws SQLException {
        return DriverManager.getConnection("jdbc:quorlite:embedded:" + nodeAndDatabase);
    }

    private static String state(ThrowingCallable call) {
        return catchThrowableOfType(SQLException.class, call).getSQLState();
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }

    @Test
    void firstConnectionCreatesDatabaseOnNamedNodeOnly() throws Exception {
        try (MemberStore one = open("one");
                MemberStore two = open("two")) {
            assertThat(state(() -> connect("one/app?create=false").close())).isEqualTo("3D000");
            assertThat(one.databases().names()).isEmpty();
            for (MemberStore store : new MemberStore[] {one, two}) {
                try (Connection connection = store.databases().dataSource("app").getConnection();
                        Statement statement = connection.createStatement()) {
                    statement.executeUpdate("CREATE TABLE t(a)");
                    statement.executeUpdate("INSERT INTO t VALUES ('" + (store == one ? 1 : 2) + "')");
                    assertThat(connection.getMetaData().getURL()).endsWith("/app");
                }
            }
            try (Connection first = connect("one/app");
                    Connection second = connect("two/app?create=false&readLevel=stale")) {
                assertThat(value(first, "SELECT a FROM t")).isEqualTo("1");
                assertThat(value(second, "SELECT a FROM t")).isEqualTo("2");
            }
            assertThatThrownBy(() -> connect("one/no app").close()).hasMessageContaining("invalid database name");
            assertThatThrownBy(() -> connect("one/app?create=maybe").close()).hasMessageContaining("true or false");
            assertThatThrownBy(() -> connect("one/app?foreignKeys=off").close())
                    .hasMessageContaining("unknown option \"foreignKeys\"; valid options are");
            connect("one/app?user=sa&password=&connectTimeout=9&busy_timeout=1").close();
            assertThatThrownBy(() -> connect("three/app").close())
                    .hasMessage("no node named \"three\" is running in this process; running nodes: one, two");
        }
        assertThat(state(() -> connect("one/app").close())).isEqualTo("08001");
    }

    /** The transaction holds 9 MiB of BLOBs and a bulk insert. */
    @Test
    @Full
    void acceptsLargeTransactions() throws Exception {
        try (MemberStore store = open("one");
                Connection connection = store.databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
            connection.setAutoCommit(false);
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t(b) VALUES (?)")) {
                insert.setBytes(1, new byte[5 << 20]);
                insert.executeUpdate();
                for (int i = 0; i < 30_000; i++) {
                    insert.setString(1, "row " + i);
                    insert.addBatch();
                }
                insert.executeBatch();
                insert.setBytes(1, new byte[4 << 20]);
                insert.executeUpdate();
            }
            connection.commit();
            assertThat(value(connection, "SELECT count(*) || ' ' || max(length(b)) FROM t"))
                    .isEqualTo("30002 5242880");
        }
    }

    @Test
    void rejectsUrlWhileTwoNodesShareItsName() throws Exception {
        try (MemberStore one = open("one");
                MemberStore other = MemberStore.open(DatastoreConfig.builder(temp.resolve("other"))
                        .name("one")
                        .build())) {
            assertThatThrownBy(() -> connect("one/app").close())
                    .hasMessageStartingWith("2 nodes in this process are named \"one\"");
            other.close();
            try (Connection connection = connect("one/app")) {
                assertThat(connection.isValid(0)).isTrue();
            }
            assertThat(one.databases().names()).containsExactly("app");
        }
    }

    @Test
    void commitOnClosedStoreFailsAndRollsBack() throws Exception {
        MemberStore store = open("one");
        Connection connection = store.databases().dataSource("app").getConnection();
        Statement statement = connection.createStatement();
        statement.executeUpdate("CREATE TABLE t(a)");
        connection.setAutoCommit(false);
        statement.executeUpdate("INSERT INTO t VALUES (1)");
        store.close();

        assertThat(state(connection::commit)).isEqualTo("08001");
        assertThat(connection.isClosed()).isTrue();
        assertThat(connection.isValid(0)).isFalse();
        assertThat(state(() -> statement.executeUpdate("INSERT INTO t VALUES (1)")))
                .isEqualTo("08003");
        connection.close();
        try (MemberStore again = open("one");
                Connection next = again.databases().dataSource("app").getConnection()) {
            assertThat(value(next, "SELECT count(*) FROM t")).isEqualTo("0");
        }
    }
}
