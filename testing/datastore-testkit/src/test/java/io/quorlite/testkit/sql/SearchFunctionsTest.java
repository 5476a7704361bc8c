package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests calls that take minutes in SQLite's own functions. Each test has a new database, and so new connections. */
@Full
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SearchFunctionsTest {
    private static final int PART_BYTES = 2_000_000;

    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(1, settings -> settings);

    private Connection connection;

    @BeforeEach
    void connect() throws SQLException {
        connection = cluster.leader()
                .store()
                .databases()
                .dataSource("d" + UUID.randomUUID())
                .getConnection();
        run(
                connection,
                "CREATE TABLE t(a, b)",
                "INSERT INTO t VALUES (printf('%.*cb', 6000000, 'a'), printf('%.*cb', " + PART_BYTES + ", 'a'))");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @Test
    void queryWithLongPartTakesLinearTime() throws SQLException {
        assertThat(rows(connection, "SELECT instr(a, b) FROM t")).containsExactly("4000001");
        assertThat(rows(connection, "SELECT length(replace(a, b, '')) FROM t")).containsExactly("4000000");
        assertThat(rows(connection, "SELECT charindex(b, a) FROM t")).containsExactly("4000001");
        assertThat(rows(connection, "SELECT strfilter(a, replace(b, 'a', 'c')) FROM t"))
                .containsExactly("b");
    }

    @Test
    void preparedQueryWithLongParameterTakesLinearTime() throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT instr(a, ?) FROM t")) {
            for (int length : new int[] {1, PART_BYTES}) {
                query.setString(1, "a".repeat(length) + "b");
                try (ResultSet row = query.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getInt(1)).isEqualTo(6_000_001 - length);
                }
            }
        }
    }

    @Test
    void callsInTheSchemaTakeLinearTime() throws SQLException {
        assertThat(rows(connection, "SELECT instr(a, 'b') FROM t")).containsExactly("6000001");
        run(
                connection,
                "CREATE INDEX i ON t(instr(a, b))",
                "ALTER TABLE t ADD c CHECK (instr(a, b) > 0)",
                "CREATE VIEW v AS SELECT instr(a || '', b) FROM t");
        assertThat(rows(connection, "SELECT * FROM v")).containsExactly("4000001");
        assertThat(rows(connection, "PRAGMA integrity_check")).containsExactly("ok");
    }

    /** The call makes all 2<sup>28</sup> comparisons of its limit, which is slow in a test JVM without C2. */
    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void longSetOfCharactersIsRejected() {
        assertThat(failure(connection, "SELECT ltrim(a, replace(b, 'a', 'c') || 'a') FROM t")
                        .getMessage())
                .contains("trim() is limited to");
        assertThat(failure(connection, "SELECT unhex(a, b) FROM t").getMessage())
                .contains("unhex() is limited to");
    }
}
