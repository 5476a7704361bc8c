package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Publishes one transaction's changes of the query planner's statistics. An SQLite connection loads the statistics with
 * the schema, and {@code ANALYZE} reloads them only on its own connection. Raising the schema version makes every
 * connection of every member reload them, and makes the write connection forget them after a rollback. Not thread-safe.
 */
final class StatisticsChange {
    private static final String TABLES =
            "SELECT name FROM main.sqlite_schema WHERE name IN ('sqlite_stat1', 'sqlite_stat4') ORDER BY name";

    private final SqlWriter writer;
    private final long hashBefore;

    /**
     * Records a hash of the query planner's statistics. Called before the transaction's first statement that may change
     * them.
     */
    StatisticsChange(SqlWriter writer) throws SQLException {
        this.writer = writer;
        this.hashBefore = hash();
    }

    /**
     * Raises the schema version if the statistics have changed, and returns whether they have. Most calls of
     * {@code PRAGMA optimize} change nothing.
     */
    boolean publish() throws SQLException {
        boolean changed = hash() != hashBefore;
        if (changed) {
            // Reloading the schema connects each virtual table again, and the new connection would miss the rows that
            // the old one has buffered. A savepoint makes the tables write those rows.
            writer.savepoint();
            writer.release();
            writer.raiseSchemaVersion();
        }
        return changed;
    }

    private long hash() throws SQLException {
        RowSink.Buffer tables = new RowSink.Buffer();
        writer.run(TABLES, List.of(), tables);
        ResultHash hash = new ResultHash(0);
        for (@Nullable Object[] table : Objects.requireNonNull(tables.rows()).rows()) {
            hash.row(table);
            writer.run("SELECT * FROM main." + table[0], List.of(), new RowSink() {
                @Override
                public void columns(List<Column> columns) {}

                @Override
                public void row(@Nullable Object[] values) {
                    hash.row(values);
                }
            });
        }
        hash.ended(0, 0);
        return hash.value();
    }
}
