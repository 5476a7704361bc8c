package io.quorlite.internal.backup.changes;

import io.quorlite.internal.backup.changes.TimeMark.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The times of a range of log entries, collected from the {@link TimeMark}s in and after that range. Does no I/O. Not
 * thread-safe.
 */
final class EntryTimes {
    /**
     * The time of an entry.
     *
     * @param millis a time at or before which the entry was committed
     * @param earliestMillis see {@link ChangeFormat.TimedEntry#earliestMillis}
     */
    record Time(long millis, long earliestMillis) {}

    private record Known(Slot slot, long term) {}

    private final TreeMap<Long, Known> slots = new TreeMap<>(); // by log index
    private final List<ClockBreak> breaks = new ArrayList<>();

    /**
     * Adds the apply times that the leader recorded in {@code mark}. Call it in log order. Ignores the mark if it
     * overlaps the entries that earlier marks cover, as happens if two marks have the same predecessor.
     */
    void add(TimeMark mark) {
        if (mark.previousIndex() < coveredIndex()) {
            return;
        }
        mark.slots().forEach(slot -> slots.put(slot.index(), new Known(slot, mark.term())));
        breaks.addAll(mark.breaks());
    }

    /** Returns the highest log index whose apply time is known, or 0 if none is known. */
    long coveredIndex() {
        return slots.isEmpty() ? 0 : slots.lastKey();
    }

    /**
     * Returns the commit time of the log entry with this index and term, or null if the leader's recorded times do not
     * cover the entry.
     */
    @Nullable Time of(long index, long term) {
        var found = slots.ceilingEntry(index);
        if (found == null) {
            return null;
        }
        Slot slot = found.getValue().slot;
        if (term != found.getValue().term) {
            return new Time(slot.millis(), 0);
        }
        boolean exact = slot.millis() - slot.earliestMillis() <= AppliedMarks.SLOT_MILLIS;
        return new Time(slot.millis(), exact ? ChangeFormat.EXACT : slot.earliestMillis());
    }

    List<ClockBreak> breaks() {
        return breaks;
    }
}
