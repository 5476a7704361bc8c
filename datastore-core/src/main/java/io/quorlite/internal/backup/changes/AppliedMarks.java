package io.quorlite.internal.backup.changes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The times at which a member applied its recent log entries, which carry no time themselves. Never empty. Thread-safe. */
final class AppliedMarks {
    /**
     * The precision of an entry's time. A second is a multiple of this value, so a restore to a whole second is exact.
     */
    static final long SLOT_MILLIS = 100;

    /** The maximum number of marks. Beyond it every second mark is dropped, and the remaining marks cover wider ranges of time. */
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

    /** Returns the newest mark after {@code index} that passes the test, or null if there is none. */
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

    /** Returns the first mark at or after {@code index}, which must not exceed the index of the newest mark. */
    synchronized AppliedMark covering(long index) {
        return marks.tailMap(index, true).firstEntry().getValue();
    }

    /** Returns the marks from the one that covers {@code index} on, or only the newest mark if {@code index} is later. */
    synchronized List<AppliedMark> from(long index) {
        return List.copyOf(marks.tailMap(Math.min(index, marks.lastKey()), true).values());
    }

    /** Drops the marks up to {@code index}, except the newest. */
    synchronized void forgetUpTo(long index) {
        marks.headMap(Math.min(index, marks.lastKey() - 1), true).clear();
    }
}
