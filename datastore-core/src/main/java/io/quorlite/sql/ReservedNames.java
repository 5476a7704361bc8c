package io.quorlite.sql;

import io.quorlite.jdbc.session.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;

/**
 * Reserved names of internal objects, which clients can neither use nor see. Migration tools assume that they own every
 * table: they would drop the table with the applied position, or reject the database as not empty.
 *
 * <p>SQLite cannot filter its schema table. Each connection therefore has filtered views of it, and queries are
 * rewritten to use those.
 */
final class ReservedNames {
    /** The prefix of all reserved names. */
    private static final String PREFIX = CommitGroupTable.NAME;

    private static final String SCHEMA = PREFIX + "_schema";
    private static final String TEMP_SCHEMA = PREFIX + "_temp_schema";
    private static final String TABLES = PREFIX + "_table_list";

    private static final String DATABASES = PREFIX + "_database_list";

    private static final Map<String, String> PRAGMAS = Map.of("table_list", TABLES, "database_list", DATABASES);

    private static final Map<String, String> VIEWS_BY_TABLE = Map.of(
            "sqlite_schema", SCHEMA,
            "sqlite_master", SCHEMA,
            "sqlite_temp_schema", TEMP_SCHEMA,
            "sqlite_temp_master", TEMP_SCHEMA,
            "pragma_table_list", TABLES,
            "pragma_database_list", DATABASES);

    private static final String NOT_RESERVED = " WHERE name NOT LIKE '" + PREFIX.replace("_", "\\_") + "%' ESCAPE '\\'";

    private ReservedNames() {}

    /** Creates the filtered views as temporary objects of this connection. */
    static void createViews(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + SCHEMA + " AS SELECT * FROM main.sqlite_schema" + NOT_RESERVED);
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + TEMP_SCHEMA + " AS SELECT * FROM sqlite_temp_schema" + NOT_RESERVED);
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + TABLES + " AS SELECT * FROM pragma_table_list" + NOT_RESERVED);
            // Hide the path: opening and closing the file elsewhere in this process would release SQLite's POSIX locks.
            statement.executeUpdate("CREATE TEMP VIEW " + DATABASES
                    + " AS SELECT seq, name, '' AS file FROM pragma_database_list WHERE name = 'main'");
        }
    }

    /**
     * Rewrites a {@code PRAGMA} that lists tables or databases as a query of its filtered view. Returns any other
     * unchanged.
     */
    static String rewrite(String sql, String pragma) {
        String view = PRAGMAS.get(pragma);
        return view == null ? sql : "SELECT * FROM " + view;
    }

    /** Rejects a statement that uses a reserved name as an identifier. */
    static void reject(String sql) throws SqlFailure {
        reject(sql, false);
    }

    /**
     * Rejects a statement that has a reserved name as an identifier or a string literal. For writes, in which SQLite
     * accepts a string as a name.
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

    /** Rejects a reserved name, given without quotes. */
    static void rejectName(String name) throws SqlFailure {
        if (name.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
            throw SqlFailure.refused("the name prefix " + PREFIX
                    + " is reserved for internal use; choose another name, or pass a string with this prefix as"
                    + " a parameter");
        }
    }

    /**
     * Rewrites a query to read the filtered views instead of SQLite's schema tables. Returns it unchanged if it names
     * none of them.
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
                shown.append(sql, copied, qualified ? qualifier : tokens.start());
                shown.append(ofTemp ? TEMP_SCHEMA : view);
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

    private static boolean isSchema(String name) {
        return name.equalsIgnoreCase("main") || name.equalsIgnoreCase("temp");
    }
}
