package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The watch checker. Builds the ordered history of all key changes from the watches and checks each watch against it. A
 * watch must report every change in its range exactly once, in order, and consistently with the other watches.
 * Revisions must have no gaps, and every acknowledged write must appear. Thread-safe.
 */
final class Chronicle {
    /**
     * The maximum backlog of the slowest watch, equal to hours of traffic. A watch that lags further counts as stuck.
     */
    private static final int CHANGES_MAX = 500_000;

    /**
     * The number of recent changes retained by revision, because a write's acknowledgement may arrive after its watch
     * event.
     */
    private static final int REMEMBERED = 1 << 14;

    private final Alarm alarm;
    private final Consumer<Change> listener;
    // by sequence number: the changes that some watch has not reported yet
    private final Map<Long, Change> changes = new HashMap<>();
    private long first; // the sequence number of the oldest entry in changes
    private long end; // the sequence number of the next change
    private final Change[] remembered = new Change[REMEMBERED]; // by revision
    // writes that no watch has reported yet, by revision
    private final Map<Long, Change> acknowledged = new HashMap<>();
    private final List<Reader> readers = new ArrayList<>();
    private long newest; // the revision up to which the history is known

    /**
     * Creates a history that starts after {@code revision}.
     *
     * @param listener called once for each change, in order; must not block
     */
    Chronicle(Alarm alarm, long revision, Consumer<Change> listener) {
        this.alarm = alarm;
        this.newest = revision;
        this.listener = listener;
    }

    /** Records an acknowledged write. An empty value means a deletion. */
    synchronized void acknowledged(long revision, String key, ByteString value) {
        Change change = Change.acknowledged(revision, key, value);
        if (revision > newest) {
            acknowledged.put(revision, change);
        } else {
            compare(change, remembered[slot(revision)]);
        }
    }

    private void compare(Change acknowledged, Change told) {
        if (!acknowledged.equals(told)) {
            alarm.raise(acknowledged + " was acknowledged, and watches tell of " + told);
        }
    }

    /**
     * Registers a watch.
     *
     * @param prefix the prefix of the watched keys; empty for all keys
     */
    synchronized Reader reader(String name, String prefix) {
        Reader reader = new Reader(name, prefix, end);
        readers.add(reader);
        return reader;
    }

    /** Returns the revision up to which every watch has reported all changes. */
    synchronized long toldByAll() {
        return readers.stream().mapToLong(reader -> reader.toldTo).min().orElse(newest);
    }

    /** Returns the total number of changes. */
    synchronized long changes() {
        return end;
    }

    /** Describes a watch that has not reached {@code revision}, or returns an empty string if all have. */
    synchronized String behind(long revision) {
        return readers.stream()
                .filter(reader -> reader.toldTo < revision)
                .map(reader -> reader.name + " has told up to " + reader.toldTo)
                .findFirst()
                .orElse("");
    }

    private void append(Change change) {
        boolean next = change.revision() == newest + 1 || change.revision() == newest;
        if (!next) {
            alarm.raise("after revision " + newest + " watches tell of " + change);
        }
        if (changes.size() >= CHANGES_MAX) {
            alarm.raise("a watch is " + CHANGES_MAX + " changes behind: " + behind(newest));
            return;
        }
        newest = change.revision();
        changes.put(end++, change);
        remembered[slot(newest)] = change;
        Change written = acknowledged.remove(newest);
        if (written != null) {
            compare(written, change);
        }
        listener.accept(change);
    }

    private static int slot(long revision) {
        return (int) (revision % REMEMBERED);
    }

    private void forgetWhatAllTold() {
        long least = readers.stream().mapToLong(reader -> reader.next).min().orElse(0);
        while (first < least) {
            changes.remove(first++);
        }
    }

    /** The position of one watch in the history, preserved across reconnects. */
    final class Reader {
        private final String name;
        private final String prefix;
        private final Deque<Change> ahead = new ArrayDeque<>(); // reported here, but not yet by a watch on all keys
        private long next; // the sequence number of the first change not yet checked for this watch
        private long toldTo;

        private Reader(String name, String prefix, long next) {
            this.name = name;
            this.prefix = prefix;
            this.next = next;
            this.toldTo = newest;
        }

        String name() {
            return name;
        }

        String prefix() {
            return prefix;
        }

        /** Returns the start revision for the watch's next stream. */
        long resumeAt() {
            synchronized (Chronicle.this) {
                return toldTo + 1;
            }
        }

        /** Checks the events of one watch response, which consist of complete revisions in the order received. */
        void told(List<Change> events) {
            synchronized (Chronicle.this) {
                for (Change event : events) {
                    if (event.revision() <= toldTo) {
                        alarm.raise(name + " repeats " + event);
                        return;
                    }
                    ahead.add(event);
                }
                toldTo = events.get(events.size() - 1).revision();
                goOn();
            }
        }

        /** Records a progress notification: the watch has no further events up to {@code revision}. */
        void progress(long revision) {
            synchronized (Chronicle.this) {
                if (revision > toldTo) {
                    toldTo = revision;
                    goOn();
                }
            }
        }

        private void goOn() {
            if (prefix.isEmpty()) {
                compareWithKnown();
                while (!ahead.isEmpty()) {
                    append(ahead.remove());
                    next++;
                }
            }
            readers.forEach(Reader::compareWithKnown);
            forgetWhatAllTold();
        }

        private void compareWithKnown() {
            for (Change change = changes.get(next);
                    change != null && change.revision() <= toldTo;
                    change = changes.get(next)) {
                if (change.key().startsWith(prefix) && !change.equals(ahead.poll())) {
                    alarm.raise(name + " does not tell of " + change + " where it belongs");
                }
                next++;
            }
        }
    }
}
