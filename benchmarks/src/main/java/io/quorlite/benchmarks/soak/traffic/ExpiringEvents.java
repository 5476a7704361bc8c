package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.TxnResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Simulates Kubernetes events, which are written once and expire with a lease. As in kube-apiserver, many events share
 * one lease. Thread-safe.
 */
final class ExpiringEvents {
    static final String PREFIX = "/registry/events/default/";

    private static final int BYTES = 700;
    /** The fraction of a lease's TTL during which new Kubernetes events are still attached to that lease. */
    private static final double LEASE_REUSE_FRACTION = 0.2;

    private record Lease(long id, long grantedNanos) {}

    private final AbortSignal alarm;
    private final WatchChecker watchChecker;
    private final Expiries expiries;
    private final AtomicLong numbers = new AtomicLong();
    private Lease lease = new Lease(0, 0); // guarded by this

    ExpiringEvents(AbortSignal alarm, WatchChecker watchChecker, Expiries expiries) {
        this.alarm = alarm;
        this.watchChecker = watchChecker;
        this.expiries = expiries;
    }

    void create(MemberClient api) {
        Lease current = lease(api);
        try {
            create(api, current);
        } catch (StatusRuntimeException e) {
            boolean late = System.nanoTime() - current.grantedNanos > TimeUnit.SECONDS.toNanos(expiries.lifeSeconds());
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND || !late) {
                throw e;
            }
        }
    }

    private void create(MemberClient api, Lease current) {
        long number = numbers.incrementAndGet();
        String key = PREFIX + "event-" + number;
        ByteString value = Values.of(key, number, BYTES);
        TxnResponse response = api.kv().txn(ApiServerRequests.put(key, 0, value, current.id));
        if (!response.getSucceeded()) {
            alarm.raise(api.name() + " did not create the new key " + key + ", and reported that it already exists");
        }
        watchChecker.acknowledged(response.getHeader().getRevision(), key, value);
        expiries.expect(key, current.grantedNanos);
    }

    private synchronized Lease lease(MemberClient api) {
        long now = System.nanoTime();
        long life = expiries.lifeSeconds();
        if (lease.id == 0 || now - lease.grantedNanos > LEASE_REUSE_FRACTION * TimeUnit.SECONDS.toNanos(life)) {
            long id = api.lease()
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(life).build())
                    .getID();
            lease = new Lease(id, now);
        }
        return lease;
    }
}
