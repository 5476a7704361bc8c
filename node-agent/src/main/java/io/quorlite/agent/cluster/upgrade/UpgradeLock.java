package io.quorlite.agent.cluster.upgrade;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.data.migration.EtcdConnection;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import io.quorlite.internal.membership.UpgradeLease;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * The cluster-wide lock that lets only one node upgrade at a time. The lock is an etcd lease with a fixed ID, because
 * every version supports leases, and a lease needs no key and expires if its holder dies. Usable only while the local
 * node runs. Not thread-safe.
 *
 * <p>{@link UpgradeLease} describes how the lease and a second one, the claim, name the holder.
 */
final class UpgradeLock implements AutoCloseable {
    private static final long LEASE = UpgradeLease.ID;

    /**
     * The modulus that encodes the lock's holder. The lock is an etcd lease, and its granted TTL in seconds, modulo
     * this number, is the holder's index in the member list.
     */
    private static final int NODES_MAX = UpgradeLease.NODES_MAX;

    private final EtcdConnection node;
    private final List<String> members;
    private final long claim;
    private final int nodeIndex;

    /**
     * Creates this node's handle to the lock.
     *
     * @param members the names of the members, sorted by ID
     */
    UpgradeLock(EtcdConnection node, String self, List<String> members) {
        this.node = node;
        this.members = members;
        this.claim = UpgradeLease.claimOf(self);
        this.nodeIndex = Math.max(0, members.indexOf(self));
    }

    /** Returns the lock holder's index in the members, or empty if the lock is free or held by this node. */
    OptionalInt otherHolder() {
        OptionalInt holder = holder();
        return holder.equals(OptionalInt.of(nodeIndex)) ? OptionalInt.empty() : holder;
    }

    /** Returns the lock holder's index in the members, or empty if the lock is free. */
    private OptionalInt holder() {
        return UpgradeLease.holder(members, this::grantedSeconds);
    }

    /** Releases the lock if this node holds it, and withdraws this node's claim. */
    void releaseIfHeld() {
        if (isOwn()) {
            revoke(LEASE);
        }
        revoke(claim);
    }

    /**
     * Acquires the lock if it is free, and returns whether this node now holds it.
     *
     * @param ttl the minimum time until the lock expires
     */
    boolean tryAcquire(Duration ttl) {
        releaseIfHeld(); // an interrupted attempt may have left leases that are about to expire
        if (grantedSeconds(LEASE) != 0) {
            return false;
        }
        long ttlSeconds = (ttl.toSeconds() / NODES_MAX + 1) * NODES_MAX + nodeIndex % NODES_MAX;
        var unused = grant(claim, ttlSeconds);
        if (grant(LEASE, ttlSeconds) || isOwn()) { // the response to an earlier grant may have been lost
            return true;
        }
        revoke(claim);
        return false;
    }

    private boolean isOwn() {
        return holder().equals(OptionalInt.of(nodeIndex));
    }

    /** Returns the TTL with which a lease was granted, or 0 if the lease does not exist. */
    private long grantedSeconds(long id) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        LeaseTimeToLiveResponse lease = node.withRetries(() -> node.leases().leaseTimeToLive(request));
        return lease.getTTL() <= 0 ? 0 : lease.getGrantedTTL();
    }

    /** Grants a lease, or returns false if the lease exists. */
    private boolean grant(long id, long ttlSeconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
        return node.withRetries(() -> isDone(() -> node.leases().leaseGrant(request), Status.Code.FAILED_PRECONDITION));
    }

    private void revoke(long id) {
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
        var unused = node.withRetries(() -> isDone(() -> node.leases().leaseRevoke(request), Status.Code.NOT_FOUND));
    }

    private static boolean isDone(Runnable call, Status.Code expectedFailure) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == expectedFailure) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
