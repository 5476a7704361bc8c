package io.quorlite.watch;

import io.quorlite.mvcc.Excerpt;
import java.util.List;

/**
 * A message on a watch stream. All messages of a stream are delivered in one order. {@code revision} is the store's
 * main revision when the message was produced.
 */
public sealed interface WatchMessage {
    /** The watch id of a message that applies to all watches of the stream, or to a watch that was never created. */
    long NO_WATCH = -1;

    /** The watch was created; its events follow. */
    record Created(long watchId, long revision) implements WatchMessage {}

    /**
     * Events in revision order. All events of a main revision are in one message.
     *
     * @param revision the events' revision if the watch is up to date, or the store's revision while it is catching up
     */
    record Events(long watchId, long revision, boolean prevKv, List<WatchEvent> events) implements WatchMessage {
        /** Returns a short description for messages and logs. */
        @Override
        public String toString() {
            return "Events[watchId=" + watchId + ", revision=" + revision + ", events=" + Excerpt.of(events) + "]";
        }
    }

    /** A progress notification: all events up to and including {@code revision} have already been sent. */
    record Progress(long watchId, long revision) implements WatchMessage {}

    /** The watch was cancelled at the client's request. */
    record Cancelled(long watchId, long revision) implements WatchMessage {}

    /** The watch has ended because the next revision that it needs was compacted. */
    record Compacted(long watchId, long compactRevision) implements WatchMessage {}

    /** The watch was not created. This corresponds to an etcd response that is both created and cancelled. */
    record Rejected(Reason reason, long revision) implements WatchMessage {}

    /** Why a watch was rejected. */
    enum Reason {
        DUPLICATE_ID,
        EMPTY_RANGE,
        NEGATIVE_REVISION,
        TOO_MANY_WATCHES
    }
}
