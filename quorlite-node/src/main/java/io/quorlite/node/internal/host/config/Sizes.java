package io.quorlite.node.internal.host.config;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats sizes such as {@code 8GiB}, {@code 8Gi}, {@code 8G}, {@code 1.5 GiB} and {@code 1048576}. A bare
 * letter is a power of 1024, as for {@code ls}, systemd and the JVM. {@code 8GB} is rejected as ambiguous.
 */
public final class Sizes {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,6})?)\\s*(?:([KMGT])(I?B?)|B|BYTES?)?");

    private Sizes() {}

    public static long parse(String option, String text) {
        Matcher matcher = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw new AgentException(
                    ErrorKind.USAGE, option + ": '" + text + "' is not a size such as 8GiB, 512MiB or 1048576");
        }
        String letter = matcher.group(2) == null ? "" : matcher.group(2);
        if ("B".equals(matcher.group(3))) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    option + ": '" + text + "' is ambiguous (powers of 1000 or of 1024); use " + matcher.group(1)
                            + letter + "iB for powers of 1024, or a number of bytes");
        }
        int shift = 10 * "KMGT".indexOf(letter) + (letter.isEmpty() ? 0 : 10);
        BigDecimal bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(1L << shift));
        if (bytes.compareTo(BigDecimal.ONE) < 0 || bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new AgentException(ErrorKind.USAGE, option + ": '" + text + "' is out of range");
        }
        return bytes.longValue();
    }

    /** Formats a size in decimal units, such as {@code 1.2 GB}, {@code 412 MB} or {@code 16 kB}. */
    public static String format(long bytes) {
        String[] units = {"B", "kB", "MB", "GB", "TB"};
        double size = bytes;
        int unit = 0;
        while (size >= 1000 && unit < units.length - 1) {
            size /= 1000;
            unit++;
        }
        boolean fraction = unit >= 2 && size < 100;
        return String.format(Locale.ROOT, fraction ? "%.1f %s" : "%.0f %s", size, units[unit]);
    }
}
