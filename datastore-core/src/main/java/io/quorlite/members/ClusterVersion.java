package io.quorlite.members;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster version: the release whose commands all members are guaranteed to support. A later release's commands
 * must not enter the Raft log until the upgrade to that release is finalized. The version is never below
 * {@link Release#FLOOR}, and never decreases.
 *
 * <p>Thread-safe; no method blocks.
 */
public interface ClusterVersion {
    /**
     * Returns whether the cluster version is at least {@code major.minor}, so that commands introduced in that release
     * may be proposed.
     */
    boolean isAtLeast(int major, int minor);

    Release current();

    /**
     * Catches up with the leader if necessary, and completes with whether the cluster version is at least
     * {@code major.minor}. A new cluster has no version until a quorum of its initial members has reported their
     * releases, so the future waits for those reports. If the wait takes too long, the future fails with a retryable
     * {@code TIMEOUT}.
     */
    CompletableFuture<Boolean> reaches(int major, int minor);

    /** Returns the release that a member last reported, if any. The member may have been downgraded since. */
    Optional<Release> of(long memberId);

    /** Registers a listener for version changes. It runs on the apply thread and must not block. */
    void listen(Runnable listener);
}
