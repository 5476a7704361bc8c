package io.quorlite.datastore.internal;

import io.quorlite.datastore.internal.replication.ReplicationCounts;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.mvcc.KeyRange;

/**
 * A live view of a member's metrics. Counters start at zero when the member is opened. Thread-safe; no method blocks.
 */
public final class DatastoreCounts {
    private final MemberNode node;

    public DatastoreCounts(MemberNode node) {
        this.node = node;
    }

    /** Returns the number of live keys, or 0 while a snapshot is being installed. */
    public long keys() {
        return node.state().tryCount(KeyRange.all());
    }

    /**
     * Returns the number of puts applied on this member, including those in transactions and those that clients sent
     * through other members.
     */
    public long puts() {
        return node.operations().puts();
    }

    /**
     * Returns the number of delete operations applied on this member, plus the number of keys deleted with their lease.
     */
    public long deletes() {
        return node.operations().deletes();
    }

    /** Returns the number of range reads served by this member, including those in transactions. */
    public long ranges() {
        return node.operations().ranges();
    }

    /** Returns the number of transactions with more than one operation that this member executed. */
    public long txns() {
        return node.operations().txns();
    }

    /** Returns the number of leases granted. */
    public long leasesGranted() {
        return node.replica().metrics().leasesGranted();
    }

    /** Returns the number of leases that expired or were revoked. */
    public long leasesRevoked() {
        return node.replica().metrics().leasesRevoked();
    }

    /** Returns the number of lease renewals that this member handled as leader. */
    public long leasesRenewed() {
        return node.leaseKeeper().renewed();
    }

    /** Returns the number of expired leases that this member revoked as leader. */
    public long leasesExpired() {
        return node.leaseKeeper().expired();
    }

    /**
     * Returns the number of leader changes that this member saw. Any leader after a leaderless period counts as a
     * change.
     */
    public long leaderChanges() {
        return node.replica().metrics().leaderChanges();
    }

    /** Returns the number of proposals submitted through this member that have not completed yet. */
    public long proposalsPending() {
        return node.log().proposer().pending();
    }

    /**
     * Returns the number of proposals submitted through this member that found no leader, timed out or had an unknown
     * outcome.
     */
    public long proposalsFailed() {
        return node.log().proposer().failed();
    }

    /** Returns the number of batches of log entries that took longer than 100 ms to apply. */
    public long slowApplies() {
        return node.replica().metrics().slow();
    }

    /** Returns whether this member is installing a Raft snapshot from another member. */
    public boolean isInstalling() {
        return node.replica().metrics().isInstalling();
    }

    /**
     * Returns the latency histogram of the SQLite commits with which this member applies batches of log entries. The
     * latency excludes the disk sync, which happens separately.
     */
    public Durations commits() {
        return node.replica().metrics().commits();
    }

    /** Returns the histogram of defragmentation durations. */
    public Durations defragmentations() {
        return node.defragmentation().durations();
    }

    /** Returns whether a defragmentation is in progress. */
    public boolean isDefragmenting() {
        return node.defragmentation().isRunning();
    }

    /** Returns whether this member's data is known to be corrupt and has not been repaired yet. */
    public boolean isDamaged() {
        return node.integrity().isCorrupt();
    }

    /** Returns how many times this member's corrupt key-value database was replaced by the leader's snapshot. */
    public long rebuilds() {
        return node.integrity().rebuilds();
    }

    /**
     * Returns how many times a corrupt, incomplete or diverged SQL database on this member was replaced by another
     * member's snapshot.
     */
    public long sqlRebuilds() {
        return node.sql().rebuild().done();
    }

    /**
     * Returns the size in bytes of the reserve file, which the member truncates to free space when the disk is full.
     */
    public long diskReserveBytes() {
        return node.health().disk().reservedBytes();
    }

    /** Returns the metrics of the Raft log and of the connections to other members. */
    public ReplicationCounts replication() {
        return node.replication().counts();
    }

    /** Returns the watch metrics. */
    public WatchStats watches() {
        return node.hub().stats();
    }
}
