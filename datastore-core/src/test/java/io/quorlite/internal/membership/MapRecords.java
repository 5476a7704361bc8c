package io.quorlite.internal.membership;

import io.quorlite.internal.system.SystemTable;
import io.quorlite.members.ClusterRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** In-memory system records without a log: each change applies immediately. Not thread-safe. */
public final class MapRecords implements ClusterRecords {
    private final SystemTable table = SystemTable.of(List.of());

    @Override
    public Optional<SystemRecord> get(String name) {
        return Optional.ofNullable(table.get(name));
    }

    @Override
    public List<SystemRecord> list(String prefix) {
        return table.list(prefix);
    }

    @Override
    public CompletableFuture<Void> sync() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Boolean> commit(SystemTxn txn) {
        boolean applied = table.holds(txn.conditions());
        if (applied) {
            txn.changes().forEach(table::change);
            table.publish();
        }
        return CompletableFuture.completedFuture(applied);
    }
}
