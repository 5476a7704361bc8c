package io.quorlite.watch;

import io.quorlite.internal.support.Excerpt;
import java.util.List;

/**
 * A message on a watch stream. All messages of a stream are delivered in one order. {@code revision} is the store's
 * main revision when the message was produced.
 */
public sealed interface WatchMessage {
    /** The watch id of a message that applies to all watches of the stream, or to a watch that was never created. */
    long NO_WATCH = -1;

    /** The message that confirms the creation of a watch. It precedes all events of that watch. */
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

    /** The message that confirms that a watch was cancelled at the client's request. */
    record Cancelled(long watchId, long revision) implements WatchMessage {}

    /** The message that ends a watch because the next revision that it needs has been compacted. */
    record Compacted(long watchId, long compactRevision) implements WatchMessage {}

    /**
     * The message that reports that a request to create a watch was rejected. It corresponds to an etcd response with
     * both {@code created} and {@code canceled} set.
     */
    record Rejected(Reason reason, long revision) implements WatchMessage {}

    /** Why a watch was rejected. */
    enum Reason {
        DUPLICATE_ID,
        EMPTY_RANGE,
        NEGATIVE_REVISION,
        TOO_MANY_WATCHES
    }
}
