package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC savepoint. JDBC names may repeat, so the SQL name is derived from a number that is unique within the
 * transaction.
 */
final class NamedSavepoint implements Savepoint {
    private final int number;
    private final long transaction;
    private final @Nullable String name;

    private NamedSavepoint(int number, long transaction, @Nullable String name) {
        this.number = number;
        this.transaction = transaction;
        this.name = name;
    }

    /**
     * Creates a savepoint in the connection's current transaction. In auto-commit mode, begins a transaction that the
     * savepoint's release commits.
     */
    static NamedSavepoint set(SessionConnection connection, @Nullable String name) throws SQLException {

        TransactionState transactionState = connection.transactionState();
        NamedSavepoint savepoint =
                new NamedSavepoint(transactionState.nextSavepoint(), transactionState.transaction(), name);
        savepoint.run(connection, "SAVEPOINT ");
        return savepoint;
    }

    static NamedSavepoint of(Savepoint savepoint) throws SQLException {
        if (savepoint instanceof NamedSavepoint own) {
            return own;
        }
        throw SqlExceptions.of(Condition.OTHER, "the savepoint was created by another JDBC driver");
    }

    void rollback(SessionConnection connection) throws SQLException {
        run(connection, "ROLLBACK TO ");
    }

    void release(SessionConnection connection) throws SQLException {
        run(connection, "RELEASE ");
    }

    private void run(SessionConnection connection, String command) throws SQLException {
        if (transaction != connection.transactionState().transaction()) {
            throw new SQLException("the savepoint is no longer valid: its transaction has ended", "3B001");
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute(command + GeneratedKeys.quoted("savepoint " + number));
        }
    }

    @Override
    public int getSavepointId() throws SQLException {
        if (name != null) {
            throw SqlExceptions.of(Condition.OTHER, "a named savepoint has no id; use getSavepointName()");
        }
        return number;
    }

    @Override
    public String getSavepointName() throws SQLException {
        if (name == null) {
            throw SqlExceptions.of(Condition.OTHER, "an unnamed savepoint has no name; use getSavepointId()");
        }
        return name;
    }
}
