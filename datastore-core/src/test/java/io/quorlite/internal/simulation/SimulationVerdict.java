package io.quorlite.internal.simulation;

import io.quorlite.datastore.CommittedLog;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.simulation.SimulatedCall.Request;
import io.quorlite.internal.statemachine.NaiveStore;
import io.quorlite.internal.watch.WatchRules;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.TxnResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a settled simulation run by replaying its log on a naive model of etcd. It compares call results, watch
 * events, lease expiry times and the members' final state with the model.
 */
final class SimulationVerdict {
    private static final long SLACK_NANOS = 2_000_000; // clocks have millisecond resolution
    /** More than the results of all concurrent calls take together. */
    private static final long HUGE_RESULT_BYTES = 16 << 20;

    /** A member reserves result memory in steps of this size. */
    private static final long RESULT_SLACK_BYTES = 64 << 10;

    private static final Set<Kind> REFUSED_BY_STATE = EnumSet.of(
            Kind.KEY_NOT_FOUND, Kind.LEASE_NOT_FOUND, Kind.LEASE_EXISTS, Kind.COMPACTED, Kind.FUTURE_REVISION);

    /** A command's log index, and its effect according to the model. */
    private record Placed(long index, @Nullable Object result, MvccException.@Nullable Kind refusal, boolean changed) {}

    private record HashedRevisions(long compacted, long upTo) {}

    private record Grant(long ttlSeconds, long appendedNanos) {}

    /**
     * The end of a lease.
     *
     * @param byTheLeader true if a leader revoked the lease because it had expired
     */
    private record End(long appendedNanos, boolean byTheLeader) {}

    private final CommittedLog log;
    private final List<SimulatedCall> calls;
    private final NaiveStore model = new NaiveStore();
    private final Map<Command, List<Placed>> placed = new HashMap<>();
    private final TreeMap<Long, List<KeyEvent>> events = new TreeMap<>();
    private final TreeMap<Long, Grant> grants = new TreeMap<>();
    private final TreeMap<Long, End> ends = new TreeMap<>();
    private final Set<Long> compactions = new HashSet<>();
    private final Map<String, HeapLimits> heaps = new HashMap<>();
    private final Map<HashedRevisions, Integer> hashes = new HashMap<>();
    private final List<String> breaches = new ArrayList<>();
    private final @Nullable SimulatedBackup backup;
    /** The bytes of the backup that the log has delivered; -1 if no restore is in progress. */
    private long staged = -1;

    private boolean loading;

    /**
     * Creates a checker.
     *
     * @param backup the backup that the run restores; null if there is no restore
     */
    SimulationVerdict(CommittedLog log, List<SimulatedCall> calls, @Nullable SimulatedBackup backup) {
        this.backup = backup;
        this.log = log;
        this.calls = calls;
    }

    List<String> breaches(List<SimulatedWatcher> watchers, List<SimulatedMember> members) {
        log.entries().values().forEach(this::replay);
        members.forEach(member -> heaps.putAll(member.heaps()));
        calls.forEach(this::judge);
        ends.forEach(this::judgeEnd);
        WatchRules rules = new WatchRules(events, model.compacted, compactions);
        for (SimulatedWatcher watcher : watchers) {
            if (watcher.unexpectedFailure != null) {
                breaches.add("watch at " + watcher.member + " failed: " + watcher.unexpectedFailure);
            }
            rules.violationsOfStream(watcher.requests, watcher.received, watcher.failed ? 0 : model.current())
                    .forEach(breach -> breaches.add("watch at " + watcher.member + ": " + breach));
        }
        members.forEach(this::judge);
        if (!model.leases.isEmpty()) {
            breaches.add("lease: never ended " + model.leases);
        }
        return breaches;
    }

    private void replay(CommittedEntry entry) {
        if (entry.data().length == 0) {
            return;
        }
        for (Proposal proposal : CommandCodec.decode(entry.data())) {
            Command command = proposal.command();
            if (command instanceof Command.InTerm bound) {
                if (bound.term() == entry.term()) {
                    apply(bound.command(), entry.index(), true);
                }
            } else {
                placed.computeIfAbsent(command, c -> new ArrayList<>()).add(apply(command, entry.index(), false));
            }
        }
        if (loading) {
            load(log.appendedNanos(entry.index()));
        }
    }

    private void stage(RestoreStep step) {
        if (step instanceof RestoreStep.Begin) {
            staged = Math.max(staged, 0);
        } else if (step instanceof RestoreStep.Chunk piece) {
            staged += piece.offset() == staged ? piece.data().length() : 0;
        } else if (step instanceof RestoreStep.Load load) {
            loading |= staged == Objects.requireNonNull(backup).content().length() && load.revision() > model.current();
        } else {
            staged = -1;
        }
    }

