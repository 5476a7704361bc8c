package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;

/**
 * Recognizes the queries that write, although their bytecode does not: those that call FTS3's and FTS4's
 * {@code optimize()}, or read the table {@code pragma_optimize}. Both run further statements internally. A follower
 * recognizes them by name, with {@link SqlText#namesOptimize}.
 */
final class WritingQueries {
    private static final String FUNCTION = "optimize";
    private static final String TABLE = "pragma_optimize";

    private WritingQueries() {}

    /** Returns whether a statement may merge the segments of a full-text index. */
    static boolean optimizesIndex(StatementAnalysis program) {
        // An application's function may have the same name, but FTS's needs a virtual table.
        return !program.virtualTables().isEmpty() && program.calledFunctions().contains(FUNCTION);
    }

    /** Returns whether a statement reads {@code pragma_optimize}, directly or through a view or trigger. */
    static boolean analyzes(Connection connection, StatementAnalysis program) throws SQLException {
        return !program.virtualTables().isEmpty()
                && !Collections.disjoint(
                        program.virtualTables(),
                        StatementAnalysis.of(connection, "SELECT * FROM " + TABLE)
                                .virtualTables());
    }
}
