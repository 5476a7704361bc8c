package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.simulation.SimulatedCall.Request;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Simulated sequential clients, and the record of their calls. */
final class SimulatedClients {
    private static final int KEYS = 6;
    private static final int LARGE_PUTS = 100;
    private static final int LARGE_READS = 28;
    private static final Bytes IMPORT_MARKER = Bytes.utf8("k/importing");

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final List<SimulatedCall> calls = new ArrayList<>();
    private final List<Long> leases = new ArrayList<>(); // requested, and not yet revoked by a client
    private final TreeMap<String, Long> localFloors = new TreeMap<>();
    private final Deque<Request> probes = new ArrayDeque<>(); // sent before any random request
    private final Set<Request> importSteps = new HashSet<>();
    private final LongConsumer onBoundary;
    private long floor = 1;
    private long lastTwice; // the latest known revision whose transaction wrote a key twice
    private long compacted = 1;
    private boolean stopping;
    /**
     * Clients send only probes until this time, so that watches meet a restored revision before any write follows it.
     */
    private long quietUntilNanos;

    /**
     * Creates the clients.
     *
     * @param onBoundary called with the revision of each acknowledged compaction, restore and import
     */
    SimulatedClients(Simulation simulation, SimulatedCluster cluster, LongConsumer onBoundary) {
        this.onBoundary = onBoundary;
        this.simulation = simulation;
        this.cluster = cluster;
    }

    void start(int clients) {
        for (int i = 0; i < clients; i++) {
            simulation.after(simulation.between(0, 100 * Simulation.MILLI), this::next);
        }
    }

    /** Stops issuing calls. Calls in flight continue. */
    void stop() {
        stopping = true;
    }

    List<SimulatedCall> calls() {
        return calls;
    }

    long floor() {
        return floor;
    }

    private void next() {
        if (stopping) {
            return;
        }
        List<SimulatedMember> running = cluster.running();
        if (running.isEmpty() || (probes.isEmpty() && simulation.nowNanos() < quietUntilNanos)) {
            simulation.after(50 * Simulation.MILLI, this::next);
            return;
        }
        SimulatedMember member = simulation.pick(running);
        Request request = probes.isEmpty() ? request(calls.size()) : probes.remove();
        String life = member.processRun();
        SimulatedCall call = new SimulatedCall(
                calls.size(),
                life,
                request,
                simulation.nowNanos(),
                floor,
                localFloors.getOrDefault(life, 1L),
                compacted);
        calls.add(call);
        simulation.trace(() -> "call " + call.number + " at " + call.member + " " + request);
        make(member.store(), request).whenComplete((result, failure) -> ended(call, result, failure));
    }

    /** Completes the calls in flight on a terminated member process with an unknown outcome. */
    void connectionsLost(String life) {
        List.copyOf(calls).stream()
                .filter(call -> call.isOpen() && call.member.equals(life))
                .forEach(call -> ended(call, null, new DatastoreException(Kind.OUTCOME_UNKNOWN, "connection lost")));
    }

    private void ended(SimulatedCall call, @Nullable Object result, @Nullable Throwable failure) {
        if (!call.isOpen()) {
            return;
        }
        call.completedNanos = simulation.nowNanos();
        if (failure == null) {
            call.result = result;
            if (result instanceof TxnResult txn
                    && txn.results().size() == 2
                    && txn.results().get(1) instanceof OpResult.Nested) {
                lastTwice = Math.max(lastTwice, txn.revision());
            } else if (call.request instanceof Request.Compact compact) {
                compacted = Math.max(compacted, compact.revision());
                probeBoundary(compact.revision());
            }
            long seen = revisionOf(result);
            if (importSteps.remove(call.request) && result instanceof TxnResult txn && txn.succeeded()) {
                continueImport(call.number, txn);
            }
            boolean local = call.request instanceof Request.Read read && read.level() == ReadLevel.SERIALIZABLE;
            if (local) {
                localFloors.merge(call.member, seen, Math::max);
            } else {
                floor = Math.max(floor, seen);
            }
        } else {
            DatastoreException refusal = ExceptionMapper.of(failure);
            call.failure = refusal.kind();
            call.resultTooLarge = refusal.isResultTooLarge();
        }
        simulation.trace(() -> "call " + call.number + " ended " + (failure == null ? result : call.failure));
        long pauseNanosMax = simulation.chance(0.1) ? Simulation.SECOND : 40 * Simulation.MILLI;
        simulation.after(probes.isEmpty() ? simulation.between(0, pauseNanosMax) : 0, this::next);
    }