    /** Replaces the model's keys and leases with those of the backup, as members do at the end of the log entry. */
    private void load(long nowNanos) {
        loading = false;
        staged = -1;
        TreeMap<Bytes, KeyValue> restored = new TreeMap<>();
        Objects.requireNonNull(backup).keys().forEach(kv -> restored.put(kv.key(), kv));
        model.states.put(SimulatedRestore.REVISION, restored);
        model.compacted = SimulatedRestore.REVISION;
        model.leases.forEach(lease -> ends.put(lease, new End(nowNanos, false)));
        model.leases.clear();
        model.grant(SimulatedBackup.LEASE);
        grants.put(SimulatedBackup.LEASE, new Grant(SimulatedBackup.LEASE_SECONDS, nowNanos));
        // A watch that continues across the restore misses these events, which no member can send.
        long before = SimulatedRestore.REVISION - 1;
        events.put(
                before,
                restored.keySet().stream()
                        .map(key -> new KeyEvent(KeyValue.tombstone(key, before), 0, null))
                        .toList());
    }

    private Placed apply(Command command, long index, boolean byTheLeader) {
        long before = model.current();
        long now = log.appendedNanos(index);
        Object result = null;
        try {
            if (command instanceof Command.Write write) {
                result = model.txn(write.txn());
            } else if (command instanceof Command.LeaseGrant grant) {
                model.grant(grant.id());
                grants.put(grant.id(), new Grant(grant.ttlSeconds(), now));
            } else if (command instanceof Command.LeaseRevoke revoke) {
                result = model.revoke(revoke.id());
                ends.put(revoke.id(), new End(now, byTheLeader));
            } else if (command instanceof Command.Compact compact) {
                result = model.compact(compact.revision());
                compactions.add(compact.revision());
            } else if (command instanceof RestoreStep step) {
                stage(step);
            }
        } catch (MvccException refused) {
            return new Placed(index, null, refused.kind(), false);
        }
        boolean changed = model.current() > before;
        if (changed) {
            SortedMap<Bytes, KeyValue> state = stateAt(before);
            events.put(
                    model.current(),
                    model.events.stream()
                            .map(event -> new KeyEvent(
                                    event.kv(),
                                    event.sub(),
                                    state.get(event.kv().key())))
                            .toList());
        }
        return new Placed(index, result, null, changed);
    }

    private SortedMap<Bytes, KeyValue> stateAt(long revision) {
        return model.states.floorEntry(revision).getValue();
    }

    private void judge(SimulatedCall call) {
        if (call.isOpen()) {
            breaches.add("never answered: " + call);
        } else if (call.request instanceof Request.Write write) {
            judgeWrite(call, placed.getOrDefault(write.command(), List.of()));
        } else if (call.request instanceof Request.Read read) {
            judgeRead(call, read);
        } else if (call.request instanceof Request.Hash hash) {
            judgeHash(call, hash.revision());
        } else if (call.request instanceof Request.Renew renew && call.result instanceof Long ttl) {
            judgeRenewal(call, renew.leaseId(), ttl);
        }
    }

    private void judgeWrite(SimulatedCall call, List<Placed> found) {
        if (found.size() > 1) {
            breaches.add("exactly once: " + found.size() + " times in the log: " + call);
        } else if (call.failure == Kind.OUTCOME_UNKNOWN) {
            if (call.resultTooLarge) {
                judgeDroppedResult(call, found);
            }
        } else if (found.isEmpty() == (call.failure == null || REFUSED_BY_STATE.contains(call.failure))) {
            breaches.add((found.isEmpty() ? "lost: " : "refused and done: ") + call);
        } else if (!found.isEmpty()) {
            judgeAnswer(call, found.get(0));
        }
    }

    /** Only a member with a small heap drops a result, and only the result of a committed write. */
    private void judgeDroppedResult(SimulatedCall call, List<Placed> found) {
        if (found.isEmpty() || found.get(0).refusal != null) {
            breaches.add("heap: reported as committed without its result, but not committed: " + call);
        } else if (resultLimit(call) > HUGE_RESULT_BYTES) {
            breaches.add("heap: a member with a large heap dropped a result: " + call);
        }
    }

    private long resultLimit(SimulatedCall call) {
        return Objects.requireNonNull(heaps.get(call.member)).resultBytes();
    }

    private static long rowsOf(TxnResult txn) {
        return txn.results().stream()
                .mapToLong(result -> result instanceof OpResult.Range range
                        ? range.result().kvs().size()
                        : 0)
                .sum();
    }

    private void judgeAnswer(SimulatedCall call, Placed truth) {
        if (call.result instanceof TxnResult txn
                && ResultMemory.bytesOf(rowsOf(txn), 0) > resultLimit(call) + RESULT_SLACK_BYTES) {
            breaches.add("heap: a result exceeds the member's limit: call " + call.number);
        }
        String refusal = truth.refusal == null ? null : truth.refusal.name();
        String told = call.failure == null ? null : call.failure.name();
        if (refusal == null ? told != null : !refusal.equals(told)) {
            breaches.add("answer: model refuses with " + refusal + ": " + call);
        } else if (truth.result != null && !truth.result.equals(call.result)) {
            breaches.add("answer: model says " + truth.result + ": " + call);
        }
        long revision = SimulatedClients.revisionOf(truth.result);
        if (revision != 0 && revision < call.floor + (truth.changed ? 1 : 0)) {
            breaches.add("order: a write goes before what ended before it began: " + call);
        }
    }

