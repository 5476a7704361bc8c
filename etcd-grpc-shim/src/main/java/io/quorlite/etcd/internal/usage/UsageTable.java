package io.quorlite.etcd.internal.usage;

import io.quorlite.mvcc.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Traffic by name, in a fixed number of rows. Adding allocates nothing once the rows exist. Not thread-safe.
 *
 * <p>A name's hash selects a set of eight rows. If that set is full, the name evicts the row of the lowest rank and
 * inherits that rank, as in the Space-Saving algorithm, so a busy name gets a row however late it appears. The evicted
 * counts are not inherited: they move to the parent table, so a row never shows traffic of another name.
 */
final class UsageTable {
    /** The maximum length in bytes of a row's name, such as a user name or a key. Longer names are truncated. */
    static final int NAME_BYTES_MAX = 256;

    private static final int WAYS = 8;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** The hash seed. It is random, so that clients cannot choose names that hash to the same set of rows. */
    private static final long SEED = ThreadLocalRandom.current().nextLong();

    private final int size;
    // Both arrays are empty until the first name is added, so that an idle member allocates next to nothing.
    private long[] hashes = {}; // 0 marks a free row; the used rows of a set come first
    private Row[] rows = {};
    private final @Nullable UsageTable parent;
    private final int parentDepth;

    private static final class Row {
        byte[] name = new byte[0];
        int length;
        long rank;
        long requests;
        long received;
        long sent;
        long events;
    }

    /**
     * Creates a table that discards a row's counters when the row is evicted.
     *
     * @param size the number of rows: a power of two, and at least eight
     */
    UsageTable(int size) {
        this(size, null, 0);
    }

    /**
     * Creates a table that adds an evicted row's counters to {@code parent}. In that table, the row's name is shortened
     * to its first {@code parentDepth} directory levels.
     */
    UsageTable(int size, @Nullable UsageTable parent, int parentDepth) {
        this.size = size;
        this.parent = parent;
        this.parentDepth = parentDepth;
    }

    /**
     * Adds traffic to the row whose name is the first {@code length} bytes of {@code name}. Does not keep the array.
     */
    void add(byte[] name, int length, long requests, long received, long sent, long events) {
        Row row = row(name, Math.min(length, NAME_BYTES_MAX));
        row.rank += ((requests + events) << 10) + received + sent;
        row.requests += requests;
        row.received += received;
        row.sent += sent;
        row.events += events;
    }

    private Row row(byte[] name, int length) {
        if (hashes.length == 0) {
            rows = new Row[size];
            hashes = new long[size];
        }
        long hash = hash(name, length);
        int first = (int) (hash >>> 32) & (hashes.length - WAYS);
        for (int at = first; at < first + WAYS; at++) {
            if (hashes[at] == hash) {
                return rows[at];
            }
            if (hashes[at] == 0) {
                if (rows[at] == null) {
                    rows[at] = new Row();
                }
                rows[at].rank = 0;
                return assign(at, hash, name, length);
            }
        }
        int lowest = first;
        for (int at = first + 1; at < first + WAYS; at++) {
            lowest = rows[at].rank < rows[lowest].rank ? at : lowest;
        }
        Row evicted = rows[lowest];
        if (parent != null) {
            parent.add(evicted, levelsLength(evicted.name, evicted.length, parentDepth));
        }
        return assign(lowest, hash, name, length);
    }

    private Row assign(int at, long hash, byte[] name, int length) {
        Row row = rows[at];
        hashes[at] = hash;
        if (row.name.length < length) {
            row.name = new byte[Math.min(NAME_BYTES_MAX, length + 32)];
        }
        System.arraycopy(name, 0, row.name, 0, length);
        row.length = length;
        row.requests = row.received = row.sent = row.events = 0;
        return row;
    }

    private void add(Row row, int length) {
        add(row.name, length, row.requests, row.received, row.sent, row.events);
    }

    /**
     * Returns the length of the first {@code depth} directory levels of a name. A leading slash does not count as a
     * level.
     */
    private static int levelsLength(byte[] name, int length, int depth) {
        int levels = 0;
        for (int at = 1; at < length; at++) {
            if (name[at] == '/' && ++levels == depth) {
                return at + 1;
            }
        }
        return length;
    }

    /** Returns a hash that is not 0. With 64 bits it identifies the name, so names are not compared. */
    private static long hash(byte[] name, int length) {
        long hash = SEED + length;
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(name, at));
        }
        long tail = 0;
        for (; at < length; at++) {
            tail = tail << 8 | (name[at] & 0xff);
        }
        return mix(mix(hash) ^ tail) | 1;
    }

    private static long mix(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return Math.multiplyHigh(value, 0x9E3779B97F4A7C15L) ^ product;
    }

    /** Adds all counts to a table of the same structure, and leaves this table and its parents empty. */
    void moveTo(UsageTable target) {
        for (int at = 0; at < hashes.length; at++) {
            if (hashes[at] != 0) {
                target.add(rows[at], rows[at].length);
                hashes[at] = 0;
            }
        }
        if (parent != null && target.parent != null) {
            parent.moveTo(target.parent);
        }
    }

    /** Returns the rows of this table and its parents. */
    Map<Bytes, Traffic> toMap() {
        Map<Bytes, Traffic> all = parent == null ? new HashMap<>() : parent.toMap();
        for (int at = 0; at < hashes.length; at++) {
            if (hashes[at] != 0) {
                Row row = rows[at];
                all.merge(
                        Bytes.wrap(Arrays.copyOf(row.name, row.length)),
                        new Traffic(row.requests, row.received, row.sent, row.events),
                        Traffic::plus);
            }
        }
        return all;
    }
}