    /** Notes that a restore was acknowledged, and probes the revision at which the cluster continues. */
    void restored(long revision) {
        quietUntilNanos = simulation.nowNanos() + Simulation.SECOND;
        floor = Math.max(floor, revision);
        compacted = Math.max(compacted, revision);
        probeBoundary(revision);
    }

    /** Returns the first transaction of an import, which creates the marker key unless another import has done so. */
    private Request beginImport(Bytes mark) {
        Compare empty = Compare.modRevision(IMPORT_MARKER, 0);
        return importStep(new Txn(List.of(empty), List.of(Op.Put.of(IMPORT_MARKER, mark)), List.of()));
    }

    /**
     * Queues the next transaction of an import, guarded by the marker's revision as in {@code node-agent import}, or
     * the final probes.
     */
    private void continueImport(int number, TxnResult previous) {
        List<Compare> guard = List.of(Compare.modRevision(IMPORT_MARKER, previous.revision()));
        List<Op> ops = new ArrayList<>();
        if (previous.results().get(0) instanceof OpResult.DeleteRange) {
            probeBoundary(previous.revision());
            return;
        }
        if (previous.results().size() == 1) {
            for (int i = 0; i < KEYS; i++) {
                ops.add(Op.Put.of(Bytes.utf8("k" + i), Bytes.utf8("#" + number)));
            }
            ops.add(Op.Put.of(IMPORT_MARKER, Bytes.utf8("#" + number)));
        } else {
            ops.add(new Op.DeleteRange(KeyRange.single(IMPORT_MARKER), false));
        }
        probes.add(importStep(new Txn(guard, ops, List.of())));
    }

    private Request importStep(Txn txn) {
        Request step = new Request.Write(new Command.Write(txn));
        importSteps.add(step);
        return step;
    }

    /** Queues a read and a hash at a boundary revision and at each of its neighbours. */
    private void probeBoundary(long revision) {
        for (long probed = Math.max(1, revision - 1); probed <= revision + 1; probed++) {
            ReadLevel level = simulation.chance(0.5) ? ReadLevel.LINEARIZABLE : ReadLevel.SERIALIZABLE;
            probes.add(new Request.Read(Op.Range.of(range(), probed, 0), level));
            probes.add(new Request.Hash(probed));
        }
        onBoundary.accept(revision);
    }

    static long revisionOf(@Nullable Object result) {
        if (result instanceof TxnResult txn) {
            return txn.revision();
        }
        return result instanceof RangeResult range ? range.revision() : 0;
    }

    private CompletableFuture<?> make(MemberStore store, Request request) {
        if (request instanceof Request.Write write) {
            if (write.command() instanceof Command.Write txn) {
                return store.txn(txn.txn(), ReadLevel.LINEARIZABLE);
            } else if (write.command() instanceof Command.LeaseGrant grant) {
                return store.grantLease(grant.id(), grant.ttlSeconds());
            } else if (write.command() instanceof Command.LeaseRevoke revoke) {
                return store.revokeLease(revoke.id());
            }
        } else if (request instanceof Request.Read read) {
            return store.range(read.range(), read.level());
        } else if (request instanceof Request.Renew renew) {
            return store.keepLeaseAlive(renew.leaseId());
        } else if (request instanceof Request.Compact compact) {
            return store.compact(compact.revision(), simulation.chance(0.3));
        } else if (request instanceof Request.Hash hash) {
            return store.hash(hash.revision());
        }
        throw new AssertionError(request);
    }

