package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.HistoryLine.WatchHeard;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.simulation.HistoryMutation;
import java.util.List;

/** Helpers that inject revision errors into a history. */
final class RevisionMutations {
    /** The number of watches on all keys. They are the first watches of a simulated run, one per node. */
    static final int EVERYTHING_WATCHES = 3;

    private RevisionMutations() {}

    static boolean isOkPut(Operation operation) {
        return operation.isOk() && operation.request() instanceof StoreRequest.Put;
    }

    static boolean isOkRead(Operation operation) {
        return operation.isOk()
                && operation.request() instanceof StoreRequest.Range range
                && !range.serializable()
                && range.revision() == 0;
    }

    static long floor(HistoryMutation harm, Operation operation) {
        return new RevisionTimeline(harm.history()).floor(operation);
    }

    static boolean isDelivered(HistoryMutation harm, StoreRequest.Put put) {
        return harm.history().watches().get(0).events().stream()
                .anyMatch(event -> event.kv().value().equals(put.value()));
    }

    static void applyAgain(HistoryMutation harm, StoreRequest.Put put) {
        long revision = harm.lastRevision() + 1;
        RecordedKeyValue old = harm.history().watches().get(0).events().stream()
                .filter(event -> event.key().equals(put.key()))
                .reduce((first, second) -> second)
                .filter(event -> !event.isDelete())
                .map(RecordedEvent::kv)
                .orElse(null);
        deliverToAll(
                harm,
                RecordedEvent.put(
                        new RecordedKeyValue(
                                put.key(),
                                put.value(),
                                old == null ? revision : old.createRevision(),
                                revision,
                                old == null ? 1 : old.version() + 1,
                                put.lease()),
                        old));
    }

    /** Adds one more revision to every watch on all keys, just before the run settles. */
    static void deliverToAll(HistoryMutation harm, RecordedEvent... events) {
        for (int watch = 0; watch < EVERYTHING_WATCHES; watch++) {
            int at = harm.settledLine();
            harm.insert(
                    at,
                    new WatchHeard(
                            harm.line(at).nanos(),
                            watch,
                            WatchHeard.Kind.EVENTS,
                            events[0].revision(),
                            0,
                            false,
                            List.of(events)));
        }
    }

    static RecordedEvent later(RecordedEvent event) {
        RecordedKeyValue kv = event.kv();
        boolean created = kv.createRevision() == kv.modRevision();
        return new RecordedEvent(
                event.type(),
                new RecordedKeyValue(
                        kv.key(),
                        kv.value(),
                        created ? kv.createRevision() + 1 : kv.createRevision(),
                        kv.modRevision() + 1,
                        kv.version(),
                        kv.lease()),
                event.prevKv());
    }
}
