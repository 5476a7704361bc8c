package io.quorlite.internal.sql.statement;

import static io.quorlite.internal.sql.statement.ImportCheck.quoted;
import static io.quorlite.internal.sql.statement.ImportCheck.rejected;
import static io.quorlite.internal.sql.statement.ImportCheck.texts;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementDemand;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.internal.support.Loggers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares the indexes of an uploaded file with their tables, and rebuilds the stale ones in that file. An index of an
 * intact file is stale if a function, a collation, a pragma or SQLite's version has changed its keys. Queries then miss
 * rows, and SQLite reports corruption when a client changes such a row.
 *
 * <p>An import fails if an index cannot be rebuilt, or if only corruption explains the difference, because the user can
 * repair the file. A restore never fails for an index, because the backup may be the only copy. Not thread-safe.
 */
final class IndexRepair {
    private static final Logger log = Loggers.getLogger(IndexRepair.class);

    private static final String KEY_ORDER_FINDING = "row not in PRIMARY KEY order";
    private static final Pattern INDEX_FINDING =
            Pattern.compile(" (from|in|of) index |^index .* stores an imprecise |^" + KEY_ORDER_FINDING);

    /** Finds the tables with an index. The primary key of a table without rowids has no row in the schema. */
    private static final String INDEXED_TABLES = "SELECT DISTINCT tbl_name FROM main.sqlite_schema"
            + " WHERE type = 'index' OR rootpage > 0 AND sql LIKE '%WITHOUT%ROWID%'";

    /** The indexes of a table. A primary key comes first, because it may hold the rows. */
    private static final String INDEXES = "SELECT name FROM pragma_index_list(%s, 'main') ORDER BY origin <> 'pk'";

    /** The indexes of a table that depend on a condition, an expression, a virtual column or a custom collation. */
    private static final String COMPUTED_INDEXES = """
        SELECT name FROM pragma_index_list(%1$s, 'main') i WHERE partial OR EXISTS(
            SELECT 1 FROM pragma_index_xinfo(i.name, 'main')
            WHERE cid = -2 OR upper(coll) NOT IN ('BINARY', 'NOCASE', 'RTRIM')
                OR cid IN (SELECT cid FROM pragma_table_xinfo(%1$s, 'main') WHERE hidden = 2))
        """;

    private final Connection connection;
    private final CollationGuard collations;
    private final StatementLimits limits;
    private final boolean restores;
    private final Map<String, StaleIndex> stale = new LinkedHashMap<>();

    IndexRepair(Connection connection, CollationGuard collations, StatementLimits limits, boolean restores) {
        this.connection = connection;
        this.collations = collations;
        this.limits = limits;
        this.restores = restores;
    }

    /** Returns whether a finding of {@code PRAGMA integrity_check} is about an index that differs from its table. */
    static boolean isIndexFinding(String finding) {
        return INDEX_FINDING.matcher(finding).find();
    }

    /** Returns the error for an import that fails because of a finding of {@code PRAGMA integrity_check}. */
    static SqlFailure rejectedFinding(String finding) {
        if (finding.startsWith(KEY_ORDER_FINDING)) {
            return rejected(finding + "; use the collation that wrote the file, or load a dump of it");
        }
        return rejected(isIndexFinding(finding) ? finding + "; run REINDEX on the file" : finding);
    }

    /** Repairs all tables, and returns the indexes that were stale. The file's pages must have been checked. */
    List<StaleIndex> run() throws SQLException, SqlFailure {
        for (String table : texts(connection, INDEXED_TABLES)) {
            // SQLite reports only 100 findings, so one stale index can hide another.
            boolean rebuilt = true;
            while (rebuilt) {
                rebuilt = repair(table, findings(table));
            }
        }
        return List.copyOf(stale.values());
    }

