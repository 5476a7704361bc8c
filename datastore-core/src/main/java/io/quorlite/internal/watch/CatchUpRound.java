package io.quorlite.internal.watch;

import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One bounded read of past events, shared by lagging watches that need nearby revisions. It is created and finished
 * under the lock of {@link WatchHub}, but reads without the lock. Meanwhile its watchers are
 * {@link Watcher.State#READING}, so their next revisions do not change. Watches that are cancelled meanwhile are
 * skipped when the round finishes.
 *
 * @param watchers in queue order
 * @param through the last revision that the round may read: the newest published revision when it was created
 */
record CatchUpRound(List<Watcher> watchers, long through) {
    /**
     * The result of one read of past events for lagging watches.
     *
     * @param events the events for each watcher that has any
     * @param through the last main revision covered
     * @param compactRevision the compacted revision after the read; events below it may be incomplete
     * @param previousExceeded whether some events of revision {@code through} lack their {@code prevKv}, because the
     *     previous values exceeded the memory limit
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
        // Read the compacted revision last. It rises before any row is deleted, so the events at or above it are
        // complete.
        return new Outcome(events, covered.through(), history.compactRevision(), covered.previousExceeded());
    }

    /**
     * Matches a batch of past events to watchers, one revision at a time, and loads {@code prevKv} for the watchers
     * that want it. Stops early when the loaded {@code prevKv} values reach {@code catchUpBytesMax}. They need their
     * own limit, because a small put or delete may have replaced a large value.
     *
     * @return the last revision that was matched, and whether the memory limit left some of its {@code prevKv} values
     *     unloaded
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
            throw new IllegalStateException("the history read of revisions " + from + " to " + through
                    + " returned a batch outside that range: it covers up to revision " + batch.throughMain() + " with "
                    + events.size() + " events");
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
