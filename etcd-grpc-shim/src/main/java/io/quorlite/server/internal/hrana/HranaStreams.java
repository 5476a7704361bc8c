package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.StreamState.Kind;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's open streams and their batons. Only a stream's latest baton continues its existing session, and that baton
 * works only once. Any other baton <em>resumes</em> the stream in a new session, provided that no session state that
 * the client depends on is lost. Thread-safe; no method blocks.
 */
final class HranaStreams {
    /**
     * The idle timeout of a stream with an open transaction. It is short, because HTTP does not show that a client has
     * crashed.
     */
    private static final Duration TRANSACTION_IDLE = Duration.ofMinutes(1);

    private static final int RANDOM_BYTES = 12;

    private static final class Usage {
        final HranaStream stream;

        @Nullable Baton baton; // the latest baton issued; null after the client has used it

        long sequence;
        Kind kind = Kind.PORTABLE; // the kind of state that the latest baton records
        List<Operation> running = List.of();
        int requests; // requests in flight; 2 if one arrives while a cursor still runs
        long idleSinceNanos;

        Usage(HranaStream stream, long sequence) {
            this.stream = stream;
            this.sequence = sequence;
        }
    }

    private final SessionHost host;
    private final LongSupplier nanoClock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Usage> streams = new LinkedHashMap<>(16, 0.75f, true); // least recently used first

    HranaStreams(SessionHost host, LongSupplier nanoClock) {
        this.host = host;
        this.nanoClock = nanoClock;
    }

    static HranaException expired() {
        return new HranaException(
                "STREAM_EXPIRED",
                "the stream's transaction or other state has expired or is on another node, or the baton was already used; roll back or reconnect, and repeat any uncommitted transaction");
    }

    /**
     * Returns the stream of a baton, or a new stream for null. The caller must {@link #release} the stream.
     *
     * @param operations the operations that the caller is going to run
     */
    synchronized HranaStream acquire(
            @Nullable Baton baton, List<Operation> operations, String database, HranaCaller caller)
            throws HranaException {
        Usage usage = baton == null
                ? open(new HranaStream(randomText(), host, database, caller, null), 0)
                : continued(baton, operations, database, caller);
        usage.baton = null;
        usage.running = operations;
        usage.requests++;
        return usage.stream;
    }

    private Usage continued(Baton baton, List<Operation> operations, String database, HranaCaller caller)
            throws HranaException {
        Usage known = streams.get(baton.stream());
        boolean owned = known != null && known.stream.belongsTo(database, caller);
        if (known != null && owned && baton.equals(known.baton) && !known.stream.isClosed()) {
            return known;
        }
        if (!mayResume(baton, operations, known)) {
            throw expired();
        }
        if (known != null && owned && known.requests == 0) {
            remove(known);
        }
        String id = streams.containsKey(baton.stream()) ? randomText() : baton.stream();
        return open(
                new HranaStream(id, host, database, caller, baton.state()),
                Math.max(baton.sequence(), known == null ? 0 : known.sequence));
    }

    /**
     * @param known the stream's existing session on this node, which this baton cannot continue; null if there is none
     */
    private static boolean mayResume(Baton baton, List<Operation> operations, @Nullable Usage known) {
        return switch (baton.state().kind()) {
            case PINNED -> false;
            case TRANSACTION -> StreamEffects.startWithRollback(operations);
            case PORTABLE -> {
                // A portable baton was issued outside a transaction. The baton is stale if the stream has since gained
                // state that exists only on this node, such as an open transaction, or may be gaining it now.
                boolean stale = known != null
                        && baton.sequence() <= known.sequence
                        && (known.kind != Kind.PORTABLE || !StreamEffects.keepState(known.running));
                yield stale
                        ? StreamEffects.startWithRollback(operations)
                        : !StreamEffects.finishTransaction(operations);
            }
        };
    }

    /**
     * Reserves an SQL session for a stream. Hrana streams may use at most half of the server's session limit, so that
     * clients that never close their streams cannot lock out JDBC clients.
     */
    private Usage open(HranaStream stream, long sequence) throws HranaException {
        int max = host.limits().sessionsMax() / 2;
        if (streams.size() >= max) {
            remove(streams.values().stream()
                    .filter(usage -> usage.requests == 0 && !usage.stream.inTransaction())
                    .reduce((oldest, other) ->
                            oldest.kind != Kind.PORTABLE && other.kind == Kind.PORTABLE ? other : oldest)
                    .orElseThrow(() -> HranaException.of(
                            Condition.UNREACHABLE,
                            "this node has reached its limit of " + max
                                    + " active streams; retry later, or use another node")));
        }
        try {
            host.reserveSession();
        } catch (SessionException e) {
            throw HranaException.of(e);
        }
        Usage usage = new Usage(stream, sequence);
        streams.put(stream.id(), usage);
        return usage;
    }

    private String randomText() {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    /** Returns the next baton of an acquired stream. */
    Baton issueBaton(HranaStream stream, StreamState state) {
        String nonce = randomText();
        synchronized (this) {
            Usage usage = usage(stream);
            Baton baton = new Baton(stream.id(), ++usage.sequence, nonce, state);
            usage.baton = baton;
            usage.kind = state.kind();
            return baton;
        }
    }

    synchronized void release(HranaStream stream) {
        Usage usage = usage(stream);
        usage.idleSinceNanos = nanoClock.getAsLong();
        if (--usage.requests == 0) {
            usage.running = List.of();
            if (stream.isClosed() || usage.baton == null) {
                remove(usage);
            }
        }
    }

    /** Closes the idle stream whose latest baton this is, if there is one. */
    synchronized void discard(Baton baton) {
        Usage usage = streams.get(baton.stream());
        if (usage != null && usage.requests == 0 && baton.equals(usage.baton)) {
            remove(usage);
        }
    }

    /** Closes idle streams, and cancels the statements of disconnected clients. Must be called periodically. */
    synchronized void runHousekeeping() {
        long now = nanoClock.getAsLong();
        for (Usage usage : List.copyOf(streams.values())) {
            HranaStream stream = usage.stream;
            Duration timeout =
                    stream.inTransaction() ? TRANSACTION_IDLE : host.limits().idle();
            if (usage.requests == 0 && now - usage.idleSinceNanos >= timeout.toNanos()) {
                remove(usage);
            } else if (stream.isAbandoned()) {
                inBackground(() -> stream.cancel(false));
            }
        }
    }

    /** Closes all streams, because the server is stopping. */
    synchronized void stop() {
        for (Usage usage : streams.values()) {
            inBackground(() -> {
                usage.stream.cancel(true);
                usage.stream.close();
            });
        }
    }

    private Usage usage(HranaStream stream) {
        return Objects.requireNonNull(streams.get(stream.id()));
    }

    private void remove(Usage usage) {
        streams.remove(usage.stream.id());
        host.releaseSession();
        if (!usage.stream.isClosed()) {
            inBackground(usage.stream::close);
        }
    }

    private void inBackground(Runnable task) {
        try {
            host.threads().execute(task);
        } catch (RejectedExecutionException stopped) {
            var unused = CompletableFuture.runAsync(task);
        }
    }
}