    private void judgeRead(SimulatedCall call, Request.Read read) {
        boolean linearizable = read.level() == ReadLevel.LINEARIZABLE;
        if (!(call.result instanceof RangeResult result)) {
            boolean impossible = call.failure == Kind.FUTURE_REVISION
                            && linearizable
                            && read.range().revision() <= call.floor
                    || call.failure == Kind.COMPACTED && read.range().revision() >= model.compacted;
            if (impossible) {
                breaches.add("read: no reason to refuse: " + call);
            }
            return;
        }
        if (result.revision() < (linearizable ? call.floor : call.localFloor)) {
            breaches.add("stale read: " + call);
        }
        long at =
                read.range().revision() == 0 ? result.revision() : read.range().revision();
        if (at > result.revision() || (linearizable && at < call.compacted)) {
            breaches.add("read: served a future or compacted revision: " + call);
        }
        List<KeyValue> truth = stateAt(at).values().stream()
                .filter(kv -> read.range().keys().contains(kv.key()))
                .toList();
        if (result.revision() > model.current() || !truth.equals(result.kvs()) || truth.size() != result.count()) {
            breaches.add("read: at " + at + " the model has " + truth + ": " + call);
        }
    }

    /** Hashes are local. Members agree on a hash if they have compacted to the same revision. */
    private void judgeHash(SimulatedCall call, long revision) {
        if (call.result instanceof HashResult result) {
            if (result.hashRevision() != revision
                    || revision < result.compactRevision()
                    || revision > result.currentRevision()) {
                breaches.add("hash: of a revision that the member does not have: " + call);
            }
            Integer other = hashes.putIfAbsent(new HashedRevisions(result.compactRevision(), revision), result.hash());
            if (other != null && other != result.hash()) {
                breaches.add("hash: an earlier call returned " + other + ": " + call);
            }
        } else if (call.failure == Kind.CORRUPT
                || (call.failure == Kind.COMPACTED && revision >= model.compacted)
                || (call.failure == Kind.FUTURE_REVISION && revision <= call.localFloor)) {
            breaches.add("hash: no reason to reject: " + call);
        }
    }

    private void judgeRenewal(SimulatedCall call, long leaseId, long ttlSeconds) {
        End end = ends.get(leaseId);
        Grant grant = grants.get(leaseId);
        if (ttlSeconds > 0 && end != null && end.appendedNanos < call.invokedNanos) {
            breaches.add("lease: renewed after its end at " + end + ": " + call);
        }
        boolean alive = grant != null
                && grant.appendedNanos < call.invokedNanos - SLACK_NANOS
                && (end == null || end.appendedNanos > call.completedNanos);
        if (ttlSeconds == 0 && alive && granted(leaseId, call.invokedNanos)) {
            breaches.add("lease: said to be gone: " + call);
        }
    }

    private boolean granted(long leaseId, long beforeNanos) {
        return calls.stream()
                .anyMatch(call -> call.request instanceof Request.Write write
                        && write.command() instanceof Command.LeaseGrant grant
                        && grant.id() == leaseId
                        && call.failure == null
                        && call.completedNanos < beforeNanos);
    }

    private void judgeEnd(long leaseId, End end) {
        Grant grant = grants.get(leaseId);
        if (!end.byTheLeader || grant == null) {
            return;
        }
        long earliest = grant.appendedNanos;
        for (SimulatedCall call : calls) {
            if (call.request instanceof Request.Renew renew
                    && renew.leaseId() == leaseId
                    && call.result instanceof Long ttl
                    && ttl > 0
                    && call.completedNanos < end.appendedNanos) {
                earliest = Math.max(earliest, call.invokedNanos);
            }
        }
        earliest += grant.ttlSeconds * 1_000_000_000L;
        if (end.appendedNanos < earliest - SLACK_NANOS) {
            breaches.add("lease: " + leaseId + " ended at " + end.appendedNanos + ", not before " + earliest);
        }
    }

    private void judge(SimulatedMember member) {
        long last = log.entries().isEmpty() ? 0 : log.entries().lastKey();
        if (!member.isRunning() || member.replica().appliedIndex() != last) {
            breaches.add("converge: " + member.name() + " has not applied " + last);
            return;
        }
        List<KeyValue> content = new ArrayList<>();
        DatastoreAccess.node(member.store())
                .state()
                .use(store -> store.read(keys -> {
                    keys.scan(io.quorlite.mvcc.KeyRange.all(), keys.currentRevision(), true, kv -> content.add(kv));
                    return 0;
                }));
        if (!content.equals(List.copyOf(model.newest().values()))) {
            breaches.add("converge: " + member.name() + " holds " + content + ", the model " + model.newest());
        }
    }
}
