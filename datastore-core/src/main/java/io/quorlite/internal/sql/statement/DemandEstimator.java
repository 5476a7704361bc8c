package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.StatementDemand;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.SqliteVersion;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives a statement's {@link StatementDemand}. Some parts of SQLite store NULL for a value above the size limit
 * instead of failing, so statements that reach those parts never get a limit that they could exceed unnoticed. Belongs
 * to one connection; not thread-safe.
 */
final class DemandEstimator {
    /** Twice the longest SQL string. {@code ALTER TABLE} does not check the definitions that it composes. */
    private static final int DEFINITION_BYTES = 2 << 20;

    /** More than the largest page of FTS5 and R*Tree, which do not check the pages that they bind. */
    private static final int INDEX_PAGE_BYTES = 512 << 10;

    /** Finds virtual tables such as those of FTS4, whose unchecked pages have no maximum size. */
    private static final String OTHER_VIRTUAL_TABLES =
            "SELECT EXISTS(SELECT 1 FROM (SELECT upper(sql) AS s FROM main.sqlite_schema"
                    + " UNION ALL SELECT upper(sql) FROM temp.sqlite_schema) WHERE substr(s, 1, 14) = 'CREATE VIRTUAL'"
                    + " AND NOT instr(s, 'USING FTS5') AND NOT instr(s, 'USING RTREE'))";

    /** The oldest version whose {@code printf} is known to fail for a long result. */
    private static final String PRINTF_FAILS = "3.55.0";

    /** The functions that can repeat their first argument once for each other one before they check the size. */
    private static final Set<String> REPEATING = Set.of("concat_ws", "json_extract", "jsonb_extract");

    /** Matches a parameter such as {@code $a(')}, whose parentheses and quotes {@link SqlTokens} would misread. */
    private static final Pattern EXTENDED_PARAMETER = Pattern.compile("[$:@#][\\w\\P{ASCII}]*+\\(");

    /** sqlite-jdbc's limit on the arguments of a call. */
    private static final int ARGUMENTS_MAX = 100;

    private static final String DEFINITIONS =
            "SELECT sql FROM main.sqlite_schema UNION ALL SELECT sql FROM temp.sqlite_schema";

    private final Connection connection;
    private int schemaRepetitions = -1; // -1 if the schema may have changed

    DemandEstimator(Connection connection) {
        this.connection = connection;
    }

    void schemaChanged() {
        schemaRepetitions = -1;
    }

    StatementDemand of(String sql, StatementAnalysis program, boolean writesVirtualTable) throws SQLException {
        boolean formats = program.calledFunctions().contains("printf")
                || program.calledFunctions().contains("format");
        int valueBytesMin = program.changesSchema() ? DEFINITION_BYTES : writesVirtualTable ? INDEX_PAGE_BYTES : 0;
        if ((formats && isOlder(PRINTF_FAILS))
                || (writesVirtualTable && SqliteDatabase.queryLong(connection, OTHER_VIRTUAL_TABLES) != 0)) {
            valueBytesMin = StatementLimits.VALUE_BYTES_MAX;
        }
        // A virtual table runs statements of its own, such as an integrity check.
        int matches = program.matches() + (program.virtualTables().isEmpty() ? 0 : 1);
        int values = Math.max(1, program.heldValues());
        if (!Collections.disjoint(REPEATING, program.calledFunctions())) {
            values += Math.max(repetitions(sql), schemaRepetitions());
        }
        return new StatementDemand(values, matches, valueBytesMin);
    }

    private int schemaRepetitions() throws SQLException {
        if (schemaRepetitions < 0) {
            int most = 0;
            try (Statement statement = connection.createStatement();
                    ResultSet definitions = statement.executeQuery(DEFINITIONS)) {
                while (definitions.next()) {
                    most = Math.max(most, repetitions(String.valueOf(definitions.getString(1))));
                }
            }
            schemaRepetitions = most;
        }
        return schemaRepetitions;
    }

    /** Returns the most arguments after the second in a call of a {@link #REPEATING} function. Bytecode omits them. */
    private static int repetitions(String sql) {
        SqlTokens tokens = new SqlTokens(sql);
        Matcher parameter = EXTENDED_PARAMETER.matcher(sql);
        Deque<Integer> enclosing = new ArrayDeque<>();
        int commas = -1; // -1 unless the innermost parentheses belong to such a call
        int most = 0;
        for (String previous = ""; tokens.next(); previous = tokens.name()) {
            char first = sql.charAt(tokens.start());
            if (first == '(') {
                enclosing.push(commas);
                commas = REPEATING.contains(previous.toLowerCase(Locale.ROOT)) ? 0 : -1;
            } else if (first == ')' && !enclosing.isEmpty()) {
                commas = enclosing.pop();
            } else if (first == ',' && commas >= 0) {
                most = Math.max(most, commas++);
            } else if (parameter.region(tokens.start(), sql.length()).lookingAt()) {
                return ARGUMENTS_MAX;
            }
        }
        return most;
    }

    private boolean isOlder(String version) throws SQLException {
        return SqliteVersion.isOlder(connection.getMetaData().getDatabaseProductVersion(), version);
    }
}
