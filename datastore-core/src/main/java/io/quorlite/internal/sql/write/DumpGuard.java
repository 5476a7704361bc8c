package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.DatabaseDates;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the old dates of a dump out of a database in the form {@code utc}, during one transaction. The dumps of sqlite3
 * and of release 0.6 do not state their form, so the guard recognizes their rows by their spelling. A decision depends
 * only on the transaction's statements, its client, its foreign key setting and the schema, so a replay repeats it. Not
 * thread-safe.
 */
final class DumpGuard {
    private static final String VALUES = " VALUES(";
    private static final String COLUMNS = "SELECT name, type FROM pragma_table_xinfo(?) WHERE hidden = 0";
    private static final int SHOWN_LENGTH_MAX = 50;

    /** Smaller numbers are neither Julian days of this era nor seconds after January 1970. */
    private static final double DATE_NUMBER_MIN = 1e6;

    /** The seconds up to 1973. Outside a date column, smaller integers are not taken for dates. */
    private static final double EPOCH_NUMBER_MIN = 1e8;

    private static final String DAY = "\\d{4}-\\d\\d-\\d\\d";
    private static final String TIME = "\\d\\d:\\d\\d:\\d\\d(\\.(\\d{3}){1,3}(?<!000))?";
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");
    private static final Pattern CANDIDATE = Pattern.compile(NUMBER + "|'\\d[^']{0,100}'");
    private static final Pattern JULIAN_DAY = Pattern.compile("2[345]\\d{5}\\.\\d+");
    private static final Pattern DAY_OR_TIME = Pattern.compile("'(" + DAY + "|" + TIME + ")'");
    private static final Pattern UTC_FORM = Pattern.compile("'" + DAY + " " + TIME + "'");
    private static final Pattern TIMESTAMP = Pattern.compile("'" + DAY + "[ T]\\d\\d:\\d\\d\\S{0,64}'");
    private static final Pattern IDENTIFIER = Pattern.compile("(?i)(.*_|row|doc)?id");

    /** A value that a date column admits is admitted in every column, so it needs no query of the schema. */
    private static final Column ANY_DATE_COLUMN = new Column("", true);

    private record Column(String name, boolean isDate) {}

    /**
     * A row that a statement of a dump inserts.
     *
     * @param names the listed columns; empty if the statement lists none
     * @param values the SQL of the values
     */
    private record Row(String table, List<String> names, List<String> values) {}

    private final Connection connection;
    private boolean formStated;
    private @Nullable String cachedTable;
    private List<Column> cachedColumns = List.of();

    DumpGuard(Connection connection) {
        this.connection = connection;
    }

    /** Notes a statement that has succeeded. */
    void afterChange(StatementTraits traits) {
        formStated |= DatabaseDates.beginsUtcDump(traits);
        if (traits.changesSchema() || traits.editsSchema() || traits.role() == Role.SAVEPOINT) {
            cachedTable = null;
        }
    }

    /**
     * Throws if a statement inserts a dump's row that may have a date in another form.
     *
     * @param completeDump whether the shell has turned foreign keys off, as a complete dump does first
     */
    void admit(String sql, boolean completeDump) throws SQLException, SqlFailure {
        for (Row row : formStated ? List.<Row>of() : parse(sql)) {
            if (!row.table.startsWith("sqlite_")) {
                admit(row, completeDump);
            }
        }
    }

    private void admit(Row row, boolean completeDump) throws SQLException, SqlFailure {
        for (int i = 0; i < row.values.size(); i++) {
            String value = row.values.get(i);
            boolean suspect = CANDIDATE.matcher(value).matches() && mayBeOldDate(value, ANY_DATE_COLUMN, completeDump);
            Column column = suspect ? column(row, i) : null;
            if (column != null && mayBeOldDate(value, column, completeDump)) {
                throw refusal(row.table + "." + column.name, value);
            }
        }
    }

