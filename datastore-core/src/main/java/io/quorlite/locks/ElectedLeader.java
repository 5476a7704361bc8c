package io.quorlite.locks;

import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.locks.internal.QueueEntry;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import java.util.concurrent.CompletableFuture;

/**
 * The leadership of an application's election: a {@link FencedLock} whose holder publishes a value, such as its
 * address. It is unrelated to the Raft leader. Win it with {@link Locks#campaign}, and resign with {@link #close}.
 * Thread-safe.
 */
public final class ElectedLeader extends FencedLock {
    private final Bytes key;

    ElectedLeader(StoreClient store, RenewingLease lease, QueueEntry entry) {
        super(store, lease, entry);
        this.key = entry.key();
    }

    /** Publishes a new value without another election. Does not block, and fails as {@link #write} does. */
    public CompletableFuture<Void> proclaim(Bytes value) {
        return write(Op.Put.of(key, value, leaseId())).thenAccept(result -> {});
    }
}
