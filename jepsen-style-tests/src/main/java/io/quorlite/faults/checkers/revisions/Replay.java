package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import java.util.List;
import java.util.NavigableMap;

/**
 * A replay of the store's revisions in a recorded history. The constructor checks every call against the replay, and
 * reports mismatches as findings. Immutable after construction.
 */
final class Replay {
    private final Findings findings;
    private final RevisionLog log;
    private final RevisionTimeline time;
    private final CompactionBounds compactions;
    private final RevisionWriters writers;

    Replay(History history, Findings findings) {
        this.findings = findings;
        this.log = RevisionLog.of(history, findings);
        this.time = new RevisionTimeline(history);
        this.compactions = new CompactionBounds(history);
        this.writers = new RevisionWriters(log, time);
        List<Operation> operations = history.storeOperations().toList();
        operations.forEach(this::check);
        writers.assignRest(operations, findings);
    }

    RevisionLog log() {
        return log;
    }

    RevisionTimeline time() {
        return time;
    }

    CompactionBounds compactions() {
        return compactions;
    }

    /**
     * Returns the revisions that can only have been written by the expiry or revocation of a lease, each mapped to that
     * lease's id.
     */
    NavigableMap<Long, Long> leaseEnds() {
        return writers.leaseEnds();
    }

    private void check(Operation operation) {
        StoreRequest request = (StoreRequest) operation.request();
        if (operation.isFail()) {
            checkRejection(operation, request);
        } else if (operation.isOk() && operation.answer().revision() > 0) {
            checkTime(operation, request);
            checkResponse(operation, request);
        }
    }

    private void checkRejection(Operation operation, StoreRequest request) {
        long requestedRevision = request instanceof StoreRequest.Compact compact
                ? compact.revision()
                : request instanceof StoreRequest.Range range ? range.revision() : 0;
        if (requestedRevision > 0 && !compactions.mayReject(operation, requestedRevision, time.floor(operation))) {
            findings.add("an available revision was rejected as compacted or in the future: " + operation);
        }
    }

    private void checkTime(Operation operation, StoreRequest request) {
        long floor = time.floor(operation);
        long revision = operation.answer().revision();
        if (Requests.isLinearizable(request) && revision < floor) {
            findings.add("stale response: it has revision " + revision + ", but revision " + floor
                    + " had been seen before the call: " + operation);
        }
    }

    private void checkResponse(Operation operation, StoreRequest request) {
        long revision = operation.answer().revision();
        if (!log.knows(revision)) {
            findings.undecided("cannot check revision " + revision
                    + ", because the watches on all keys reported only up to revision " + log.knownTo() + ": "
                    + operation);
        } else if (RequestModel.supports(request)) {
            checkNamedRevision(operation, request);
            checkEffect(operation, request, revision);
        } else if (request instanceof StoreRequest.LeaseRevoke revoke) {
            List<String> left = LeaseKeys.attached(log.state(revision), revoke.id());
            if (!left.isEmpty()) {
                findings.add("lease revoked, but its keys " + left + " still exist at revision " + revision + ": "
                        + operation);
            }
        } else if (request instanceof StoreRequest.Compact compact) {
            if (compact.revision() > revision) {
                findings.add("a compaction beyond the latest revision succeeded: " + operation);
            } else if (compact.revision() <= compactions.lowerBound(operation.callIndex())) {
                findings.add("a compaction succeeded although its revision was already compacted: " + operation);
            }
        }
    }

    private void checkNamedRevision(Operation operation, StoreRequest request) {
        long requestedRevision = Requests.requestedRevision(request);
        if (requestedRevision > operation.answer().revision()) {
            findings.add("a read succeeded at a future revision: " + operation);
        } else if (requestedRevision > 0
                && Requests.isLinearizable(request)
                && requestedRevision < compactions.lowerBound(operation.callIndex())) {
            findings.add("a read succeeded at a revision that had been compacted: " + operation);
        }
    }

    /**
     * Checks a successful call against the replayed key space: the call must either have written the revision in its
     * response header, or have read the key space at that revision.
     */
    private void checkEffect(Operation operation, StoreRequest request, long revision) {
        long requestedRevision = Requests.requestedRevision(request);
        if (requestedRevision > revision) {
            return; // checkNamedRevision has already reported this
        }
        if (revision > RevisionLog.FIRST && requestedRevision < revision) {
            RequestModel.Effect wrote = RequestModel.apply(request, revision - 1, log::state);
            if (!wrote.events().isEmpty() && wrote.response().equals(operation.answer())) {
                checkWrite(operation, revision, wrote.events());
                return;
            }
        }
        RequestModel.Effect read = RequestModel.apply(request, revision, log::state);
        if (!read.events().isEmpty()) {
            findings.add("lost or altered write: the call was acknowledged, but revision " + revision
                    + " has the events " + log.events(revision)
                    + " and the response does not follow from the previous revision: " + operation);
        } else if (!read.response().equals(operation.answer())) {
            findings.add("wrong response: the correct one at revision " + revision + " is " + shortened(read.response())
                    + ": " + operation);
        }
    }

    private void checkWrite(Operation operation, long revision, List<RecordedEvent> effect) {
        if (!RevisionWriters.withoutPrevKvs(effect).equals(log.events(revision))) {
            findings.add("lost write: the call was acknowledged, but revision " + revision + " has the events "
                    + log.events(revision) + ": " + operation);
            return;
        }
        Operation other = writers.claim(revision, operation);
        if (other != null) {
            findings.add("two acknowledged writes share revision " + revision + ": " + other + " and " + operation);
        }
        if (revision <= time.floor(operation)) {
            findings.add(
                    "a write got revision " + revision + ", which had already been seen before the call: " + operation);
        }
    }

    private static String shortened(Response response) {
        String text = response.toString();
        return text.length() > 400 ? text.substring(0, 400) + "…" : text;
    }
}
