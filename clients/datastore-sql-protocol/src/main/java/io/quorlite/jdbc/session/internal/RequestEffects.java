package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.util.List;

/**
 * Conservative analysis of what an SQL request may have done on the server, for use when the request fails or its
 * response is lost. Stateless.
 */
public final class RequestEffects {
    /** The words in the error of every call that may have crashed or hung a member, even if its outcome is unknown. */
    public static final String SUSPICION =
            "the statement may have crashed or hung the member that ran it, so check that member's log before you retry";

    private RequestEffects() {}

    /**
     * Returns whether running the request could crash or hang a member. That holds for all SQL except the start and the
     * rollback of a transaction, because even a plain statement can reach an extension through a trigger or a view.
     */
    public static boolean mayHarmMember(Request request) {
        return !ChangePoll.is(request)
                && !request.sql().equals(ImportStatements.APPEND)
                && !SqlText.split(request.sql()).stream()
                        .allMatch(text -> text.verb().equals("BEGIN") || text.rollsBack());
    }

    /**
     * Returns whether the request's SQL may write, judging by its keywords. Never returns false for a request that
     * writes.
     */
    public static boolean mayChange(Request request) {
        return !SqlText.split(request.sql()).stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether a response to this request proves that the serving member has applied all previously acknowledged
     * writes. Only a read-only request gives that proof, and only if its transaction neither allows stale reads nor
     * begins with {@code BEGIN IMMEDIATE}.
     *
     * @param transaction the settings of the transaction that this request starts
     */
    public static boolean provesUpToDate(Request request, Transaction transaction) {
        List<SqlText> texts = SqlText.split(request.sql());
        return transaction.reads() != ReadLevel.STALE
                && !transaction.immediate()
                && !texts.isEmpty()
                && texts.stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether executing the request may commit changes by itself, for example in auto-commit mode or with a
     * {@code COMMIT} statement. Never returns false for a request that commits.
     *
     * @param begun whether the open transaction is known to have started with {@code BEGIN}; a transaction that started
     *     with a savepoint commits when that savepoint is released
     */
    public static boolean mayCommit(Request request, boolean inTransaction, boolean begun) {
        List<SqlText> texts = SqlText.split(request.sql());
        boolean open = inTransaction;
        boolean outlivesSavepoints = begun;
        // Check a batch twice: its second execution starts in the transaction state that the first leaves.
        for (int pass = 0; pass < Math.min(2, request.parameters().size()); pass++) {
            for (SqlText text : texts) {
                switch (text.verb()) {
                    case "BEGIN" -> {
                        outlivesSavepoints |= !open;
                        open = true;
                    }
                    case "COMMIT", "END" -> {
                        return true;
                    }
                    case "RELEASE" -> {
                        if (!open || !outlivesSavepoints) {
                            return true;
                        }
                    }
                    case "ROLLBACK" -> open &= !text.rollsBack();
                    default -> {
                        if (!open && !request.transaction().readOnly() && !text.onlyReads()) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    /** Returns whether the request may have committed changes even if one of its statements was rolled back. */
    public static boolean mayCommitInParts(Request request, boolean inTransaction) {
        return SqlText.split(request.sql()).size() > 1 && mayCommit(request, inTransaction, false);
    }

    /**
     * Returns the error to report for an SQL string that failed after it may have committed changes. An error that
     * claims that nothing was committed becomes {@link Condition#OUTCOME_UNKNOWN}, because a retry would repeat those
     * changes.
     */
    public static SessionException afterPartialCommit(SessionException failure) {
        return failure.is(Condition.CONFLICT)
                        || failure.is(Condition.UNREACHABLE)
                        || failure.is(Condition.SUSPECT_STATEMENT)
                ? new SessionException(
                        Condition.OUTCOME_UNKNOWN,
                        "earlier statements of the SQL string may be committed, so check the data before you run it again."
                                + " A later statement failed: " + failure.getMessage())
                : failure;
    }
}
