package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementAllowance;
import io.quorlite.internal.sql.common.StatementDemand;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementOutcome;
import io.quorlite.internal.sql.statement.StatementTraits;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Lets a transaction's statements run again with a higher {@link StatementAllowance}. SQLite may keep part of a write
 * that exceeds a limit, or roll back the whole commit group, so a replay of the group undoes that write. If the
 * transaction cannot be replayed, or has caused such a replay before, its writes start with the highest limit on values
 * instead, and a savepoint undoes a write with a long pattern. Not thread-safe.
 */
final class StatementReruns {
    private static final String SAVEPOINT = ReservedNames.PREFIX + "_statement";

    private final SqlWriter writer;
    private final TransactionTranscript transcript;

    /** The limit that virtual tables need for their buffered rows, which any later statement can make them write. */
    private int bufferedBytesMin;

    private boolean hasSavepoint;

    StatementReruns(SqlWriter writer, TransactionTranscript transcript) {
        this.writer = writer;
        this.transcript = transcript;
    }

    /**
     * Returns a statement's first allowance.
     *
     * @param onEveryMember whether every member runs the statement, and so must use the same functions
     */
    StatementAllowance allowance(StatementTraits traits, List<SqlValue> parameters, boolean onEveryMember) {
        StatementDemand demand = traits.demand();
        if (onEveryMember || (avoidsReplay() && traits.role() != StatementTraits.Role.QUERY)) {
            int matches = onEveryMember ? 0 : demand.matches();
            demand = new StatementDemand(demand.values(), matches, StatementLimits.VALUE_BYTES_MAX);
        } else if (demand.valueBytesMin() < bufferedBytesMin) {
            demand = new StatementDemand(demand.values(), demand.matches(), bufferedBytesMin);
        }
        if (traits.writesVirtualTable()) {
            bufferedBytesMin = Math.max(bufferedBytesMin, traits.demand().valueBytesMin());
        }
        return new StatementAllowance(demand, parameters, 0);
    }

    private boolean avoidsReplay() {
        return !transcript.isReplayable() || transcript.hasRerun();
    }

    /** Runs a write. Returns null if it has exceeded a limit that was then raised; call {@link #undoWrite} next. */
    @Nullable StatementOutcome write(
            StatementTraits traits, List<SqlValue> parameters, StatementAllowance allowance, RowSink sink)
            throws SQLException {
        hasSavepoint = avoidsReplay() && allowance.canRise();
        if (hasSavepoint) {
            run("SAVEPOINT ");
        }
        StatementOutcome outcome = writer.write(traits.sql(), parameters, sink, traits.countsChanges());
        hasSavepoint &= !outcome.undidAll();
        SqliteError error = outcome.error();
        if (error != null && raise(allowance, error)) {
            return null;
        }
        if (hasSavepoint) {
            run("RELEASE ");
        }
        return outcome;
    }

    /**
     * Raises the limit that {@code error} reports, and returns whether the statement must run again.
     *
     * @throws SQLException an interrupt, if the statement was cancelled; a new run would start a new timeout
     */
    boolean raise(StatementAllowance allowance, SqliteError error) throws SQLException {
        boolean raised = allowance.raise(error);
        if (raised && writer.deadline().isCancelled()) {
            throw new SQLiteException("interrupted", SQLiteErrorCode.SQLITE_INTERRUPT);
        }
        return raised;
    }

    void beforeRerun(StatementAllowance allowance) throws SQLException {
        writer.fileLimit().restoreForClient();
        if (allowance.replacesPatterns()) {
            writer.replacePatterns();
        }
    }

    /** Undoes a write. Returns false if the caller must replay the commit group instead. */
    boolean undoWrite() throws SQLException {
        transcript.noteRerun();
        if (hasSavepoint) {
            run("ROLLBACK TO ");
            run("RELEASE ");
        }
        return hasSavepoint;
    }

    private void run(String verb) throws SQLException {
        writer.run(verb + SAVEPOINT, List.of(), RowSink.DISCARD);
    }
}
