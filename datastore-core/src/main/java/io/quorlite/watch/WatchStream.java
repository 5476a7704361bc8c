package io.quorlite.watch;

/** The watches of one client stream, which share one message order and one id space. Thread-safe; no method blocks. */
public interface WatchStream extends AutoCloseable {
    /**
     * Creates a watch. The stream's {@link WatchSink} receives {@link WatchMessage.Created} or
     * {@link WatchMessage.Rejected}.
     */
    void create(WatchRequest request);

    /** Cancels a watch. An unknown id is ignored. */
    void cancel(long watchId);

    /**
     * Requests one {@link WatchMessage.Progress} for the whole stream. It is sent only if every watch is up to date and
     * none starts at a future revision; otherwise the request is dropped.
     */
    void requestProgress();

    /**
     * Signals that the stream's {@link WatchSink} can accept events again, after {@link WatchSink#isReady} returned
     * false.
     */
    void sinkReady();

    /** Ends all watches of this stream, without sending any message to its {@link WatchSink}. */
    @Override
    void close();
}
