package io.quorlite.jdbc.internal.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Formats an SQLite REAL value as text, as SQLite 3.53 and later do, so that {@code getString()} matches {@code CAST(x
 * AS TEXT)}; Java's own formatting gives different digits. The text has 17 significant digits. It is shortened if those
 * digits end in a run of zeros or nines and the shorter number is the same double.
 */
final class RealText {
    private static final int DIGITS = 17;
    /**
     * The number of leading significant digits after which a run of zeros or nines allows the 17-digit text to be
     * shortened.
     */
    private static final int SHORT = 13;

    private RealText() {}

    static String of(double real) {
        if (real == 0) {
            return "0.0"; // also for -0.0
        }
        if (Double.isInfinite(real)) {
            return real > 0 ? "Inf" : "-Inf";
        }
        BigDecimal rounded = round(Math.abs(real));
        String digits = rounded.stripTrailingZeros().unscaledValue().toString();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return (real < 0 ? "-" : "")
                + (exponent < -4 || exponent >= DIGITS ? scientific(digits, exponent) : plain(digits, exponent));
    }

    private static BigDecimal round(double real) {
        long bits = Double.doubleToRawLongBits(real);
        int exponent = Math.max((int) (bits >>> 52), 1) - 1075; // real = significand * 2^exponent
        long significand = (bits & (1L << 52) - 1) | (real < Double.MIN_NORMAL ? 0 : 1L << 52);
        // Mirror SQLite's arithmetic: it picks a power of ten from the binary exponent so that the scaled value has 18
        // or 19 digits, and uses only the top 64 bits of that power. log10(2) is approximated by 78913 / 2^18, and
        // log2(10) by 108853 / 2^15.
        int scale = DIGITS - ((exponent + 63 - Long.numberOfLeadingZeros(significand)) * 78913 >> 18);
        int log = scale * 108853 >> 15;
        BigInteger power = scale < 0
                ? BigInteger.ONE.shiftLeft(63 - log).divide(BigInteger.TEN.pow(-scale))
                : BigInteger.TEN.pow(scale).shiftLeft(63 - log);
        BigInteger twice = BigInteger.valueOf(significand).multiply(power).shiftRight(62 - exponent - log);
        BigDecimal first = new BigDecimal(twice.add(BigInteger.ONE).shiftRight(1), scale);
        String digits = first.unscaledValue().toString();
        if (digits.startsWith("99", SHORT + 1)) {
            BigDecimal up = first.round(new MathContext(SHORT + 1, RoundingMode.HALF_UP));
            if (up.doubleValue() == real) {
                return up;
            }
        } else if (scale <= 0 || digits.startsWith("000", SHORT)) {
            BigDecimal down = first.round(new MathContext(SHORT, RoundingMode.DOWN));
            if (down.doubleValue() == real) {
                return down;
            }
        }
        return first.round(new MathContext(DIGITS, RoundingMode.HALF_UP));
    }

    private static String scientific(String digits, int exponent) {
        String fraction = digits.length() > 1 ? digits.substring(1) : "0";
        String power = Integer.toString(Math.abs(exponent));
        return digits.charAt(0) + "." + fraction + (exponent < 0 ? "e-" : "e+") + (power.length() < 2 ? "0" : "")
                + power;
    }

    private static String plain(String digits, int exponent) {
        if (exponent < 0) {
            return "0." + "0".repeat(-exponent - 1) + digits;
        }
        int whole = exponent + 1;
        return digits.length() <= whole
                ? digits + "0".repeat(whole - digits.length()) + ".0"
                : digits.substring(0, whole) + "." + digits.substring(whole);
    }
}
