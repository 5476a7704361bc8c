package io.quorlite.jdbc.internal.value;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.DecimalText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Conversions of SQLite values to Java's numbers. Unlike SQLite's own conversions, they fail if a value is not a number
 * or does not fit. SQL NULL becomes zero, as JDBC specifies for the primitive getters.
 */
final class Numbers {
    /** The limit on the digits of an integer, which keeps text such as {@code 1e999999999} from filling the heap. */
    private static final int INTEGER_DIGITS_MAX = 100_000;

    private Numbers() {}

    /** Returns an integer between {@code min} and {@code max}, inclusive. A fraction is cut off, as in a cast. */
    static long integer(@Nullable Object value, long min, long max, String type) throws SQLException {
        if (value == null) {
            return 0;
        }
        if (value instanceof Long number && number >= min && number <= max) {
            return number;
        }
        BigInteger whole = bigInteger(value);
        if (whole.bitLength() >= Long.SIZE || whole.longValue() < min || whole.longValue() > max) {
            throw outOfRange(value, type);
        }
        return whole.longValue();
    }

    static BigInteger bigInteger(Object value) throws SQLException {
        BigDecimal number = decimal(value);
        long digits = (long) number.precision() - number.scale();
        if (digits > INTEGER_DIGITS_MAX) {
            throw outOfRange(value, "an integer");
        }
        return digits <= 0 ? BigInteger.ZERO : number.toBigInteger();
    }

    static double real(@Nullable Object value) throws SQLException {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        if ("Inf".equals(value) || "-Inf".equals(value)) { // a TEXT column stores an infinite double so
            return "Inf".equals(value) ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        }
        double real = value == null ? 0 : decimal(value).doubleValue();
        if (Double.isInfinite(real)) {
            throw outOfRange(value, "a double");
        }
        return real;
    }

    static float single(@Nullable Object value) throws SQLException {
        double real = real(value);
        if (Double.isFinite(real) && Float.isInfinite((float) real)) {
            throw outOfRange(value, "a float");
        }
        return (float) real;
    }

    static BigDecimal decimal(Object value) throws SQLException {
        if (value instanceof Long number) {
            return BigDecimal.valueOf(number);
        }
        if (value instanceof Double real) {
            if (real.isInfinite()) {
                throw outOfRange(value, "a decimal");
            }
            return DecimalText.valueOf(real);
        }
        try {
            return new BigDecimal(String.valueOf(Storage.toText(value)).strip());
        } catch (NumberFormatException e) {
            throw SqlExceptions.conversion(value, "a number", "");
        }
    }

    static boolean truth(@Nullable Object value) throws SQLException {
        if (value == null || value instanceof Number) {
            return real(value) != 0;
        }
        return switch (String.valueOf(Storage.toText(value)).strip().toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on" -> true;
            case "false", "f", "no", "n", "off" -> false;
            default -> decimal(value).signum() != 0;
        };
    }

    private static SQLException outOfRange(@Nullable Object value, String type) {
        return SqlExceptions.of(
                Condition.OUT_OF_RANGE,
                "cannot convert " + SqlExceptions.shown(value) + " to " + type
                        + ", because the value is out of range; read it with a wider type");
    }
}
