package io.quorlite.watch;

/**
 * Receives the messages of one watch stream, in order. Its methods may be called from any thread, but never
 * concurrently. A method that blocks delays only this stream, whose watches later catch up from the history.
 */
public interface WatchSink {
    /**
     * Returns whether the sink can accept more events. While it cannot, the stream's watches fall behind; they catch up
     * from the history after {@link WatchStream#sinkReady} is called.
     */
    boolean isReady();

    /** Queues {@code message}. Messages other than events must be accepted even if {@link #isReady} is false. */
    void deliver(WatchMessage message);

    /**
     * Called, in order with the stream's other messages, if a watch is rejected or ended because the client lacks read
     * permission on some of its keys. Never called for a stream that was opened without permission checks.
     *
     * @param watchId {@link WatchMessage#NO_WATCH} if the watch was never created
     * @param revision the store's main revision at that point
     */
    default void denied(long watchId, RuntimeException reason, long revision) {
        fail(reason);
    }

    /**
     * Called if the store can no longer serve this stream. No further messages follow, and the error must be reported
     * to the client. The client can recreate its watches on a running store, starting after the last revision that it
     * received.
     */
    void fail(Throwable cause);

    /**
     * Called instead of {@link #fail} if the store was closed normally. No further messages follow. The default
     * implementation calls {@link #fail}.
     *
     * @param reason the exception with which calls to the store fail from now on
     */
    default void closed(Throwable reason) {
        fail(reason);
    }
}
