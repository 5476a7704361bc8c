package io.quorlite.internal.kv.apply;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.integrity.HashTrail;
import io.quorlite.internal.kv.metrics.ApplyMetrics;
import io.quorlite.internal.kv.proposal.CommandCost;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.watch.PreviousVersions;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A batch of committed entries that are applied in one database transaction, with their outcomes.
 *
 * <p>The batch ends with the last entry given, or earlier if its events and results grow large: a few entries may read
 * or delete many keys, and a log replay after a power loss delivers entries as fast as they can be read. An entry that
 * restores a backup, or creates or drops an SQL database, also ends the batch. Used once, by the apply thread.
 */
public final class ApplyBatch implements StoreState.Batch {
    /**
     * The limit on the total size of the watch events and command results that a batch buffers until it commits. The
     * batch ends with the entry that reaches the limit.
     */
    static final long PRODUCED_BYTES_MAX = 8L << 20;

    private final Iterator<CommittedEntry> entries;
    private final Predicate<RequestId> awaited;
    private final WatchHub hub;
    private final ApplyMetrics metrics;
    private final HashTrail trail;
    private final long resultBytesMax;
    private final Predicate<RuntimeException> tolerable;
    private final List<EntryResults> entryResults = new ArrayList<>();
    private final List<Outcome> nonWriteOutcomes = new ArrayList<>();
    private final List<Command> foreignWrites = new ArrayList<>();
    private long lastIndex;
    private long lastTerm;
    private long producedBytes;
    private boolean loading;
    private final List<OrderedCommitGroup> commitGroups = new ArrayList<>();
    private boolean changesDatabases;

    /**
     * Creates a batch that takes its entries from {@code entries}.
     *
     * @param entries the committed entries to apply; at least one is consumed
     * @param awaited tests whether a caller on this member may be waiting for a request's result; other results are
     *     discarded immediately
     * @param trail records the hashes of the member's data after each entry, for divergence detection
     * @param resultBytesMax the heap limit for the results of one entry
     * @param tolerable selects the read errors that cost only a result or an event's previous value
     */
    public ApplyBatch(
            Iterator<CommittedEntry> entries,
            Predicate<RequestId> awaited,
            WatchHub hub,
            ApplyMetrics metrics,
            HashTrail trail,
            long resultBytesMax,
            Predicate<RuntimeException> tolerable) {
        this.tolerable = tolerable;
        this.entries = entries;
        this.awaited = awaited;
        this.hub = hub;
        this.metrics = metrics;
        this.trail = trail;
        this.resultBytesMax = resultBytesMax;
    }

    /**
     * The results of one applied log entry.
     *
     * @param term the entry's Raft term
     * @param proposals the entry's proposals for which a caller on this member is waiting
     * @param outcomes the outcomes of those proposals, in the same order
     */
    public record EntryResults(long term, List<Proposal> proposals, List<Outcome> outcomes) {}

    /** A commit group, with its approximate size in bytes and the index and term of the log entry that contains it. */
    public record OrderedCommitGroup(SqlEntry group, long bytes, long index, long term) {}

