package io.quorlite.datastore;

import io.quorlite.members.ClusterRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated system records: cluster metadata such as tokens, certificates and member attributes, for code that
 * operates the cluster. Reads are local and may be stale; call {@link #sync} first for a linearizable read.
 * Thread-safe; no method blocks.
 */
public interface SystemRecords extends ClusterRecords {
    /** Returns the record with this name from this member's local state, or empty if it does not exist. */
    @Override
    Optional<SystemRecord> get(String name);

    /** Returns the records whose names start with {@code prefix}, sorted by name. */
    @Override
    List<SystemRecord> list(String prefix);

    /** Completes when all changes acknowledged before this call are visible on this member (a read barrier). */
    @Override
    CompletableFuture<Void> sync();

    /**
     * Commits a transaction on the records. Completes with true if its conditions held; its changes are then visible on
     * this member. Fails with a {@link DatastoreException} whose kind tells whether the outcome is known.
     */
    @Override
    CompletableFuture<Boolean> commit(SystemTxn txn);

    /**
     * Registers a listener for record changes. It is called after a change is visible on this member and before the
     * change's future completes. It is also called after a snapshot is installed, even if no record changed. It runs on
     * the apply thread and must not block.
     */
    void listen(Runnable listener);
}
