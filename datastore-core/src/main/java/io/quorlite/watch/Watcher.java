package io.quorlite.watch;

/**
 * One watch. Guarded by the hub's lock, except that in state {@link State#READING} its catch-up round may read
 * {@link #next} without the lock.
 */
final class Watcher {
    /** The state of a watch, which determines the one structure of {@link WatchTable} that holds it. */
    enum State {
        /** Has received every event up to the hub's revision. Held in the live index. */
        LIVE,
        /** Starts after the hub's revision. Held in the map of future watches. */
        FUTURE,
        /** Needs events from the history. Held in its stream's queue. */
        LAGGING,
        /** Lagging, with a catch-up read in flight. */
        READING,
        /** Cancelled, closed or compacted; in no structure. */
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

    /** Whether events were sent since the last progress tick, in which case the next notification is skipped. */
    boolean sentEventsSinceTick;

    Watcher(HubStream stream, long id, WatchRequest request, long next) {
        this.stream = stream;
        this.id = id;
        this.request = request;
        this.next = next;
    }
}
