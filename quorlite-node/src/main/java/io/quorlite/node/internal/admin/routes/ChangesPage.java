package io.quorlite.node.internal.admin.routes;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.admin.api.KeyPage;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchSink;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects historical watch events into one page, until the page is full or the last requested revision is reached.
 * Thread-safe.
 */
final class ChangesPage implements WatchSink {
    private final CountDownLatch end = new CountDownLatch(1);
    private final KeyPage.Writer rows = new KeyPage.Writer();
    private final long to;
    private long next;
    private int skip;
    private @Nullable AgentException failure;

    /**
     * Creates a page for the revisions {@code from} to {@code to}, inclusive.
     *
     * @param skip the number of events of revision {@code from} to omit
     */
    ChangesPage(long from, int skip, long to) {
        this.next = from;
        this.skip = skip;
        this.to = to;
    }

    boolean awaitEnd(long millis) throws InterruptedException {
        return end.await(millis, TimeUnit.MILLISECONDS);
    }

    synchronized Bytes read() {
        if (failure != null) {
            throw failure;
        }
        return rows.end(next, 0, skip, false);
    }

    @Override
    public boolean isReady() {
        return end.getCount() > 0;
    }

    @Override
    public synchronized void deliver(WatchMessage message) {
        if (end.getCount() == 0) {
            return;
        }
        if (message instanceof WatchMessage.Events more) {
            addEvents(more.events());
        } else if (message instanceof WatchMessage.Progress progress) {
            endBefore(Math.max(next, progress.revision() + 1));
        } else if (message instanceof WatchMessage.Compacted compacted) {
            fail(error(compacted, next));
        } else if (message instanceof WatchMessage.Rejected rejected) {
            fail(error(rejected));
        }
    }

    /** Returns the admin API's error for a watch that needs the compacted revision {@code next}. */
    static AgentException error(WatchMessage.Compacted compacted, long next) {
        return new AgentException(
                ErrorKind.USAGE,
                "COMPACTED",
                "Revision " + next + " has been compacted; changes are available after revision "
                        + compacted.compactRevision() + ".",
                "");
    }

    static AgentException error(WatchMessage.Rejected rejected) {
        return new AgentException(ErrorKind.USAGE, "WATCH", "Cannot create the watch: " + rejected.reason(), "");
    }

    /**
     * Adds watch events to the page.
     *
     * @param events events in revision order; no revision is split across calls
     */
    private void addEvents(List<WatchEvent> events) {
        int indexInRevision = 0; // position within the current revision
        for (WatchEvent event : events) {
            KeyValue kv = event.event().kv();
            if (kv.modRevision() > to) {
                endBefore(to + 1);
                return;
            }
            if (kv.modRevision() != next) {
                next = kv.modRevision();
                skip = 0;
                indexInRevision = 0;
            }
            if (++indexInRevision <= skip) {
                continue;
            }
            rows.row(kv, event.event().isDelete());
            skip = indexInRevision;
            if (rows.length() >= KeyRows.PAGE_BYTES_MAX) {
                end.countDown();
                return;
            }
        }
    }

    private void endBefore(long revision) {
        next = revision;
        skip = 0;
        end.countDown();
    }

    @Override
    public synchronized void fail(Throwable cause) {
        failure = ErrorTranslator.toAgentException(cause);
        end.countDown();
    }
}
