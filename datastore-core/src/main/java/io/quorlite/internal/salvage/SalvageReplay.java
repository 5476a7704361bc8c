package io.quorlite.internal.salvage;

import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.salvage.SalvagedStore;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.mvcc.TxnFootprint;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Txn;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the readable log entries to a salvaged key-value database. Clients' writes stop at the first entry that is
 * missing or depends on lost data, because every later revision and comparison could differ from the original. System
 * records continue, so that a revoked certificate or a deleted user does not return. Not thread-safe.
 */
final class SalvageReplay {
    final SortedMap<Bytes, Long> lostValues;
    final Set<KeyRange> outdated = new LinkedHashSet<>();

    /** The highest sequence number in the log, by database id. */
    final Map<Long, Long> loggedGroups = new HashMap<>();

    private final StoreState state;
    private final SalvagedStore base;
    private long index;
    private boolean stopped;

    SalvageReplay(StoreState state, SalvagedStore base) {
        this.state = state;
        this.base = base;
        this.lostValues = new TreeMap<>(base.lostValues());
        this.index = base.appliedIndex();
    }

    /** Returns whether every entry up to {@code lastIndex}, and no later one, has had its original effect. */
    boolean hasReached(long lastIndex) {
        return !stopped && index == lastIndex;
    }

    static List<Command> commands(byte[] entry) {
        return entry.length == 0
                ? List.of()
                : CommandCodec.decode(entry).stream().map(Proposal::command).toList();
    }

    void apply(long entryIndex, long term, byte[] entry) {
        stopped |= entryIndex != index + 1;
        index = entryIndex;
        state.write((store, machine) -> {
            store.begin();
            commands(entry).forEach(command -> apply(machine, command, term));
            store.commit(entryIndex, term, machine.stateHash());
        });
    }

    private void apply(KvStateMachine machine, Command command, long term) {
        Command plain = Command.unwrapped(command);
        Txn txn = plain instanceof Command.Write write ? write.txn() : null;
        stopped |= plain instanceof RestoreStep || (txn != null && dependsOnLostValue(txn));
        if (!stopped || plain instanceof Command.SystemWrite || plain instanceof SqlEntry) {
            Outcome outcome = machine.apply(command, term, ResultMemory.discarding());
            outcome.events().forEach(event -> lostValues.remove(event.kv().key()));
            // The original database had the history that this transaction reads.
            stopped |= txn != null
                    && outcome instanceof Outcome.Refused refused
                    && refused.reason().kind() == MvccException.Kind.COMPACTED
                    && base.appliedIndex() > 0;
            if (outcome instanceof Outcome.CommitGroupOrdered ordered
                    && ordered.group().isLast()) {
                loggedGroups.merge(ordered.group().database(), ordered.group().sequence(), Math::max);
            }
        }
        if (txn != null
                && (stopped || (base.unidentified() != 0 && !txn.compares().isEmpty()))) {
            TxnFootprint.changes(txn, outdated::add);
        }
    }

    private boolean dependsOnLostValue(Txn txn) {
        return TxnFootprint.inputs(txn).stream()
                .anyMatch(
                        input -> input.values() && lostValues.keySet().stream().anyMatch(input.range()::contains));
    }
}
