package io.quorlite.internal.kvstore.index;

import io.quorlite.mvcc.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Sorts distinct keys, four bytes at a time. Each round packs the next four bytes of each key and the key's position in
 * the input into a {@code long}, and sorts those numbers, so comparisons never follow a pointer to a key. Keys that tie
 * go into another round. Stateless.
 */
final class KeySort {
    private static final int DIGIT_BYTES = 4;

    /**
     * The number of bits in a packed entry that say how many bytes the key has left. If two keys have the same four
     * bytes after padding with zeros, the shorter key sorts first.
     */
    private static final int LENGTH_BITS = 3;

    /**
     * The number of bits in a packed entry that hold the key's position in the input. Enough for 536 million keys, more
     * than twice what a heap of 64 GiB admits.
     */
    private static final int NUMBER_BITS = Long.SIZE - DIGIT_BYTES * Byte.SIZE - LENGTH_BITS;

    private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;

    /**
     * The entries {@code from} (inclusive) to {@code to} (exclusive), whose keys begin with the same {@code depth}
     * bytes.
     */
    private record Tie(int from, int to, int depth) {}

    private KeySort() {}

    /** Returns the positions of the first {@code count} of {@code keys}, in the order of those keys. */
    static int[] order(Bytes[] keys, int count) {
        if (count > NUMBER_MASK) {
            throw new IllegalStateException("cannot index " + count + " keys: the limit is " + NUMBER_MASK);
        }
        long[] entries = new long[count];
        Arrays.setAll(entries, number -> number);
        Deque<Tie> ties = new ArrayDeque<>(); // avoids recursion, whose depth would grow with key length
        if (count > 1) {
            ties.push(new Tie(0, count, 0));
        }
        while (!ties.isEmpty()) {
            sort(keys, entries, ties.pop(), ties);
        }
        int[] order = new int[count];
        Arrays.setAll(order, at -> number(entries[at]));
        return order;
    }

    private static void sort(Bytes[] keys, long[] entries, Tie tie, Deque<Tie> ties) {
        int depth = sharedBytes(keys, entries, tie);
        for (int at = tie.from; at < tie.to; at++) {
            int number = number(entries[at]);
            // The sign bit is flipped, because bytes compare as unsigned.
            entries[at] = (digit(keys[number].unsafeArray(), depth) << NUMBER_BITS | number) ^ Long.MIN_VALUE;
        }
        Arrays.sort(entries, tie.from, tie.to);
        for (int from = tie.from, to; from < tie.to; from = to) {
            to = from + 1;
            while (to < tie.to && entries[to] >> NUMBER_BITS == entries[from] >> NUMBER_BITS) {
                to++;
            }
            if (to - from > 1) {
                ties.push(new Tie(from, to, depth + DIGIT_BYTES));
            }
        }
    }

    /** Returns the length of the prefix that all keys of {@code tie} share. */
    private static int sharedBytes(Bytes[] keys, long[] entries, Tie tie) {
        byte[] first = keys[number(entries[tie.from])].unsafeArray();
        int shared = first.length;
        for (int at = tie.from + 1; at < tie.to && shared > tie.depth; at++) {
            byte[] key = keys[number(entries[at])].unsafeArray();
            int mismatch = Arrays.mismatch(first, tie.depth, shared, key, tie.depth, Math.min(shared, key.length));
            shared = mismatch < 0 ? shared : tie.depth + mismatch;
        }
        return shared;
    }

    private static long digit(byte[] key, int depth) {
        long digit = 0;
        for (int at = depth; at < depth + DIGIT_BYTES; at++) {
            digit = digit << Byte.SIZE | (at < key.length ? key[at] & 0xff : 0);
        }
        return digit << LENGTH_BITS | Math.min(key.length - depth, DIGIT_BYTES);
    }

    private static int number(long entry) {
        return (int) (entry & NUMBER_MASK);
    }
}