    @Override
    public void write(Store store, KvStateMachine machine) {
        long sqlChanges = machine.sqlChanges();
        EventBatch events = new EventBatch(new StoredVersions(store));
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
            metrics.committed(System.nanoTime() - begunNanos);
            if (machine.publishAuth()) {
                machine.records().publish(); // a watch checks its user's record too
                hub.rightsChanged(); // cancel unauthorized watches before the events are published
            }
            events.publish(hub);
        });
    }

    /** The previous versions for watches. A corrupt version is omitted, as a compacted one is. */
    private final class StoredVersions implements PreviousVersions {
        private final Store store;

        StoredVersions(Store store) {
            this.store = store;
        }

        @Override
        public @Nullable KeyValue before(Bytes key, long main) {
            try {
                return store.previous(key, main);
            } catch (RuntimeException e) {
                rethrowUnlessTolerable(e);
                return null;
            }
        }

        @Override
        public Map<Bytes, KeyValue> beforeAll(List<Bytes> keys, long main, long bytesMax) {
            try {
                return store.previous(keys, main, bytesMax);
            } catch (RuntimeException e) {
                rethrowUnlessTolerable(e);
                return Map.of(); // single lookups then find the intact versions
            }
        }

        private void rethrowUnlessTolerable(RuntimeException error) {
            if (!tolerable.test(error)) {
                throw error;
            }
        }
    }

    private void apply(CommittedEntry entry, KvStateMachine machine, EventBatch events) {
        List<Proposal> proposals = entry.data().length == 0 ? List.of() : CommandCodec.decode(entry.data());
        List<Proposal> awaitedProposals = new ArrayList<>();
        List<Outcome> results = new ArrayList<>();
        ResultMemory memory = new ResultMemory(resultBytesMax);
        for (Proposal proposal : proposals) {
            boolean isAwaited = awaited.test(proposal.id());
            ResultMemory.Budget budget = isAwaited ? memory.open().tolerating(tolerable) : ResultMemory.discarding();
            Outcome outcome = machine.apply(proposal.command(), entry.term(), budget);
            metrics.applied(outcome);
            events.add(outcome.events());
            if (outcome instanceof Outcome.Compacted compacted) {
                events.reach(compacted.revision());
            }
            loading |= outcome instanceof Outcome.Loading;
            producedBytes += OutcomeSize.ofEvents(outcome);
            if (outcome instanceof Outcome.CommitGroupOrdered ordered) {
                long bytes = CommandCost.bytes(ordered.group());
                commitGroups.add(new OrderedCommitGroup(ordered.group(), bytes, entry.index(), entry.term()));
                producedBytes += bytes;
            }
            if (isAwaited) {
                Outcome result = outcome;
                if (budget.isDiscarded() && outcome instanceof Outcome.Written written) {
                    budget.close();
                    RuntimeException failure = budget.readFailure();
                    result = failure != null
                            ? new Outcome.ResultCorrupt(
                                    written.result().revision(),
                                    !written.events().isEmpty(),
                                    String.valueOf(failure.getMessage()))
                            : new Outcome.ResultDropped(
                                    written.result().revision(),
                                    written.result().succeeded());
                }
                awaitedProposals.add(proposal);
                results.add(result);
                producedBytes += OutcomeSize.ofResults(result);
            }
            if (!(outcome instanceof Outcome.Written)) {
                nonWriteOutcomes.add(outcome);
            } else if (!isAwaited) {
                foreignWrites.add(proposal.command());
            }
        }
        entryResults.add(new EntryResults(entry.term(), awaitedProposals, results));
    }

    /** Returns the batch's key-value writes that another member, or an earlier run of this member, has proposed. */
    public List<Command> foreignWrites() {
        return foreignWrites;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    /**
     * Returns the results of each applied log entry, in log order. An entry is included even if no caller on this
     * member is waiting for it.
     */
    public List<EntryResults> entryResults() {
        return entryResults;
    }

    /**
     * Returns the outcomes of the batch's commands that are not key-value writes, such as lease grants and compactions,
     * so that other components can react to them.
     */
    public List<Outcome> nonWriteOutcomes() {
        return nonWriteOutcomes;
    }

    /**
     * Returns whether the batch's last log entry is the final step of an online restore, so that the database must now
     * be replaced by the uploaded backup.
     */
    @Override
    public boolean restoresBackup() {
        return loading;
    }

    /** Returns the batch's commit groups, in log order. */
    public List<OrderedCommitGroup> commitGroups() {
        return commitGroups;
    }

    /**
     * Returns whether the batch's last log entry created or dropped an SQL database. In log order, that entry comes
     * after all of {@link #commitGroups}.
     */
    public boolean changesDatabases() {
        return changesDatabases;
    }

    public boolean changesSystemRecords() {
        return nonWriteOutcomes.stream()
                .anyMatch(outcome -> outcome instanceof Outcome.SystemWritten written && written.applied());
    }
}
