package io.quorlite.jdbc.internal.value;

import io.quorlite.common.internal.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLDataException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Conversions of SQLite's values to text and bytes, matching {@code sqlite3_column_text()}, and of streams to values.
 */
public final class Storage {
    private Storage() {}

    /**
     * Returns a value as text.
     *
     * @throws SQLException if the value consists of bytes that are not valid UTF-8
     */
    public static @Nullable String toText(@Nullable Object value) throws SQLException {
        if (value instanceof Double real) {
            return RealText.of(real);
        }
        if (value instanceof byte[] bytes) {
            String text = Utf8.decode(bytes);
            if (text == null) {
                throw new SQLDataException(
                        "cannot convert " + SqlExceptions.shown(bytes) + " to text, because it is not valid UTF-8;"
                                + " use getBytes() or setBytes() for this value",
                        "22021");
            }
            return text;
        }
        return value == null ? null : value.toString();
    }

    public static byte @Nullable [] toBytes(@Nullable Object value) throws SQLException {
        if (value instanceof byte[] bytes) {
            return bytes.clone();
        }
        String text = toText(value);
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns a string unchanged if UTF-8 can represent it. An encoder would replace half of a surrogate pair with "?".
     */
    static @Nullable String wellFormed(@Nullable String text) throws SQLException {
        for (int i = 0; text != null && i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i++))) {
                throw new SQLDataException(
                        "cannot bind the string, because it has half of a surrogate pair at index " + (i - 1)
                                + "; cut text only between code points, or bind the data with setBytes()",
                        "22021");
            }
        }
        return text;
    }

    static byte[] read(Blob blob) throws SQLException {
        return blob.length() == 0 ? new byte[0] : blob.getBytes(1, Math.toIntExact(blob.length()));
    }

    static @Nullable String read(Clob clob) throws SQLException {
        return clob.length() == 0 ? "" : wellFormed(clob.getSubString(1, Math.toIntExact(clob.length())));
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
        return wellFormed(text.toString());
    }
}
