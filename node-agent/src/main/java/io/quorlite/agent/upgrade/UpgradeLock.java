package io.quorlite.agent.upgrade;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.agent.copy.EtcdConnection;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseRevokeRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The cluster-wide lock that lets only one node upgrade at a time. It is an etcd lease with a fixed ID: every version
 * supports that, it needs no key, and it expires if its holder dies. Usable only while the local node runs. Not
 * thread-safe.
 */
final class UpgradeLock implements AutoCloseable {
    private static final long LEASE = 0x71756f7275706772L;

    /** The lease's TTL modulo this number is the index of the node that holds the lock. */
    private static final int NODES_MAX = 100;

    private final EtcdConnection node;
    private final int nodeIndex;

    /**
     * Creates the lock.
     *
     * @param nodeIndex this node's stable index in the member list
     */
    UpgradeLock(EtcdConnection node, int nodeIndex) {
        this.node = node;
        this.nodeIndex = nodeIndex % NODES_MAX;
    }

    /** Returns the index of the node that holds the lock, or empty if the lock is free or held by this node. */
    OptionalInt otherHolder() {
        OptionalInt holder = holder();
        return isOwn(holder) ? OptionalInt.empty() : holder;
    }

    void releaseIfHeld() {
        if (isOwn()) {
            release();
        }
    }

    /** Returns the index of the node that holds the lock, or empty if the lock is free. */
    private OptionalInt holder() {
        LeaseTimeToLiveRequest question =
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
        LeaseTimeToLiveResponse lease = node.withRetries(() -> node.leases().leaseTimeToLive(question));
        return lease.getTTL() <= 0 ? OptionalInt.empty() : OptionalInt.of((int) (lease.getGrantedTTL() % NODES_MAX));
    }

    /**
     * Acquires the lock if it is free, and returns whether this node now holds it.
     *
     * @param longest the minimum time until the lock expires
     */
    boolean tryAcquire(Duration longest) {
        if (isOwn()) {
            release(); // left by an interrupted attempt, so it may be about to expire
        }
        LeaseGrantRequest wish = LeaseGrantRequest.newBuilder()
                .setID(LEASE)
                .setTTL((longest.toSeconds() / NODES_MAX + 1) * NODES_MAX + nodeIndex)
                .build();
        return node.withRetries(() -> isDone(() -> node.leases().leaseGrant(wish), Status.Code.FAILED_PRECONDITION))
                || isOwn(); // the response to an earlier grant may have been lost
    }

    private boolean isOwn() {
        return isOwn(holder());
    }

    private boolean isOwn(OptionalInt holder) {
        return holder.equals(OptionalInt.of(nodeIndex));
    }

    void release() {
        LeaseRevokeRequest wish = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
        var unused = node.withRetries(() -> isDone(() -> node.leases().leaseRevoke(wish), Status.Code.NOT_FOUND));
    }

    private static boolean isDone(Runnable call, Status.Code refusal) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == refusal) {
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
