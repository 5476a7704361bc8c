package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.internal.ConstantInsert;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges a script's consecutive {@code INSERT} statements into one, so that a dump needs no request for each row. The
 * script has the same effect and the same first error as without merging. Not thread-safe.
 */
final class MergedInserts {
    /** The least number of statements for which merging repays the query of the schema. */
    private static final int ROWS_MIN = 8;

    private static final int CHARS_MAX = 128 << 10;

    /**
     * Finds what could tell one statement from several: a trigger, or an enforced foreign key. It also finds a view, a
     * virtual table and a missing table. Its second column is the table's definition.
     */
    private static final String NEEDS_SINGLE_ROWS = """
        WITH entry AS (SELECT type, sql FROM sqlite_schema WHERE tbl_name = ?1 COLLATE NOCASE
          UNION ALL SELECT type, sql FROM sqlite_temp_schema WHERE tbl_name = ?1 COLLATE NOCASE)
        SELECT (SELECT count(*) FROM entry WHERE type = 'table') <> 1
          OR EXISTS(SELECT 1 FROM entry WHERE type IN ('trigger', 'view') OR sql LIKE 'CREATE VIRTUAL%')
          OR (?2 AND EXISTS(SELECT 1 FROM pragma_foreign_key_list(?1))),
          (SELECT sql FROM entry WHERE type = 'table')""";

    /** The functions whose results a column's default could take from the previous statement. */
    private static final Set<String> SESSION_FUNCTIONS = Set.of("changes", "total_changes", "last_insert_rowid");

    /** How the shell runs statements. Both methods throw an error that names the script's line. */
    interface Script {
        void run(ShellStatement statement);

        /** Runs a merged statement. Returns false if it has failed and changed nothing, so that its parts can run. */
        boolean tryRun(String merged, int firstLine, int lastLine);
    }

    private final Database database;
    private final Script script;
    private final Background background = new Background();
    private List<ShellStatement> waiting = new ArrayList<>();
    private int chars;
    private String head = ""; // the text before the rows, which all waiting statements share
    private String table = "";
    private @Nullable Boolean mergeable; // null until the schema was queried for this run of statements

    MergedInserts(Database database, Script script) {
        this.database = database;
        this.script = script;
    }

    /** Runs a statement, now or at the latest in {@link #flush}. */
    void add(ShellStatement statement) throws SQLException {
        String sql = statement.text();
        ConstantInsert insert = sql.length() < CHARS_MAX ? ConstantInsert.parse(sql) : null;
        if (insert == null || insert.rowsStart() != head.length() || !sql.startsWith(head)) {
            flush();
            if (insert == null || !isInTransaction()) {
                script.run(statement);
                return;
            }
            head = sql.substring(0, insert.rowsStart());
            table = insert.table();
        }
        if (chars >= CHARS_MAX) {
            send();
        }
        waiting.add(statement);
        chars += sql.length();
    }

    /** Runs all waiting statements. The last one runs alone, so that {@code changes()} counts only its rows. */
    void flush() throws SQLException {
        try {
            if (!waiting.isEmpty()) {
                ShellStatement last = waiting.remove(waiting.size() - 1);
                send();
                background.await();
                script.run(last);
            }
        } finally {
            head = "";
            mergeable = null;
        }
    }

    private void send() throws SQLException {
        List<ShellStatement> statements = waiting;
        int rowsStart = head.length();
        waiting = new ArrayList<>();
        chars = 0;
        background.await();
        if (statements.size() < ROWS_MIN || !isMergeable()) {
            statements.forEach(script::run);
            return;
        }
        StringBuilder merged = new StringBuilder(statements.get(0).text());
        for (ShellStatement next : statements.subList(1, statements.size())) {
            merged.append(',').append(next.text().substring(rowsStart));
        }
        background.start(() -> {
            if (!script.tryRun(
                    merged.toString(),
                    statements.get(0).line(),
                    statements.get(statements.size() - 1).line())) {
                statements.forEach(script::run);
            }
        });
    }

    private boolean isInTransaction() throws SQLException {
        Connection connection = database.connection();
        return connection.isWrapperFor(Session.class)
                && connection.unwrap(Session.class).inTransaction();
    }

    private boolean isMergeable() throws SQLException {
        if (mergeable == null) {
            try (PreparedStatement query = database.connection().prepareStatement(NEEDS_SINGLE_ROWS)) {
                query.setString(1, table);
                query.setBoolean(
                        2,
                        !new Catalog(database.connection())
                                .texts("PRAGMA foreign_keys")
                                .contains("0"));
                try (ResultSet row = query.executeQuery()) {
                    mergeable = row.next() && !row.getBoolean(1) && !dependsOnStatements(row.getString(2));
                }
            }
        }
        return mergeable;
    }

    /** Returns whether a table's definition has a conflict clause, or calls one of {@link #SESSION_FUNCTIONS}. */
    private static boolean dependsOnStatements(String definition) {
        String previous = "";
        for (SqlTokens tokens = new SqlTokens(definition);
                tokens.next();
                previous = tokens.name().toLowerCase(Locale.ROOT)) {
            if (tokens.is('(')
                    ? SESSION_FUNCTIONS.contains(previous)
                    : previous.equals("on") && tokens.word().equals("CONFLICT")) {
                return true;
            }
        }
        return false;
    }
}
