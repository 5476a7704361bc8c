package io.quorlite.internal.lease;

import io.quorlite.internal.mvcc.LeaseAttachments;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The granted leases and their attached keys, which are the same on every replica at the same applied index. It does
 * not track time; see {@link LeaseDeadlines}.
 *
 * <p>Thread-safe: the apply thread changes it, and any thread may read. Returned collections are copies.
 */
public final class LeaseTable implements LeaseAttachments {
    /** The longest time to live that etcd grants. */
    public static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final TreeMap<Long, Granted> granted = new TreeMap<>();
    private final TreeMap<Bytes, Granted> leaseByKey = new TreeMap<>();

    /** Adds a lease. The caller must have checked that its id is unused. */
    public synchronized void grant(Lease lease) {
        if (granted.putIfAbsent(lease.id(), new Granted(lease)) != null) {
            throw new IllegalStateException("lease " + lease.id() + " already exists");
        }
    }

    /** Removes a lease and detaches its keys. Deleting the keys is up to the caller. */
    public synchronized void remove(long leaseId) {
        Granted gone = granted.remove(leaseId);
        if (gone != null) {
            gone.keys.forEach(leaseByKey::remove);
        }
    }

    /** Sets the remaining time of a lease. Returns the updated lease, or null if there is no such lease. */
    public synchronized @Nullable Lease checkpoint(long leaseId, long remainingSeconds) {
        Granted entry = granted.get(leaseId);
        if (entry == null) {
            return null;
        }
        entry.lease = new Lease(leaseId, entry.lease.ttlSeconds(), remainingSeconds);
        return entry.lease;
    }

    public synchronized @Nullable Lease find(long leaseId) {
        Granted entry = granted.get(leaseId);
        return entry == null ? null : entry.lease;
    }

    public synchronized int size() {
        return granted.size();
    }

    /** Returns the total number of keys attached to leases, over all leases. */
    public synchronized int attachedKeys() {
        return leaseByKey.size();
    }

    /** Returns all leases, sorted by id. */
    public synchronized List<Lease> all() {
        List<Lease> leases = new ArrayList<>(granted.size());
        granted.values().forEach(entry -> leases.add(entry.lease));
        return leases;
    }

    /** Returns the keys attached to a lease in key order, or an empty list if there is no such lease. */
    public synchronized List<Bytes> keysOf(long leaseId) {
        Granted entry = granted.get(leaseId);
        return entry == null ? List.of() : List.copyOf(entry.keys);
    }

    /** Returns the first key at or after {@code from} that is attached to the lease, or null if there is none. */
    public synchronized @Nullable Bytes keyFrom(long leaseId, Bytes from) {
        Granted entry = granted.get(leaseId);
        return entry == null ? null : entry.keys.ceiling(from);
    }

    @Override
    public synchronized boolean exists(long leaseId) {
        return granted.containsKey(leaseId);
    }

    @Override
    public synchronized long leaseOf(Bytes key) {
        Granted entry = leaseByKey.get(key);
        return entry == null ? 0 : entry.lease.id();
    }

    @Override
    public synchronized void attach(long leaseId, Bytes key) {
        Granted entry = granted.get(leaseId);
        if (entry == null) {
            throw new IllegalStateException(
                    "cannot attach key " + key + " to lease " + leaseId + ", which does not exist");
        }
        detach(key);
        entry.keys.add(key);
        leaseByKey.put(key, entry);
    }

    @Override
    public synchronized void detach(Bytes key) {
        Granted entry = leaseByKey.remove(key);
        if (entry != null) {
            entry.keys.remove(key);
        }
    }

    /** A lease with its keys. */
    private static final class Granted {
        private Lease lease;
        private final TreeSet<Bytes> keys = new TreeSet<>();

        Granted(Lease lease) {
            this.lease = lease;
        }
    }
}
