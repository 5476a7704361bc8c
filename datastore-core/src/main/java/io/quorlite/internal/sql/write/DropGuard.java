package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a transaction from losing rows to the {@code ON DELETE} actions that {@code DROP TABLE} runs. Migrations that
 * were written for plain SQLite, where foreign keys are off, rebuild a table by dropping it, and do not expect those
 * actions.
 *
 * <p>After such a drop, the transaction can neither write nor commit until it has dropped the affected tables too. A
 * rebuild therefore fails, but a teardown of the schema works in any order.
 *
 * <p>A rebuild may also rename the table first, as Liquibase does. SQLite then makes the foreign keys of other tables
 * follow the rename, and the drop leaves them without a parent. The commit fails in that case even if no rows are
 * affected. Not thread-safe.
 */
final class DropGuard {
    private static final String ADVICE =
            "Quorlite enforces foreign keys by default, unlike SQLite. To rebuild a table, run"
                    + " PRAGMA quorlite_foreign_keys=OFF before the transaction's first write, and"
                    + " PRAGMA quorlite_foreign_keys=ON after the rebuild. That setting belongs to the database, so"
                    + " '" + Step.of("sql")
                    + "' can run the pragmas if your client rejects them, as libSQL's Python client does;"
                    + " foreign_keys=off in a JDBC URL applies to one connection";

    private static final String RENAME_ADVICE = ". If the rebuild begins with a rename, as in Liquibase, also set"
            + " legacy_alter_table=true in the JDBC URL or run PRAGMA legacy_alter_table=ON, so that other tables keep"
            + " their references";

    private static final int TOKENS_MAX = 8; // the number of tokens in "ALTER TABLE main.t RENAME TO u"
    private static final Set<String> HARMLESS_VERBS = Set.of("DROP", "RELEASE", "ROLLBACK");

    /**
     * The query for the foreign keys that refer to a given table and have an {@code ON DELETE} action. For each key it
     * returns the child table, and an SQL condition that selects the child rows whose key columns are all non-null.
     */
    private static final String CHILDREN = """
            SELECT t.name, group_concat('"' || replace(k."from", '"', '""') || '" NOT NULL', ' AND ')
            FROM %1$s.sqlite_schema t, pragma_foreign_key_list(t.name, '%1$s') k
            WHERE t.type = 'table' AND k."table" = ? COLLATE NOCASE AND k.on_delete NOT IN ('NO ACTION', 'RESTRICT')
            GROUP BY t.name, k.id""";

    private static final String REFERENCING = """
            SELECT t.name FROM main.sqlite_schema t, pragma_foreign_key_list(t.name, 'main') k
            WHERE t.type = 'table' AND k."table" = ? COLLATE NOCASE LIMIT 1""";

    /**
     * A {@code DROP TABLE} statement.
     *
     * @param schema {@code main} or {@code temp}
     * @param affected the other tables whose rows the statement may delete or change
     */
    private record Drop(String schema, String table, Set<String> affected) {}

    private final SqlWriter writer;
    private final List<Drop> drops = new ArrayList<>();

    /** The new names of the tables that the transaction has renamed. */
    private final Set<String> renamed = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    DropGuard(SqlWriter writer) {
        this.writer = writer;
    }

    /** Checks a statement that is about to run and is not a query. */
    void beforeChange(StatementTraits traits) throws SQLException, SqlFailure {
        if (drops.isEmpty() && !traits.changesSchema()) {
            return;
        }
        List<String> tokens = SqlTokens.first(traits.sql(), TOKENS_MAX);
        if (dropsTable(tokens)) {
            record(tokens);
        } else if (!HARMLESS_VERBS.contains(tokens.get(0).toUpperCase(Locale.ROOT))) {
            requireNoLostRows();
            int last = tokens.size() - 1;
            if (last > 2
                    && tokens.get(last - 2).equalsIgnoreCase("RENAME")
                    && tokens.get(last - 1).equalsIgnoreCase("TO")) {
                renamed.add(SqlTokens.unquoted(tokens.get(last)));
            }
        }
    }

    /** Checks the transaction before it commits. */
    void beforeCommit() throws SQLException, SqlFailure {
        requireNoLostRows();
        for (String table : renamed) {
            List<@Nullable Object[]> children = exists("main", "table", table) ? List.of() : query(REFERENCING, table);
            if (!children.isEmpty()) {
                throw SqlFailure.refused("DROP TABLE " + table + " cannot be committed, because the rename made "
                        + children.get(0)[0] + " reference that table, and writes to " + children.get(0)[0]
                        + " would fail. " + advice());
            }
        }
    }

