package io.quorlite.internal.kvstore.saved;

import io.quorlite.internal.mvcc.Revision;
import java.nio.ByteBuffer;

/** Encodes unsigned numbers in seven bits per byte, lowest bits first. Stateless. */
final class Varints {
    static final int BYTES_MAX = 10;

    private Varints() {}

    static void put(ByteBuffer target, long number) {
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            target.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        target.put((byte) rest);
    }

    static long get(ByteBuffer source) {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = source.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }

    /** Writes the packed revision {@code packed} relative to the lower one {@code previous}, usually in two bytes. */
    static void putRevision(ByteBuffer target, long packed, long previous) {
        put(target, Revision.mainOf(packed) - Revision.mainOf(previous));
        put(target, Revision.subOf(packed));
    }

    static long getRevision(ByteBuffer source, long previous) {
        return Revision.firstOf(Revision.mainOf(previous) + get(source)) + get(source);
    }
}
