package io.quorlite.jdbc.session.internal;

import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.Nullable;

/**
 * A decimal parameter. SQLite has no decimal type, so the database binds the parameter as text for a TEXT column, and
 * as a number everywhere else.
 *
 * @param text the result of {@link BigDecimal#toString()}
 */
public record DecimalText(String text) {
    /** The length above which a decimal is not parsed, because parsing takes quadratic time. */
    private static final int LENGTH_MAX = 1_000;

    private static final int DIGITS_ALWAYS_EXACT = 15;
    private static final double LONG_LIMIT = 0x1p63;

    /**
     * Returns the {@link Long} or {@link Double} that is read back as this value, or null if there is none. As for an
     * SQL literal, a decimal point selects a double, so that a division keeps its fraction.
     */
    public @Nullable Object toNumber() {
        if (text.length() > LENGTH_MAX) {
            return null;
        }
        try {
            BigDecimal value = new BigDecimal(text);
            double real = value.doubleValue();
            boolean exact = Double.isFinite(real) && valueOf(real).compareTo(value) == 0;
            if (exact && (value.scale() > 0 || Math.abs(real) >= LONG_LIMIT)) {
                return real;
            }
            return value.longValueExact();
        } catch (NumberFormatException | ArithmeticException inexact) {
            return null;
        }
    }

    /**
     * Returns the decimal that a finite double stands for: the shortest one that rounds to the double. A whole number
     * keeps all its digits, because a NUMERIC column stores it as an integer.
     */
    public static BigDecimal valueOf(double real) {
        if (real == Math.rint(real) && Math.abs(real) < LONG_LIMIT) {
            return BigDecimal.valueOf((long) real);
        }
        BigDecimal printed = BigDecimal.valueOf(real);
        // Before JDK 19, Double.toString sometimes prints more digits than necessary.
        for (int digits = DIGITS_ALWAYS_EXACT; digits < printed.precision(); digits++) {
            BigDecimal rounded = printed.round(new MathContext(digits));
            if (rounded.doubleValue() == real) {
                return rounded.stripTrailingZeros();
            }
        }
        return printed.stripTrailingZeros();
    }
}
