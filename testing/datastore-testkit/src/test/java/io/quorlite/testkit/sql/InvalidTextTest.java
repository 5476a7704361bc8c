package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests TEXT values that are not valid UTF-8. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class InvalidTextTest extends DatabaseOnCluster {
    private static final byte[] STORED = HexFormat.of().parseHex("89504e47ff00d8");

    @ParameterizedTest
    @EnumSource(Via.class)
    void storedBytesComeBackOrTheGetterFails(Via via) throws SQLException {
        try (Connection connection = connect(via.member());
                Statement statement = connection.createStatement()) {
            run(connection, "CREATE TABLE t(v)", "INSERT INTO t VALUES (x'89504e47' || x'ff00d8')");
            String columns = "v, typeof(v), char(0xfffd)";
            String query = "SELECT " + columns + " FROM t";
            // a streamed query, a recorded one, a write, and a query on the write connection
            for (String sql : List.of(query, query, "UPDATE t SET v = v RETURNING " + columns, query)) {
                ResultSet row = statement.executeQuery(sql);

                assertThat(row.getBytes(1)).isEqualTo(STORED);
                assertThat(row.getObject(1)).isEqualTo(STORED);
                assertThatThrownBy(() -> row.getString(1)).hasMessageContaining("not valid UTF-8; use getBytes()");
                assertThat(row.getString(2)).isEqualTo("text");
                assertThat(row.getObject(3)).isEqualTo("\ufffd");
                connection.setAutoCommit(false);
            }
        }
    }

    @Test
    void metadataDescribesTableWithLatin1Definition() throws SQLException {
        try (Connection connection = connect(cluster.leader())) {
            run(
                    connection,
                    "CREATE TABLE t(id PRIMARY KEY, v DEFAULT 'Zo#' REFERENCES t)",
                    "PRAGMA writable_schema = ON",
                    "UPDATE sqlite_schema SET sql = replace(sql, '#', x'eb')",
                    "PRAGMA writable_schema = RESET");

            assertThat(connection.getMetaData().getPrimaryKeys(null, null, "t").next())
                    .isTrue();
            assertThat(connection.getMetaData().getImportedKeys(null, null, "t").next())
                    .isTrue();
            assertThat(connection.getMetaData().getColumns(null, null, "t", "v").getString("COLUMN_DEF"))
                    .isEqualTo("'Zo\ufffd'");
        }
    }
}
