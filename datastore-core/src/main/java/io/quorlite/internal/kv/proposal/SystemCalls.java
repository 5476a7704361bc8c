package io.quorlite.internal.kv.proposal;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Implements {@link SystemRecords}, the cluster metadata: reads are local, and writes go through the Raft log. Writes
 * are exempt from the storage quota and also work on a learner, which must be able to publish its own attributes.
 * Thread-safe; does not block.
 */
public final class SystemCalls implements SystemRecords {
    private static final Logger log = Loggers.getLogger(SystemCalls.class);

    private final Supplier<SystemTable> table;
    private final AppliedBarriers barriers;
    private final Proposer proposer;
    private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();

    /**
     * Creates the API for system records.
     *
     * @param table supplies the current table of system records; installing a snapshot replaces that table with a new
     *     object
     */
    public SystemCalls(Supplier<SystemTable> table, AppliedBarriers barriers, Proposer proposer) {
        this.table = table;
        this.barriers = barriers;
        this.proposer = proposer;
    }

    @Override
    public Optional<SystemRecord> get(String name) {
        return Optional.ofNullable(table.get().get(name));
    }

    @Override
    public List<SystemRecord> list(String prefix) {
        return table.get().list(prefix);
    }

    @Override
    public CompletableFuture<Void> sync() {
        return ExceptionMapper.translated(barriers.pass());
    }

    @Override
    public CompletableFuture<Boolean> commit(SystemTxn txn) {
        return ExceptionMapper.translated(
                proposer.propose(new Command.SystemWrite(txn)).thenApply(SystemCalls::isApplied));
    }

    private static boolean isApplied(Outcome outcome) {
        return ((Outcome.SystemWritten) outcome).applied();
    }

    @Override
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Notifies the listeners that changes to the system records are visible on this member. Called on the apply thread.
     */
    public void changed() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (Throwable e) { // a listener's bug does not affect the replicated state
                log.error("a listener for system records (cluster metadata) failed", e);
            }
        }
    }
}
