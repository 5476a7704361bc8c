package io.quorlite.internal.statemachine;

import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** An in-memory lease store for tests. Not thread-safe. */
public final class MemoryLeaseStore implements LeaseStore {
    private final TreeMap<Long, Lease> rows = new TreeMap<>();

    @Override
    public void saveLease(Lease lease) {
        rows.put(lease.id(), lease);
    }

    @Override
    public void deleteLease(long leaseId) {
        rows.remove(leaseId);
    }

    /** Returns all leases, sorted by id. */
    public List<Lease> rows() {
        return new ArrayList<>(rows.values());
    }

    /** Returns a lease table with these leases and the keys in {@code keys} that are attached to them. */
    public LeaseTable tableWith(KeySpace keys) {
        LeaseTable leases = new LeaseTable();
        rows.values().forEach(leases::grant);
        keys.scan(KeyRange.all(), KeySpace.LATEST, false, kv -> {
            if (kv.lease() != 0) {
                leases.attach(kv.lease(), kv.key());
            }
            return true;
        });
        return leases;
    }
}
