package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Hides Quorlite's internal tables and views, whose names start with {@code _quorlite}, and keeps clients from using
 * such names. Schema migration tools assume that they own every table: they would drop an internal table, or reject the
 * database as not empty.
 *
 * <p>SQLite cannot filter its schema table. Each connection therefore has filtered views of it, and queries are
 * rewritten to use those.
 */
public final class ReservedNames {
    /** The prefix of all reserved names. */
    public static final String PREFIX = "_quorlite";

    /** The names of the objects that hold a database's settings, as a list of SQL literals. */
    public static final String SETTINGS = "'" + DatabaseForeignKeys.VIEW + "', '" + DatabaseDates.Form.UTC.table()
            + "', '" + DatabaseDates.Form.EXPLICIT.table() + "'";

    static final String SCHEMA = PREFIX + "_schema";
    static final String TEMP_SCHEMA = PREFIX + "_temp_schema";
    private static final String TABLES = PREFIX + "_table_list";

    private static final String DATABASES = PREFIX + "_database_list";

    private static final Map<String, String> PRAGMAS =
            Map.of("table_list", TABLES, "database_list", DATABASES, "data_version", SqlFunctions.DATA_VERSION);

    private static final Map<String, String> VIEWS_BY_TABLE = Map.of(
            "sqlite_schema",
            SCHEMA,
            "sqlite_master",
            SCHEMA,
            "sqlite_temp_schema",
            TEMP_SCHEMA,
            "sqlite_temp_master",
            TEMP_SCHEMA,
            "pragma_table_list",
            TABLES,
            "pragma_database_list",
            DATABASES,
            "pragma_data_version",
            SqlFunctions.DATA_VERSION);

    private static final String NOT_RESERVED = " WHERE name NOT LIKE '" + PREFIX.replace("_", "\\_") + "%' ESCAPE '\\'";

    /** Matches the text that a rewrite inserts: a view with the replaced text in a comment, or a join with a view. */
    private static final Pattern REWRITTEN = Pattern.compile(
            PREFIX + "\\w+/\\*(.*?)\\*/| \\(SELECT type, name FROM " + PREFIX + "\\w+\\) NATURAL JOIN ",
            Pattern.DOTALL);

    private ReservedNames() {}

