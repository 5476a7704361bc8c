package io.quorlite.server.internal.hrana;

import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.StreamState.Kind;
import io.quorlite.server.internal.http.WebSocketSession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream on a WebSocket. It keeps a baton on behalf of its client, so it has the limits and timeouts of an HTTP
 * stream, and resumes in the same way. The event loop queues requests. Each request starts after the previous response
 * has been written to the socket.
 *
 * <p>A client may send requests without waiting for responses. If a request that might have changed the stream's state
 * does not run, all later requests therefore fail: they could be the rest of a transaction.
 */
final class SocketStream {
    private final HranaContext context;
    private final WebSocketSession socket;
    private final String database;

    /**
     * The future that completes after the most recently queued request. Each request is chained to the previous one,
     * which also serializes all access to {@code baton} and {@code failure}.
     */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    private @Nullable Baton baton;
    private @Nullable HranaException failure;

    SocketStream(HranaContext context, WebSocketSession socket, String database) {
        this.context = context;
        this.socket = socket;
        this.database = database;
    }

    private interface Work {
        /** Runs one request in {@code session}, and returns whether the stream may continue. */
        boolean run(HranaSession session) throws IOException;
    }

    void execute(Operation operation, HranaCaller caller, SocketResponse response) {
        add(() -> {
            CompletableFuture<@Nullable HranaException> error = new CompletableFuture<>();
            var unused = start(operation, caller, session -> {
                        try {
                            call(session, response.out()).run(operation);
                        } catch (HranaException e) {
                            error.complete(e);
                        }
                        return true;
                    })
                    .thenAccept(rejection -> {
                        HranaException reason = error.getNow(rejection);
                        if (reason == null) {
                            response.send();
                        } else {
                            response.fail(reason);
                        }
                    });
            return response.sent();
        });
    }

    /** Runs a cursor. Returns a future that completes after its batch has ended. */
    CompletableFuture<Void> openCursor(SocketCursor cursor, Batch batch, HranaCaller caller) {
        add(() -> start(batch, caller, session -> {
                    try (JsonBuffer entry = new JsonBuffer(context.host())) {
                        return cursor.run(call(session, entry), batch.steps(), entry);
                    }
                })
                .thenAccept(cursor::end));
        return last;
    }

    /** Rejects a request without running it. Returns a future that completes after the earlier requests. */
    CompletableFuture<Void> reject(Operation operation, HranaException reason) {
        after(() -> rejected(operation, reason));
        return last;
    }

    /**
     * Closes the stream after all queued requests have finished. The returned future completes once the stream is
     * closed.
     */
    CompletableFuture<Void> close() {
        after(this::discard);
        return last;
    }

    /** Runs a task on the event loop after the earlier requests. */
    void after(Runnable task) {
        add(() -> {
            task.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    private void add(Supplier<CompletableFuture<Void>> task) {
        last = last.isDone() ? task.get() : last.thenComposeAsync(previous -> task.get(), socket.eventLoop());
    }

    private HranaCall call(HranaSession session, JsonBuffer out) {
        return new HranaCall(context, HranaSocket.TRANSPORT, session, socket::isOpen, out);
    }

    /**
     * Starts a request's work on the thread pool that runs SQL calls. The future completes with null, or with the
     * reason why the work did not run to its end.
     */
    private CompletableFuture<@Nullable HranaException> start(Operation operation, HranaCaller caller, Work work) {
        CompletableFuture<@Nullable HranaException> ended = new CompletableFuture<>();
        try {
            if (failure != null || !socket.isOpen()) {
                throw failure == null ? HranaException.streamClosed("its WebSocket has closed") : failure;
            }
            HranaStream stream = context.streams().acquire(baton, List.of(operation), database, caller);
            try {
                context.execute(() -> ended.complete(run(stream, operation, caller, work)));
            } catch (HranaException noThread) {
                context.streams().release(stream);
                throw noThread;
            }
        } catch (HranaException e) {
            rejected(operation, e);
            ended.complete(e);
        }
        return ended;
    }

    private @Nullable HranaException run(HranaStream stream, Operation operation, HranaCaller caller, Work work) {
        try {
            stream.run(caller, socket::isOpen, session -> {
                if (!work.run(session)) {
                    failure = HranaException.streamClosed("a cursor ended before its last step");
                    return false;
                }
                baton = context.streams().issueBaton(stream, session.state());
                return true;
            });
            return null;
        } catch (HranaException e) {
            rejected(operation, e);
            return e;
        } catch (IOException | RuntimeException | Error e) {
            failure = HranaException.streamClosed("an earlier request ended early");
            return HranaException.endedEarly(e);
        } finally {
            context.streams().release(stream);
        }
    }

    private void rejected(Operation operation, HranaException reason) {
        context.observer().rejected(HranaSocket.TRANSPORT, reason.code());
        boolean portable = baton == null || baton.state().kind() == Kind.PORTABLE;
        // Expiry is harmless for a stream that had state on this node only (not portable): HranaStreams itself rejects
        // the stream's later requests until the client sends a ROLLBACK.
        boolean harmless = portable
                ? StreamEffects.keepState(List.of(operation))
                : reason.code().equals(HranaStreams.expired().code());
        if (failure == null && !harmless) {
            failure = HranaException.streamClosed("an earlier request was rejected: " + reason.getMessage());
            discard();
        }
    }

    private void discard() {
        if (baton != null) {
            context.streams().discard(baton);
        }
    }
}
