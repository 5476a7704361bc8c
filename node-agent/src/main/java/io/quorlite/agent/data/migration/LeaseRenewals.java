package io.quorlite.agent.data.migration;

import io.grpc.stub.StreamObserver;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveRequest;
import io.quorlite.etcd.proto.rpc.LeaseKeepAliveResponse;
import io.quorlite.internal.support.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the copied leases alive in the target until the copy ends, because their owners still talk to the source. A
 * failed renewal is repeated at the next third of the TTL. Thread-safe.
 */
final class LeaseRenewals implements AutoCloseable {
    private static final long POLL_MILLIS = 100;

    private final EtcdConnection etcd;
    private final Set<Long> known = ConcurrentHashMap.newKeySet();
    private final PriorityBlockingQueue<Due> queue =
            new PriorityBlockingQueue<>(16, (one, other) -> Long.signum(one.nanos() - other.nanos()));
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("lease-renewals"));

    /** The next renewal of a lease. */
    private record Due(long lease, long nanos, long intervalNanos) {}

    LeaseRenewals(EtcdConnection etcd) {
        this.etcd = etcd;
        var unused = timer.scheduleWithFixedDelay(this::renew, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    boolean isKept(long lease) {
        return known.contains(lease);
    }

    /** Renews a lease from now on. The first renewal is at once, because an earlier run may have granted the lease. */
    void keep(long lease, long ttlSeconds) {
        if (known.add(lease)) {
            long interval = TimeUnit.SECONDS.toNanos(Math.min(ttlSeconds, TimeUnit.DAYS.toSeconds(1))) / 3;
            queue.add(new Due(lease, System.nanoTime(), interval));
        }
    }

    private void renew() {
        long now = System.nanoTime();
        List<Due> due = new ArrayList<>();
        for (Due next = queue.peek(); next != null && next.nanos() - now <= 0; next = queue.peek()) {
            due.add(queue.remove());
        }
        if (due.isEmpty()) {
            return;
        }
        StreamObserver<LeaseKeepAliveRequest> stream = etcd.keepAlives(new Discarding());
        for (Due each : due) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(each.lease()).build());
            queue.add(new Due(each.lease(), now + each.intervalNanos(), each.intervalNanos()));
        }
        stream.onCompleted();
    }

    /**
     * A stream observer that ignores keep-alive responses and errors. The import or export detects an expired lease
     * without them.
     */
    private static final class Discarding implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse response) {}

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
