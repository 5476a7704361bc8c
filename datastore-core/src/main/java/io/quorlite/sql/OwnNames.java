package io.quorlite.sql;

import io.quorlite.jdbc.session.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;

/**
 * Names that a database keeps for itself: clients can neither use them nor see what has them. Tools list what is there and take
 * all of it for their own: they would drop the table that says how far the database is, or refuse one that is not empty.
 *
 * <p>SQLite lets nobody filter its list of tables. So each connection has views of that list, and queries ask these.
 */
final class OwnNames {
    /** Every such name begins with it. */
    private static final String PREFIX = RoundTable.NAME;

    private static final String SCHEMA = PREFIX + "_schema";
    private static final String TEMP_SCHEMA = PREFIX + "_temp_schema";
    private static final String TABLES = PREFIX + "_table_list";

    private static final String DATABASES = PREFIX + "_database_list";

    private static final Map<String, String> PRAGMAS = Map.of("table_list", TABLES, "database_list", DATABASES);

    private static final Map<String, String> SHOWN = Map.of(
            "sqlite_schema", SCHEMA,
            "sqlite_master", SCHEMA,
            "sqlite_temp_schema", TEMP_SCHEMA,
            "sqlite_temp_master", TEMP_SCHEMA,
            "pragma_table_list", TABLES,
            "pragma_database_list", DATABASES);

    private static final String OTHERS = " WHERE name NOT LIKE '" + PREFIX.replace("_", "\\_") + "%' ESCAPE '\\'";

    private OwnNames() {}

    /** Makes the views, for this connection alone. */
    static void hide(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TEMP VIEW " + SCHEMA + " AS SELECT * FROM main.sqlite_schema" + OTHERS);
            statement.executeUpdate(
                    "CREATE TEMP VIEW " + TEMP_SCHEMA + " AS SELECT * FROM sqlite_temp_schema" + OTHERS);
            statement.executeUpdate("CREATE TEMP VIEW " + TABLES + " AS SELECT * FROM pragma_table_list" + OTHERS);
            // Whoever opened the file in this process, and closed it, would end SQLite's locks on it.
            statement.executeUpdate("CREATE TEMP VIEW " + DATABASES
                    + " AS SELECT seq, name, '' AS file FROM pragma_database_list WHERE name = 'main'");
        }
    }

    /** What becomes of a {@code PRAGMA} without an argument; the same text for most. */
    static String hidden(String sql, String pragma) {
        String view = PRAGMAS.get(pragma);
        return view == null ? sql : "SELECT * FROM " + view;
    }

    /** Refuses a statement that names something of the database's own. */
    static void refuse(String sql) throws SqlFailure {
        refuse(sql, false);
    }

    /** The same for one that changes something, where SQLite takes a text for a name, too. */
    static void refuseText(String sql) throws SqlFailure {
        refuse(sql, true);
    }

    private static void refuse(String sql, boolean texts) throws SqlFailure {
        if (!sql.toLowerCase(Locale.ROOT).contains(PREFIX)) {
            return;
        }
        SqlTokens tokens = new SqlTokens(sql);
        while (tokens.next()) {
            boolean isName = texts || sql.charAt(tokens.start()) != '\'';
            if (isName) {
                refuseName(tokens.name());
            }
        }
    }

    /** Rejects a reserved name, given without quotes. */
    static void refuseName(String name) throws SqlFailure {
        if (name.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
            throw SqlFailure.refused("names that begin with " + PREFIX
                    + " are the cluster's; use another, and a parameter for a text that begins so");
        }
    }

    /** A query that is told of nothing that is the database's own; the same text where it does not ask for what is there. */
    static String hidden(String sql) {
        String lower = sql.toLowerCase(Locale.ROOT);
        if (SHOWN.keySet().stream().noneMatch(lower::contains)) {
            return sql;
        }
        StringBuilder shown = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql);
        int copied = 0;
        int qualifier = -1; // where one begins, if a name follows it
        boolean qualified = false;
        while (tokens.next()) {
            String view = sql.charAt(tokens.start()) == '\''
                    ? null
                    : SHOWN.get(tokens.name().toLowerCase(Locale.ROOT));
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
