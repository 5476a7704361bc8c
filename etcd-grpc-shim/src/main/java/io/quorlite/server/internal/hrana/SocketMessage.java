package io.quorlite.server.internal.hrana;

import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;

/** A message that a client sends over a WebSocket, or the request in such a message. */
sealed interface SocketMessage {
    /** @param token the client's token, or an empty string */
    record Hello(String token) implements SocketMessage {}

    record Request(int id, Body body) implements SocketMessage {}

    sealed interface Body {}

    record OpenStream(int stream) implements Body {}

    record CloseStream(int stream) implements Body {}

    record OnStream(int stream, Operation operation) implements Body {}

    /** A {@code store_sql} or {@code close_sql}. On a WebSocket, all streams share the stored SQL. */
    record OnSocket(Operation operation) implements Body {}

    record OpenCursor(int stream, int cursor, Batch batch) implements Body {}

    record FetchCursor(int cursor, long entriesMax) implements Body {}

    record CloseCursor(int cursor) implements Body {}
}
