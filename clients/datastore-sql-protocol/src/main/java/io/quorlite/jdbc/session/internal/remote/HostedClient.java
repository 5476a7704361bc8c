package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The server-side state of one remote SQL client: its sessions on a {@link SessionHost}, by session id. Thread-safe and
 * non-blocking.
 */
public final class HostedClient implements AutoCloseable {
    /** The number of closed session ids that are remembered, so that a delayed message does not reopen its session. */
    private static final int CLOSED_IDS_MAX = 1_000;

    private final SessionHost host;
    private final SessionHost.Databases databases;
    private final Executor calls;
    private final Map<Long, HostedSession> sessions = new ConcurrentHashMap<>();
    private final Set<Long> closedIds = Collections.newSetFromMap(
            new LinkedHashMap<>() { // guarded by itself
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Long, Boolean> eldest) {
                    return size() > CLOSED_IDS_MAX;
                }
            });
    private volatile boolean closed;

    HostedClient(SessionHost host, SessionHost.Databases databases, Executor calls) {
        this.calls = calls;
        this.host = host;
        this.databases = databases;
    }

    /**
     * Handles an encoded request from the client and returns the encoded reply. The future never fails, and completes
     * on a thread that must not be blocked.
     */
    public CompletableFuture<byte[]> handle(byte[] message) {
        try {
            RemoteRequest request = RemoteRequest.decode(message);
            if (request.kind() == RemoteRequest.Kind.CLOSE) {
                return close(request.session());
            }
            HostedSession session = request.kind() == RemoteRequest.Kind.CALL && request.number() == 1
                    ? open(request)
                    : find(request.session());
            if (session == null) {
                return reply(Reply.Kind.NO_SESSION);
            }
            return switch (request.kind()) {
                case CALL -> session.call(request, message.length);
                case MORE -> session.poll(request.number(), request.receivedBytes(), request.waitMillis());
                case CANCEL -> {
                    session.cancel(request.number());
                    yield reply(Reply.Kind.RUNNING);
                }
                case DISCARD -> {
                    session.discard(request.number());
                    yield reply(Reply.Kind.RUNNING);
                }
                case CLOSE -> throw new IllegalStateException("unreachable: CLOSE is handled above");
            };
        } catch (SessionException rejection) {
            return CompletableFuture.completedFuture(Reply.refused(rejection));
        } catch (MalformedMessageException e) {
            return CompletableFuture.completedFuture(
                    Reply.refused(new SessionException(Condition.REFUSED, String.valueOf(e.getMessage()))));
        }
    }

    /**
     * Reserves memory for one chunk of a large request whose other chunks are still arriving. Returns false if the
     * server's memory limit for SQL requests and responses is reached.
     */
    public boolean tryReserve(int bytes) {
        if (host.isFull()) {
            return false;
        }
        host.addHeldBytes(bytes);
        return true;
    }

    /** Releases memory reserved by {@link #tryReserve}. */
    public void release(int bytes) {
        host.addHeldBytes(-bytes);
    }

    static CompletableFuture<byte[]> reply(Reply.Kind kind) {
        return CompletableFuture.completedFuture(Reply.of(kind));
    }

    private @Nullable HostedSession find(long id) {
        return sessions.get(id);
    }

    private CompletableFuture<byte[]> close(long id) {
        synchronized (closedIds) {
            closedIds.add(id);
        }
        HostedSession session = find(id);
        if (session != null) {
            end(id, session);
        }
        return reply(Reply.Kind.NO_SESSION);
    }

    /**
     * Returns the session that {@code request}, the first call of a session, names. Creates the session if it does not
     * exist yet. Returns null if the request arrived late, after its session was closed.
     */
    private @Nullable HostedSession open(RemoteRequest request) throws SessionException {
        HostedSession known = find(request.session());
        synchronized (closedIds) {
            if (known != null || closedIds.contains(request.session())) {
                return known;
            }
        }
        host.reserveSession();
        HostedSession session = new HostedSession(host, databases, calls, request.database(), request.create());
        sessions.put(request.session(), session);
        if (closed) { // this client was closed concurrently, so close the new session too
            close();
        }
        return session;
    }

    private void end(long id, HostedSession session) {
        if (sessions.remove(id, session)) {
            session.close();
            host.releaseSession();
        }
    }

    /** Closes the sessions that have received no message since {@code sinceNanos}. */
    void closeIdle(long sinceNanos) {
        sessions.forEach((id, session) -> {
            if (session.isIdleSince(sinceNanos)) {
                end(id, session);
            }
        });
    }

    void closeRunning() {
        sessions.forEach((id, session) -> {
            if (session.isRunning()) {
                end(id, session);
            }
        });
    }

    /** Closes all sessions and rolls back their transactions, after the client has disconnected. Idempotent. */
    @Override
    public void close() {
        closed = true;
        sessions.forEach(this::end);
        host.remove(this);
    }
}
