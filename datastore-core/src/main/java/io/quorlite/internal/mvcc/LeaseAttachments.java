package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;

/**
 * The lease state that a transaction reads and updates: which leases exist, and which keys are attached to them. A key
 * is attached to at most one lease. Used only by the writer thread.
 */
public interface LeaseAttachments {
    /** Returns whether a lease with this id exists. */
    boolean exists(long leaseId);

    /** Returns the id of the lease that {@code key} is attached to, or 0 if there is none. */
    long leaseOf(Bytes key);

    /** Attaches {@code key} to an existing lease, detaching it from any other. */
    void attach(long leaseId, Bytes key);

    /** Detaches {@code key} from its lease, if it has one. */
    void detach(Bytes key);
}
