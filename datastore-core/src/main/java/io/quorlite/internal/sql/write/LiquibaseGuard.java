package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Liquibase from dropping a table's constraints and triggers unnoticed. For a change such as {@code addColumn},
 * Liquibase renames {@code T} to {@code T_temporary}, and creates {@code T} again from JDBC's metadata, which lacks
 * them. Such a transaction commits only if the new definition has each of the {@link #CLAUSES} as often as the old one.
 * Not thread-safe.
 */
final class LiquibaseGuard {
    private static final String SUFFIX = "_temporary";
    private static final int TOKENS_MAX = 8; // the number of tokens in "ALTER TABLE main.t RENAME TO u"

    /** The keywords of tables and indexes that affect which rows a table accepts, finds or deletes. */
    private static final Set<String> CLAUSES = Set.of(
            "AS",
            "CHECK",
            "COLLATE",
            "CONFLICT",
            "DEFERRED",
            "DELETE",
            "REFERENCES",
            "STRICT",
            "UNIQUE",
            "UPDATE",
            "WHERE",
            "WITHOUT");

    /** The names, for a message, of the clauses that have two words. */
    private static final Map<String, String> FULL_NAMES =
            Map.of("CONFLICT", "ON CONFLICT", "DELETE", "ON DELETE", "UPDATE", "ON UPDATE", "WITHOUT", "WITHOUT ROWID");

    private static final String EXPRESSION_INDEXES =
            "SELECT DISTINCT list.name FROM pragma_index_list(?, 'main') AS list,"
                    + " pragma_index_info(list.name, 'main') AS part WHERE part.cid = -2";

    private final SqlWriter writer;

    /** The clauses of each renamed table before its first rename. */
    private final Map<String, List<String>> original = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    LiquibaseGuard(SqlWriter writer) {
        this.writer = writer;
    }

    void reset() {
        original.clear();
    }

    /** Inspects a statement that is about to run and is not a query. */
    void beforeChange(StatementTraits traits) throws SQLException {
        List<String> tokens = traits.changesSchema() ? SqlTokens.first(traits.sql(), TOKENS_MAX) : List.of();
        int last = tokens.size() - 1;
        if (last > 4
                && tokens.get(last - 2).equalsIgnoreCase("RENAME")
                && tokens.get(last - 1).equalsIgnoreCase("TO")) {
            String table = SqlTokens.unquoted(tokens.get(last - 3));
            if (SqlTokens.unquoted(tokens.get(last)).equals(table + SUFFIX)) {
                original.putIfAbsent(table, clauses(table));
            }
        }
    }

    /** Checks the transaction before it commits. */
    void beforeCommit() throws SQLException, SqlFailure {
        for (Map.Entry<String, List<String>> entry : original.entrySet()) {
            String table = entry.getKey();
            if (definitions(table).isEmpty() || !definitions(table + SUFFIX).isEmpty()) {
                continue; // no rebuild
            }
            List<String> lost = new ArrayList<>(entry.getValue());
            clauses(table).forEach(lost::remove);
            if (!lost.isEmpty()) {
                throw SqlFailure.refused("the rebuild of the table " + table + " cannot be committed, because it would"
                        + " lose these parts of the definition: " + String.join(", ", new TreeSet<>(lost))
                        + ". Liquibase omits them in changes such as addColumn and dropColumn; write the change as SQL,"
                        + " such as ALTER TABLE " + table + " ADD COLUMN. To remove them on purpose, rebuild the table"
                        + " in SQL, through another name than " + table + SUFFIX);
            }
        }
    }

    /**
     * Returns the triggers and expression indexes of a table, and each occurrence of a clause in the table and its
     * indexes.
     */
    private List<String> clauses(String table) throws SQLException {
        List<String> found = new ArrayList<>();
        for (@Nullable Object[] row : definitions(table)) {
            if ("trigger".equals(row[0])) {
                found.add("TRIGGER " + row[1]);
                continue;
            }
            for (SqlTokens tokens = new SqlTokens(String.valueOf(row[2])); tokens.next(); ) {
                String word = tokens.word();
                if (CLAUSES.contains(word)) {
                    found.add(FULL_NAMES.getOrDefault(word, word));
                }
            }
        }
        for (@Nullable Object[] row : query(EXPRESSION_INDEXES, table)) {
            found.add("expression index " + row[0]);
        }
        return found;
    }

    private List<@Nullable Object[]> definitions(String table) throws SQLException {
        return query("SELECT type, name, sql FROM main.sqlite_schema WHERE tbl_name = ? COLLATE NOCASE", table);
    }

    private List<@Nullable Object[]> query(String sql, String table) throws SQLException {
        RowSink.Buffer rows = new RowSink.Buffer(SessionMemory.unlimited());
        writer.run(sql, List.of(SqlValue.of(table)), rows);
        return Objects.requireNonNull(rows.rows()).rows();
    }
}
