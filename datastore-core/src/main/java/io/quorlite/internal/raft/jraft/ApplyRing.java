package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.closure.LoadSnapshotClosure;
import io.quorlite.sofajraft.closure.SaveSnapshotClosure;
import io.quorlite.sofajraft.core.FSMCallerImpl;
import io.quorlite.sofajraft.entity.LeaderChangeContext;
import io.quorlite.sofajraft.error.RaftException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The queue of the apply thread, whose producers never wait. SOFAJRaft's producers hold the node's lock or a
 * replicator's lock, and the apply thread takes both locks, so waiting for a slot in the ring would deadlock.
 * Thread-safe.
 *
 * <p>Events that do not fit into the ring wait in order in an overflow list. Consecutive commits share one element, so
 * the list grows only with leader changes.
 */
final class ApplyRing extends FSMCallerImpl {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Event(Runnable publish, boolean commit) {}

    private final Deque<Event> overflow = new ArrayDeque<>(); // guarded by itself, as are writes to the other fields
    private final CountDownLatch shutdownPublished = new CountDownLatch(1);
    private volatile long committedIndex;
    private volatile boolean stopping;

    /** Returns the highest commit index that was queued for the apply thread. */
    long committedIndex() {
        return committedIndex;
    }

    @Override
    public boolean onCommitted(long index) {
        synchronized (overflow) {
            long highest = Math.max(committedIndex, index);
            committedIndex = highest;
            return submit(() -> super.onCommitted(highest), true);
        }
    }

    @Override
    public boolean onSnapshotLoad(LoadSnapshotClosure done) {
        return submit(() -> super.onSnapshotLoad(done), false);
    }

    @Override
    public boolean onSnapshotSave(SaveSnapshotClosure done) {
        return submit(() -> super.onSnapshotSave(done), false);
    }

    @Override
    public boolean onLeaderStart(long term) {
        return submit(() -> super.onLeaderStart(term), false);
    }

    @Override
    public boolean onLeaderStop(Status status) {
        return submit(() -> super.onLeaderStop(status), false);
    }

    @Override
    public boolean onStartFollowing(LeaderChangeContext context) {
        return submit(() -> super.onStartFollowing(context), false);
    }

    @Override
    public boolean onStopFollowing(LeaderChangeContext context) {
        return submit(() -> super.onStopFollowing(context), false);
    }

    @Override
    public boolean onError(RaftException error) {
        return submit(() -> super.onError(error), false);
    }

    @Override
    public boolean hasAvailableCapacity(int slots) {
        return !stopping;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the superclass holds its monitor while it joins
    public void shutdown() {
        synchronized (overflow) {
            submit(
                    () -> {
                        super.shutdown();
                        shutdownPublished.countDown();
                    },
                    false);
            stopping = true;
        }
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // publishing the shutdown needs the monitor
    public void join() throws InterruptedException {
        if (stopping) {
            shutdownPublished.await();
        }
        super.join();
    }

    private boolean submit(Runnable publish, boolean commit) {
        synchronized (overflow) {
            if (stopping) {
                return false;
            }
            if (overflow.isEmpty() && super.hasAvailableCapacity(1)) {
                publish.run();
                return true;
            }
            if (overflow.isEmpty()) {
                DaemonThreads.start("raft-apply-overflow", this::drain);
            } else if (commit && overflow.getLast().commit()) {
                overflow.removeLast();
            }
            return overflow.add(new Event(publish, commit));
        }
    }

    private void drain() {
        while (true) {
            synchronized (overflow) {
                while (!overflow.isEmpty() && super.hasAvailableCapacity(1)) {
                    overflow.remove().publish().run();
                }
                if (overflow.isEmpty()) {
                    return;
                }
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }
}
