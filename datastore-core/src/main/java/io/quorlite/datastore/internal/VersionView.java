package io.quorlite.datastore.internal;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.membership.MemberRelease;
import io.quorlite.internal.membership.VersionRecords;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.ClusterVersion;
import io.quorlite.members.Release;
import io.quorlite.members.VersionSkewException;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** {@link ClusterVersion} with the operations that only Quorlite's own components use. Thread-safe. */
public final class VersionView implements ClusterVersion {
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
    public VersionView(ClusterRecords records, Release assumed) {
        this(records, assumed, new CompletableFuture<>());
    }

    /**
     * Creates a running member's view of the cluster version, the release that all members are guaranteed to support.
     *
     * @param formed completes when a new cluster has stored its first version; {@link #reaches} waits for this future
     */
    public VersionView(ClusterRecords records, Release assumed, CompletableFuture<Void> formed) {
        this.formed = formed;
        this.records = records;
        this.assumed = assumed;
        this.current = recorded();
    }

    @Override
    public boolean isAtLeast(int major, int minor) {
        Release now = current;
        return now.major() > major || (now.major() == major && now.minor() >= minor);
    }

    @Override
    public Release current() {
        return current;
    }

    @Override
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

    @Override
    public Optional<Release> of(long memberId) {
        return MemberRelease.of(records, memberId).map(MemberRelease::release);
    }

    @Override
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
