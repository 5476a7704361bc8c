package io.quorlite.agent.node;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.internal.support.DaemonThreads;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts key history beyond the configured retention while this member is the leader. Does nothing if a client such
 * as kube-apiserver has already compacted further. Runs on a background thread.
 */
final class AutoCompaction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private final Datastore store;
    private final Thread thread = DaemonThreads.create("auto-compaction", this::run);
    private volatile HistoryRetention retention;
    private volatile boolean closed;

    private AutoCompaction(Datastore store, HistoryRetention retention) {
        this.store = store;
        this.retention = retention;
    }

    static AutoCompaction start(Datastore store, HistoryRetention retention) {
        AutoCompaction started = new AutoCompaction(store, retention);
        started.thread.start();
        return started;
    }

    /**
     * Sets how much key history to retain. If the value differs from the current one, the recorded ages of revisions
     * are discarded, so time-based retention starts counting from now.
     */
    void retention(HistoryRetention changed) {
        if (!changed.equals(retention)) {
            retention = changed;
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        HistoryRetention planned = retention;
        CompactionPlan plan = new CompactionPlan(planned);
        long nextNanos = System.nanoTime();
        while (!closed) {
            if (!planned.equals(retention)) {
                planned = retention;
                plan = new CompactionPlan(planned);
                nextNanos = System.nanoTime();
            }
            long left = nextNanos - System.nanoTime();
            if (plan.isNone()) {
                LockSupport.park(this);
            } else if (left > 0) {
                LockSupport.parkNanos(this, left);
            } else {
                nextNanos = System.nanoTime() + plan.pollInterval().toNanos();
                compactIfDue(plan);
            }
        }
    }

    private void compactIfDue(CompactionPlan plan) {
        try {
            DatastoreStatus status = store.status();
            long revision = plan.due(System.nanoTime(), status.revision());
            if (revision > status.compactRevision()
                    && revision > 0
                    && status.replication().isLeader()) {
                store.compact(revision, false).whenComplete((done, failure) -> {
                    if (failure == null) {
                        LOG.info("auto-compaction removed key history before revision {}", revision);
                    } else {
                        LOG.debug("auto-compaction failed; retrying at the next interval", failure);
                    }
                });
            }
        } catch (RuntimeException e) {
            LOG.warn("auto-compaction failed", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
