package io.quorlite.internal.watch;

import io.quorlite.watch.WatchRequest;

/**
 * The state of one watch. Guarded by the lock of {@link WatchHub}, except that in state {@link State#READING} the
 * {@link CatchUpRound} that reads its past events may read {@link #next} without the lock.
 */
final class Watcher {
    /**
     * Whether a watch is up to date, lagging, not yet started or ended. The state determines which collection of
     * {@link WatchTable} holds the watch.
     */
    enum State {
        /** The watch is up to date, and receives new events as they are published. */
        LIVE,
        /** The watch's start revision is still in the future. */
        FUTURE,
        /** The watch needs past events, and is waiting in its stream's queue for a read of the history. */
        LAGGING,
        /** The watch needs past events, and a read of the history for it is in flight. */
        READING,
        /** The watch was cancelled, its stream was closed, or the revision that it needed was compacted. */
        ENDED
    }

    final HubStream stream;
    final long id;
    final WatchRequest request;

    /**
     * The first main revision that has not been delivered; all earlier events have been. Unused while the watch is
     * live.
     */
    long next;

    State state = State.ENDED;

    /**
     * Whether this watch has received events during the current progress notification interval. If so, it gets no
     * progress notification at the end of the interval.
     */
    boolean sentEventsSinceTick;

    Watcher(HubStream stream, long id, WatchRequest request, long next) {
        this.stream = stream;
        this.id = id;
        this.request = request;
        this.next = next;
    }
}
