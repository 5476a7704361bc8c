package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests SQLite's errors that quote a large value. */
@Full
class LongErrorsTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(1, settings -> settings);

    @Test
    void messageIsCutOffInAnyRowOfAQueryOrAWrite() throws SQLException {
        try (Connection connection =
                cluster.leader().store().databases().dataSource("app").getConnection()) {
            run(connection, "CREATE TABLE t(a)");
            for (String verb : List.of("SELECT", "INSERT INTO t SELECT")) {
                for (int failingRow = 1; failingRow <= 2; failingRow++) {
                    String path = "iif(i = " + failingRow + ", printf('%.*c', 1000000, 'a'), '$')";
                    String sql = "WITH n(i) AS (VALUES (1), (2)) " + verb + " json_extract('1', " + path + ") FROM n";

                    assertThat(failure(connection, sql).getMessage())
                            .hasSizeLessThan(20_000)
                            .startsWith("bad JSON path");
                }
            }
            assertThat(rows(connection, "SELECT count(*) FROM t")).containsExactly("0");
        }
    }
}
