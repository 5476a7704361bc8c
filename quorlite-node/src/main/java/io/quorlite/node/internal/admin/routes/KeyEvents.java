package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Long polling for key changes from a given revision. A request waits, without holding a thread, until there are events
 * or it times out. The response has the start revision for the next request, so no event is missed.
 */
final class KeyEvents {
    private static final long WAIT_SECONDS_MAX = 30;
    /** Events that arrive within this time after the first event are returned in the same response. */
    private static final long GATHER_MILLIS = 100;

    private static final int EVENTS_MAX = 1_000;

    private final MemberStore store;

    KeyEvents(MemberStore store) {
        this.store = store;
    }

    CompletableFuture<AdminReply> next(AdminRequest request) {
        try {
            long from = KeyRoutes.number(request, "from", 0);
            long wait = Math.min(WAIT_SECONDS_MAX, KeyRoutes.number(request, "wait", WAIT_SECONDS_MAX));
            EventCollector gathered = new EventCollector(from);
            WatchStream stream = store.watch(gathered);
            stream.create(WatchRequest.of(KeyRoutes.keys(request), from));
            CompletableFuture.delayedExecutor(wait, TimeUnit.SECONDS).execute(stream::requestProgress);
            CompletableFuture.delayedExecutor(wait + 1, TimeUnit.SECONDS).execute(gathered::end);
            return gathered.page.whenComplete((page, failure) -> stream.close()).thenApply(AdminReply::of);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A watch sink that collects events for one long-poll response, until {@code end} is called. */
    private static final class EventCollector implements WatchSink {
        final CompletableFuture<KeyRoutes.EventPage> page = new CompletableFuture<>();
        private final List<KeyRoutes.Event> events = new ArrayList<>();
        private long next;

        EventCollector(long from) {
            next = from;
        }

        @Override
        public synchronized boolean isReady() {
            return events.size() < EVENTS_MAX;
        }

        @Override
        public synchronized void deliver(WatchMessage message) {
            if (message instanceof WatchMessage.Created created) {
                next = next == 0 ? created.revision() + 1 : next;
            } else if (message instanceof WatchMessage.Events more) {
                if (events.isEmpty()) {
                    CompletableFuture.delayedExecutor(GATHER_MILLIS, TimeUnit.MILLISECONDS)
                            .execute(this::end);
                }
                more.events().forEach(event -> events.add(toEvent(event)));
                next = events.get(events.size() - 1).revision() + 1;
            } else if (message instanceof WatchMessage.Progress progress) {
                next = Math.max(next, progress.revision() + 1);
                end();
            } else if (message instanceof WatchMessage.Compacted compacted) {
                fail(ChangesPage.error(compacted, next));
            } else if (message instanceof WatchMessage.Rejected rejected) {
                fail(ChangesPage.error(rejected));
            }
        }

        private static KeyRoutes.Event toEvent(WatchEvent event) {
            KeyValue kv = event.event().kv();
            return new KeyRoutes.Event(
                    event.event().isDelete() ? "delete" : "put",
                    kv.modRevision(),
                    kv.value().length(),
                    KeyText.of(kv.key()));
        }

        synchronized void end() {
            KeyRoutes.EventPage gathered = new KeyRoutes.EventPage(List.copyOf(events), next);
            page.completeAsync(
                    () -> gathered); // async: dependent stages close the stream, which must not happen under this lock
        }

        @Override
        public void fail(Throwable cause) {
            CompletableFuture.runAsync(() -> page.completeExceptionally(cause));
        }
    }
}
