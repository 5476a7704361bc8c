package io.quorlite.datastore;

import io.quorlite.command.CommandCodec;
import io.quorlite.command.CommitGroup;
import io.quorlite.command.Proposal;
import io.quorlite.command.RequestId;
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
 * A batch of committed entries that are applied in one database transaction, with their outcomes.
 *
 * <p>The batch ends with the last entry given, or earlier if its events and results grow large: a few entries may read
 * or delete many keys, and a log replay after a power loss delivers entries as fast as they can be read. An entry that
 * restores a backup, or creates or drops an SQL database, also ends the batch. Used once, by the apply thread.
 */
final class ApplyBatch implements StoreState.Batch {
    /** The limit on the bytes of events and results buffered until the batch commits. The last entry may exceed it. */
    static final long PRODUCED_BYTES_MAX = 8L << 20;

    private final Iterator<CommittedEntry> entries;
    private final Predicate<RequestId> awaited;
    private final WatchHub hub;
    private final ApplyMetrics counts;
    private final HashTrail trail;
    private final long resultBytesMax;
    private final List<EntryResults> entryResults = new ArrayList<>();
    private final List<Outcome> nonWriteOutcomes = new ArrayList<>();
    private long lastIndex;
    private long lastTerm;
    private long producedBytes;
    private boolean loading;
    private final List<OrderedCommitGroup> commitGroups = new ArrayList<>();
    private boolean changesDatabases;

    /**
     * @param entries the entries to apply; at least one is consumed
     * @param awaited tests whether a caller on this member may be waiting for a result; other results are discarded
     *     immediately
     * @param trail receives the state hashes after each entry
     * @param resultBytesMax the heap limit for the results of one entry
     */
    ApplyBatch(
            Iterator<CommittedEntry> entries,
            Predicate<RequestId> awaited,
            WatchHub hub,
            ApplyMetrics counts,
            HashTrail trail,
            long resultBytesMax) {
        this.entries = entries;
        this.awaited = awaited;
        this.hub = hub;
        this.counts = counts;
        this.trail = trail;
        this.resultBytesMax = resultBytesMax;
    }

    /** One entry's term, its proposals for which a local caller is waiting, and their outcomes. */
    record EntryResults(long term, List<Proposal> proposals, List<Outcome> outcomes) {}

    /** A commit group of an SQL database, with its approximate size in bytes and its log position. */
    record OrderedCommitGroup(CommitGroup round, long bytes, long index, long term) {}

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
                hub.rightsChanged(); // before publishing, so that unauthorized watches get no events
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
            if (outcome instanceof Outcome.CommitGroupOrdered ordered) {
                long bytes = CommandCost.bytes(ordered.round());
                commitGroups.add(new OrderedCommitGroup(ordered.round(), bytes, entry.index(), entry.term()));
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
                nonWriteOutcomes.add(outcome);
            }
        }
        entryResults.add(new EntryResults(entry.term(), own, results));
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return lastTerm;
    }

    /** Returns one element per applied entry, in log order, including entries with no awaited proposal. */
    List<EntryResults> entryResults() {
        return entryResults;
    }

    /** Returns the outcomes other than key writes, which components besides the database and watches may need. */
    List<Outcome> nonWriteOutcomes() {
        return nonWriteOutcomes;
    }

    /** Returns whether the last entry requires the data to be replaced by a backup. */
    boolean restoresBackup() {
        return loading;
    }

    /** Returns the commit groups of SQL databases in this batch, in log order. */
    List<OrderedCommitGroup> commitGroups() {
        return commitGroups;
    }

    /** Returns whether the last entry created or dropped SQL databases. That change follows all of {@link #commitGroups}. */
    boolean changesDatabases() {
        return changesDatabases;
    }

    boolean changesRecords() {
        return nonWriteOutcomes.stream()
                .anyMatch(outcome -> outcome instanceof Outcome.SystemWritten written && written.applied());
    }
}
