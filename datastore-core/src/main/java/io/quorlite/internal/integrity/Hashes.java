package io.quorlite.internal.integrity;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The hashes that a member reports about its data, so that the leader can detect divergence.
 *
 * @param byIndex for a sample of log indexes, the cumulative hash of all changes applied up to that index
 * @param contents the hash of all stored data, at those sampled indexes where members can compare it
 * @param comparedWith the members, including this one, whose stored data was equal in an earlier comparison. Empty if
 *     this member's database has been replaced or reopened since
 */
public record Hashes(NavigableMap<Long, Long> byIndex, NavigableMap<Long, Long> contents, Set<Long> comparedWith) {
    private static final int BYTES = 3 * Long.BYTES;

    public Hashes {
        byIndex = Collections.unmodifiableNavigableMap(new TreeMap<>(byIndex));
        contents = Collections.unmodifiableNavigableMap(new TreeMap<>(contents));
        comparedWith = Set.copyOf(comparedWith);
    }

    /**
     * Returns the log index up to which these hashes and another member's are known to agree, or -1 if they differ or
     * have no index in common. Each hash covers all earlier entries, so the last common index decides.
     */
    long equalUpTo(Hashes other) {
        for (Map.Entry<Long, Long> own : byIndex.descendingMap().entrySet()) {
            Long theirs = other.byIndex.get(own.getKey());
            if (theirs != null) {
                return theirs.equals(own.getValue()) ? own.getKey() : -1;
            }
        }
        return -1;
    }

    /** Returns the first log index at which these hashes and another member's differ, or -1 if there is none. */
    long differentFrom(Hashes other) {
        for (Map.Entry<Long, Long> own : byIndex.entrySet()) {
            Long theirs = other.byIndex.get(own.getKey());
            if (theirs != null && !theirs.equals(own.getValue())) {
                return own.getKey();
            }
        }
        return -1;
    }

    /**
     * Returns whether this member and the member that reported {@code other} agree at the log index {@code index}, both
     * in the hash of their applied changes and in the hash of their stored data.
     */
    boolean hasEqualContentAt(long index, Hashes other) {
        Long hash = byIndex.get(index);
        Long content = contents.get(index);
        return hash != null
                && content != null
                && hash.equals(other.byIndex.get(index))
                && content.equals(other.contents.get(index));
    }

    /** Returns the number of bytes that {@link #encode} writes. */
    public int length() {
        return 1 + comparedWith.size() * Long.BYTES + byIndex.size() * BYTES;
    }

    /**
     * Writes the hashes to {@code target}. Numbers are big-endian, and the sizes below are in bytes.
     *
     * <pre>
     * compared with: count:1 | count x member id:8
     * the rest:      index:8 | running hash:8 | hash of the content:8, 0 for none
     * </pre>
     */
    public void encode(ByteBuffer target) {
        target.put((byte) comparedWith.size());
        comparedWith.forEach(target::putLong);
        byIndex.forEach((index, hash) ->
                target.putLong(index).putLong(hash).putLong(contents.getOrDefault(index, HashTrail.NO_CONTENT)));
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is truncated
     */
    public static Hashes decode(ByteBuffer source) {
        int members = source.hasRemaining() ? Byte.toUnsignedInt(source.get()) : 0;
        int rest = source.remaining() - members * Long.BYTES;
        if (rest < 0 || rest % BYTES != 0) {
            throw new IllegalArgumentException(
                    "malformed list of hashes: invalid length of " + source.remaining() + " bytes");
        }
        Set<Long> comparedWith = new TreeSet<>();
        for (int i = 0; i < members; i++) {
            comparedWith.add(source.getLong());
        }
        TreeMap<Long, Long> byIndex = new TreeMap<>();
        TreeMap<Long, Long> contents = new TreeMap<>();
        while (source.hasRemaining()) {
            long index = source.getLong();
            byIndex.put(index, source.getLong());
            long content = source.getLong();
            if (content != HashTrail.NO_CONTENT) {
                contents.put(index, content);
            }
        }
        return new Hashes(byIndex, contents, comparedWith);
    }
}
