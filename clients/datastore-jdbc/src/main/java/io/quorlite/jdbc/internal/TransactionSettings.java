package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.DriverPragma;
import java.sql.SQLException;

/**
 * The settings with which a connection's transactions begin, as JDBC's setters and the {@link DriverPragma}s change
 * them. Not thread-safe.
 */
final class TransactionSettings {
    private final Session session;
    private Transaction next;

    /**
     * Whether {@code PRAGMA query_only} is on. Kept apart from {@link #next}, so that the pragma cannot undo
     * {@code setReadOnly(true)}.
     */
    private boolean queryOnly;

    /** Whether foreign keys are turned on again when the open transaction ends. */
    private boolean foreignKeysPending;

    TransactionSettings(Session session, Transaction next) {
        this.session = session;
        this.next = next;
    }

    /** Returns the settings of the next transaction, without the effect of {@code PRAGMA query_only}. */
    Transaction next() {
        return next;
    }

    void next(Transaction transaction) throws SQLException {
        if (!transaction.equals(next) && session.inTransaction()) {
            throw new SQLException(
                    "cannot change transaction settings while a transaction is open; commit or roll back first",
                    "25001");
        }
        next = transaction;
    }

    Result execute(DriverPragma pragma, boolean autoCommit) throws SessionException {
        Boolean wanted = pragma.wanted();
        return switch (pragma.setting()) {
            case FOREIGN_KEYS -> {
                if (wanted != null) {
                    setForeignKeys(wanted, autoCommit);
                }
                yield pragma.foreignKeysResult(session, effective());
            }
            case QUERY_ONLY -> {
                if (wanted != null && wanted != queryOnly) {
                    // Reject a change of query_only inside a transaction. Plain SQLite applies it at once, so ignoring
                    // it would let unwanted writes through.
                    if (session.inTransaction()) {
                        throw new SessionException(
                                Condition.REFUSED,
                                "cannot change PRAGMA query_only while a transaction is open; commit or roll back first");
                    }
                    queryOnly = wanted;
                }
                yield pragma.result(queryOnly);
            }
        };
    }

    /**
     * Applies {@code PRAGMA foreign_keys}. As in SQLite, the pragma cannot change an open transaction. With auto-commit
     * off, the application does not see where a transaction begins, so an ON inside a transaction takes effect when
     * that transaction ends; otherwise an earlier OFF would stay in force unnoticed.
     */
    private void setForeignKeys(boolean on, boolean autoCommit) {
        if (!session.inTransaction()) {
            next = next.foreignKeys(on).guardDrops(next.guardDrops() && !on);
            foreignKeysPending = false;
        } else if (!autoCommit) {
            foreignKeysPending = on;
        }
    }

    /** Returns the settings of the open or next transaction, including the effects of pragmas. */
    Transaction effective() {
        if (foreignKeysPending && !session.inTransaction()) {
            next = next.foreignKeys(true);
            foreignKeysPending = false;
        }
        return queryOnly ? next.readOnly(true) : next;
    }
}
