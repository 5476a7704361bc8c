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
import java.util.OptionalInt;

/**
 * The cluster-wide lock that lets only one node upgrade at a time. The lock is an etcd lease with a fixed ID, because
 * every version supports leases, and a lease needs no key and expires if its holder dies. Usable only while the local
 * node runs. Not thread-safe.
 */
final class UpgradeLock implements AutoCloseable {
    private static final long LEASE = UpgradeLease.ID;

    /**
     * The modulus that encodes the lock's holder. The lock is an etcd lease, and its granted TTL in seconds, modulo
     * this number, is the holder's index in the member list.
     */
    private static final int NODES_MAX = UpgradeLease.NODES_MAX;

    private final EtcdConnection node;
    private final int nodeIndex;

    /**
     * Creates this node's handle to the lock.
     *
     * @param nodeIndex this node's index in the list of members sorted by ID, which identifies it as the lock's holder
     */
    UpgradeLock(EtcdConnection node, int nodeIndex) {
        this.node = node;
        this.nodeIndex = nodeIndex % NODES_MAX;
    }

    /**
     * Returns the lock holder's index in the list of members sorted by ID, or empty if the lock is free or held by this
     * node.
     */
    OptionalInt otherHolder() {
        OptionalInt holder = holder();
        return isOwn(holder) ? OptionalInt.empty() : holder;
    }

    void releaseIfHeld() {
        if (isOwn()) {
            release();
        }
    }

    /** Returns the lock holder's index in the list of members sorted by ID, or empty if the lock is free. */
    private OptionalInt holder() {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
        LeaseTimeToLiveResponse lease = node.withRetries(() -> node.leases().leaseTimeToLive(request));
        return lease.getTTL() <= 0 ? OptionalInt.empty() : OptionalInt.of((int) (lease.getGrantedTTL() % NODES_MAX));
    }

    /**
     * Acquires the lock if it is free, and returns whether this node now holds it.
     *
     * @param ttl the minimum time until the lock expires
     */
    boolean tryAcquire(Duration ttl) {
        if (isOwn()) {
            release(); // an interrupted attempt left this lease, and it may be about to expire: grant a new one
        }
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(LEASE)
                .setTTL((ttl.toSeconds() / NODES_MAX + 1) * NODES_MAX + nodeIndex)
                .build();
        return node.withRetries(() -> isDone(() -> node.leases().leaseGrant(request), Status.Code.FAILED_PRECONDITION))
                || isOwn(); // the response to an earlier grant may have been lost
    }

    private boolean isOwn() {
        return isOwn(holder());
    }

    private boolean isOwn(OptionalInt holder) {
        return holder.equals(OptionalInt.of(nodeIndex));
    }

    void release() {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(LEASE).build();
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
