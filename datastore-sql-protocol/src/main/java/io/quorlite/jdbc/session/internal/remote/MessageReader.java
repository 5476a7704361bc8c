package io.quorlite.jdbc.session.internal.remote;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields that {@link MessageWriter} writes. Reading past the end throws a {@link MalformedMessageException}.
 * Not thread-safe.
 */
final class MessageReader {
    private final byte[] bytes;
    private int at;

    MessageReader(byte[] bytes) {
        this.bytes = bytes;
    }

    int remaining() {
        return bytes.length - at;
    }

    private void require(long count) {
        if (count < 0 || count > remaining()) {
            throw new MalformedMessageException("the SQL protocol message is truncated");
        }
    }

    /** Returns the next byte without consuming it, or 0 at the end. */
    int peek() {
        return remaining() == 0 ? 0 : bytes[at] & 0xff;
    }

    int octet() {
        require(1);
        return bytes[at++] & 0xff;
    }

    long fixed() {
        require(Long.BYTES);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << 8 | bytes[at++] & 0xff;
        }
        return value;
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = octet();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new MalformedMessageException("unterminated varint in an SQL protocol message");
    }

    int integer() {
        long value = number();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new MalformedMessageException("integer out of range in an SQL protocol message");
        }
        return (int) value;
    }

    /**
     * Reads the length of a list, string or blob. Each element takes at least one byte, so a length above the number of
     * remaining bytes is rejected as malformed.
     */
    int count() {
        int count = integer();
        require(count);
        return count;
    }

    /** Reads all remaining bytes. */
    byte[] rest() {
        return raw(remaining());
    }

    private byte[] raw(int count) {
        at += count;
        return Arrays.copyOfRange(bytes, at - count, at);
    }

    byte[] blob() {
        return raw(count());
    }

    String text() {
        int count = count();
        at += count;
        return new String(bytes, at - count, count, StandardCharsets.UTF_8);
    }

    @Nullable String optional() {
        return octet() == 0 ? null : text();
    }

    @Nullable Object value() {
        int tag = octet();
        return switch (tag) {
            case MessageWriter.NULL -> null;
            case MessageWriter.INTEGER -> {
                long zigzag = number();
                yield zigzag >>> 1 ^ -(zigzag & 1);
            }
            case MessageWriter.REAL -> Double.longBitsToDouble(fixed());
            case MessageWriter.TEXT -> text();
            case MessageWriter.BLOB -> blob();
            default -> throw new MalformedMessageException("unknown value type " + tag + " in an SQL protocol message");
        };
    }
}
