package io.quorlite.internal.command;

import io.quorlite.mvcc.Bytes;
import java.util.Arrays;

/**
 * Decodes the output of {@link ByteWriter}. For any input, it never reads outside the array and never allocates more
 * than the array's size; invalid input causes a {@link MalformedCommandException}. Not thread-safe.
 */
final class ByteReader {
    private final byte[] array;
    private int position;

    ByteReader(byte[] array) {
        this.array = array;
    }

    int remaining() {
        return array.length - position;
    }

    int octet() {
        need(1);
        return array[position++] & 0xff;
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int b = octet();
            if (shift == 63 && b > 1) {
                break;
            }
            value |= (b & 0x7fL) << shift;
            if (b < 0x80) {
                return value;
            }
        }
        throw malformed("varint longer than 64 bits");
    }

    long signedNumber() {
        long folded = number();
        return folded >>> 1 ^ -(folded & 1);
    }

    long fixedLong() {
        need(8);
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = (value << 8) | (array[position++] & 0xff);
        }
        return value;
    }

    int fixedInt() {
        need(4);
        int value = 0;
        for (int i = 0; i < 4; i++) {
            value = (value << 8) | (array[position++] & 0xff);
        }
        return value;
    }

    /**
     * Reads an element count. Each element takes at least one byte, so a count above the remaining bytes is rejected.
     */
    int count() {
        long count = number();
        if (count < 0 || count > remaining()) {
            throw malformed("element count " + Long.toUnsignedString(count) + " exceeds the remaining " + remaining()
                    + " bytes");
        }
        return (int) count;
    }

    Bytes bytes() {
        int length = count();
        byte[] copy = Arrays.copyOfRange(array, position, position + length);
        position += length;
        return Bytes.wrap(copy);
    }

    MalformedCommandException malformed(String what) {
        return new MalformedCommandException(
                "malformed log entry: " + what + " (before byte " + position + " of " + array.length + ")");
    }

    private void need(int count) {
        if (count > remaining()) {
            throw malformed("unexpected end of input; " + count + " more bytes are needed");
        }
    }
}
