package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.conversion.TableLayout.Field;
import io.quorlite.jdbc.internal.conversion.TableLayout.KeyPart;
import io.quorlite.jdbc.session.Condition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The replacement of one table's dates, in a transaction that does not enforce foreign keys. Every write says {@code OR
 * ABORT}, because a constraint's own {@code ON CONFLICT} clause could delete or skip rows.
 */
final class TableRewrite {
    private static final String STAGE = "dates being converted";
    private static final String STAGE_KEY = "position of the converted row";

    private final Queries sql;
    private final DateInterpreter dates;
    private final TableLayout table;
    private final List<ColumnSurvey> columns;
    private final List<String> names;

    /** @param columns the table's columns that change */
    TableRewrite(Queries sql, DateInterpreter dates, TableLayout table, List<ColumnSurvey> columns) {
        this.sql = sql;
        this.dates = dates;
        this.table = table;
        this.columns = columns;
        this.names = columns.stream().map(column -> column.field().name()).toList();
    }

    void run() throws SQLException {
        // The order of creation decides the order in which triggers fire.
        List<List<String>> triggers = sql.texts(
                "SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE ORDER BY rowid",
                table.name());
        for (List<String> trigger : triggers) {
            sql.execute("DROP TRIGGER " + Queries.identifier(trigger.get(0)));
        }
        try {
            List<List<String>> keys = affectedUniqueKeys();
            if (keys.isEmpty()) {
                update(table.name(), table.key());
            } else {
                reinsert(keys);
            }
        } catch (SQLException e) {
            if (!Condition.CHECK.sqlState().equals(e.getSQLState())) {
                throw e;
            }
            throw new SQLException(
                    "cannot convert the table " + table.name() + ", because a constraint rejects dates as text ("
                            + e.getMessage() + "); first rebuild the table without that constraint, or keep the column",
                    e.getSQLState(),
                    e);
        }
        for (List<String> trigger : triggers) {
            sql.execute(trigger.get(1));
        }
    }

    /** Returns the columns of each unique index that may change. An expression has an empty name. */
    private List<List<String>> affectedUniqueKeys() throws SQLException {
        List<List<String>> keys = new ArrayList<>();
        for (String index : sql.column("SELECT name FROM pragma_index_list(?) WHERE \"unique\"", table.name())) {
            List<String> key = sql.column("SELECT name FROM pragma_index_info(?)", index);
            if (key.stream()
                    .anyMatch(part -> part.isEmpty()
                            || names.contains(part)
                            || table.generated().contains(part))) {
                keys.add(key);
            }
        }
        return keys;
    }

    /**
     * Converts the rows in a table without constraints, and moves them back. SQLite checks uniqueness after each row,
     * so an update in place would fail if a shifted value equals one that is not yet shifted.
     */
    private void reinsert(List<List<String>> keys) throws SQLException {
        List<String> copied =
                new ArrayList<>(table.fields().stream().map(Field::name).toList());
        if (table.hasRowid() && !copied.contains(table.key().get(0).name())) {
            copied.add(table.key().get(0).name());
        }
        String list = Queries.identifiers(copied);
        String stage = Queries.identifier(STAGE);
        String target = Queries.identifier(table.name());
        sql.execute(
                "CREATE TABLE " + stage + " (" + Queries.identifier(STAGE_KEY) + " INTEGER PRIMARY KEY, " + list + ")");
        sql.execute("INSERT INTO " + stage + " (" + list + ") SELECT " + list + " FROM " + target);
        update(STAGE, List.of(KeyPart.rowid(STAGE_KEY)));
        sql.execute("DELETE FROM " + target);
        try {
            sql.execute("INSERT OR ABORT INTO " + target + " (" + list + ") SELECT " + list + " FROM " + stage);
        } catch (SQLException e) {
            if (!Condition.UNIQUE.sqlState().equals(e.getSQLState())) {
                throw e;
            }
            throw new SQLException(
                    "cannot convert the table " + table.name() + ", because several rows would get the same key"
                            + duplicate(
                                    keys.stream().filter(copied::containsAll).toList()) + " (" + e.getMessage()
                            + "); first delete or correct all but one of those rows",
                    e.getSQLState(),
                    e);
        }
        sql.execute("DROP TABLE " + stage);
    }

    private String duplicate(List<List<String>> keys) throws SQLException {
        for (List<String> key : keys) {
            String list = Queries.identifiers(key);
            List<@Nullable Object[]> found = sql.rows("SELECT " + list + " FROM " + Queries.identifier(STAGE)
                    + " WHERE (" + list + ") = (" + list + ") GROUP BY " + list + " HAVING count(*) > 1 LIMIT 1");
            if (!found.isEmpty()) {
                return Arrays.stream(found.get(0)).map(Queries::literal).collect(Collectors.joining(", ", " ", ""));
            }
        }
        return "";
    }

    private void update(String target, List<KeyPart> key) throws SQLException {
        String update = "UPDATE OR ABORT " + Queries.identifier(target)
                + names.stream()
                        .map(name -> "%1$s = coalesce(?, %1$s)".formatted(Queries.identifier(name)))
                        .collect(Collectors.joining(", ", " SET ", " WHERE "))
                + key.stream().map(part -> part.collated() + " = ?").collect(Collectors.joining(" AND "));
        RowPages.scan(sql, target, key, names, page -> {
            List<@Nullable Object[]> updates = new ArrayList<>();
            for (@Nullable Object[] row : page) {
                @Nullable Object[] parameters = new Object[row.length];
                boolean changed = false;
                for (int i = 0; i < names.size(); i++) {
                    parameters[i] = replacement(row[key.size() + i], columns.get(i));
                    changed |= parameters[i] != null;
                }
                if (changed) {
                    System.arraycopy(row, 0, parameters, names.size(), key.size());
                    updates.add(parameters);
                }
            }
            if (!updates.isEmpty() && sql.batch(update, updates) != updates.size()) {
                throw new SQLException("cannot address each row of the table " + table.name()
                        + "; correct the values of its primary key that are not valid UTF-8");
            }
        });
    }

    private @Nullable String replacement(@Nullable Object value, ColumnSurvey column) {
        try {
            return value == null ? null : dates.replacement(value, Objects.requireNonNull(column.rule()));
        } catch (UnclearValueException e) {
            throw new IllegalStateException(
                    "the survey accepted a value of " + column.name() + " that " + e.getMessage(), e);
        }
    }
}