    private String advice() {
        return renamed.isEmpty() ? ADVICE : ADVICE + RENAME_ADVICE;
    }

    /**
     * Throws if an earlier {@code DROP TABLE} of this transaction may have deleted or changed rows in another table
     * that still exists.
     */
    private void requireNoLostRows() throws SQLException, SqlFailure {
        for (Drop drop : drops) {
            if (exists(drop.schema, "table", drop.table)) {
                continue; // the drop failed, or was rolled back to a savepoint
            }
            for (String table : drop.affected) {
                if (exists(drop.schema, "table", table)) {
                    throw SqlFailure.refused("DROP TABLE " + drop.table + " cannot be committed, because its ON DELETE"
                            + " actions would delete or change rows of " + table + ". " + advice()
                            + ". If the actions are intended, DELETE the table's rows before the drop");
                }
            }
        }
        drops.clear();
    }

    /**
     * Appends advice for the user to the error of a {@code DROP TABLE} that violates a foreign key. Returns other
     * errors unchanged.
     */
    SqlFailure explain(StatementTraits traits, SqlFailure failure) {
        return failure.getMessage().startsWith("FOREIGN KEY") && dropsTable(SqlTokens.first(traits.sql(), TOKENS_MAX))
                ? SqlFailure.ofStatement(failure.code(), failure.getMessage() + ". " + advice())
                : failure;
    }

    private static boolean dropsTable(List<String> tokens) {
        return tokens.size() > 2
                && tokens.get(0).equalsIgnoreCase("DROP")
                && tokens.get(1).equalsIgnoreCase("TABLE");
    }

    private void record(List<String> tokens) throws SQLException {
        int last = tokens.size() - 1;
        String table = SqlTokens.unquoted(tokens.get(last));
        boolean temporary = tokens.get(last - 1).equals(".")
                ? SqlTokens.unquoted(tokens.get(last - 2)).equalsIgnoreCase("temp")
                : exists("temp", "table", table);
        String schema = temporary ? "temp" : "main";
        Set<String> affected = affectedTables(schema, table);
        if (!affected.isEmpty() && exists(schema, "table", table) && hasRow(schema, table, "1")) {
            drops.add(new Drop(schema, table, affected));
        }
    }

    private Set<String> affectedTables(String schema, String dropped) throws SQLException {
        Set<String> affected = new LinkedHashSet<>();
        Deque<String> parents = new ArrayDeque<>(List.of(dropped));
        boolean firesTriggers = false;
        while (!parents.isEmpty()) {
            for (@Nullable Object[] key : query(CHILDREN.formatted(schema), parents.remove())) {
                String child = String.valueOf(key[0]);
                if (!affected.contains(child) && hasRow(schema, child, String.valueOf(key[1]))) {
                    affected.add(child);
                    parents.add(child);
                    firesTriggers |= exists(schema, "trigger", child) || exists("temp", "trigger", child);
                }
            }
        }
        if (firesTriggers) { // a trigger can change any table
            String all = "SELECT name FROM " + schema + ".sqlite_schema"
                    + " WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB ?";
            query(all, ReservedNames.PREFIX + "*").forEach(row -> affected.add(String.valueOf(row[0])));
        }
        return affected;
    }

    /**
     * Returns whether {@code table} exists (if {@code type} is "table") or has a trigger (if {@code type} is
     * "trigger").
     */
    private boolean exists(String schema, String type, String table) throws SQLException {
        String sql =
                "SELECT 1 FROM " + schema + ".sqlite_schema WHERE type = ? AND tbl_name = ? COLLATE NOCASE LIMIT 1";
        return !query(sql, type, table).isEmpty();
    }

    private boolean hasRow(String schema, String table, String condition) throws SQLException {
        String name = schema + ".\"" + table.replace("\"", "\"\"") + '"';
        return !query("SELECT 1 FROM " + name + " WHERE " + condition + " LIMIT 1")
                .isEmpty();
    }

    private List<@Nullable Object[]> query(String sql, String... parameters) throws SQLException {
        RowSink.Buffer rows = new RowSink.Buffer();
        writer.run(sql, Arrays.stream(parameters).map(SqlValue::of).toList(), rows);
        return Objects.requireNonNull(rows.rows()).rows();
    }
}
