package io.quorlite.datastore;

import io.quorlite.command.CommandCodec;
import io.quorlite.command.Proposal;
import io.quorlite.command.RequestId;
import io.quorlite.command.SqlRound;
import io.quorlite.history.Store;
import io.quorlite.integrity.HashTrail;
import io.quorlite.mvcc.ResultMemory;
import io.quorlite.replication.CommittedEntry;
import io.quorlite.statemachine.KvStateMachine;
import io.quorlite.statemachine.Outcome;
import io.quorlite.watch.WatchHub;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Committed entries that are applied in one database transaction, and what they did. It ends with the last entry given,
 * or as soon as what it has to hold is large: a few entries may read or delete much, and a log that comes again after a
 * loss of power comes as fast as it can be read. One that has a backup loaded, or SQL databases made or dropped, is the
 * last, too. For one use by the apply thread.
 */
final class ApplyBatch implements StoreState.Batch {
    /** So many bytes of events and results are held until a batch is committed; one entry may exceed it. */
    static final long PRODUCED_BYTES_MAX = 8L << 20;

    private final Iterator<CommittedEntry> entries;
    private final Predicate<RequestId> awaited;
    private final WatchHub hub;
    private final ApplyCounts counts;
    private final HashTrail trail;
    private final long resultBytesMax;
    private final List<Answered> answered = new ArrayList<>();
    private final List<Outcome> followed = new ArrayList<>();
    private long lastIndex;
    private long lastTerm;
    private long producedBytes;
    private boolean loading;
    private final List<Round> rounds = new ArrayList<>();
    private boolean changesDatabases;

    /**
     * @param entries at least one is taken
     * @param awaited whether somebody here may wait for a result; others are let go at once
     * @param trail is told the state's hashes after each entry
     * @param resultBytesMax the heap that the results of one entry may take
     */
    ApplyBatch(
            Iterator<CommittedEntry> entries,
            Predicate<RequestId> awaited,
            WatchHub hub,
            ApplyCounts counts,
            HashTrail trail,
            long resultBytesMax) {
        this.entries = entries;
        this.awaited = awaited;
        this.hub = hub;
        this.counts = counts;
        this.trail = trail;
        this.resultBytesMax = resultBytesMax;
    }

    /** An entry with the commands in it whose results are awaited here, and these results. */
    record Answered(long term, List<Proposal> proposals, List<Outcome> outcomes) {}

    /** A round of an SQL database, with about the bytes that it takes. */
    record Round(SqlRound round, long bytes, long index, long term) {}

    @Override
    public void write(Store store, KvStateMachine machine) {
        long sqlChanges = machine.sqlChanges();
        EventBatch events = new EventBatch(store::previous);
        store.begin();
        CommittedEntry entry;
        do {
            entry = entries.next();
            apply(entry, machine, events);
            trail.add(entry.index(), machine.stateHash(), store.contentHash());
            changesDatabases = machine.sqlChanges() != sqlChanges;
        } while (entries.hasNext() && producedBytes < PRODUCED_BYTES_MAX && !loading && !changesDatabases);
        lastIndex = entry.index();
        lastTerm = entry.term();
        long begunNanos = System.nanoTime();
        store.commit(entry.index(), entry.term(), machine.stateHash(), () -> {
            counts.committed(System.nanoTime() - begunNanos);
            if (machine.publishAuth()) {
                hub.rightsChanged(); // before the events: who lost the right to them does not hear them
            }
            events.publish(hub);
        });
    }

    private void apply(CommittedEntry entry, KvStateMachine machine, EventBatch events) {
        List<Proposal> proposals = entry.data().length == 0 ? List.of() : CommandCodec.decode(entry.data());
        List<Proposal> own = new ArrayList<>();
        List<Outcome> results = new ArrayList<>();
        ResultMemory memory = new ResultMemory(resultBytesMax);
        for (Proposal proposal : proposals) {
            boolean isAwaited = awaited.test(proposal.id());
            ResultMemory.Budget budget = isAwaited ? memory.open() : ResultMemory.discarding();
            Outcome outcome = machine.apply(proposal.command(), entry.term(), budget);
            counts.applied(outcome);
            events.add(outcome.events());
            loading |= outcome instanceof Outcome.Loading;
            producedBytes += OutcomeSize.ofEvents(outcome);
            if (outcome instanceof Outcome.RoundOrdered ordered) {
                long bytes = CommandCost.bytes(ordered.round());
                rounds.add(new Round(ordered.round(), bytes, entry.index(), entry.term()));
                producedBytes += bytes;
            }
            if (isAwaited) {
                Outcome result = outcome;
                if (budget.isDiscarded() && outcome instanceof Outcome.Written written) {
                    budget.close();
                    result = new Outcome.ResultDropped(
                            written.result().revision(), written.result().succeeded());
                }
                own.add(proposal);
                results.add(result);
                producedBytes += OutcomeSize.ofResults(result);
            }
            if (!(outcome instanceof Outcome.Written)) {
                followed.add(outcome);
            }
        }
        answered.add(new Answered(entry.term(), own, results));
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return lastTerm;
    }

    /** Each entry in order, also one without any. */
    List<Answered> answered() {
        return answered;
    }

    /** What may concern others than the database and its watchers. */
    List<Outcome> followed() {
        return followed;
    }

    /** Whether a backup is to take the place of the data now. */
    boolean isLoading() {
        return loading;
    }

    /** Those of SQL databases, in order. */
    List<Round> rounds() {
        return rounds;
    }

    /** Whether SQL databases were made or dropped, behind all rounds. */
    boolean changesDatabases() {
        return changesDatabases;
    }

    boolean changesRecords() {
        return followed.stream()
                .anyMatch(outcome -> outcome instanceof Outcome.SystemWritten written && written.applied());
    }
}
