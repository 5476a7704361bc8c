package io.quorlite.jdbc.internal.value;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.SQLDataException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The precision and scale of a column's declared type, which SQLite ignores and the Hibernate dialect applies. */
public final class DeclaredDecimals {
    private static final Pattern TYPE =
            Pattern.compile("(?i)(?:dec|decimal|numeric|number)\\s*\\(\\s*(\\d{1,4})\\s*(?:,\\s*(\\d{1,3})\\s*)?\\)");

    private DeclaredDecimals() {}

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
