package io.quorlite.jdbc.remote;

import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.SqlText;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.util.List;

/** Conservative analysis of what a request may have done, for use when its response is lost. Stateless. */
final class RequestEffects {
    private RequestEffects() {}

    /** Returns whether the request may write, judging by its keywords. There are no false negatives. */
    static boolean mayChange(Request request) {
        return !SqlText.split(request.sql()).stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether a response to this request proves that the host has applied all previously acknowledged writes.
     *
     * @param transaction the transaction of which this is the first request
     */
    static boolean provesUpToDate(Request request, Transaction transaction) {
        List<SqlText> texts = SqlText.split(request.sql());
        return transaction.reads() != ReadLevel.STALE
                && !transaction.immediate()
                && !texts.isEmpty()
                && texts.stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether the request may commit changes without a later commit call. There are no false negatives.
     *
     * @param begun whether the open transaction is known to have started with {@code BEGIN}; one that started with a
     *     savepoint commits when that savepoint is released
     */
    static boolean mayCommit(Request request, boolean inTransaction, boolean begun) {
        List<SqlText> texts = SqlText.split(request.sql());
        boolean open = inTransaction;
        boolean outlivesSavepoints = begun;
        for (int round = 0;
                round < Math.min(2, request.parameters().size());
                round++) { // a second parameter set starts in the state that the first leaves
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
}
