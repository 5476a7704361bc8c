package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine.WatchHeard.Kind;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.Watch;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks a history in which restores of backups replace the cluster's data. Each restore starts an <em>epoch</em> at a
 * known revision, far above all earlier revisions. Within an epoch, the cluster holds exactly the restored or imported
 * keys and the keys written in that epoch. No watch may continue from one epoch into the next. Thread-safe.
 */
public final class RestoreChecker implements Checker {
    /** The prefix of restored and imported keys. The value of such a key equals the key. */
    public static final String DATA = "data/";

    /** The prefix of the keys that clients write. Each such key is written once and never deleted. */
    public static final String WRITTEN = "written/";

    @Override
    public String name() {
        return "restores";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        Epochs epochs = new Epochs(history, findings);
        history.storeOperations().forEach(epochs::check);
        history.watches().forEach(epochs::check);
        long restores =
                epochs.restores.values().stream().filter(Operation::isOk).count();
        long imports = epochs.imports.values().stream().filter(Operation::isOk).count();
        if (restores == 0 || imports == 0) {
            findings.undecided("the run needs at least one successful restore and one successful import");
        }
        return findings.verdict(restores + " restores and " + imports + " imports");
    }

    private static final class Epochs {
        private final Findings findings;
        private final RevisionTimeline time;
        private final CompactionBounds compactions;
        /** The restore operations, by the revision at which the cluster continues after each. */
        private final NavigableMap<Long, Operation> restores = new TreeMap<>();
        /**
         * The import operations. A restore empties the cluster before each import; the map's key is the revision at
         * which the cluster continued after that restore.
         */
        private final Map<Long, Operation> imports = new HashMap<>();

        private final Map<String, Operation> puts = new HashMap<>();
        /** The key of each acknowledged put, by its revision. */
        private final NavigableMap<Long, String> acknowledged = new TreeMap<>();

        Epochs(History history, Findings findings) {
            this.findings = findings;
            this.time = new RevisionTimeline(history);
            this.compactions = new CompactionBounds(history);
            for (Operation operation : history.operations()) {
                if (operation.request() instanceof WorkloadRequest.Restore restore) {
                    restores.put(restore.revision(), operation);
                } else if (operation.request() instanceof WorkloadRequest.Import imported) {
                    imports.put(imported.restoredRevision(), operation);
                } else if (operation.request() instanceof StoreRequest.Put put) {
                    puts.put(put.key(), operation);
                    if (operation.isOk() && acknowledged.put(operation.answer().revision(), put.key()) != null) {
                        findings.add("two acknowledged writes share a revision: " + operation);
                    }
                }
            }
        }

        /**
         * Returns the revision at which the latest restore at or before {@code revision} restarted the cluster, or 0 if
         * there was no such restore.
         */
        private long epochOf(long revision) {
            return Objects.requireNonNullElse(restores.floorKey(revision), 0L);
        }

        private long lastEpoch(Predicate<Operation> restore) {
            return restores.descendingMap().entrySet().stream()
                    .filter(entry -> restore.test(entry.getValue()))
                    .mapToLong(Map.Entry::getKey)
                    .findFirst()
                    .orElse(0);
        }

        void check(Operation operation) {
            long floor = Math.max(
                    time.floor(operation),
                    lastEpoch(restore -> restore.isOk() && restore.returnIndex() < operation.callIndex()));
            if (!operation.isOk()) {
                checkRejection(operation, floor);
                return;
            }
            long revision = operation.answer().revision();
            if (Requests.isLinearizable((StoreRequest) operation.request()) && revision < floor) {
                findings.add(
                        "stale response: revision " + floor + " already existed before the call: " + brief(operation));
            }
            Operation restore = restores.get(epochOf(revision));
            if (restore != null && restore.isFail()) {
                findings.add("a restore that was reported as failed took effect: " + restore);
            }
            if (operation.request() instanceof StoreRequest.Range range
                    && range.range().isAll()
                    && range.limit() == 0
                    && !range.countOnly()) {
                long at = range.revision() == 0 ? revision : range.revision();
                if (epochOf(at) != epochOf(revision)) {
                    findings.add("a read succeeded at a revision from before a restore: " + brief(operation));
                }
                List<RecordedKeyValue> kvs = ((Response.RangeResult) operation.answer()).kvs();
                checkWritten(operation, at, kvs);
                checkData(operation, at, kvs, range.revision() == 0 && !range.serializable());
            }
        }

        private void checkRejection(Operation operation, long floor) {
            if (operation.request() instanceof StoreRequest.Range range && range.revision() > 0) {
                boolean replaced = operation.failedWith(Failure.Kind.COMPACTED)
                        && (range.revision() < lastEpoch(restore -> restore.callIndex() < operation.returnIndex())
                                || isCompactedByImport(operation, range.revision()));
                if (!replaced && !compactions.mayReject(operation, range.revision(), floor)) {
                    findings.add("an available revision was rejected as compacted or in the future: " + operation);
                }
            }
        }

