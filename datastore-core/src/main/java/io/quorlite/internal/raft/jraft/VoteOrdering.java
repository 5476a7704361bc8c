package io.quorlite.internal.raft.jraft;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The queue that holds back one peer's AppendEntries requests while a RequestVote from that peer is being handled.
 *
 * <p>Votes are handled on a worker thread and AppendEntries on the event loop, so the first heartbeat of a candidate
 * that won without this member's vote can overtake its RequestVote. SOFAJRaft would then follow the new leader, grant
 * the late vote, and clear its leader id until the next heartbeat. Thread-safe.
 */
final class VoteOrdering {
    /**
     * The maximum number of AppendEntries requests that are held back, which matters only if the fsync of a vote hangs.
     * It is ample, because a new leader sends only heartbeats until its first request is answered.
     */
    static final int QUEUED_MAX = 256;

    private final Queue<Runnable> queued = new ArrayDeque<>(); // all fields are guarded by this
    private int votesInProgress;
    private boolean draining;

    /**
     * Records that a RequestVote arrived. The caller must call {@link #voteFinished}, even if handling the vote fails.
     */
    synchronized void voteStarted() {
        votesInProgress++;
    }

    /**
     * Records that a RequestVote was handled, and runs the AppendEntries requests that were held back for it on the
     * calling thread.
     */
    void voteFinished() {
        synchronized (this) {
            votesInProgress--;
            if (draining) {
                return;
            }
            draining = true;
        }
        drain();
    }

    /**
     * Returns whether the queue of held-back AppendEntries requests is full, so that the caller must reject further
     * ones instead of passing them to {@link #submit}.
     */
    synchronized boolean isFull() {
        return queued.size() >= QUEUED_MAX;
    }

    /**
     * Handles an AppendEntries request by running {@code append}: now, or after the sender's RequestVotes in progress
     * and its earlier requests. Must not be called concurrently.
     */
    void submit(Runnable append) {
        synchronized (this) {
            if (votesInProgress > 0 || draining) {
                queued.add(append);
                return;
            }
        }
        append.run();
    }

    private void drain() {
        for (Runnable append = next(); append != null; append = next()) {
            try {
                append.run();
            } catch (RuntimeException | Error e) {
                drain(); // otherwise the remaining requests would never run
                throw e;
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = votesInProgress > 0 ? null : queued.poll();
        draining = next != null;
        return next;
    }
}
