package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.StoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The attribution of each revision to exactly one writer: an acknowledged call, a call of unknown outcome, or the
 * expiry or revocation of a lease. Not thread-safe.
 *
 * <p>Acknowledged calls report their revision. The remaining revisions are matched to calls of unknown outcome, each
 * used at most once, by augmenting paths (Kuhn's algorithm). Values are usually unique, so the paths are short.
 */
final class RevisionWriters {
    private final RevisionLog log;
    private final RevisionTimeline time;
    private final NavigableMap<Long, Operation> acknowledged = new TreeMap<>();
    /** The revision assigned to each call of unknown outcome, by the call's history line. */
    private final SortedMap<Integer, Long> assignedRevisions = new TreeMap<>();
    /** For each revision that deleted the keys of an expired or revoked lease, the id of that lease. */
    private final NavigableMap<Long, Long> leaseEnds = new TreeMap<>();

    RevisionWriters(RevisionLog log, RevisionTimeline time) {
        this.log = log;
        this.time = time;
    }

    /**
     * Attributes {@code revision} to an acknowledged call. Returns the call that already claimed the revision, or null.
     */
    @Nullable Operation claim(long revision, Operation operation) {
        return acknowledged.putIfAbsent(revision, operation);
    }

    /**
     * Returns the revisions that deleted the keys of an expired or revoked lease and that no key-value call accounts
     * for, each mapped to the lease's id.
     */
    NavigableMap<Long, Long> leaseEnds() {
        return leaseEnds;
    }

    /**
     * Attributes each revision that no acknowledged call wrote to a call of unknown outcome, or to the expiry or
     * revocation of a lease. Adds a finding if neither explains the revision.
     */
    void assignRest(List<Operation> operations, Findings findings) {
        List<Operation> unknown = operations.stream()
                .filter(Operation::isInfo)
                .filter(RevisionWriters::isKeyValueRequest)
                .toList();
        SortedMap<Long, Long> maybeLeaseEnds = new TreeMap<>();
        for (long revision = RevisionLog.FIRST + 1; revision <= log.knownTo(); revision++) {
            if (acknowledged.containsKey(revision)) {
                continue;
            }
            long lease = leaseEndedAt(revision);
            if (lease != 0) {
                maybeLeaseEnds.put(revision, lease);
            } else if (!assign(revision, unknown, new TreeSet<>())) {
                findings.add(describeMissingWriter(revision, operations));
            }
        }
        // Match these revisions last. A lease expiry can explain them, so they must not use up a call that another
        // revision needs.
        maybeLeaseEnds.forEach((revision, lease) -> {
            if (!assign(revision, unknown, new TreeSet<>())) {
                leaseEnds.put(revision, lease);
            }
        });
    }

    private boolean assign(long revision, List<Operation> unknown, SortedSet<Integer> visited) {
        for (Operation operation : unknown) {
            if (couldHaveWritten(operation, revision) && visited.add(operation.callIndex())) {
                Long taken = assignedRevisions.get(operation.callIndex());
                if (taken == null || assign(taken, unknown, visited)) {
                    assignedRevisions.put(operation.callIndex(), revision);
                    return true;
                }
            }
        }
        return false;
    }

    private boolean couldHaveWritten(Operation operation, long revision) {
        return mayWrite(operation, revision)
                && revision > time.floor(operation)
                && operation.callIndex() < log.firstReportedAt(revision)
                && wouldWrite(operation, revision);
    }

    private boolean mayWrite(Operation operation, long revision) {
        List<RecordedEvent> events = log.events(revision);
        return Requests.mayWrite(
                (StoreRequest) operation.request(), events.get(0).key());
    }

    /**
     * Returns whether the operation's request, applied to the key space at {@code revision - 1}, produces exactly the
     * events of {@code revision}.
     */
    private boolean wouldWrite(Operation operation, long revision) {
        StoreRequest request = (StoreRequest) operation.request();
        return Requests.requestedRevision(request) < revision
                && withoutPrevKvs(RequestModel.apply(request, revision - 1, log::state)
                                .events())
                        .equals(log.events(revision));
    }

    /**
     * Returns the id of the lease whose expiry or revocation would explain {@code revision}, or 0 if there is none. The
     * revision must delete all keys attached to that lease and change nothing else.
     */
    private long leaseEndedAt(long revision) {
        List<RecordedEvent> events = log.events(revision);
        KeyTree before = log.state(revision - 1);
        RecordedKeyValue first = before.get(events.get(0).key());
        if (first == null || first.lease() == 0 || !events.stream().allMatch(RecordedEvent::isDelete)) {
            return 0;
        }
        List<String> attached = LeaseKeys.attached(before, first.lease());
        return attached.equals(events.stream().map(RecordedEvent::key).sorted().toList()) ? first.lease() : 0;
    }

    private String describeMissingWriter(long revision, List<Operation> operations) {
        String what = "revision " + revision + " " + log.events(revision);
        List<Operation> matching = new ArrayList<>();
        for (Operation operation : operations) {
            if (isKeyValueRequest(operation) && mayWrite(operation, revision) && wouldWrite(operation, revision)) {
                matching.add(operation);
            }
        }
        for (Operation operation : matching) {
            if (operation.isFail()) {
                return what + " was written by a call that definitely failed (aborted read): " + operation;
            }
        }
        return matching.isEmpty()
                ? what + " was not written by any call"
                : what + " matches only calls that wrote another revision or began later (applied twice, or before"
                        + " the request was sent), such as " + matching.get(0);
    }

    private static boolean isKeyValueRequest(Operation operation) {
        return operation.request() instanceof StoreRequest request && RequestModel.supports(request);
    }

    static List<RecordedEvent> withoutPrevKvs(List<RecordedEvent> events) {
        return events.stream().map(RecordedEvent::withoutPrevKv).toList();
    }
}