    private Request request(int number) {
        int dice = simulation.random().nextInt(100);
        if (dice == 0) {
            return beginImport(Bytes.utf8("#" + number));
        } else if (dice < 55) {
            return new Request.Write(write(dice, number));
        } else if (dice < 80) {
            return new Request.Read(Op.Range.of(range()), ReadLevel.LINEARIZABLE);
        } else if (dice < 85) {
            return new Request.Read(Op.Range.of(range()), ReadLevel.SERIALIZABLE);
        } else if (dice < 88) {
            long past = simulation.between(Math.max(1, floor - 20), floor);
            return new Request.Read(Op.Range.of(range(), past, 0), ReadLevel.LINEARIZABLE);
        } else if (dice < 98 && !leases.isEmpty()) {
            return new Request.Renew(simulation.pick(leases));
        }
        boolean atTwice = lastTwice > 0 && simulation.chance(0.5);
        long oldest = simulation.chance(0.25) ? floor : Math.max(1, floor - 30);
        return new Request.Compact(atTwice ? lastTwice : simulation.between(oldest, floor));
    }

    /**
     * Returns the highest acknowledged compaction or restore revision, which is a useful start revision for watches.
     */
    long compacted() {
        return compacted;
    }

    /** Returns a random write that contains the call's number, which makes it unique. */
    private Command write(int dice, int number) {
        Bytes mark = Bytes.utf8("#" + number);
        if (dice < 20) {
            return new Command.Write(Txn.of(Op.Put.of(key(), mark)));
        } else if (dice < 30) {
            Compare guess = Compare.modRevision(key(), simulation.between(Math.max(0, floor - 3), floor));
            return new Command.Write(new Txn(
                    List.of(guess), List.of(Op.Put.of(guess.range().from(), mark)), List.of(Op.Range.of(range()))));
        } else if (dice < 38) {
            Compare nothing = Compare.number(mark, Compare.Target.VERSION, Compare.Relation.EQUAL, 0);
            return new Command.Write(
                    new Txn(List.of(nothing), List.of(new Op.DeleteRange(range(), simulation.chance(0.5))), List.of()));
        } else if (dice < 41) {
            return new Command.Write(simulation.chance(0.8) ? twice(mark) : large(mark));
        } else if (dice < 43) {
            return new Command.Write(new Txn(
                    List.of(),
                    List.of(Op.Put.of(Bytes.utf8("k0"), mark), Op.Put.of(Bytes.utf8("k1"), mark)),
                    List.of()));
        } else if (dice < 47 || leases.isEmpty()) {
            leases.add(1_000L + number);
            return new Command.LeaseGrant(1_000L + number, simulation.between(2, 8));
        } else if (dice < 54) {
            return new Command.Write(Txn.of(Op.Put.of(key(), mark, simulation.pick(leases))));
        }
        return new Command.LeaseRevoke(leases.remove(simulation.random().nextInt(leases.size())));
    }

    /** Returns a transaction that puts two keys and then deletes one of them. */
    private Txn twice(Bytes mark) {
        Txn puts = new Txn(
                List.of(), List.of(Op.Put.of(Bytes.utf8("k0"), mark), Op.Put.of(Bytes.utf8("k3"), mark)), List.of());
        Txn deletion = Txn.of(new Op.DeleteRange(KeyRange.single(Bytes.utf8("k0")), simulation.chance(0.5)));
        return new Txn(List.of(), List.of(new Op.Nested(puts), new Op.Nested(deletion)), List.of());
    }

    /**
     * Returns a transaction with the maximum number of operations, whose result is too large for a member with a small
     * heap.
     */
    private Txn large(Bytes mark) {
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < LARGE_PUTS; i++) {
            ops.add(Op.Put.of(Bytes.utf8("k/" + i), mark));
        }
        Op all = Op.Range.of(KeyRange.all());
        ops.addAll(Collections.nCopies(LARGE_READS, all));
        return new Txn(List.of(), ops, List.of());
    }

    private Bytes key() {
        return Bytes.utf8("k" + simulation.random().nextInt(KEYS));
    }

    private KeyRange range() {
        return simulation.chance(0.6)
                ? KeyRange.single(key())
                : simulation.chance(0.5) ? KeyRange.all() : KeyRange.prefix(Bytes.utf8("k"));
    }

    /** Returns whether a result reports a put or a deleted key. */
    static boolean changed(Object result) {
        return result instanceof TxnResult txn
                && txn.results().stream()
                        .anyMatch(each -> each instanceof OpResult.Put
                                || each instanceof OpResult.DeleteRange delete && delete.deleted() > 0);
    }
}
