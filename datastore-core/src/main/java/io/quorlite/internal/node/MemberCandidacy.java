package io.quorlite.internal.node;

import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.membership.UpgradeLease;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.replication.ReplicationStatus;

/** Collects the state of a member's components into the {@link Candidacy} that the Raft layer acts on. Thread-safe. */
final class MemberCandidacy {
    static final long TICK_MILLIS = 200;

    /** The number of committed but unapplied entries above which a member is a poor successor. */
    private static final long APPLY_LAG_MAX = 1_000;

    private final MemberNode node;
    private volatile Candidacy stored = Candidacy.NONE;

    MemberCandidacy(MemberNode node) {
        this.node = node;
    }

    /** Returns the current candidacy, even before the member has started. Takes no lock. */
    Candidacy current() {
        return stored.atMost(node.state().outOfService() != null ? Fitness.CORRUPT : Fitness.FIT)
                .atMost(node.sql().rebuild().fitness())
                .atMost(node.health().disk().status().isFull() ? Fitness.DISK_FULL : Fitness.FIT)
                .atMost(node.group().handover().hasBegun() ? Fitness.LEAVING : Fitness.FIT);
    }

    /** Rereads the part of the candidacy that depends on the replicated state. Call it every {@link #TICK_MILLIS}. */
    void tick() {
        ReplicationStatus status = node.log().status();
        boolean reluctant = status.commitIndex() - node.log().applied().get() > APPLY_LAG_MAX
                || node.integrity().isCorrupt()
                || (grantedSeconds(UpgradeLease.ID) != 0
                        && UpgradeLease.isHeldFor(
                                status.memberId(), node.replication().members(), this::grantedSeconds));
        stored = node.group()
                .preference()
                .candidacy(node.group().roleKeeper().targets().isPresent())
                .atMost(reluctant ? Fitness.RELUCTANT : Fitness.FIT);
    }

    private long grantedSeconds(long leaseId) {
        Lease lease = node.state().leases().find(leaseId);
        return lease == null ? 0 : lease.ttlSeconds();
    }
}
