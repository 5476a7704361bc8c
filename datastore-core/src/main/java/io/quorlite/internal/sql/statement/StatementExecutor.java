package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.Request;
import java.util.List;

/** A connection that executes a client's statements. */
public interface StatementExecutor {
    StatementTraits traits(String sql) throws SqlFailure;

    /**
     * Checks a statement that is about to run against the database's {@link DatabaseDates} record.
     *
     * @param finalized whether all members enforce the record
     * @return whether the default form of dates applies to the statement
     */
    boolean admit(StatementTraits traits, Request.Dates client, boolean finalized) throws SqlFailure;

    /**
     * Executes a statement.
     *
     * @param ordinal its position in the transaction, so that a replay generates the same random numbers
     */
    SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long timeMillis, int ordinal)
            throws SqlFailure;
}
