package io.quorlite.node.internal.admin.routes;

import com.google.gson.JsonObject;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.admin.api.EventsStep;
import io.quorlite.node.internal.admin.routes.StoredEvents.Found;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes Kubernetes Event objects in steps of limited size. Each response has a cursor for the client's next request.
 * An event is deleted only if it is unchanged since it was listed. Deletions succeed even if the quota or the disk is
 * exhausted. Blocking and thread-safe.
 */
public final class EventsCleanup {
    public static final String PATH = "/v1/events/cleanup";

    private static final int STEP_EVENTS_MAX = 10_000;
    private static final int STEP_KEY_BYTES_MAX = 2 << 20;

    /**
     * The number of Kubernetes events deleted per transaction. It leaves a margin below the limit of 128 operations per
     * transaction, because each deletion is wrapped in a nested transaction, and nested operations count toward that
     * limit too.
     */
    private static final int BATCH_EVENTS = 100;

    /**
     * The number of concurrent lease TTL lookups. Kubernetes API servers attach up to 1,000 events to one lease, so
     * there are few leases to look up.
     */
    private static final int CONCURRENT_TTL_LOOKUPS = 64;

    private static final Set<String> FIELDS =
            Set.of("dryRun", "minTTLToKeepSeconds", "namespace", "prefix", "upToRevision", "after");

    private final MemberStore store;
    private final int stepEventsMax;

    EventsCleanup(MemberStore store) {
        this(store, STEP_EVENTS_MAX);
    }

    EventsCleanup(MemberStore store, int stepEventsMax) {
        this.store = store;
        this.stepEventsMax = stepEventsMax;
    }

    Object handle(AdminRequest request) throws InterruptedException {
        for (String field : request.body(JsonObject.class).keySet()) {
            if (!FIELDS.contains(field)) {
                // an unknown field could be a misspelled dryRun, and ignoring it would delete events
                throw new AgentException(
                        ErrorKind.USAGE,
                        "MALFORMED",
                        "Unknown field '" + field + "' in the request; no events were deleted. Valid fields: "
                                + String.join(", ", FIELDS.stream().sorted().toList()) + ".",
                        "");
            }
        }
        return step(request.body(EventsCleanupRequest.class));
    }

    EventsStep step(EventsCleanupRequest cleanupRequest) throws InterruptedException {
        Read read = new Read(0, List.of(), false);
        for (KeyRange range : StoredEvents.ranges(cleanupRequest)) {
            if (!read.more()) {
                read = read.with(read(range, stepEventsMax - read.found().size()));
            }
        }
        List<Found> toDelete =
                StoredEvents.toDelete(read.found(), cleanupRequest, secondsLeft(read.found(), cleanupRequest));
        List<Found> gone = cleanupRequest.dryRun() ? toDelete : delete(toDelete);
        return new EventsStep(
                cleanupRequest.dryRun(),
                read.revision(),
                gone.stream()
                        .map(event ->
                                new EventsStep.Event(event.namespace(), StoredEvents.text(event.key()), event.bytes()))
                        .toList(),
                read.more() ? StoredEvents.encode(read.last().key()) : null);
    }

    private record Read(long revision, List<Found> found, boolean more) {
        Read with(Read next) {
            List<Found> all = new ArrayList<>(found);
            all.addAll(next.found);
            return new Read(Math.max(revision, next.revision), all, next.more);
        }

        Found last() {
            return found.get(found.size() - 1);
        }
    }

    private Read read(KeyRange range, int limit) throws InterruptedException {
        if (limit <= 0) {
            return new Read(0, List.of(), true);
        }
        return DatastoreWaits.awaitResult(
                store.range(Op.Range.of(range, 0, limit), ReadLevel.LINEARIZABLE, Listing::new), "listing events");
    }

    /** A range sink that retains only the fields needed to delete each event. */
    private static final class Listing implements RangeSink<Read> {
        private final List<Found> found = new ArrayList<>();
        private long keyBytes;
        private boolean full;

        @Override
        public void row(RowView row) {
            full |= keyBytes >= STEP_KEY_BYTES_MAX;
            if (!full) {
                keyBytes += row.key().length();
                found.add(new Found(
                        row.key(), row.modRevision(), row.lease(), row.key().length() + (long) row.valueLength()));
            }
        }

        @Override
        public Read end(long revision, long count, boolean more) {
            return new Read(revision, found, more || full);
        }
    }

    /**
     * Returns the remaining TTL in seconds of each event's lease, by lease ID. Events without a lease never expire and
     * have no entry.
     */
    private Map<Long, Long> secondsLeft(List<Found> found, EventsCleanupRequest cleanupRequest)
            throws InterruptedException {
        Map<Long, Long> secondsLeft = new HashMap<>();
        if (cleanupRequest.minTTLToKeepSeconds() == null) {
            return secondsLeft;
        }
        List<Long> leases = found.stream()
                .map(Found::lease)
                .filter(lease -> lease != 0)
                .distinct()
                .toList();
        for (List<Long> some : partition(leases, CONCURRENT_TTL_LOOKUPS)) {
            List<CompletableFuture<LeaseStatus>> lookups = some.stream()
                    .map(lease -> store.leaseTimeToLive(lease, false))
                    .toList();
            for (CompletableFuture<LeaseStatus> lookup : lookups) {
                LeaseStatus status = DatastoreWaits.awaitResult(lookup, "reading the TTLs of the events' leases");
                secondsLeft.put(status.id(), status.remainingSeconds());
            }
        }
        return secondsLeft;
    }

    /**
     * Deletes the given Kubernetes events, except those modified since they were listed. Returns the deleted events.
     */
    List<Found> delete(List<Found> toDelete) throws InterruptedException {
        List<Found> gone = new ArrayList<>();
        for (List<Found> batch : partition(toDelete, BATCH_EVENTS)) {
            List<Op> deletions =
                    batch.stream().map(EventsCleanup::deletionIfUnchanged).toList();
            TxnResult result = runDeletion(new Txn(List.of(), deletions, List.of()), gone.size());
            for (int i = 0; i < batch.size(); i++) {
                if (result.results().get(i) instanceof OpResult.Nested one
                        && one.result().succeeded()) {
                    gone.add(batch.get(i));
                }
            }
        }
        return gone;
    }

    private TxnResult runDeletion(Txn txn, int before) throws InterruptedException {
        try {
            return DatastoreWaits.awaitResult(store.txn(txn, ReadLevel.LINEARIZABLE), "deleting events");
        } catch (AgentException e) {
            throw new AgentException(
                    e.kind(),
                    e.code(),
                    e.getMessage() + " This request deleted " + before + " events before the failure.",
                    "Run the command again to delete the remaining events.");
        }
    }

    private static Op deletionIfUnchanged(Found event) {
        return new Op.Nested(new Txn(
                List.of(Compare.modRevision(event.key(), event.modRevision())),
                List.of(new Op.DeleteRange(KeyRange.single(event.key()), false)),
                List.of()));
    }

    private static <T> List<List<T>> partition(List<T> all, int size) {
        List<List<T>> parts = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            parts.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return parts;
    }
}
