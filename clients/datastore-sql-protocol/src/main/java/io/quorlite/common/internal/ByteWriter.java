package io.quorlite.common.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of a remote SQL protocol message, or of a Raft log entry, into a growing byte array. Both formats
 * are released, so no encoding here may change. Not thread-safe.
 */
public final class ByteWriter {
    static final int NULL = 0;
    static final int INTEGER = 1;
    static final int REAL = 2;
    static final int TEXT = 3;
    static final int BLOB = 4;

    private static final int START_BYTES = 128;

    private final int bytesMax;
    private byte[] bytes;
    private int length;

    /**
     * Creates an empty message.
     *
     * @param bytesMax the maximum size; a write beyond it throws a {@link TooLongException}
     */
    public ByteWriter(int bytesMax) {
        this(START_BYTES, bytesMax);
    }

    /** Creates an empty message whose array grows only after {@code bytesExpected} bytes. */
    public ByteWriter(int bytesExpected, int bytesMax) {
        this.bytesMax = bytesMax;
        this.bytes = new byte[Math.min(bytesExpected, bytesMax)];
    }

    private void ensureCapacity(int more) {
        if (more > bytes.length - length) {
            if (more > bytesMax - length) {
                throw new TooLongException(bytesMax);
            }
            bytes = Arrays.copyOf(bytes, (int) Math.min(bytesMax, Math.max(length + more, 2L * bytes.length)));
        }
    }

    public ByteWriter octet(int value) {
        ensureCapacity(1);
        bytes[length++] = (byte) value;
        return this;
    }

    /** Overwrites the byte at offset {@code at}. */
    public void replaceOctet(int at, int value) {
        bytes[at] = (byte) value;
    }

    /** Writes eight bytes, big-endian. Used for random ids, which a varint would not shorten. */
    public ByteWriter fixedLong(long value) {
        return fixedInt((int) (value >>> Integer.SIZE)).fixedInt((int) value);
    }

    public ByteWriter fixedInt(int value) {
        ensureCapacity(Integer.BYTES);
        for (int shift = 24; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** Writes a varint: seven bits per byte, low bits first. A negative value takes ten bytes. */
    public ByteWriter number(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            octet((int) (rest | 0x80));
            rest >>>= 7;
        }
        return octet((int) rest);
    }

    /** Writes a signed varint in ZigZag encoding: the sign is the lowest bit, so small negative values stay short. */
    public ByteWriter signedNumber(long value) {
        return number(value << 1 ^ value >> 63);
    }

    public ByteWriter raw(byte[] source, int from, int count) {
        ensureCapacity(count);
        System.arraycopy(source, from, bytes, length, count);
        length += count;
        return this;
    }

    /** Writes the length as a varint, followed by the bytes. */
    public ByteWriter blob(byte[] blob) {
        return number(blob.length).raw(blob, 0, blob.length);
    }

    public ByteWriter text(String text) {
        if (text.length() > bytesMax - length) { // fail before encoding an oversized string
            throw new TooLongException(bytesMax);
        }
        return blob(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a nullable string. */
    public ByteWriter optional(@Nullable String text) {
        return text == null ? octet(0) : octet(1).text(text);
    }

    /** Writes a value of one of SQLite's storage classes, with a type tag. */
    public ByteWriter value(@Nullable Object value) {
        if (value == null) {
            return octet(NULL);
        }
        if (value instanceof Long integer) {
            return octet(INTEGER).signedNumber(integer);
        }
        if (value instanceof Double real) {
            return octet(REAL).fixedLong(Double.doubleToRawLongBits(real));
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

    public byte[] toBytes() {
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
}
