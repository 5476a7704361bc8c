package io.quorlite.internal.kv.metrics;

import io.quorlite.internal.metrics.Histogram;
import io.quorlite.internal.statemachine.Outcome;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Metrics about applying committed entries on this member. Written by the apply thread, readable from any thread. */
public final class ApplyMetrics {
    /** The duration above which an apply counts as slow; the same threshold as in etcd. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long COMMIT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int COMMIT_BOUNDS = 14;

    private final OperationMetrics operations;
    private final Histogram commits = Histogram.doubling(COMMIT_NANOS_MIN, COMMIT_BOUNDS);
    private final LongAdder slow = new LongAdder();
    private final LongAdder leasesGranted = new LongAdder();
    private final LongAdder leasesRevoked = new LongAdder();
    private final LongAdder leaderChanges = new LongAdder();
    private long leaderId; // used only by the apply thread
    private volatile boolean installing;

    public ApplyMetrics(OperationMetrics operations) {
        this.operations = operations;
    }

    public void applied(Outcome outcome) {
        if (outcome instanceof Outcome.Written written) {
            operations.add(written.result());
        } else if (outcome instanceof Outcome.LeaseGranted) {
            leasesGranted.increment();
        } else if (outcome instanceof Outcome.LeaseRevoked revoked) {
            leasesRevoked.increment();
            operations.addRevocation(revoked.events().size());
        }
    }

    public void committed(long nanos) {
        commits.add(nanos);
    }

    public void batchTook(long nanos) {
        if (nanos > SLOW_NANOS) {
            slow.increment();
        }
    }

    /**
     * Counts a leader change if the new leader is known and differs from the one last reported.
     *
     * @param newLeaderId the new leader's member id, or 0 if there is no leader
     */
    public void leaderChanged(long newLeaderId) {
        if (newLeaderId != 0 && newLeaderId != leaderId) {
            leaderChanges.increment();
        }
        leaderId = newLeaderId;
    }

    public void installing(boolean now) {
        installing = now;
    }

    public Histogram commits() {
        return commits;
    }

    public long slow() {
        return slow.sum();
    }

    public long leasesGranted() {
        return leasesGranted.sum();
    }

    public long leasesRevoked() {
        return leasesRevoked.sum();
    }

    public long leaderChanges() {
        return leaderChanges.sum();
    }

    public boolean isInstalling() {
        return installing;
    }
}
