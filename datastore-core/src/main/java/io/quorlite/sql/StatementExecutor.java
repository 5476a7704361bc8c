package io.quorlite.sql;

import io.quorlite.command.SqlValue;
import java.util.List;

/** A connection that executes a client's statements. */
interface StatementExecutor {
    StatementTraits traits(String sql) throws SqlFailure;

    /**
     * Executes a statement.
     *
     * @param ordinal its position in the transaction, so that a replay generates the same random numbers
     */
    SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long timeMillis, int ordinal)
            throws SqlFailure;
}
