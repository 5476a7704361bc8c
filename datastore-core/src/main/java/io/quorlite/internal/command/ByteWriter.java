package io.quorlite.internal.command;

import io.quorlite.mvcc.Bytes;
import java.util.Arrays;

/**
 * A growable byte buffer for the codecs. Numbers are varints with seven bits per byte, low bits first. Signed numbers
 * are ZigZag-encoded, so that small negative values stay short. Not thread-safe.
 */
final class ByteWriter {
    private byte[] array;
    private int size;

    ByteWriter(int capacity) {
        array = new byte[capacity];
    }

    byte[] toByteArray() {
        return size == array.length ? array : Arrays.copyOf(array, size);
    }

    void octet(int value) {
        ensure(1);
        array[size++] = (byte) value;
    }

    /** Writes an unsigned varint. */
    void number(long value) {
        ensure(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            array[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[size++] = (byte) rest;
    }

    /** Writes a signed varint in ZigZag encoding: the sign is the lowest bit. */
    void signedNumber(long value) {
        number(value << 1 ^ value >> 63);
    }

    /** Writes eight bytes, big-endian. Used for random ids, which a varint would not shorten. */
    void fixedLong(long value) {
        ensure(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            array[size++] = (byte) (value >>> shift);
        }
    }

    void fixedInt(int value) {
        ensure(4);
        for (int shift = 24; shift >= 0; shift -= 8) {
            array[size++] = (byte) (value >>> shift);
        }
    }

    /** Writes the length as a varint, followed by the bytes. */
    void bytes(Bytes value) {
        int length = value.length();
        number(length);
        ensure(length);
        System.arraycopy(value.unsafeArray(), 0, array, size, length);
        size += length;
    }

    private void ensure(int more) {
        if (more > array.length - size) {
            int needed = Math.addExact(size, more);
            array = Arrays.copyOf(array, Math.max(needed, (int) Math.min(Integer.MAX_VALUE - 16, 2L * array.length)));
        }
    }
}
