package io.quorlite.internal.watch;

import io.quorlite.datastore.internal.WatchStats;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchMessage.Reason;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of all watch streams and watches of a node. It decides which watch receives which events, and when a watch
 * starts lagging or is up to date (live) again. It has no threads or locks and does not read the history.
 * {@link WatchHub} calls each method under its lock, and each method restores all invariants before it returns, so
 * {@link WatchSink#deliver} calls follow the order of the method calls.
 *
 * <p>Invariant: a live watch has been sent all its events up to {@link #revision}. A future watch starts after that
 * revision. A lagging watch has been sent all its events below its next revision, which is at most {@link #revision}.
 */
final class WatchTable {
    /** The number of events in one revision from which their previous versions are loaded together. */
    private static final int PRELOAD_EVENTS_MIN = 64;

    private final WatchLimits limits;
    private final LongSupplier compactRevision;
    private final Set<HubStream> streams = new LinkedHashSet<>();
    private final WatcherIndex live = new WatcherIndex();
    private final NavigableMap<Long, Set<Watcher>> future = new TreeMap<>();
    private final CatchUpQueue queue;
    private final Set<Watcher> progressNotified = new LinkedHashSet<>();
    private final Map<HubStream, Throwable> broken = new LinkedHashMap<>();
    private long revision;

    /**
     * The action that immediately ends each newly opened stream after {@link #fail} or {@link #close}; null while
     * streams are accepted.
     */
    private @Nullable Consumer<HubStream> end;

    /**
     * The number of {@code CatchUpRound}s (reads of past events for lagging watches) that were submitted to the
     * executor and have not finished.
     */
    private int rounds;

    private int watchers;

    /** The watches, plus the further ones that their long keys count as. */
    private long weight;

    private int slowWatchers;
    private long eventsSent;
    private long fellBehind;
    private long roundsDone;

    WatchTable(WatchLimits limits, LongSupplier compactRevision, long revision) {
        this.limits = limits;
        this.compactRevision = compactRevision;
        this.queue = new CatchUpQueue(limits);
        this.revision = revision;
    }

    // Live events

    void publish(long mainRevision, List<KeyEvent> events, PreviousVersions previous) {
        requireNext(mainRevision, events);
        startDue(mainRevision);
        LimitedPrevious limited = new LimitedPrevious(previous, limits.previousBytesMax());
        if (events.size() >= PRELOAD_EVENTS_MIN) {
            limited.preload(EventMatcher.keysToLookUp(live, events), mainRevision);
        }
        Map<WatcherGroup, List<WatchEvent>> matches = EventMatcher.match(live, events, limited);

        List<Watcher> slow = new ArrayList<>();
        matches.forEach((group, matched) -> {
            List<WatchEvent> shared = Collections.unmodifiableList(matched);
            for (Watcher watcher : group.members()) {
                boolean incomplete =
                        limited.isExceeded() && LimitedPrevious.isIncomplete(watcher, shared, mainRevision);
                if (incomplete || !send(watcher, mainRevision, shared)) {
                    slow.add(watcher);
                }
            }
        });
        revision = mainRevision;

        for (Watcher watcher : slow) {
            fallBehind(watcher, mainRevision);
            fellBehind++;
        }
        dropBroken();
    }

    private void requireNext(long mainRevision, List<KeyEvent> events) {
        if (mainRevision != revision + 1) {
            throw new IllegalStateException(
                    "revision " + mainRevision + " was published out of order, after revision " + revision);
        }
        for (KeyEvent event : events) {
            if (event.kv().modRevision() != mainRevision) {
                throw new IllegalArgumentException("an event of revision "
                        + event.kv().modRevision() + " was published with revision " + mainRevision);
            }
        }
    }

    /**
     * Activates the watches that were created with a future start revision, if that revision is at or before
     * {@code mainRevision}.
     */
    private void startDue(long mainRevision) {
        while (!future.isEmpty() && future.firstKey() <= mainRevision) {
            for (Watcher watcher : future.pollFirstEntry().getValue()) {
                join(watcher);
            }
        }
    }

    private void join(Watcher watcher) {
        live.add(watcher);
        watcher.stream.move(watcher, Watcher.State.LIVE);
    }

    /** Sends events to a watch. Returns false, without sending, if the watch's stream cannot accept more events now. */
    private boolean send(Watcher watcher, long headerRevision, List<WatchEvent> events) {
        HubStream stream = watcher.stream;
        if (!stream.isReady()) {
            return false;
        }
        stream.deliver(new WatchMessage.Events(watcher.id, headerRevision, watcher.request.prevKv(), events));
        watcher.sentEventsSinceTick = true;
        eventsSent += events.size();
        return true;
    }

    private void fallBehind(Watcher watcher, long next) {
        if (watcher.state == Watcher.State.LIVE) {
            live.remove(watcher);
        }
        watcher.next = next;
        watcher.stream.move(watcher, Watcher.State.LAGGING);
        slowWatchers++;
        queue.offer(watcher.stream);
    }

    // Lifecycle of streams and watches

    void open(HubStream stream) {
        if (end != null) {
            end.accept(stream);
        } else {
            streams.add(stream);
        }
    }

    void create(HubStream stream, WatchRequest request) {
        if (stream.isClosed()) {
            return;
        }
        RuntimeException denied =
                request.startRevision() < 0 ? null : stream.rights().refusal(request.keys());
        Reason rejection = rejectionReason(stream, request);
        if (denied != null) {
            stream.deny(WatchMessage.NO_WATCH, denied, revision);
        } else if (rejection != null) {
            stream.deliver(new WatchMessage.Rejected(rejection, revision));
        } else {
            admit(new Watcher(stream, stream.takeId(request.id()), request, request.startRevision()));
        }
        dropBroken();
    }

    private @Nullable Reason rejectionReason(HubStream stream, WatchRequest request) {
        if (request.startRevision() < 0) {
            return Reason.NEGATIVE_REVISION;
        }
        if (request.keys().isEmpty()) {
            return Reason.EMPTY_RANGE;
        }
        if (request.id() != 0 && stream.isTaken(request.id())) {
            return Reason.DUPLICATE_ID;
        }
        if (stream.idsTaken() >= limits.watchesPerStreamMax()
                || weight + WatchLimits.weight(request.keys()) > limits.watchesPerNodeMax()) {
            return Reason.TOO_MANY_WATCHES;
        }
        return null;
    }

    private void admit(Watcher watcher) {
        long start = watcher.next;
        watchers++;
        weight += WatchLimits.weight(watcher.request.keys());
        watcher.stream.add(watcher);
        if (watcher.request.progressNotify()) {
            progressNotified.add(watcher);
        }
        watcher.stream.deliver(new WatchMessage.Created(watcher.id, revision));
        if (start == 0) {
            join(watcher);
        } else if (start > revision) {
            future.computeIfAbsent(start, first -> new LinkedHashSet<>()).add(watcher);
            watcher.stream.move(watcher, Watcher.State.FUTURE);
        } else if (start < compactRevision.getAsLong()) {
            endCompacted(watcher, compactRevision.getAsLong());
        } else {
            fallBehind(watcher, start);
        }
    }

    void cancel(HubStream stream, long id) {
        Watcher watcher = stream.watcher(id);
        if (watcher != null) {
            end(watcher);
            queue.offer(stream);
            stream.deliver(new WatchMessage.Cancelled(id, revision));
        } else if (stream.cancelCompacted(id)) {
            stream.deliver(new WatchMessage.Cancelled(id, revision));
        }
        dropBroken();
    }

    void rightsChanged() {
        for (HubStream stream : List.copyOf(streams)) {
            Throwable streamError = stream.rights().end();
            if (streamError != null) {
                drop(stream, streamError);
                continue;
            }
            for (Watcher watcher : stream.watchers()) {
                RuntimeException denied = stream.rights().revocation(watcher.request.keys());
                if (denied != null) {
                    end(watcher);
                    stream.deny(watcher.id, denied, revision);
                }
            }
            queue.offer(stream);
        }
        dropBroken();
    }

    void close(HubStream stream) {
        stream.markClosed();
        forget(stream);
    }

    private void forget(HubStream stream) {
        stream.watchers().forEach(this::end);
        queue.remove(stream);
        streams.remove(stream);
    }

    private void end(Watcher watcher) {
        switch (watcher.state) {
            case LIVE -> live.remove(watcher);
            case FUTURE -> removeFuture(watcher);
            case LAGGING, READING -> slowWatchers--;
            case ENDED -> {}
        }
        watchers--;
        weight -= WatchLimits.weight(watcher.request.keys());
        progressNotified.remove(watcher);
        watcher.stream.move(watcher, Watcher.State.ENDED);
        watcher.stream.remove(watcher);
    }

    private void removeFuture(Watcher watcher) {
        Set<Watcher> sameStart = future.get(watcher.next);
        if (sameStart != null && sameStart.remove(watcher) && sameStart.isEmpty()) {
            future.remove(watcher.next);
        }
    }

    private void endCompacted(Watcher watcher, long compacted) {
        end(watcher);
        watcher.stream.awaitCancelOf(watcher.id);
        watcher.stream.deliver(new WatchMessage.Compacted(watcher.id, compacted));
    }

    // Catching up

    void sinkReady(HubStream stream) {
        queue.offer(stream);
        dropBroken();
    }

    /**
     * Returns how many more {@link CatchUpRound}s (reads of past events for lagging watches) the caller should submit
     * to the executor, and counts them as running.
     */
    int takeRounds() {
        int more = Math.min(limits.catchUpRoundsMax() - rounds, queue.size());
        rounds += Math.max(more, 0);
        return Math.max(more, 0);
    }

    /**
     * Selects the lagging watches whose past events an executor task will read; called when that task starts. If no
     * watch is waiting for past events any more, returns null and counts the task as finished.
     */
    @Nullable CatchUpRound nextRound() {
        CatchUpRound round = queue.next(revision);
        if (round == null) {
            rounds--;
        }
        return round;
    }

    void finish(CatchUpRound round, CatchUpRound.Outcome outcome) {
        rounds--;
        roundsDone++;
        for (Watcher watcher : round.watchers()) {
            if (watcher.state == Watcher.State.READING) { // the watch was not cancelled during the history read
                watcher.stream.move(watcher, Watcher.State.LAGGING);
                settle(watcher, outcome);
            }
        }
        for (Watcher watcher : round.watchers()) {
            queue.offer(watcher.stream);
        }
        dropBroken();
    }

    private void settle(Watcher watcher, CatchUpRound.Outcome outcome) {
        if (watcher.next < outcome.compactRevision()) {
            endCompacted(watcher, outcome.compactRevision());
            return;
        }
        List<WatchEvent> events = outcome.events().getOrDefault(watcher, List.of());
        if (outcome.previousExceeded() && LimitedPrevious.isIncomplete(watcher, events, outcome.through())) {
            endCompacted(watcher, Math.max(outcome.through() + 1, outcome.compactRevision()));
            return;
        }
        if (!events.isEmpty() && !send(watcher, revision, events)) {
            // the client cannot accept events: drop them, and read them again later from the same place in the queue
            return;
        }
        watcher.next = Math.max(watcher.next, outcome.through() + 1);
        if (watcher.next > revision) {
            slowWatchers--;
            join(watcher);
        } else {
            watcher.stream.moveToBack(watcher);
        }
    }

    /**
     * Handles a failed read of past events for lagging watches, by failing the streams of the watches in {@code round}.
     * Those watches would otherwise stall forever.
     */
    void fail(CatchUpRound round, Throwable cause) {
        rounds--;
        for (Watcher watcher : round.watchers()) {
            if (watcher.state == Watcher.State.READING) {
                drop(watcher.stream, cause);
            }
        }
    }

    void reset(long newRevision) {
        if (newRevision < revision) {
            throw new IllegalStateException(
                    "the snapshot's revision " + newRevision + " is older than the current revision " + revision);
        }
        long next = revision + 1;
        revision = newRevision;
        if (newRevision < next) {
            return;
        }
        for (HubStream stream : streams) {
            for (Watcher watcher : stream.watchers()) {
                if (watcher.state == Watcher.State.LIVE) {
                    fallBehind(watcher, next);
                } else if (watcher.state == Watcher.State.FUTURE && watcher.next <= newRevision) {
                    removeFuture(watcher);
                    fallBehind(watcher, watcher.next);
                }
            }
        }
        dropBroken();
    }

    // Progress

    void requestProgress(HubStream stream) {
        if (stream.isAllLive() && stream.isReady()) {
            stream.deliver(new WatchMessage.Progress(WatchMessage.NO_WATCH, revision));
        }
        dropBroken();
    }

    void sendPeriodicProgress() {
        for (Watcher watcher : progressNotified) {
            if (watcher.state == Watcher.State.LIVE && !watcher.sentEventsSinceTick && watcher.stream.isReady()) {
                watcher.stream.deliver(new WatchMessage.Progress(watcher.id, revision));
            }
            watcher.sentEventsSinceTick = false;
        }
        streams.forEach(queue::offer); // a safety net that resumes lagging watches if a sink never calls sinkReady()
        dropBroken();
    }

    // Shutdown and failure

    void fail(Throwable cause) {
        endAll(stream -> stream.fail(cause));
    }

    void close(Throwable reason) {
        endAll(stream -> stream.storeClosed(reason));
    }

    /**
     * Accepts new watch streams again after {@link #fail} has ended all earlier streams.
     *
     * @param newRevision the store's current revision; it may be lower than before the failure, because no watch is
     *     left that depends on the old revision
     */
    void revive(long newRevision) {
        revision = newRevision;
        end = null;
    }

    private void endAll(Consumer<HubStream> how) {
        end = how;
        for (HubStream stream : List.copyOf(streams)) {
            forget(stream);
            how.accept(stream);
        }
    }

    /**
     * Marks a stream whose {@link WatchSink} threw an exception. {@link #dropBroken} removes the stream later, because
     * the caller may be iterating over its watches.
     */
    void noteBroken(HubStream stream, Throwable cause) {
        broken.put(stream, cause);
    }

    /**
     * Fails and removes the streams whose {@link WatchSink} threw an exception. Other streams and the apply thread are
     * not affected.
     */
    private void dropBroken() {
        if (!broken.isEmpty()) {
            broken.forEach(this::drop);
            broken.clear();
        }
    }

    private void drop(HubStream stream, Throwable cause) {
        forget(stream);
        stream.fail(cause);
    }

    long revision() {
        return revision;
    }

    WatchStats stats() {
        return new WatchStats(streams.size(), watchers, slowWatchers, eventsSent, fellBehind, roundsDone);
    }
}
