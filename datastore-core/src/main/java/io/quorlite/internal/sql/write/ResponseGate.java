package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.jdbc.session.Request;
import java.util.List;

/**
 * Holds back a response until the data on which it is based is known to be committed and current. An application may
 * act on a response without committing: it may take a duplicate key to mean "already done".
 *
 * <p>Inside a transaction, the gate applies to rows, to a statement's error, and to an update count of zero. Only the
 * first transaction of a commit group may receive such a response, because that transaction sees no uncommitted changes
 * of others. Other update counts and generated keys are provisional until the commit, so that transactions that only
 * write can share a group. Thread-safe.
 */
final class ResponseGate {
    private final WriteScheduler scheduler;

    ResponseGate(WriteScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Returns whether a statement's result informs the client about the data, and not only about the client's own
     * write.
     */
    static boolean revealsData(StatementTraits traits, SqlResult result) {
        return result.rows() != null || traits.countsChanges() && result.changes() == 0;
    }

    /**
     * Returns an executor for a transaction that follows uncommitted ones in its commit group. If a response could
     * reveal uncommitted data (rows, a statement's error, or an update count of zero), the executor throws
     * {@link SqlFailure#newGroup} instead. The transcript does not record that failure.
     */
    static StatementExecutor afterUncommitted(StatementExecutor executor) {
        return new StatementExecutor() {
            @Override
            public StatementTraits traits(String sql) throws SqlFailure {
                try {
                    return executor.traits(sql);
                } catch (SqlFailure failure) {
                    throw withheld(failure);
                }
            }

            @Override
            public boolean admit(StatementTraits traits, Request.Dates client, boolean finalized) throws SqlFailure {
                try {
                    return executor.admit(traits, client, finalized);
                } catch (SqlFailure failure) { // the record that rejects the statement may be uncommitted
                    throw failure.kind() == SqlFailure.Kind.REFUSED ? SqlFailure.newGroup() : failure;
                }
            }

            @Override
            public SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long timeMillis, int ordinal)
                    throws SqlFailure {
                if (traits.role() == StatementTraits.Role.QUERY) {
                    throw SqlFailure.newGroup();
                }
                SqlResult result;
                try {
                    result = executor.execute(traits, parameters, timeMillis, ordinal);
                } catch (SqlFailure failure) {
                    throw withheld(failure);
                }
                if (revealsData(traits, result)) {
                    throw SqlFailure.newGroup();
                }
                return result;
            }
        };
    }

    /**
     * Replaces a statement's error, which may result from other transactions' uncommitted changes, with a failure that
     * makes the call run again in a new commit group. Returns other failures unchanged.
     */
    static SqlFailure withheld(SqlFailure failure) {
        return failure.kind() == SqlFailure.Kind.STATEMENT ? SqlFailure.newGroup() : failure;
    }

    /**
     * Checks that a transaction has not read stale data on a deposed leader. Waits for a read index, unless a quorum
     * has already confirmed the leadership since the transaction began. Rolls the transaction back if the check fails.
     *
     * @throws SqlFailure a conflict, if another leader has changed the database
     */
    void requireLatestState(ScheduledTransaction scheduled) throws SqlFailure {
        if (!scheduler.locked(scheduled::needsConfirmation)) {
            return;
        }
        try {
            scheduled.settings.barrier().await();
            if (!scheduler.confirm(scheduled)) {
                throw SqlFailure.leaderChanged();
            }
        } catch (SqlFailure failure) {
            SqlFailure reported = cancellationToConflict(failure);
            scheduler.abandon(scheduled, reported);
            throw reported;
        }
    }

    /**
     * Waits until an ended transaction is committed, or until everything that it has read is known to be committed and
     * current. If the transaction changed nothing, an unknown outcome is reported as a conflict, because a retry is
     * safe.
     */
    void awaitEnd(ScheduledTransaction scheduled) throws SqlFailure {
        try {
            scheduler.awaitOutcome(scheduled);
        } catch (SqlFailure failure) {
            throw scheduled.hasChanges() || failure.kind() != SqlFailure.Kind.OUTCOME_UNKNOWN
                    ? failure
                    : SqlFailure.conflict(
                            "replication was not confirmed, so the transaction may have read uncommitted data; it"
                                    + " changed nothing and is safe to retry");
        }
        requireLatestState(scheduled);
    }

    /**
     * Converts a cancellation to a conflict, for a call that has rolled its transaction back. CANCELLED would tell the
     * client that the transaction is still open.
     */
    static SqlFailure cancellationToConflict(SqlFailure failure) {
        return failure.kind() == SqlFailure.Kind.CANCELLED
                ? SqlFailure.conflict(
                        "the call was cancelled, and the transaction was rolled back; retry the transaction")
                : failure;
    }
}
