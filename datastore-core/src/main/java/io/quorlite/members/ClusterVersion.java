package io.quorlite.members;

import io.quorlite.internal.membership.MemberRelease;
import io.quorlite.internal.membership.VersionRecords;
import io.quorlite.replication.ReplicationException;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The cluster version: the release whose commands all members are guaranteed to support. A later release's commands
 * must not enter the Raft log until the upgrade to that release is finalized. {@code VersionKeeper} stores the version
 * in a system record; it is never below {@link Release#FLOOR}.
 *
 * <p>Check {@link #isAtLeast} before each command that an older member would not understand. The check only reads a
 * field, and its result never changes from true to false.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class ClusterVersion {
    private static final long INITIAL_VERSION_SECONDS_MAX = 10;

    private final ClusterRecords records;
    private final Release assumed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> formed;
    private volatile Release current;

    /**
     * Creates a view of the cluster version, which is stored in the cluster metadata {@code records}.
     *
     * @param assumed the version to assume while none is stored. A member that creates a cluster alone passes
     *     {@link Release#THIS}. That is safe because the member stores this version before any other member reads it
     */
    public ClusterVersion(ClusterRecords records, Release assumed) {
        this(records, assumed, new CompletableFuture<>());
    }

    /**
     * Creates a running member's view of the cluster version, the release that all members are guaranteed to support.
     *
     * @param formed completes when a new cluster has stored its first version; {@link #reaches} waits for this future
     */
    public ClusterVersion(ClusterRecords records, Release assumed, CompletableFuture<Void> formed) {
        this.formed = formed;
        this.records = records;
        this.assumed = assumed;
        this.current = recorded();
    }

    /**
     * Returns whether the cluster version is at least {@code major.minor}, so that commands introduced in that release
     * may be proposed.
     */
    public boolean isAtLeast(int major, int minor) {
        Release now = current;
        return now.major() > major || (now.major() == major && now.minor() >= minor);
    }

    public Release current() {
        return current;
    }

    /**
     * Catches up with the leader if necessary, and completes with whether the cluster version is at least
     * {@code major.minor}. A new cluster has no version until a quorum of its initial members has reported their
     * releases, so the future waits for those reports. If the wait takes too long, the future fails with a retryable
     * {@code TIMEOUT}.
     */
    public CompletableFuture<Boolean> reaches(int major, int minor) {
        if (isAtLeast(major, minor)) {
            return CompletableFuture.completedFuture(true);
        }
        Release wanted = new Release(major, minor);
        CompletableFuture<Boolean> reached = records.sync()
                .thenCompose(seen -> isRecorded(wanted) ? CompletableFuture.<Void>completedFuture(null) : formed.copy())
                .thenApply(done -> isRecorded(wanted));
        return reached.orTimeout(INITIAL_VERSION_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(failure instanceof TimeoutException ? stillForming() : failure));
    }

    private static ReplicationException stillForming() {
        return new ReplicationException(
                ReplicationException.Kind.TIMEOUT,
                "the new cluster has no version after " + INITIAL_VERSION_SECONDS_MAX
                        + " s, because no quorum of its initial members has reported a release; start them and retry");
    }

    /**
     * Returns whether the stored cluster version is at least {@code wanted}. Reads the cluster metadata directly,
     * because the cached version may still be stale even after this member has caught up with the leader.
     */
    private boolean isRecorded(Release wanted) {
        return recorded().compareTo(wanted) >= 0;
    }

    /**
     * Checks that this binary can open the cluster's data, that is, that the cluster version is not newer than the
     * binary's release.
     *
     * @throws VersionSkewException if an upgrade to a later release has been finalized
     */
    public void require() throws VersionSkewException {
        Release cluster = current;
        String obstacle = Release.THIS.obstacle(cluster);
        if (obstacle != null && cluster.compareTo(Release.THIS) > 0) {
            throw new VersionSkewException(obstacle);
        }
    }

    /** Returns the release that a member last reported, if any. The member may have been downgraded since. */
    public Optional<Release> of(long memberId) {
        return MemberRelease.of(records, memberId).map(MemberRelease::release);
    }

    /** Registers a listener for version changes. It runs on the apply thread and must not block. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Rereads the stored cluster version and notifies the listeners if it changed. Call it after the cluster metadata
     * has changed.
     */
    public void changed() {
        Release now = recorded();
        if (!now.equals(current)) {
            current = now;
            listeners.forEach(Runnable::run);
        }
    }

    /**
     * Returns a condition for a cluster metadata transaction, which holds only if the stored cluster version has not
     * changed since this call.
     */
    public SystemTxn.Condition unchanged() {
        return new SystemTxn.Condition(
                VersionRecords.VERSION,
                records.get(VersionRecords.VERSION).map(SystemRecord::version).orElse(0L));
    }

    /**
     * Returns a cluster metadata change that aborts any attempt in progress to raise the cluster version. When
     * admitting a member of an older release, commit this change with the condition {@link #unchanged}. A concurrent
     * upgrade then cannot enable features that the joining member lacks.
     */
    public static SystemTxn.Change interrupted() {
        return new SystemTxn.Change(VersionRecords.POLL, null);
    }

    private Release recorded() {
        return Collections.max(List.of(VersionRecords.read(records).orElse(assumed), Release.FLOOR));
    }
}