    /**
     * Creates temporary views on {@code connection} that show SQLite's schema tables without Quorlite's internal
     * objects.
     */
    static void createViews(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + SCHEMA + " AS SELECT * FROM main.sqlite_schema" + NOT_RESERVED);
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + TEMP_SCHEMA + " AS SELECT * FROM temp.sqlite_schema" + NOT_RESERVED);
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + TABLES + " AS SELECT * FROM pragma_table_list" + NOT_RESERVED);
            statement.executeUpdate("CREATE TEMP VIEW " + SqlFunctions.DATA_VERSION + " AS SELECT "
                    + SqlFunctions.DATA_VERSION + "() AS data_version");
            // Hide the database file's path. If an application in this process opened and closed that file, the close
            // would release SQLite's POSIX locks on it.
            statement.executeUpdate("CREATE TEMP VIEW " + DATABASES
                    + " AS SELECT seq, name, '' AS file FROM pragma_database_list WHERE name = 'main'");
        }
    }

    /**
     * Rewrites a pragma that would show internal objects, or the state of a pooled connection, as a query of a view.
     * Returns any other pragma unchanged.
     */
    static String rewrite(String sql, String pragma) {
        String view = PRAGMAS.get(pragma);
        return view == null ? sql : "SELECT * FROM " + view;
    }

    /**
     * Returns the number of objects with a reserved name in the main schema. The count is 1 for a database that still
     * has the file format of release 0.2.
     */
    static long countInSchema(Connection connection) throws SQLException {
        String all = "SELECT count(*) FROM main.sqlite_schema";
        return SqliteDatabase.queryLong(connection, "SELECT (" + all + ") - (" + all + NOT_RESERVED + ")");
    }

    /** Throws if a statement uses an identifier that starts with the reserved prefix {@code _quorlite}. */
    static void reject(String sql) throws SqlFailure {
        reject(sql, false);
    }

    /**
     * Throws if a statement has an identifier or string literal that starts with the reserved prefix {@code _quorlite}.
     * Used for write statements, in which SQLite also accepts a string literal as a table name.
     */
    static void rejectIncludingLiterals(String sql) throws SqlFailure {
        reject(sql, true);
    }

    private static void reject(String sql, boolean texts) throws SqlFailure {
        if (!sql.toLowerCase(Locale.ROOT).contains(PREFIX)) {
            return;
        }
        SqlTokens tokens = new SqlTokens(sql);
        while (tokens.next()) {
            boolean isName = texts || sql.charAt(tokens.start()) != '\'';
            if (isName) {
                rejectName(tokens.name());
            }
        }
    }

    /** Throws if an unquoted name starts with the reserved prefix {@code _quorlite}. */
    static void rejectName(String name) throws SqlFailure {
        if (name.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
            throw SqlFailure.refused("the name prefix " + PREFIX
                    + " is reserved for internal use; choose another name, or pass a string with this prefix as"
                    + " a parameter");
        }
    }

    /**
     * Rewrites a query so that, instead of SQLite's schema tables, it reads views that hide Quorlite's internal
     * objects. Returns the query unchanged if it names no schema table.
     */
    static String rewrite(String sql) {
        String lower = sql.toLowerCase(Locale.ROOT);
        if (VIEWS_BY_TABLE.keySet().stream().noneMatch(lower::contains)) {
            return sql;
        }
        StringBuilder shown = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql);
        int copied = 0;
        int qualifier = -1; // offset of a possible schema qualifier, or -1
        boolean qualified = false;
        while (tokens.next()) {
            String view = sql.charAt(tokens.start()) == '\''
                    ? null
                    : VIEWS_BY_TABLE.get(tokens.name().toLowerCase(Locale.ROOT));
            if (view != null) {
                boolean ofTemp = qualified && sql.regionMatches(true, qualifier, "temp", 0, 4);
                int start = qualified ? qualifier : tokens.start();
                String replaced = sql.substring(start, tokens.end()).replace("*/", "* /");
                shown.append(sql, copied, start).append(ofTemp ? TEMP_SCHEMA : view);
                shown.append("/*").append(replaced).append("*/"); // for originalLabel
                copied = tokens.end();
            }
            if (tokens.is('.')) {
                qualified = qualifier >= 0;
            } else {
                qualified = false;
                qualifier = view == null && isSchema(tokens.name()) ? tokens.start() : -1;
            }
        }
        return shown.append(sql, copied, sql.length()).toString();
    }

    /**
     * Rewrites a query so that each schema table that follows {@code FROM} is joined with its filtered view. Unlike
     * {@link #rewrite(String)}, works for a query that uses rowids, or that names the table with a string literal.
     */
    static String rewriteKeepingRowids(String sql) {
        StringBuilder shown = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql);
        int copied = 0;
        while (tokens.next()) {
            if (!tokens.word().equals("FROM") || !tokens.next()) {
                continue;
            }
            int start = tokens.start();
            boolean ofTemp = tokens.name().equalsIgnoreCase("temp");
            if (isSchema(tokens.name()) && !(tokens.next() && tokens.is('.') && tokens.next())) {
                continue;
            }
            String view = VIEWS_BY_TABLE.get(tokens.name().toLowerCase(Locale.ROOT));
            if (SCHEMA.equals(view) || TEMP_SCHEMA.equals(view)) {
                // the join keeps the order of the columns, because type and name are the first two
                shown.append(sql, copied, start)
                        .append(" (SELECT type, name FROM ")
                        .append(ofTemp ? TEMP_SCHEMA : view)
                        .append(") NATURAL JOIN ");
                copied = start;
            }
        }
        return copied == 0 ? sql : shown.append(sql, copied, sql.length()).toString();
    }

    /**
     * Returns the label that a result column would have without the rewrites. SQLite labels an unnamed expression with
     * its text.
     */
    static String originalLabel(String label) {
        return label.contains(PREFIX) ? REWRITTEN.matcher(label).replaceAll("$1") : label;
    }

    private static boolean isSchema(String name) {
        return name.equalsIgnoreCase("main") || name.equalsIgnoreCase("temp");
    }
}
