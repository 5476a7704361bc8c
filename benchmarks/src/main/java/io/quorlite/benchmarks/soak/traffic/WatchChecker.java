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
 * Checks the watches of a soak test. It builds the ordered history of all key changes from the watches, and checks each
 * watch against it. A watch must report every change in its range exactly once, in order, and consistently with the
 * other watches. Revisions must have no gaps, and every acknowledged write must appear. Thread-safe.
 */
final class WatchChecker {
    /**
     * The maximum backlog of the slowest watch, equal to hours of traffic. A watch that lags further counts as stuck.
     */
    private static final int CHANGES_MAX = 500_000;

    /**
     * The number of recent changes retained by revision, because a write's acknowledgement may arrive after its watch
     * event.
     */
    private static final int REMEMBERED = 1 << 14;

    private final AbortSignal alarm;
    private final Consumer<WatchedChange> listener;
    // by sequence number: the changes that some watch has not reported yet
    private final Map<Long, WatchedChange> changes = new HashMap<>();
    private long first; // the sequence number of the oldest entry in changes
    private long end; // the sequence number of the next change
    private final WatchedChange[] remembered = new WatchedChange[REMEMBERED]; // by revision
    // writes that no watch has reported yet, by revision
    private final Map<Long, WatchedChange> acknowledged = new HashMap<>();
    private final List<Reader> readers = new ArrayList<>();
    private long newest; // the revision up to which the history is known

    /**
     * Creates a checker for the changes after {@code revision}.
     *
     * @param listener called once for each change, in order; must not block
     */
    WatchChecker(AbortSignal alarm, long revision, Consumer<WatchedChange> listener) {
        this.alarm = alarm;
        this.newest = revision;
        this.listener = listener;
    }

    /** Records an acknowledged write. An empty value means a deletion. */
    synchronized void acknowledged(long revision, String key, ByteString value) {
        WatchedChange change = WatchedChange.acknowledged(revision, key, value);
        if (revision > newest) {
            acknowledged.put(revision, change);
        } else {
            compare(change, remembered[slot(revision)]);
        }
    }

    private void compare(WatchedChange acknowledged, WatchedChange reported) {
        if (!acknowledged.equals(reported)) {
            alarm.raise(acknowledged + " was acknowledged, but the watches reported " + reported);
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
    synchronized long reportedByAll() {
        return readers.stream()
                .mapToLong(reader -> reader.reportedRevision)
                .min()
                .orElse(newest);
    }

    /** Returns the number of distinct key changes that the watches have reported. */
    synchronized long changes() {
        return end;
    }

    /** Describes a watch that has not reached {@code revision}, or returns an empty string if all have. */
    synchronized String laggingWatch(long revision) {
        return readers.stream()
                .filter(reader -> reader.reportedRevision < revision)
                .map(reader -> reader.name + " has reported up to revision " + reader.reportedRevision)
                .findFirst()
                .orElse("");
    }

    private void append(WatchedChange change) {
        boolean next = change.revision() == newest + 1 || change.revision() == newest;
        if (!next) {
            alarm.raise("gap after revision " + newest + ": the watches next reported " + change);
        }
        if (changes.size() >= CHANGES_MAX) {
            alarm.raise("a watch is " + CHANGES_MAX + " changes behind: " + laggingWatch(newest));
            return;
        }
        newest = change.revision();
        changes.put(end++, change);
        remembered[slot(newest)] = change;
        WatchedChange written = acknowledged.remove(newest);
        if (written != null) {
            compare(written, change);
        }
        listener.accept(change);
    }

    private static int slot(long revision) {
        return (int) (revision % REMEMBERED);
    }

    private void pruneReported() {
        long least = readers.stream().mapToLong(reader -> reader.next).min().orElse(0);
        while (first < least) {
            changes.remove(first++);
        }
    }

    /**
     * The checker's state for one watch: how far it has reported the key changes. It is preserved across reconnects.
     */
    final class Reader {
        private final String name;
        private final String prefix;
        private final Deque<WatchedChange> ahead =
                new ArrayDeque<>(); // reported here, but not yet by a watch on all keys
        private long next; // the sequence number of the first change not yet checked for this watch
        private long reportedRevision;

        private Reader(String name, String prefix, long next) {
            this.name = name;
            this.prefix = prefix;
            this.next = next;
            this.reportedRevision = newest;
        }

        String name() {
            return name;
        }

        String prefix() {
            return prefix;
        }

        /** Returns the revision at which the watch must resume after its stream has ended. */
        long resumeAt() {
            synchronized (WatchChecker.this) {
                return reportedRevision + 1;
            }
        }

        /** Checks the events of one watch response, which consist of complete revisions in the order received. */
        void onEvents(List<WatchedChange> events) {
            synchronized (WatchChecker.this) {
                for (WatchedChange event : events) {
                    if (event.revision() <= reportedRevision) {
                        alarm.raise(name + " reported a duplicate or out-of-order event: " + event);
                        return;
                    }
                    ahead.add(event);
                }
                reportedRevision = events.get(events.size() - 1).revision();
                advance();
            }
        }

        /** Records a progress notification: the watch has no further events up to {@code revision}. */
        void progress(long revision) {
            synchronized (WatchChecker.this) {
                if (revision > reportedRevision) {
                    reportedRevision = revision;
                    advance();
                }
            }
        }

        private void advance() {
            if (prefix.isEmpty()) {
                compareWithKnown();
                while (!ahead.isEmpty()) {
                    append(ahead.remove());
                    next++;
                }
            }
            readers.forEach(Reader::compareWithKnown);
            pruneReported();
        }

        private void compareWithKnown() {
            for (WatchedChange change = changes.get(next);
                    change != null && change.revision() <= reportedRevision;
                    change = changes.get(next)) {
                if (change.key().startsWith(prefix) && !change.equals(ahead.poll())) {
                    alarm.raise(name + " missed or misreported " + change);
                }
                next++;
            }
        }
    }
}
