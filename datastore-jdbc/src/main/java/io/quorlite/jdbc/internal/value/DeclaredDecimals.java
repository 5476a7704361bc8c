package io.quorlite.jdbc.internal.value;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.sql.SQLDataException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The precision and scale of a column's declared type, which SQLite ignores and the Hibernate dialect applies. */
public final class DeclaredDecimals {
    private static final Pattern TYPE =
            Pattern.compile("(?i)(?:dec|decimal|numeric|number)\\s*\\(\\s*(\\d{1,4})\\s*(?:,\\s*(\\d{1,3})\\s*)?\\)");

    /** The significant digits that every double keeps. */
    private static final MathContext DOUBLE_DIGITS = new MathContext(15);

    private DeclaredDecimals() {}

    /**
     * Rounds a double's value to a scale if that changes none of its first 15 significant digits, as for
     * 0.30000000000000004. Otherwise, or if the scale is 0, which a type without a scale has too, returns the value.
     */
    public static BigDecimal withoutNoise(BigDecimal real, int scale) {
        if (scale == 0 || real.scale() <= scale) {
            return real;
        }
        BigDecimal rounded = real.setScale(scale, RoundingMode.HALF_UP);
        return rounded.round(DOUBLE_DIGITS).compareTo(real.round(DOUBLE_DIGITS)) == 0 ? rounded : real;
    }

    /** Returns whether a type has a precision, as {@code DECIMAL(10, 2)} does. */
    public static boolean hasScale(String declaredType) {
        return TYPE.matcher(declaredType).matches();
    }

    /**
     * Rounds a value half up to the scale of a type. Returns the value itself if the type has no scale.
     *
     * @throws SQLDataException if the value has more digits than the type's precision
     */
    public static BigDecimal round(BigDecimal value, String declaredType) throws SQLDataException {
        Matcher type = TYPE.matcher(declaredType);
        if (!type.matches()) {
            return value;
        }
        int scale = type.group(2) == null ? 0 : Integer.parseInt(type.group(2));
        BigDecimal rounded = value.setScale(scale, RoundingMode.HALF_UP);
        if (rounded.precision() > Integer.parseInt(type.group(1))) {
            throw new SQLDataException(
                    "the value " + value + " is too large for a column of the type " + declaredType
                            + "; give the column a higher precision",
                    "22003");
        }
        return rounded;
    }
}
