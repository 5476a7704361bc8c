package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.jdbc.session.internal.SqlText;
import java.util.List;

/**
 * Conservative analysis of what an SQL request may have done on the server, for use when its response is lost.
 * Stateless.
 */
final class RequestEffects {
    private RequestEffects() {}

    /**
     * Returns whether the request's SQL may write, judging by its keywords. Never returns false for a request that
     * writes.
     */
    static boolean mayChange(Request request) {
        return !SqlText.split(request.sql()).stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether a response to this request proves that the serving member has applied all previously acknowledged
     * writes. Only a read-only request gives that proof, and only if its transaction neither allows stale reads nor
     * begins with {@code BEGIN IMMEDIATE}.
     *
     * @param transaction the settings of the transaction that this request starts
     */
    static boolean provesUpToDate(Request request, Transaction transaction) {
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
    static boolean mayCommit(Request request, boolean inTransaction, boolean begun) {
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
    static boolean mayCommitInParts(Request request, boolean inTransaction) {
        return SqlText.split(request.sql()).size() > 1 && mayCommit(request, inTransaction, false);
    }
}
