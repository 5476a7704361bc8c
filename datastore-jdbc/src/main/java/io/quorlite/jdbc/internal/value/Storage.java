package io.quorlite.jdbc.internal.value;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Conversions between SQLite's storage classes, matching {@code sqlite3_column_int64()} and related functions. Text
 * converts to the number given by its numeric prefix, and a blob is treated as text.
 */
public final class Storage {
    private Storage() {}

    public static long toLong(@Nullable Object value) {
        if (value instanceof Long number) {
            return number;
        }
        if (value instanceof Double real) {
            return real.longValue(); // saturates on overflow, as SQLite does
        }
        String text = toText(value);
        return text == null ? 0 : integerAtStart(text);
    }

    public static double toDouble(@Nullable Object value) {
        if (value instanceof Double real) {
            return real;
        }
        if (value instanceof Long number) {
            return number;
        }
        String text = toText(value);
        return text == null ? 0 : realAtStart(text);
    }

    public static @Nullable String toText(@Nullable Object value) {
        if (value instanceof Double real) {
            return RealText.of(real);
        }
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        return value == null ? null : value.toString();
    }

    public static byte @Nullable [] toBytes(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return bytes.clone();
        }
        String text = toText(value);
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Converts a Java value to one of SQLite's storage classes. Dates need a {@link DateStorage} instead. */
    public static @Nullable Object of(@Nullable Object value) throws SQLException {
        if (value == null || value instanceof String || value instanceof Long || value instanceof Double) {
            return value;
        }
        if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        if (value instanceof Boolean truth) {
            return truth ? 1L : 0L;
        }
        if (value instanceof Float real) {
            return real.doubleValue();
        }
        if (value instanceof byte[] bytes) {
            return bytes.clone();
        }

        if (value instanceof Blob blob) {
            return blob.getBytes(1, Math.toIntExact(blob.length()));
        }
        if (value instanceof Clob clob) {
            return clob.getSubString(1, Math.toIntExact(clob.length()));
        }
        if (value instanceof InputStream stream) {
            return read(stream, Long.MAX_VALUE);
        }
        return value instanceof Reader reader ? read(reader, Long.MAX_VALUE) : value.toString();
    }

    /** Reads up to {@code length} bytes from a stream. Returns null for a null stream. */
    public static byte @Nullable [] read(@Nullable InputStream stream, long length) throws SQLException {
        try {
            return stream == null ? null : stream.readNBytes(Positions.length(length, Integer.MAX_VALUE));
        } catch (IOException e) {
            throw new SQLException("cannot read the InputStream of a parameter: " + e.getMessage(), "22000", e);
        }
    }

    /** Reads up to {@code length} characters from a reader. Returns null for a null reader. */
    public static @Nullable String read(@Nullable Reader reader, long length) throws SQLException {
        if (reader == null) {
            return null;
        }
        StringWriter text = new StringWriter();
        char[] part = new char[8192];
        try {
            for (long left = Positions.length(length, Integer.MAX_VALUE); left > 0; ) {
                int read = reader.read(part, 0, (int) Math.min(left, part.length));
                if (read < 0) {
                    break;
                }
                text.write(part, 0, read);
                left -= read;
            }
        } catch (IOException e) {
            throw new SQLException("cannot read the Reader of a parameter: " + e.getMessage(), "22000", e);
        }
        return text.toString();
    }

    private static long integerAtStart(String text) {
        int start = blanks(text);
        int digits = sign(text, start);
        int end = digits(text, digits);
        if (end == digits) {
            return 0;
        }
        try {
            return Long.parseLong(text, start, end, 10);
        } catch (NumberFormatException tooLarge) {
            return text.charAt(start) == '-' ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }

    private static double realAtStart(String text) {
        int start = blanks(text);
        int whole = sign(text, start);
        int end = digits(text, whole);
        int count = end - whole;
        if (end < text.length() && text.charAt(end) == '.') {
            int afterDigits = digits(text, end + 1);
            count += afterDigits - end - 1;
            end = afterDigits;
        }
        if (count == 0) {
            return 0;
        }
        if (end < text.length() && (text.charAt(end) | ' ') == 'e') {
            int exponent = sign(text, end + 1);
            int afterDigits = digits(text, exponent);
            end = afterDigits > exponent ? afterDigits : end;
        }
        return Double.parseDouble(text.substring(start, end));
    }

    private static int blanks(String text) {
        int at = 0;
        while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) >= '\t' && text.charAt(at) <= '\r')) {
            at++;
        }
        return at;
    }

    private static int sign(String text, int at) {
        return at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+') ? at + 1 : at;
    }

    private static int digits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }
}
