package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import io.quorlite.node.internal.admin.api.KeyPage;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The admin API routes that export all keys with their values, and the changes to them, as a series of
 * {@link KeyPage}s. Between pages the node holds no memory for the export. It also holds no SQLite read transaction,
 * because that would keep the WAL from being reset. Only one page is read at a time across all clients, and the route
 * pauses after each page if the store is being written to.
 */
public final class KeyRows {
    public static final String ROWS = "/v1/keys/rows";
    public static final String CHANGES = "/v1/keys/changes";

    /** The size limit of a page. The last row may exceed it. */
    static final int PAGE_BYTES_MAX = 1 << 20;

    private static final int PAGE_ROWS_MAX = 10_000;
    private static final long POLL_MILLIS = 10;
    private static final long WAIT_SECONDS_MAX = 20;

    private static final long PERMIT_WAIT_SECONDS_MAX = 5;

    private final MemberStore store;
    private final Semaphore permit = new Semaphore(1, /* fair= */ true);

    private KeyRows(MemberStore store) {
        this.store = store;
    }

    static void add(Routes routes, MemberStore store) {
        KeyRows keys = new KeyRows(store);
        routes.add("GET", ROWS, request -> keys.throttled(request, keys::rows))
                .add("GET", CHANGES, request -> keys.throttled(request, keys::changes));
    }

    private interface Work {
        Bytes page(AdminRequest request) throws InterruptedException;
    }

    /**
     * Reads one page while holding the permit that allows only one page read at a time, and then pauses if the store is
     * being written to. The pause comes after the permit is released, so that other clients can read meanwhile.
     */
    private AdminReply throttled(AdminRequest request, Work work) throws InterruptedException {
        if (!permit.tryAcquire(PERMIT_WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
            // the wait is limited because each waiting request occupies an admin API thread
            throw new AgentException(
                    ErrorKind.UNREACHABLE, "BUSY", "This node is busy exporting keys to other clients.", "Try again.");
        }
        Throttle throttle;
        Bytes page;
        try {
            throttle = Throttle.whileWriting(store::revision);
            page = work.page(request);
        } finally {
            permit.release();
        }
        throttle.step();
        return AdminReply.bytes(page);
    }

    private Bytes rows(AdminRequest request) throws InterruptedException {
        long requestedRevision = KeyRoutes.number(request, "revision", 0);
        long limit = Math.min(PAGE_ROWS_MAX, KeyRoutes.number(request, "limit", PAGE_ROWS_MAX));
        long compacted = store.status().compactRevision();
        if (limit < 1) {
            // limit=0 requests only the current and compaction revisions; the store would treat it as no limit
            long revision = DatastoreWaits.awaitResult(store.checkLinearizable(), "reading the current revision");
            return new KeyPage.Writer().end(revision, compacted, 0, false);
        }
        Op.Range range = Op.Range.of(KeyRoutes.keys(request), requestedRevision, limit);
        return DatastoreWaits.awaitResult(
                store.range(range, ReadLevel.LINEARIZABLE, () -> new RangeSink<Bytes>() {
                    private final KeyPage.Writer rows = new KeyPage.Writer();

                    @Override
                    public void row(RowView row) {
                        rows.row(row, false);
                    }

                    @Override
                    public boolean isFull() {
                        return rows.length() >= PAGE_BYTES_MAX;
                    }

                    @Override
                    public Bytes end(long revision, long count, boolean more) {
                        return rows.end(requestedRevision > 0 ? requestedRevision : revision, compacted, 0, more);
                    }
                }),
                "reading keys");
    }

    /**
     * Throws if the cluster has not reached {@code revision} yet. Pages of changes are read through a watch, one page
     * at a time across all clients. A watch from a future revision would wait for events and block the other clients
     * meanwhile.
     */
    private void requireReached(long revision) throws InterruptedException {
        if (revision > store.revision()) { // this member may be lagging, so check the cluster's revision
            long newest = DatastoreWaits.awaitResult(store.checkLinearizable(), "reading the current revision");
            if (revision > newest) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "FUTURE_REVISION",
                        "Revision " + revision + " is a future revision; the current revision is " + newest + ".",
                        "");
            }
        }
    }

    /**
     * Reads a page of the key changes between the revisions {@code from} and {@code to} in the request's query. Clients
     * take both revisions from this node's earlier responses, so this node has already applied them.
     */
    private Bytes changes(AdminRequest request) throws InterruptedException {
        long from = KeyRoutes.number(request, "from", 1);
        requireReached(from);
        int skip = Math.toIntExact(KeyRoutes.number(request, "skip", 0));
        ChangesPage page = new ChangesPage(from, skip, KeyRoutes.number(request, "to", Long.MAX_VALUE));
        WatchStream stream = store.watch(page);
        try {
            stream.create(WatchRequest.of(KeyRoutes.keys(request), from));
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
            do { // the watch responds to a progress request only after it has caught up
                stream.requestProgress();
            } while (!page.awaitEnd(POLL_MILLIS) && System.nanoTime() < end);
        } finally {
            stream.close();
        }
        return page.read();
    }
}
