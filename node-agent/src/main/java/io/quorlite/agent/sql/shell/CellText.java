package io.quorlite.agent.sql.shell;

import java.math.BigDecimal;
import java.util.HexFormat;

/** Formats cell values as text. Does no I/O. */
final class CellText {
    private static final double PLAIN_MIN = 1e-5;
    private static final double PLAIN_MAX = 1e15;

    private CellText() {}

    /** Formats a non-null value. Strings are unchanged, and blobs become SQL hex literals. */
    static String of(Object value) {
        if (value instanceof byte[] blob) {
            return "x'" + HexFormat.of().formatHex(blob) + "'";
        }
        return value instanceof Double || value instanceof Float
                ? number(((Number) value).doubleValue())
                : String.valueOf(value);
    }

    /** Formats a double in the shortest form that SQLite parses back to the same value. */
    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "9e999" : "-9e999";
        }
        double size = Math.abs(value);
        String text = Double.toString(value);
        return size != 0 && (size < PLAIN_MIN || size >= PLAIN_MAX) ? text : new BigDecimal(text).toPlainString();
    }

    /**
     * Makes text safe for a terminal by escaping control characters, line separators and bidirectional overrides.
     *
     * @param lines whether to keep newlines and tabs
     */
    static String visible(String text, boolean lines) {
        int i = 0;
        while (i < text.length() && isPlain(text.charAt(i))) {
            i++;
        }
        if (i == text.length()) {
            return text;
        }
        StringBuilder shown = new StringBuilder(text.length() + 16).append(text, 0, i);
        for (; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isPlain(c) || (lines && (c == '\n' || c == '\t'))) {
                shown.append(c);
            } else {
                shown.append(
                        switch (c) {
                            case '\n' -> "\\n";
                            case '\r' -> "\\r";
                            case '\t' -> "\\t";
                            default ->
                                c < 0x100 ? String.format("\\x%02x", (int) c) : String.format("\\u%04x", (int) c);
                        });
            }
        }
        return shown.toString();
    }

    static boolean isPlain(char c) {
        if (c < 0x20 || c == 0x7f) {
            return false;
        }
        return c < 0x80 || !isCommand(c);
    }

    private static boolean isCommand(char c) {
        return c < 0xa0
                || c == '\u061c'
                || (c >= '\u200e' && c <= '\u200f')
                || (c >= '\u2028' && c <= '\u202e')
                || (c >= '\u2066' && c <= '\u2069');
    }
}