    private List<String> findings(String table) throws SQLException, SqlFailure {
        List<String> findings = new ArrayList<>();
        String check = "PRAGMA main.integrity_check(" + quoted(table, "'") + ")";
        try {
            if (!ImportCheck.completes(collations, limits, () -> findings.addAll(texts(connection, check)))) {
                // An export or a backup must load even if only the first rows of a table can be compared.
                log.warn(
                        "the indexes of the imported table {} were checked only in part, because a function or a collation reached its heap limit",
                        table);
                return List.of();
            }
        } catch (SQLException e) {
            // Tolerate an index on an unknown function: without that function, no client can change the indexed values
            // either.
            if (!SqliteError.of(e).message().startsWith("unknown function")) {
                throw e;
            }
        }
        return findings.stream().filter(IndexRepair::isIndexFinding).toList();
    }

    /** Handles each index that has a finding, and returns whether one was rebuilt. Rebuilds no index twice. */
    private boolean repair(String table, List<String> findings) throws SQLException, SqlFailure {
        if (findings.isEmpty()) {
            return false;
        }
        boolean rebuilt = false;
        List<String> indexes = texts(connection, INDEXES.formatted(quoted(table, "'")));
        List<String> computed = texts(connection, COMPUTED_INDEXES.formatted(quoted(table, "'")));
        for (String index : indexes) {
            Optional<String> finding = findings.stream()
                    .filter(text -> text.endsWith(" index " + index)
                            || text.startsWith("index " + index + " stores ")
                            || (text.startsWith(KEY_ORDER_FINDING) && index.equals(indexes.get(0))))
                    .findFirst();
            StaleIndex earlier = stale.get(index);
            if (finding.isEmpty() || (earlier != null && earlier.problem() != null)) {
                continue;
            }
            boolean suspect = !computed.contains(index);
            // After an import, the client compares the rows in the file's order, so a table must not be sorted again.
            if (!restores && (suspect || finding.get().startsWith(KEY_ORDER_FINDING))) {
                throw rejectedFinding(finding.get());
            }
            String problem = earlier == null ? rebuild(index) : "its function or collation is not deterministic";
            if (problem != null && !restores) {
                throw rejected("index " + index + " differs from table " + table + ", and cannot be rebuilt: " + problem
                        + ". Drop the index in a copy of the file, or load a dump of the file");
            }
            log.warn(
                    "the imported index {} differed from its table, and {}{}",
                    index,
                    problem == null ? "was rebuilt" : "cannot be rebuilt: " + problem,
                    suspect ? "; the table may be corrupt" : "");
            stale.put(index, new StaleIndex(index, problem, suspect));
            rebuilt |= problem == null;
        }
        return rebuilt;
    }

    /** Rebuilds an index and returns null, or leaves the index unchanged and returns the reason. */
    private @Nullable String rebuild(String index) throws SQLException, SqlFailure {
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA query_only = OFF");
            statement.execute("BEGIN"); // a failed collation shows only after the statement has ended
            try {
                reindex(statement, index);
            } catch (SQLException e) {
                rollBack(statement);
                return reason(e);
            }
            statement.execute("COMMIT");
            return null;
        }
    }

    private void reindex(Statement statement, String index) throws SQLException, SqlFailure {
        limits.begin(StatementDemand.NONE);
        collations.beforeStep();
        try {
            statement.execute("REINDEX main." + quoted(index, "\""));
        } finally {
            try {
                collations.afterStep();
            } finally {
                limits.end();
            }
        }
    }

    private static void rollBack(Statement statement) {
        try {
            statement.execute("ROLLBACK");
        } catch (SQLException e) {
            // SQLite has already rolled back an interrupted statement's transaction.
        }
    }

    /** Returns why an index cannot be rebuilt. Throws instead if the cause is a cancellation or this member's disk. */
    private String reason(SQLException failure) throws SQLException, SqlFailure {
        SqliteError error = SqliteError.of(failure);
        SqlFailure limit = limits.explain(error);
        if (limit != null && limit.kind() != SqlFailure.Kind.TOO_LARGE) {
            throw limit;
        }
        if (limit == null && error.isMachineSpecific()) {
            throw failure;
        }
        return limit == null ? error.message() : String.valueOf(limit.getMessage());
    }
}
