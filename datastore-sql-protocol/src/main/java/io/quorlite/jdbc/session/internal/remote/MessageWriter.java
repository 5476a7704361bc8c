package io.quorlite.jdbc.session.internal.remote;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes the fields of a remote SQL protocol message into a growing byte array. Not thread-safe. */
final class MessageWriter {
    static final int NULL = 0;
    static final int INTEGER = 1;
    static final int REAL = 2;
    static final int TEXT = 3;
    static final int BLOB = 4;

    private static final int START_BYTES = 128;

    private final int bytesMax;
    private byte[] bytes = new byte[START_BYTES];
    private int length;

    /**
     * Creates an empty message.
     *
     * @param bytesMax the maximum size; a write beyond it throws a {@link TooLongException}
     */
    MessageWriter(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    private void ensureCapacity(int more) {
        if (more > bytesMax - length) {
            throw new TooLongException(bytesMax);
        }
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(bytesMax, Math.max(length + more, 2L * bytes.length)));
        }
    }

    MessageWriter octet(int value) {
        ensureCapacity(1);
        bytes[length++] = (byte) value;
        return this;
    }

    /** Overwrites the byte at offset {@code at}. */
    void replaceOctet(int at, int value) {
        bytes[at] = (byte) value;
    }

    MessageWriter fixed(long value) {
        ensureCapacity(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** Writes a varint. A negative value takes ten bytes. */
    MessageWriter number(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            octet((int) (rest | 0x80));
            rest >>>= 7;
        }
        return octet((int) rest);
    }

    MessageWriter raw(byte[] source, int from, int count) {
        ensureCapacity(count);
        System.arraycopy(source, from, bytes, length, count);
        length += count;
        return this;
    }

    MessageWriter blob(byte[] blob) {
        return number(blob.length).raw(blob, 0, blob.length);
    }

    MessageWriter text(String text) {
        if (text.length() > bytesMax - length) { // fail before encoding an oversized string
            throw new TooLongException(bytesMax);
        }
        return blob(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a nullable string. */
    MessageWriter optional(@Nullable String text) {
        return text == null ? octet(0) : octet(1).text(text);
    }

    /** Writes a value of one of SQLite's storage classes, with a type tag. */
    MessageWriter value(@Nullable Object value) {
        if (value == null) {
            return octet(NULL);
        }
        if (value instanceof Long integer) {
            return octet(INTEGER).number(integer << 1 ^ integer >> 63);
        }
        if (value instanceof Double real) {
            return octet(REAL).fixed(Double.doubleToRawLongBits(real));
        }
        if (value instanceof byte[] blob) {
            return octet(BLOB).blob(blob);
        }
        if (value instanceof String text) {
            return octet(TEXT).text(text);
        }
        throw new IllegalArgumentException(
                "unsupported value type " + value.getClass().getName() + ": it is not an SQLite storage class");
    }

    byte[] toBytes() {
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
}
