package io.quorlite.internal.storage.sqlite;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** The cumulative checksum that SQLite uses for WAL frames and for the wal-index header. Not thread-safe. */
public final class WalChecksum {
    private static final VarHandle LITTLE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final boolean bigEndian;
    private int first;
    private int second;

    /** Continues a checksum from the two halves {@code first} and {@code second}. Both are 0 for a new checksum. */
    public WalChecksum(boolean bigEndian, int first, int second) {
        this.bigEndian = bigEndian;
        this.first = first;
        this.second = second;
    }

    /** Adds {@code length} bytes, which must be a multiple of eight. */
    public void add(byte[] bytes, int offset, int length) {
        int a = first;
        int b = second;
        for (int at = offset; at < offset + length; at += 8) {
            a += word(bytes, at) + b;
            b += word(bytes, at + 4) + a;
        }
        first = a;
        second = b;
    }

    private int word(byte[] bytes, int at) {
        int word = (int) LITTLE.get(bytes, at);
        return bigEndian ? Integer.reverseBytes(word) : word;
    }

    public int first() {
        return first;
    }

    public int second() {
        return second;
    }

    long both() {
        return (long) first << Integer.SIZE | Integer.toUnsignedLong(second);
    }
}