    /**
     * Judges a number or a string. In a complete dump, even text in the form {@code utc} has an unknown zone, and any
     * column may hold dates. Other rows may be hand-written, so only a date column's wrong form counts.
     */
    private static boolean mayBeOldDate(String value, Column column, boolean completeDump) {
        if (NUMBER.matcher(value).matches()) {
            double size = Math.abs(Double.parseDouble(value));
            if (column.isDate) {
                return completeDump ? size > 0 : size >= DATE_NUMBER_MIN;
            }
            return completeDump
                    && (size >= EPOCH_NUMBER_MIN || JULIAN_DAY.matcher(value).matches())
                    && !IDENTIFIER.matcher(column.name).matches();
        }
        if (!column.isDate) {
            return completeDump && TIMESTAMP.matcher(value).matches();
        }
        return !DAY_OR_TIME.matcher(value).matches()
                && (completeDump || !UTC_FORM.matcher(value).matches());
    }

    /** Parses {@code INSERT INTO t VALUES(1,'a')}, with an optional list of columns. Returns no row for other SQL. */
    private static List<Row> parse(String sql) {
        int values = sql.indexOf(VALUES);
        if (values < 0 || sql.startsWith("?", values + VALUES.length())) {
            return List.of(); // ordinary writes end here
        }
        SqlTokens tokens = new SqlTokens(sql);
        if (!nextIs(tokens, "INSERT") || !nextIs(tokens, "INTO") || !tokens.next()) {
            return List.of();
        }
        String table = tokens.name();
        List<String> names = tokens.next() && tokens.is('(') ? list(sql, tokens) : List.of();
        if (!sql.startsWith(VALUES, tokens.start() - 1) || !tokens.next()) {
            return List.of();
        }
        List<String> columns = names.stream().map(SqlTokens::unquoted).toList();
        List<Row> rows = new ArrayList<>();
        do {
            rows.add(new Row(table, columns, list(sql, tokens)));
        } while (tokens.is(',') && tokens.next());
        return rows;
    }

    private static boolean nextIs(SqlTokens tokens, String word) {
        return tokens.next() && tokens.word().equals(word);
    }

    /** Returns the SQL of the items in the list that the current token opens, and advances to the token after it. */
    private static List<String> list(String sql, SqlTokens tokens) {
        List<String> items = new ArrayList<>();
        int from = tokens.end();
        for (int depth = 1; tokens.next() && depth > 0; ) {
            depth += tokens.is('(') ? 1 : tokens.is(')') ? -1 : 0;
            if (depth == 0 || (depth == 1 && tokens.is(','))) {
                items.add(sql.substring(from, tokens.start()));
                from = tokens.end();
            }
        }
        return items;
    }

    /** Returns the column of a row's value, or null for the rowid. */
    private @Nullable Column column(Row row, int position) throws SQLException {
        List<Column> columns = columns(row.table);
        if (row.names.isEmpty()) {
            return position < columns.size() ? columns.get(position) : null;
        }
        String name = position < row.names.size() ? row.names.get(position) : "";
        return columns.stream()
                .filter(column -> column.name.equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    private List<Column> columns(String table) throws SQLException {
        if (!table.equals(cachedTable)) {
            List<Column> columns = new ArrayList<>();
            try (PreparedStatement query = connection.prepareStatement(COLUMNS)) {
                query.setString(1, table);
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        String type = row.getString(2).toUpperCase(Locale.ROOT);
                        columns.add(new Column(row.getString(1), type.contains("DATE") || type.contains("TIME")));
                    }
                }
            }
            cachedColumns = columns;
            cachedTable = table;
        }
        return cachedColumns;
    }

    private static SqlFailure refusal(String column, String value) {
        return SqlFailure.refused(
                Condition.DATE_CLASS,
                "cannot load a dump's value "
                        + (value.length() > SHOWN_LENGTH_MAX ? value.substring(0, SHOWN_LENGTH_MAX) + "…" : value)
                        + " into " + column + ", because it may be a date in another form than this database's, utc,"
                        + " and would then compare wrongly. In hand-written SQL, write a timestamp as '2020-01-31 23:30:15' or"
                        + " '2020-01-31 23:30:15.500'. For a dump, run 'PRAGMA " + DatabaseDates.PRAGMA
                        + " = explicit' in a"
                        + " new database, load the dump there, and convert that database with '"
                        + Step.of("sql convert-dates")
                        + "'; its .dump then loads here. If the rows need no conversion, insert them in a"
                        + " transaction that starts with 'PRAGMA " + DatabaseDates.DUMP_PRAGMA + " = utc'");
    }
}
