package io.quorlite.common.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields that {@link ByteWriter} writes. For any input, it never reads outside the array and never allocates
 * more than the array's size. Not thread-safe.
 */
public final class ByteReader {
    private final byte[] bytes;
    private final Function<String, RuntimeException> failure;
    private int at;

    /**
     * Creates a reader.
     *
     * @param failure creates the exception for invalid input from a description of the problem
     */
    public ByteReader(byte[] bytes, Function<String, RuntimeException> failure) {
        this.bytes = bytes;
        this.failure = failure;
    }

    /** Returns the exception for invalid input at the current position. */
    public RuntimeException malformed(String problem) {
        return failure.apply(problem + " (before byte " + at + " of " + bytes.length + ")");
    }

    public int remaining() {
        return bytes.length - at;
    }

    private void require(int count) {
        if (count > remaining()) {
            throw malformed("unexpected end of input; " + count + " more bytes are needed");
        }
    }

    /** Returns the next byte without consuming it, or 0 at the end. */
    public int peek() {
        return remaining() == 0 ? 0 : bytes[at] & 0xff;
    }

    public int octet() {
        require(1);
        return bytes[at++] & 0xff;
    }

    public long fixedLong() {
        return (long) fixedInt() << Integer.SIZE | Integer.toUnsignedLong(fixedInt());
    }

    public int fixedInt() {
        require(Integer.BYTES);
        int value = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            value = value << 8 | bytes[at++] & 0xff;
        }
        return value;
    }

    public long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = octet();
            if (shift == 63 && next > 1) {
                break;
            }
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw malformed("varint longer than 64 bits");
    }

    public long signedNumber() {
        long zigzag = number();
        return zigzag >>> 1 ^ -(zigzag & 1);
    }

    public int integer() {
        long value = number();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw malformed("integer " + Long.toUnsignedString(value) + " is out of range");
        }
        return (int) value;
    }

    /**
     * Reads the length of a list, string or blob. Each element takes at least one byte, so a length above the number of
     * remaining bytes is rejected as malformed.
     */
    public int count() {
        int count = integer();
        require(count);
        return count;
    }

    /** Reads all remaining bytes. */
    public byte[] rest() {
        return raw(remaining());
    }

    private byte[] raw(int count) {
        at += count;
        return Arrays.copyOfRange(bytes, at - count, at);
    }

    public byte[] blob() {
        return raw(count());
    }

    public String text() {
        int count = count();
        at += count;
        return new String(bytes, at - count, count, StandardCharsets.UTF_8);
    }

    public @Nullable String optional() {
        return octet() == 0 ? null : text();
    }

    public @Nullable Object value() {
        int tag = octet();
        return switch (tag) {
            case ByteWriter.NULL -> null;
            case ByteWriter.INTEGER -> signedNumber();
            case ByteWriter.REAL -> Double.longBitsToDouble(fixedLong());
            case ByteWriter.TEXT -> text();
            case ByteWriter.BLOB -> blob();
            default -> throw malformed("unknown value type " + tag);
        };
    }
}
