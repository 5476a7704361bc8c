package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.server.internal.hrana.HranaRequest.CloseSql;
import io.quorlite.server.internal.hrana.HranaRequest.StoreSql;
import io.quorlite.server.internal.hrana.SocketMessage.Body;
import io.quorlite.server.internal.hrana.SocketMessage.CloseCursor;
import io.quorlite.server.internal.hrana.SocketMessage.CloseStream;
import io.quorlite.server.internal.hrana.SocketMessage.FetchCursor;
import io.quorlite.server.internal.hrana.SocketMessage.Hello;
import io.quorlite.server.internal.hrana.SocketMessage.OnSocket;
import io.quorlite.server.internal.hrana.SocketMessage.OnStream;
import io.quorlite.server.internal.hrana.SocketMessage.OpenCursor;
import io.quorlite.server.internal.hrana.SocketMessage.OpenStream;
import io.quorlite.server.internal.hrana.SocketMessage.Request;
import io.quorlite.server.internal.http.HttpBodyAggregator;
import io.quorlite.server.internal.http.WebSocketSession;
import io.quorlite.server.internal.http.WebSocketSession.CloseCode;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hrana over one WebSocket: authenticates each message, and passes requests to their streams. The token of the latest
 * {@code hello} is checked again for each request, as if the request had come over HTTP. Confined to the connection's
 * event loop, except for {@link #stop}.
 */
final class HranaSocket implements WebSocketSession.Receiver {
    static final String TRANSPORT = "websocket";

    /** The number of messages without a sent response at which reading pauses. */
    static final int OUTSTANDING_MAX = 256;

    static final int STREAMS_MAX = 256;

    private record Cursor(SocketCursor cursor, SocketStream stream) {}

    /** @param heldBytes the heap memory used by the message and by the stored SQL strings that the message refers to */
    private record Received(SocketMessage message, long heldBytes, boolean admitted) {}

    private final HranaContext context;
    private final WebSocketSession socket;
    private final String database;
    private final HranaService.Authenticator authenticator;
    private final Set<HranaSocket> openSockets;
    private final StoredSql stored;
    private final Queue<byte[]> inbox = new ArrayDeque<>();
    private final Map<Integer, SocketStream> streams = new HashMap<>();
    private final Map<Integer, Cursor> cursors = new HashMap<>();
    private @Nullable String token; // null before the first hello
    private @Nullable Future<?> helloTimeout;
    private boolean authenticating;
    private int outstanding;

    /** @param openSockets the set that contains this object while it is connected */
    HranaSocket(
            HranaContext context,
            WebSocketSession socket,
            String database,
            HranaService.Authenticator authenticator,
            Set<HranaSocket> openSockets) {
        this.context = context;
        this.socket = socket;
        this.database = database;
        this.authenticator = authenticator;
        this.openSockets = openSockets;
        this.stored = new StoredSql(context.host());
    }

    @Override
    public void start() {
        openSockets.add(this);
        helloTimeout = socket.eventLoop()
                .schedule(
                        () -> close(CloseCode.POLICY_VIOLATION, "the client sent no hello message"),
                        HttpBodyAggregator.REQUEST_TIMEOUT.toSeconds(),
                        TimeUnit.SECONDS);
    }

    @Override
    public void receive(byte[] message) {
        inbox.add(message);
        serveInbox();
    }

    private void serveInbox() {
        while (socket.isOpen() && !inbox.isEmpty() && acceptsMessages()) {
            try {
                authenticate(parse(inbox.remove()));
            } catch (HranaException invalid) {
                protocolError(invalid);
            }
        }
        socket.setReading(inbox.isEmpty() && acceptsMessages());
    }

    private boolean acceptsMessages() {
        return !authenticating && outstanding < (context.host().isFull() ? 1 : OUTSTANDING_MAX);
    }

    private Received parse(byte[] json) throws HranaException {
        if (token == null && json.length > HranaContext.SMALL_BYTES) {
            throw helloExpected();
        }
        Map<Integer, Integer> lengths = new HashMap<>();
        SocketMessage message = HranaParser.parseMessage(json, id -> {
            String sql = stored.find(id); // look up now: close_sql may delete the id before the request runs
            lengths.put(id, sql == null ? 0 : sql.length());
            return sql;
        });
        long storedChars =
                lengths.values().stream().mapToLong(Integer::longValue).sum();
        return new Received(
                message, HranaContext.HEAP_PER_BYTE * json.length + 2 * storedChars, context.admits(json.length));
    }

    private static HranaException helloExpected() {
        return invalid("the first message must be a hello of at most " + HranaContext.SMALL_BYTES + " bytes");
    }

    private void authenticate(Received received) throws HranaException {
        if (received.message instanceof Hello hello) {
            token = hello.token();
            cancelHelloTimeout();
        }
        if (token == null) {
            throw helloExpected();
        }
        CompletableFuture<Optional<HranaCaller>> authentication = authenticator.authenticate(token);
        if (authentication.isDone()) {
            serve(received, authentication);
            return;
        }
        authenticating = true;
        var unused = authentication.whenCompleteAsync(
                (caller, failure) -> {
                    authenticating = false;
                    if (socket.isOpen()) {
                        serve(received, authentication);
                        serveInbox();
                    }
                },
                socket.eventLoop());
    }

    private void serve(Received received, CompletableFuture<Optional<HranaCaller>> authentication) {
        HranaCaller caller;
        try {
            caller = HranaCaller.of(authentication);
            caller.requireAccess(database);
        } catch (HranaException denied) {
            deny(received.message, denied);
            return;
        }
        if (!(received.message instanceof Request request)) {
            hold(0, socket.send(List.of(UTF_8.encode("{\"type\":\"hello_ok\"}"))));
            return;
        }
        SocketResponse response = new SocketResponse(socket, context.host(), request.id());
        hold(received.heldBytes, response.sent());
        try {
            dispatch(request.body(), received, caller, response);
        } catch (HranaException e) {
            response.fail(e);
            if (e.code().equals("INVALID_REQUEST")) {
                protocolError(e);
            } else {
                context.observer().rejected(TRANSPORT, e.code());
            }
        }
    }

    private void deny(SocketMessage message, HranaException reason) {
        context.observer().rejected(TRANSPORT, reason.code());
        if (message instanceof Request request) {
            new SocketResponse(socket, context.host(), request.id()).fail(reason);
        } else {
            var unused =
                    socket.send(List.of(UTF_8.encode("{\"type\":\"hello_error\",\"error\":" + reason.json() + "}")));
        }
        close(
                reason.code().equals("UNAVAILABLE") ? CloseCode.TRY_AGAIN_LATER : CloseCode.POLICY_VIOLATION,
                reason.code() + ": " + reason.getMessage());
    }

    /** Counts a message as outstanding, and its memory against the limit, until its response is sent. */
    private void hold(long bytes, CompletableFuture<Void> sent) {
        outstanding++;
        holdMemory(bytes, sent);
        var unused = sent.thenRunAsync(
                () -> {
                    outstanding--;
                    serveInbox();
                },
                socket.eventLoop());
    }

    private void holdMemory(long bytes, CompletableFuture<Void> until) {
        context.host().addHeldBytes(bytes);
        var unused = until.thenRun(() -> context.host().addHeldBytes(-bytes));
    }

    private void dispatch(Body body, Received received, HranaCaller caller, SocketResponse response)
            throws HranaException {
        if (body instanceof OnStream request) {
            SocketStream stream = stream(request.stream());
            if (received.admitted) {
                stream.execute(request.operation(), caller, response);
            } else {
                HranaException full = HranaException.outOfMemory();
                var unused = stream.reject(request.operation(), full).thenRun(() -> response.fail(full));
            }
        } else if (body instanceof OpenStream open) {
            openStream(open.stream());
            response.sendEmpty("open_stream");
        } else if (body instanceof CloseStream close) {
            var unused = closeStream(close.stream()).thenRun(() -> response.sendEmpty("close_stream"));
        } else if (body instanceof OpenCursor open) {
            openCursor(open, received, caller);
            response.sendEmpty("open_cursor");
        } else if (body instanceof FetchCursor fetch) {
            Cursor open = cursors.get(fetch.cursor());
            if (open == null) {
                throw new HranaException("CURSOR_NOT_OPEN", "cursor " + fetch.cursor() + " is not open");
            }
            open.cursor.fetch(response, fetch.entriesMax());
        } else if (body instanceof CloseCursor close) {
            closeCursor(close.cursor(), response);
        } else if (((OnSocket) body).operation() instanceof StoreSql store) {
            if (stored.find(store.id()) != null) {
                throw StoredSql.inUse(store.id());
            }
            stored.store(store.id(), store.text());
            response.sendEmpty("store_sql");
        } else {
            stored.forget(((CloseSql) ((OnSocket) body).operation()).id());
            response.sendEmpty("close_sql");
        }
    }

    private SocketStream stream(int id) throws HranaException {
        SocketStream stream = streams.get(id);
        if (stream == null) {
            throw new HranaException("STREAM_NOT_OPEN", "stream " + id + " is not open; send open_stream first");
        }
        return stream;
    }

    private void openStream(int id) throws HranaException {
        if (streams.containsKey(id)) {
            throw invalid("stream_id " + id + " is in use; send close_stream before reusing an id");
        }
        if (streams.size() == STREAMS_MAX) {
            throw HranaException.of(
                    Condition.UNREACHABLE,
                    "this WebSocket has reached its limit of " + STREAMS_MAX + " streams; close some");
        }
        streams.put(id, new SocketStream(context, socket, database));
    }

    private CompletableFuture<Void> closeStream(int id) {
        SocketStream stream = streams.remove(id);
        if (stream == null) {
            return CompletableFuture.completedFuture(null);
        }
        cursors.values().removeIf(open -> {
            if (open.stream == stream) {
                open.cursor.close();
            }
            return open.stream == stream;
        });
        return stream.close();
    }

    private void openCursor(OpenCursor open, Received received, HranaCaller caller) throws HranaException {
        SocketStream stream = stream(open.stream());
        if (cursors.containsKey(open.cursor()) || cursors.values().stream().anyMatch(other -> other.stream == stream)) {
            throw invalid("the cursor_id is in use, or the stream has a cursor; send close_cursor first");
        }
        if (!received.admitted) {
            var unused = stream.reject(open.batch(), HranaException.outOfMemory());
            throw HranaException.outOfMemory();
        }
        SocketCursor cursor = new SocketCursor();
        cursors.put(open.cursor(), new Cursor(cursor, stream));
        holdMemory(received.heldBytes, stream.openCursor(cursor, open.batch(), caller));
    }

    private void closeCursor(int id, SocketResponse response) {
        Cursor open = cursors.remove(id);
        if (open == null) {
            response.sendEmpty("close_cursor");
        } else {
            open.cursor.close();
            open.stream.after(() -> response.sendEmpty("close_cursor"));
        }
    }

    private static HranaException invalid(String message) {
        return new HranaException("INVALID_REQUEST", message);
    }

    private void protocolError(HranaException reason) {
        context.observer().rejected(TRANSPORT, reason.code());
        close(CloseCode.PROTOCOL_ERROR, String.valueOf(reason.getMessage()));
    }

    @Override
    public void outOfMemory() {
        context.observer().rejected(TRANSPORT, HranaException.outOfMemory().code());
        close(CloseCode.TRY_AGAIN_LATER, "the node has reached its memory limit for requests; retry later");
    }

    /** Closes the WebSocket, because the server is stopping. Any thread may call this method. */
    void stop() {
        try {
            socket.eventLoop()
                    .execute(() -> close(CloseCode.GOING_AWAY, "the node is stopping; reconnect to another node"));
        } catch (RejectedExecutionException stopped) {
            // The server has closed the connection.
        }
    }

    private void close(CloseCode code, String reason) {
        socket.close(code, reason);
        disconnected();
    }

    @Override
    public void disconnected() {
        openSockets.remove(this);
        cancelHelloTimeout();
        inbox.clear();
        stored.close();
        for (int id : List.copyOf(streams.keySet())) {
            var unused = closeStream(id);
        }
    }

    private void cancelHelloTimeout() {
        if (helloTimeout != null) {
            helloTimeout.cancel(false);
        }
    }
}
