package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.session.Condition;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The check that a conversion breaks no foreign key on a date column. Violations that existed before may remain. */
final class ForeignKeyGuard {
    private record Reference(String table, long id, String child, String parent) {}

    private final Queries sql;
    private final Map<Reference, Long> violationsBefore = new LinkedHashMap<>();

    /** Counts the violations of the foreign keys that involve the columns, before the columns change. */
    ForeignKeyGuard(Queries sql, List<ColumnSurvey> columns) throws SQLException {
        this.sql = sql;
        Set<String> changing = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        columns.forEach(column -> changing.add(column.name()));
        for (List<String> row : sql.texts("SELECT t.name, k.id, t.name || '.' || k.\"from\", k.\"table\" || '.' ||"
                + " coalesce(k.\"to\", (SELECT name FROM pragma_table_info(k.\"table\") WHERE pk = k.seq + 1))"
                + " FROM sqlite_schema t, pragma_foreign_key_list(t.name) k WHERE t.type = 'table'")) {
            Reference key = new Reference(row.get(0), Long.parseLong(row.get(1)), row.get(2), row.get(3));
            if (changing.contains(key.child()) || changing.contains(key.parent())) {
                violationsBefore.put(key, violations(key));
            }
        }
    }

    private long violations(Reference key) throws SQLException {
        return sql.count("SELECT count(*) FROM pragma_foreign_key_check(?) WHERE fkid = ?", key.table(), key.id());
    }

    void requireNoNewViolation() throws SQLException {
        for (Map.Entry<Reference, Long> before : violationsBefore.entrySet()) {
            Reference key = before.getKey();
            if (violations(key) > before.getValue()) {
                throw new SQLException(
                        "the conversion would break the foreign key from " + key.child() + " to " + key.parent()
                                + "; give both columns the same meaning",
                        Condition.FOREIGN_KEY.sqlState());
            }
        }
    }
}
