package io.quorlite.server.internal.hrana;

/** The receiver of request metrics. All strings come from small, fixed sets. Thread-safe; no method blocks. */
public interface HranaObserver {
    /** The code of a request without an error. */
    String OK = "OK";

    /**
     * Records a request that has run SQL.
     *
     * @param transport {@code http} or {@code websocket}
     * @param type {@code execute}, {@code batch}, {@code sequence}, {@code describe} or {@code cursor}
     * @param code {@link #OK}, or the code of the first error
     */
    void completed(String transport, String type, String code, long nanos);

    /** Records an HTTP request or a WebSocket message that was rejected before it ran. */
    void rejected(String transport, String code);
}
