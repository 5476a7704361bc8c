package io.quorlite.internal.migration.sql;

import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.jdbc.session.Column;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash of a database's schema and rows that does not depend on their layout in pages. Members compare it when a
 * database is converted to page replication, because statement replication can let them diverge unnoticed. Stateless.
 */
public final class ContentHash {
    private static final String USER_OBJECTS = " FROM main.sqlite_schema WHERE name <> '" + CommitGroupTable.NAME
            + "' AND name NOT LIKE 'sqlite\\_stat%' ESCAPE '\\'";

    private ContentHash() {}

    /** Reads all rows and returns their hash, which is never 0. Must run on a large stack. */
    public static long of(SqlWriter writer) throws SQLException {
        long sum = ofRows(writer, "SELECT type, name, sql" + USER_OBJECTS);
        List<String> queries = new ArrayList<>();
        try (Statement statement = writer.connection().createStatement();
                ResultSet tables =
                        statement.executeQuery("SELECT name" + USER_OBJECTS + " AND type = 'table' AND rootpage > 0")) {
            while (tables.next()) {
                queries.add("SELECT * FROM main.\"" + tables.getString(1).replace("\"", "\"\"") + '"');
            }
        }
        for (String query : queries) {
            sum += ofRows(writer, query);
        }
        return sum | 1;
    }

    /** Returns the sum of the hashes of a query's rows, so that their order does not matter. */
    private static long ofRows(SqlWriter writer, String query) throws SQLException {
        long[] sum = {0};
        try {
            writer.run(query, List.of(), new RowSink() {
                @Override
                public void columns(List<Column> columns) {}

                @Override
                public void row(@Nullable Object[] values) {
                    ResultHash hash = new ResultHash(query.hashCode());
                    hash.row(values);
                    hash.ended(0, 0);
                    sum[0] += hash.value();
                }
            });
        } catch (SQLException e) {
            if (SqliteError.of(e).isMachineSpecific()) {
                throw e;
            }
            // A generated column failed for some row. It fails on every member that has that row, so the hashes stay
            // comparable.
        }
        return sum[0];
    }
}
