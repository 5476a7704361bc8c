package io.quorlite.members;

import io.quorlite.internal.membership.MemberRelease;
import io.quorlite.internal.membership.StoredVersion;
import io.quorlite.internal.membership.VersionPoll;
import io.quorlite.replication.ReplicationException;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The cluster version: the release whose commands all members are guaranteed to support. A later release's commands
 * must not enter the Raft log until the upgrade to that release is finalized. {@code VersionKeeper} stores the version
 * in a system record; without the record, it is {@link Release#FIRST}.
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
     * Creates a view of the cluster version that {@code records} stores.
     *
     * @param assumed the version to assume while none is stored. It is {@link Release#THIS} for a member that creates a
     *     cluster alone, because that member stores the version before any other member reads it
     */
    public ClusterVersion(ClusterRecords records, Release assumed) {
        this(records, assumed, new CompletableFuture<>());
    }

    /**
     * Creates a view of the cluster version for a running member.
     *
     * @param formed completes when the cluster has its initial version; {@link #reaches} waits for it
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
     * Returns whether the cluster has at least this version, after catching up with the leader. A new cluster has no version
     * until all its initial members have reported theirs. If that takes too long, the result fails with a retryable {@code TIMEOUT}.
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
                        + " s, because not all of its initial members have responded; start them all and retry");
    }

    /**
     * Returns whether the stored cluster version is at least {@code wanted}. Bypasses the cached version, which can
     * still be stale right after a linearizable read.
     */
    private boolean isRecorded(Release wanted) {
        return recorded().compareTo(wanted) >= 0;
    }

    /**
     * Checks that this binary's release can open the cluster's data, which is true unless the cluster version is newer.
     * Data of any earlier release opens; only {@code join} and {@code upgrade run} forbid skipping a minor version.
     *
     * @throws VersionSkewException if the cluster was finalized to a later release
     */
    public void require() throws VersionSkewException {
        Release cluster = current;
        String obstacle = Release.THIS.obstacle(cluster);
        if (obstacle != null && cluster.compareTo(Release.THIS) > 0) {
            throw new VersionSkewException(obstacle);
        }
    }

    /**
     * Returns the release that a member last reported, if any. The member may since have been downgraded to 0.1, which
     * reports nothing.
     */
    public Optional<Release> of(long memberId) {
        return MemberRelease.of(records, memberId).map(MemberRelease::release);
    }

    /** Registers a listener for version changes. It runs on the apply thread and must not block. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Rereads the stored cluster version and notifies the listeners if it changed. Call it after the replicated cluster
     * metadata has changed.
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
                StoredVersion.RECORD,
                records.get(StoredVersion.RECORD).map(SystemRecord::version).orElse(0L));
    }

    /**
     * Returns a cluster metadata change that aborts any attempt in progress to raise the cluster version. Commit it
     * together with {@link #unchanged} when admitting a member of an older release.
     */
    public static SystemTxn.Change interrupted() {
        return new SystemTxn.Change(VersionPoll.RECORD, null);
    }

    private Release recorded() {
        return StoredVersion.read(records).orElse(assumed);
    }
}
