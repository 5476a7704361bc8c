package io.quorlite.internal.sql.function;

import io.quorlite.internal.sql.common.SqlFailure;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** An SQL function implemented in Java. SQLite calls it on the thread that runs the statement. */
public final class SqlFunction extends Function {
    /** The implementation of a function. */
    @FunctionalInterface
    public interface Body {
        /**
         * Computes the function's result.
         *
         * @return null, or a {@link Long}, {@link Double}, {@link String} or {@code byte[]}
         */
        @Nullable Object evaluate(SqlFunction call) throws SQLException, SqlFailure;
    }

    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int BLOB = 4;

    private final Body body;

    public SqlFunction(Body body) {
        this.body = body;
    }

    @Override
    protected void xFunc() throws SQLException {
        Object value;
        try {
            value = body.evaluate(this);
        } catch (SqlFailure refused) {
            error(refused.getMessage());
            return;
        }
        if (value == null) {
            result();
        } else if (value instanceof Long number) {
            result(number.longValue());
        } else if (value instanceof Double number) {
            result(number.doubleValue());
        } else if (value instanceof byte[] blob) {
            result(blob);
        } else {
            result((String) value);
        }
    }

    boolean isNull(int argument) throws SQLException {
        return value_type(argument) == Codes.SQLITE_NULL;
    }

    /** Returns the argument as SQLite converts it to text; null for NULL. */
    @Nullable String text(int argument) throws SQLException {
        return value_type(argument) == Codes.SQLITE_NULL ? null : Objects.requireNonNullElse(value_text(argument), "");
    }

    /** Returns the argument as SQLite converts it to an integer. */
    long number(int argument) throws SQLException {
        return value_long(argument);
    }

    /** Returns all arguments, each as the Java type of its SQLite storage class. */
    @Nullable Object[] arguments() throws SQLException {
        @Nullable Object[] arguments = new Object[args()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = argument(i);
        }
        return arguments;
    }

    @Nullable Object argument(int i) throws SQLException {
        return switch (value_type(i)) {
            case INTEGER -> (Object) value_long(i);
            case REAL -> (Object) value_double(i);
            case TEXT -> value_text(i);
            case BLOB ->
                Objects.requireNonNullElse(value_blob(i), new byte[0]); // sqlite-jdbc returns null for an empty BLOB
            default -> null;
        };
    }
}
