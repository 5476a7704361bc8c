package io.quorlite.internal.watch;

import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Schedules catch-up reads for lagging watches, round-robin among streams and among the watches of a stream. A stream
 * whose {@link WatchSink} cannot accept events leaves the queue, and {@link #offer} puts it back when it can. The queue
 * holds no events. Guarded by the lock of {@link WatchHub}.
 *
 * <p>Invariant: if a stream has a watch that is waiting to catch up, one of the following holds.
 *
 * <ul>
 *   <li>The stream is in {@link #streams}.
 *   <li>A {@link CatchUpRound} for the stream is in flight and will offer it again when it finishes, so a stream never
 *       starts two rounds at once.
 *   <li>Its sink was not ready at the last check, and the sink's owner will call {@link WatchStream#sinkReady}.
 * </ul>
 */
final class CatchUpQueue {
    private final WatchLimits limits;
    private final Set<HubStream> streams = new LinkedHashSet<>();

    CatchUpQueue(WatchLimits limits) {
        this.limits = limits;
    }

    /**
     * Appends {@code stream} to the queue if it is open, has a watch that is waiting to catch up, and its client can
     * accept more events. Otherwise removes it from the queue. A stream that is already queued keeps its place.
     */
    void offer(HubStream stream) {
        if (stream.hasWaiting() && !stream.isClosed() && stream.isReady()) {
            streams.add(stream);
        } else {
            streams.remove(stream);
        }
    }

    void remove(HubStream stream) {
        streams.remove(stream);
    }

    int size() {
        return streams.size();
    }

    /**
     * Selects the lagging watches that will share the next read of past events, or returns null if no watch is waiting.
     * The read starts at the revision that the first waiting watch of the first queued stream needs, and spans at most
     * {@code catchUpRevisionsMax} revisions. Other watches share the read if their next revision is in that span.
     * Watches of the same stream are considered first, then those of the following streams.
     */
    @Nullable CatchUpRound next(long revision) {
        if (streams.isEmpty()) {
            return null;
        }
        HubStream first = streams.iterator().next();
        streams.remove(first);
        Watcher head = firstWaiting(first);
        long from = head.next;
        long to = Math.min(revision, from + limits.catchUpRevisionsMax() - 1);
        List<Watcher> chosen = new ArrayList<>();
        int examineMax = choose(first, from, to, limits.catchUpWatchersMax(), chosen);
        for (Iterator<HubStream> others = streams.iterator(); examineMax > 0 && others.hasNext(); ) {
            HubStream other = others.next();
            examineMax = choose(other, from, to, examineMax, chosen);
            if (!other.hasWaiting()) {
                others.remove();
            }
        }
        return new CatchUpRound(chosen, revision);
    }

    private static Watcher firstWaiting(HubStream stream) {
        for (Watcher watcher : stream.lagging()) {
            if (watcher.state == Watcher.State.LAGGING) {
                return watcher;
            }
        }
        throw new IllegalStateException("a stream in the catch-up queue has no lagging watch");
    }

    /**
     * Adds to {@code chosen} each lagging watch of {@code stream} that next needs a revision between {@code from} and
     * {@code to}, inclusive.
     *
     * @param examineMax the maximum number of watches to examine
     * @return {@code examineMax} minus the number of watches examined
     */
    private static int choose(HubStream stream, long from, long to, int examineMax, List<Watcher> chosen) {
        int left = examineMax;
        int before = chosen.size();
        for (Watcher watcher : stream.lagging()) {
            if (left == 0) {
                break;
            }
            if (watcher.state != Watcher.State.LAGGING) {
                continue;
            }
            left--;
            if (watcher.next >= from && watcher.next <= to) {
                chosen.add(watcher);
            }
        }
        for (Watcher watcher : chosen.subList(before, chosen.size())) {
            stream.move(watcher, Watcher.State.READING);
        }
        return left;
    }
}
