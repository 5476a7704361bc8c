package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.http.WebSocketSession;
import java.util.concurrent.CompletableFuture;

/** The response to one request on a WebSocket. One thread at a time may use it, and must send it exactly once. */
final class SocketResponse {
    private final WebSocketSession socket;
    private final SessionHost host;
    private final int requestId;
    private final JsonBuffer out;
    private final CompletableFuture<Void> sent = new CompletableFuture<>();

    SocketResponse(WebSocketSession socket, SessionHost host, int requestId) {
        this.socket = socket;
        this.host = host;
        this.requestId = requestId;
        this.out = new JsonBuffer(host).raw("{\"type\":\"response_ok\",\"request_id\":" + requestId + ",\"response\":");
    }

    /** Returns the buffer to which the caller must append one JSON object before {@link #send}. */
    JsonBuffer out() {
        return out;
    }

    /** Returns a future that completes after the socket has taken the response or has closed. */
    CompletableFuture<Void> sent() {
        return sent;
    }

    /** Sends a response that has no field but its type. */
    void sendEmpty(String type) {
        out.raw("{\"type\":\"" + type + "\"}");
        send();
    }

    void send() {
        try {
            out.raw("}");
        } catch (JsonBuffer.FullException e) {
            fail(HranaException.endedEarly(e));
            return;
        }
        transmit();
    }

    /** Discards what was appended, and sends an error. */
    void fail(HranaException error) {
        out.truncate(0);
        out.raw("{\"type\":\"response_error\",\"request_id\":" + requestId + ",\"error\":" + error.json() + "}");
        transmit();
    }

    private void transmit() {
        int uncounted = out.rest().capacity(); // count the first chunk too: a WebSocket can queue many responses
        host.addHeldBytes(uncounted);
        var unused = socket.send(out.parts()).thenRun(() -> {
            host.addHeldBytes(-uncounted);
            out.close();
            sent.complete(null);
        });
    }
}
