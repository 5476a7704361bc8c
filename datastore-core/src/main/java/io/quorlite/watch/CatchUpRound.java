package io.quorlite.watch;

import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One bounded batch of the history, read for several watchers whose next revisions lie close together. Made and
 * finished under the hub's lock, read without it: the watchers are {@link Watcher.State#READING} meanwhile, so that
 * their next revision stands still; whether they still exist is looked at when the round is finished.
 *
 * @param watchers in the order of their turns
 * @param through the hub's revision when the round was made, which is how far it may read
 */
record CatchUpRound(List<Watcher> watchers, long through) {
    /**
     * What a round found.
     *
     * @param events for each watcher that has any
     * @param through the last main revision covered
     * @param compactRevision as of after the read; what is below may be incomplete
     * @param previousExceeded whether events of revision {@code through} lack previous versions, which exceeded their limit
     */
    record Outcome(
            Map<Watcher, List<WatchEvent>> events, long through, long compactRevision, boolean previousExceeded) {}

    private record Covered(long through, boolean previousExceeded) {}

    Outcome read(WatchHistory history, WatchLimits limits) {
        long compactRevision = history.compactRevision();
        WatcherIndex index = new WatcherIndex();
        long from = Long.MAX_VALUE;
        for (Watcher watcher : watchers) {
            if (watcher.next >= compactRevision) {
                index.add(watcher);
                from = Math.min(from, watcher.next);
            }
        }
        if (from > through) {
            return new Outcome(Map.of(), 0, compactRevision, false);
        }
        WatchBatch batch =
                history.read(from, through, index::wants, limits.catchUpRevisionsMax(), limits.catchUpBytesMax());
        requireWithin(batch, from);
        Map<WatcherGroup, List<WatchEvent>> matches = new LinkedHashMap<>();
        Covered covered = match(index, batch, history, limits, matches);
        Map<Watcher, List<WatchEvent>> events = distribute(matches);
        // Last of all: rows go only after the compacted revision has risen, so what was read before is complete if it
        // has not.
        return new Outcome(events, covered.through(), history.compactRevision(), covered.previousExceeded());
    }

    /**
     * Matches one main revision after the other, until the versions before them are as many bytes as a batch may have:
     * small changes and deletions may have replaced large values.
     *
     * @return the last main revision covered
     */
    private static Covered match(
            WatcherIndex index,
            WatchBatch batch,
            PreviousVersions history,
            WatchLimits limits,
            Map<WatcherGroup, List<WatchEvent>> matches) {
        long[] previousBytes = {0};
        PreviousVersions counted = (key, main) -> {
            KeyValue before = history.before(key, main);
            previousBytes[0] += before == null ? 0 : before.value().length();
            return before;
        };
        List<KeyEvent> events = batch.events();
        for (int from = 0, to; from < events.size(); from = to) {
            long main = events.get(from).kv().modRevision();
            if (previousBytes[0] >= limits.catchUpBytesMax()) {
                return new Covered(main - 1, false);
            }
            to = from + 1;
            while (to < events.size() && events.get(to).kv().modRevision() == main) {
                to++;
            }
            LimitedPrevious limited = new LimitedPrevious(counted, limits.previousBytesMax());
            EventMatcher.match(index, events.subList(from, to), limited, matches);
            if (limited.isExceeded()) {
                return new Covered(main, true);
            }
        }
        return new Covered(batch.throughMain(), false);
    }

    private void requireWithin(WatchBatch batch, long from) {
        List<KeyEvent> events = batch.events();
        boolean within = batch.throughMain() >= from
                && batch.throughMain() <= through
                && (events.isEmpty()
                        || (events.get(0).kv().modRevision() >= from
                                && events.get(events.size() - 1).kv().modRevision() <= batch.throughMain()));
        if (!within) {
            throw new IllegalStateException("history read from " + from + " to " + through + " covers up to "
                    + batch.throughMain() + " with " + events.size() + " events");
        }
    }

    private static Map<Watcher, List<WatchEvent>> distribute(Map<WatcherGroup, List<WatchEvent>> matches) {
        Map<Watcher, List<WatchEvent>> events = new HashMap<>();
        matches.forEach((group, matched) -> {
            List<WatchEvent> shared = Collections.unmodifiableList(new ArrayList<>(matched));
            for (Watcher watcher : group.members()) {
                List<WatchEvent> due = shared.subList(firstAtOrAfter(shared, watcher.next), shared.size());
                if (!due.isEmpty()) {
                    events.put(watcher, due);
                }
            }
        });
        return events;
    }

    private static int firstAtOrAfter(List<WatchEvent> events, long revision) {
        int low = 0;
        int high = events.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (events.get(middle).event().kv().modRevision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
