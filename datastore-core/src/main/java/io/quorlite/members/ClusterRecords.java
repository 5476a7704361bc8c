package io.quorlite.members;

import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Read and write access to the system records: the cluster metadata, stored as named, versioned values. Thread-safe; no
 * method blocks.
 */
public interface ClusterRecords {
    /** Returns the named record as applied on this member, or empty if it does not exist. */
    Optional<SystemRecord> get(String name);

    /** Returns the records whose names start with {@code prefix}, sorted by name. */
    List<SystemRecord> list(String prefix);

    /** Completes when all changes acknowledged before this call are visible on this member. */
    CompletableFuture<Void> sync();

    /**
     * Commits a transaction on the records. Completes with true if its conditions held and its changes were applied.
     */
    CompletableFuture<Boolean> commit(SystemTxn txn);
}
