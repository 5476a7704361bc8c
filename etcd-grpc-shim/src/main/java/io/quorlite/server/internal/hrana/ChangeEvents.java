package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.server.internal.http.HttpExchange;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One response to {@code GET /sql/DATABASE/changes}: change notifications as server-sent events, of which at most one
 * is unsent. Confined to the connection's event loop.
 */
public final class ChangeEvents {
    private static final String CONTENT_TYPE = "text/event-stream";
    private static final long HEARTBEAT_SECONDS = 5;

    /** The member's databases. No method blocks. */
    public interface Source {
        /** Follows a database until the returned future is cancelled. */
        CompletableFuture<Void> listen(
                String database,
                Set<String> tables,
                Executor executor,
                Function<ChangeNotification, CompletionStage<?>> listener);

        /** Returns whether this member has a leader, and applies the database's commits. */
        boolean isCurrent(String database);

        /** Returns whether a subscription failed because its database does not exist. */
        boolean isMissingDatabase(Throwable failure);
    }

    private final HttpExchange exchange;
    private final Source source;
    private final String database;
    private final HranaCaller caller;
    private final CompletableFuture<Void> subscription;
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);

    private ChangeEvents(HttpExchange exchange, Source source, String database, HranaCaller caller) {
        this.exchange = exchange;
        this.source = source;
        this.database = database;
        this.caller = caller;
        this.subscription =
                source.listen(database, Set.copyOf(exchange.query("table")), exchange.eventLoop(), this::changed);
    }

    static void start(HttpExchange exchange, Source source, String database, HranaCaller caller) throws HranaException {
        ChangeEvents events;
        try {
            events = new ChangeEvents(exchange, source, database, caller);
        } catch (IllegalArgumentException e) {
            throw new HranaException("INVALID_REQUEST", String.valueOf(e.getMessage()));
        }
        Future<?> timer = exchange.eventLoop()
                .scheduleWithFixedDelay(events::heartbeat, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
        var unused = events.subscription.whenCompleteAsync(
                (never, failure) -> {
                    timer.cancel(false);
                    events.end(failure);
                },
                exchange.eventLoop());
    }

    private CompletionStage<?> changed(ChangeNotification change) {
        JsonArray tables = new JsonArray();
        change.tables().forEach(tables::add);
        if (mayContinue()) {
            send("data: {\"position\":" + change.position() + ",\"all\":" + change.all() + ",\"tables\":" + tables
                    + "}\n\n");
        }
        return sent;
    }

    private void heartbeat() {
        if (!source.isCurrent(database)) {
            subscription.completeExceptionally(new HranaException(
                    "UNAVAILABLE", "this node does not receive the database's commits; use another node"));
        } else if (mayContinue() && exchange.hasBegun() && sent.isDone()) {
            send(":\n\n");
        }
    }

    /** Ends the subscription if the client has disconnected or lost its permission. Returns whether it continues. */
    private boolean mayContinue() {
        try {
            caller.requireAccess(database);
            if (!exchange.isOpen()) {
                subscription.cancel(false);
            }
        } catch (HranaException | RuntimeException e) {
            subscription.completeExceptionally(e);
        }
        return !subscription.isDone();
    }

    private void send(String text) {
        sent = exchange.sendAsync(CONTENT_TYPE, UTF_8.encode(text));
    }

    private void end(Throwable failure) {
        HranaException reason = failure instanceof HranaException own
                ? own
                : new HranaException(
                        source.isMissingDatabase(failure) ? "NOT_FOUND" : "UNAVAILABLE",
                        String.valueOf(failure.getMessage()));
        if (exchange.hasBegun()) {
            exchange.finish(UTF_8.encode("event: error\ndata: " + reason.json() + "\n\n"));
        } else {
            reason.abort(exchange);
        }
    }
}
