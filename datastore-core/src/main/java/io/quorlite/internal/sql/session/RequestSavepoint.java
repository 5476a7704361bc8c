package io.quorlite.internal.sql.session;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.internal.SqlText;
import java.util.List;

/** The savepoint that makes a request with several statements atomic inside a transaction. Not thread-safe. */
final class RequestSavepoint {
    private static final String NAME = "quorlite_whole";

    private final TransactionRunner session;
    private String name = NAME;
    private boolean balanced; // whether the request releases exactly the savepoints that it creates
    private long unbalancedRequests;

    RequestSavepoint(TransactionRunner session) {
        this.session = session;
    }

    /** Creates the savepoint before the request's statements run. */
    void begin(List<SqlText> texts) throws SqlFailure {
        balanced = Savepoints.areBalanced(texts);
        // If the request does not release exactly the savepoints that it creates, this savepoint is not released. It
        // then gets a unique name, so that a later request cannot roll back to it.
        name = balanced ? NAME : NAME + "_" + ++unbalancedRequests;
        run("SAVEPOINT ");
    }

    /**
     * Releases the savepoint, after rolling back to it unless {@code keep} is set. If that fails, the whole transaction
     * is rolled back so that the request stays atomic.
     */
    void end(boolean keep) throws SqlFailure {
        if (keep && !balanced) {
            // Do not release this savepoint: that would also remove the savepoints that the request has left open. And
            // if the request has released an earlier savepoint, this savepoint no longer exists.
            return;
        }
        try {
            if (!keep) {
                run("ROLLBACK TO ");
            }
            run("RELEASE ");
        } catch (SqlFailure failure) {
            session.abort();
            if (!balanced && failure.kind() == SqlFailure.Kind.STATEMENT) {
                return; // the request released this savepoint before it failed; the client gets the request's error
            }
            // Report a conflict instead of CANCELLED, which would tell the client that the transaction is still open.
            throw failure.kind() == SqlFailure.Kind.CANCELLED
                    ? SqlFailure.conflict(
                            "the request was cancelled before it completed, and the transaction was rolled back;"
                                    + " retry the transaction")
                    : failure;
        }
    }

    private void run(String command) throws SqlFailure {
        session.execute(command + name, List.of(List.of()));
    }
}
