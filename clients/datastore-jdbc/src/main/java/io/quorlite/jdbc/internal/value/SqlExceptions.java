package io.quorlite.jdbc.internal.value;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link SessionException} to the {@code SQLException} subclass and SQLState that Spring, Hibernate, jOOQ
 * and connection pools rely on.
 */
public final class SqlExceptions {
    private SqlExceptions() {}

    public static SQLException of(SessionException failure) {
        String message = failure.getMessage();
        String state = failure.sqlState();
        int code = failure.code();
        if (failure.is(Condition.CONFLICT)) {
            return new SQLTransactionRollbackException(message, state, code, failure);
        }
        if (failure.is(Condition.CANCELLED)) {
            return new SQLTimeoutException(message, state, code, failure);
        }
        if (failure.is(Condition.UNREACHABLE)) {
            return new SQLTransientConnectionException(message, state, code, failure);
        }
        return switch (state.length() < 2 ? "" : state.substring(0, 2)) {
            case "08" -> new SQLNonTransientConnectionException(message, state, code, failure);
            case "0A" -> new SQLFeatureNotSupportedException(message, state, code, failure);
            case "22" -> new SQLDataException(message, state, code, failure);
            case "23" -> new SQLIntegrityConstraintViolationException(message, state, code, failure);
            case "42" -> new SQLSyntaxErrorException(message, state, code, failure);
            default -> new SQLException(message, state, code, failure);
        };
    }

    public static SQLException of(Condition condition, String message) {
        return of(new SessionException(condition, message));
    }

    /**
     * Returns the exception for a stored value that cannot be converted to {@code type}.
     *
     * @param reason the end of the message; may be empty
     */
    static SQLException conversion(@Nullable Object value, String type, String reason) {
        return of(Condition.DATATYPE, "cannot convert " + shown(value) + " to " + type + reason);
    }

    static String shown(@Nullable Object value) {
        String text = value instanceof byte[] blob ? new String(blob, StandardCharsets.UTF_8) : String.valueOf(value);
        return '"' + (text.length() > 40 ? text.substring(0, 40) + "…" : text) + '"';
    }

    /** Returns the exception for a JDBC feature that this driver does not support. */
    public static SQLException unsupported(String what) {
        return of(Condition.REFUSED, what);
    }
}
