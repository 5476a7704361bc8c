package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.internal.DecimalText;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A notation for numbers. Thousands may be grouped by the other mark, by spaces or by apostrophes. The JDK's
 * {@code DecimalFormat} does not check where groups begin, so it would read "1,50" as 150.
 */
enum DecimalMark {
    POINT('.', "[1-9]\\d?(?:,\\d\\d){1,9},\\d{3}|", ','), // also the Indian grouping, as in 12,34,567
    COMMA(',', "", '.');

    /** The length limit of a number, which keeps parsing cheap. It exceeds the digits of the largest double. */
    private static final int CHARS_MAX = 1_100;

    private final char symbol;
    private final Pattern pattern;

    DecimalMark(char symbol, String otherGrouping, char groupMark) {
        this.symbol = symbol;
        String grouped = otherGrouping + "[1-9]\\d{0,2}(?<by>[" + groupMark + "\\h'’])\\d{3}(?:\\k<by>\\d{3}){0,20}";
        this.pattern = Pattern.compile("[\\h\\s]*+(?<sign>[-+−]?)(?=[" + symbol + "]?\\d)(?<whole>\\d*+|" + grouped
                + ")(?:[" + symbol + "](?<fraction>\\d*+))?(?<exponent>[eE][-+]?\\d++)?[\\h\\s]*+");
    }

    char symbol() {
        return symbol;
    }

    /** Returns the cell's number in SQL's notation, or null if the cell is no number in this notation. */
    @Nullable String read(String cell) {
        Matcher number = pattern.matcher(cell);
        if (!number.matches()) {
            return null;
        }
        StringBuilder plain = new StringBuilder(number.group("sign").matches("[-−]") ? "-" : "");
        number.group("whole").chars().filter(Character::isDigit).forEach(plain::appendCodePoint);
        String fraction = number.group("fraction");
        String exponent = number.group("exponent");
        return plain + (fraction == null ? "" : "." + fraction) + (exponent == null ? "" : exponent);
    }

    /**
     * Returns the {@code Long} or {@code Double} that keeps all digits of a number, or null if there is none.
     *
     * @param number a result of {@link #read}
     * @param real whether the column stores whole numbers as doubles too
     */
    static @Nullable Number stored(String number, boolean real) {
        double nearest = Double.parseDouble(number);
        if (Double.isInfinite(nearest)) {
            return CellText.of(nearest).equals(number)
                    ? Double.valueOf(nearest)
                    : null; // as --mode csv prints infinity
        }
        if (number.length() > CHARS_MAX) {
            return null;
        }
        if (nearest == 0) {
            return number.matches("-?[0.]+([eE].*)?") ? Long.valueOf(0) : null;
        }
        BigDecimal written = new BigDecimal(number).stripTrailingZeros();
        if (!real && written.scale() <= 0 && written.toBigInteger().bitLength() < Long.SIZE) {
            return written.longValue();
        }
        if (!real) {
            boolean exact = DecimalText.valueOf(nearest).compareTo(written) == 0;
            return exact || CellText.of(nearest).equals(number) ? Double.valueOf(nearest) : null;
        }
        // Programs print a double rounded to some number of digits, so the last digit need not be exact.
        BigDecimal error = new BigDecimal(nearest).subtract(written).abs();
        boolean integer = number.matches("-?\\d+");
        return error.compareTo(integer ? BigDecimal.ONE : written.ulp()) < 0 ? Double.valueOf(nearest) : null;
    }
}
