package io.quorlite.internal.backup.changes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a member applied its recent log entries, which carry no time themselves. Never empty. Thread-safe.
 */
final class AppliedMarks {
    /**
     * The precision, in milliseconds, with which the apply time of a log entry is recorded. It divides one second
     * evenly, so a point-in-time restore to a whole second is exact.
     */
    static final long SLOT_MILLIS = 100;

    /**
     * The maximum number of recorded apply times (marks). At the limit, adjacent marks are merged in pairs, so each
     * remaining mark covers a longer time span.
     */
    static final int MARKS_MAX = 16_384;

    private final TreeMap<Long, AppliedMark> marks = new TreeMap<>(); // by log index

    /**
     * Creates a record of apply times that starts with {@code first}. The entries up to that mark's index were applied
     * at an unknown earlier time.
     */
    AppliedMarks(AppliedMark first) {
        marks.put(first.index(), first);
    }

    synchronized void add(AppliedMark mark) {
        AppliedMark newest = newest();
        if (mark.index() <= newest.index()) {
            return;
        }
        AppliedMark added = mark;
        if (newest.earliestMillis() != 0
                && Math.floorDiv(mark.millis() - 1, SLOT_MILLIS) == Math.floorDiv(newest.millis() - 1, SLOT_MILLIS)) {
            marks.remove(newest.index());
            added = mark.absorbing(newest);
        }
        if (marks.size() == MARKS_MAX) {
            List<AppliedMark> all = new ArrayList<>(marks.values());
            for (int i = 0; i < all.size(); i += 2) {
                marks.remove(all.get(i).index());
                marks.put(all.get(i + 1).index(), all.get(i + 1).absorbing(all.get(i)));
            }
        }
        marks.put(added.index(), added);
    }

    synchronized AppliedMark newest() {
        return marks.lastEntry().getValue();
    }

    /**
     * Returns the newest apply-time record whose log index is above {@code index} and that passes {@code test}, or null
     * if there is none.
     */
    @Nullable AppliedMark newestAfter(long index, Predicate<AppliedMark> test) {
        AppliedMark mark = newest();
        while (mark != null && mark.index() > index) {
            if (test.test(mark)) {
                return mark;
            }
            mark = before(mark.index());
        }
        return null;
    }

    private synchronized @Nullable AppliedMark before(long index) {
        var entry = marks.lowerEntry(index);
        return entry == null ? null : entry.getValue();
    }

    /**
     * Returns the apply-time record that covers the log entry {@code index}: the first record at or after that index.
     * {@code index} must not exceed the index of the newest record.
     */
    synchronized AppliedMark covering(long index) {
        return marks.tailMap(index, true).firstEntry().getValue();
    }

    /**
     * Returns the apply-time records whose log index is at least {@code index}, in log order. If there are none,
     * returns only the newest record.
     */
    synchronized List<AppliedMark> from(long index) {
        return List.copyOf(marks.tailMap(Math.min(index, marks.lastKey()), true).values());
    }

    /** Discards the apply-time records up to the log index {@code index}, but always keeps the newest record. */
    synchronized void forgetUpTo(long index) {
        marks.headMap(Math.min(index, marks.lastKey() - 1), true).clear();
    }
}
