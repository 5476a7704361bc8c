package io.quorlite.internal.statemachine;

import io.quorlite.internal.lease.Lease;

/**
 * The storage interface for leases, which are written in the same database transaction as the key-value history. Writer
 * thread only.
 */
public interface LeaseStore {
    /** Inserts or replaces the row of a lease. */
    void saveLease(Lease lease);

    /** Deletes the row of a lease. */
    void deleteLease(long leaseId);
}