        /** An import compacts its own history. Clients write only afterwards, unless its outcome is unknown. */
        private boolean isCompactedByImport(Operation read, long revision) {
            Operation imported = imports.get(epochOf(revision));
            return imported != null
                    && imported.callIndex() < read.returnIndex()
                    && (!imported.isOk()
                            || acknowledged
                                    .subMap(epochOf(revision), true, revision, true)
                                    .isEmpty());
        }

        private void checkWritten(Operation read, long at, List<RecordedKeyValue> kvs) {
            Set<String> missing = new TreeSet<>(
                    acknowledged.subMap(epochOf(at), true, at, true).values());
            for (RecordedKeyValue kv : kvs) {
                missing.remove(kv.key());
                if (kv.key().startsWith(WRITTEN)
                        && (kv.modRevision() <= epochOf(at) || kv.modRevision() > at || !wasWritten(kv))) {
                    findings.add(
                            kv + " was not written between the last restore and revision " + at + ": " + brief(read));
                }
            }
            if (!missing.isEmpty()) {
                findings.add("lost the acknowledged writes " + missing + ": " + brief(read));
            }
        }

        private boolean wasWritten(RecordedKeyValue kv) {
            Operation put = puts.get(kv.key());
            return put != null
                    && kv.version() == 1
                    && (put.isInfo() || (put.isOk() && put.answer().revision() == kv.modRevision()));
        }

        /**
         * Checks that a read of all keys at revision {@code at} returned as many restored or imported keys as the
         * backup or import contained.
         *
         * @param current whether the read is linearizable and of the latest revision
         */
        private void checkData(Operation read, long at, List<RecordedKeyValue> kvs, boolean current) {
            Operation restore = restores.get(epochOf(at));
            if (restore == null) {
                return;
            }
            Operation imported = imports.get(epochOf(at));
            int expected;
            if (imported == null || at == epochOf(at) || imported.callIndex() > read.returnIndex()) {
                expected = ((WorkloadRequest.Restore) restore.request()).keys();
            } else if (current && imported.isOk() && imported.returnIndex() < read.callIndex()) {
                expected = ((WorkloadRequest.Import) imported.request()).keys();
            } else {
                return; // the import may be incomplete
            }
            long found = kvs.stream()
                    .filter(kv -> kv.key().startsWith(DATA) && kv.value().equals(kv.key()))
                    .count();
            if (found != expected) {
                findings.add(found + " restored or imported keys instead of " + expected + ": " + brief(read));
            }
        }

        void check(Watch watch) {
            long next = watch.spec().startRevision(); // the lowest revision that the watch has not reported completely
            long lastEvent = 0;
            for (Watch.Message message : watch.messages()) {
                if (message.is(Kind.CREATED) && next == 0) {
                    next = message.heard().revision() + 1;
                } else if (message.is(Kind.PROGRESS) && message.heard().revision() >= next) {
                    checkSkipped(watch, next, message.heard().revision() + 1);
                    next = message.heard().revision() + 1;
                }
                for (RecordedEvent event : message.events()) {
                    boolean written = event.key().startsWith(WRITTEN);
                    if (event.revision() < next && (written || event.revision() != lastEvent)) {
                        findings.add(watch + " repeated or reordered " + event);
                    } else if (written && (event.isDelete() || !wasWritten(event.kv()))) {
                        findings.add(watch + " reported a write that did not happen: " + event);
                    } else if (event.revision() >= next) {
                        checkSkipped(watch, next, event.revision());
                    }
                    lastEvent = event.revision();
                    next = Math.max(next, lastEvent + 1);
                }
            }
        }

        /**
         * Checks a range of revisions for which the watch delivered no events: {@code from} inclusive to {@code to}
         * exclusive. Adds a finding if the watch missed an acknowledged write in that range or continued across a
         * restore.
         */
        private void checkSkipped(Watch watch, long from, long to) {
            Long restored = restores.lowerKey(to);
            if (restored != null && from < restored) {
                findings.add(watch + " continued across the restore to revision " + restored);
            } else if (!watch.spec().noPut()) {
                acknowledged.subMap(from, to).values().stream()
                        .filter(watch.spec().range()::contains)
                        .findFirst()
                        .ifPresent(key -> findings.add(watch + " missed the write of " + key));
            }
        }

        private static String brief(Operation operation) {
            return operation.request() + " at " + operation.node() + ", line " + (operation.callIndex() + 1)
                    + ", revision " + operation.answer().revision();
        }
    }
}
