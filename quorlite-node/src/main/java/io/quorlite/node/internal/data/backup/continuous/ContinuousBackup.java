package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops a node's part in the continuous backup as the settings in effect change. Without a target, no thread
 * runs. Thread-safe.
 */
public final class ContinuousBackup implements AutoCloseable {

    private final MemberStore store;
    private final String node;
    private final DataFolder folder;
    private final Callable<byte[]> clusterCa;
    private final @Nullable ContinuousSettings ofFirstStart;

    private @Nullable ContinuousSettings settings; // guarded by this, as are the following fields

    private @Nullable UploadLoop loop;
    private boolean closed;

    private ContinuousBackup(
            MemberStore store,
            String node,
            DataFolder folder,
            @Nullable Configuration firstStart,
            Callable<byte[]> clusterCa) {
        this.store = store;
        this.node = node;
        this.folder = folder;
        this.ofFirstStart = firstStart == null ? null : ContinuousSettings.of(firstStart, folder.root());
        this.clusterCa = clusterCa;
    }

    /**
     * Starts the component.
     *
     * @param node this node's name
     * @param firstStart the configuration with which this node has founded an empty cluster; null for any other start
     * @param clusterCa exports the cluster's CA
     */
    public static ContinuousBackup start(
            MemberStore store,
            String node,
            DataFolder folder,
            ClusterSettings cluster,
            @Nullable Configuration firstStart,
            Callable<byte[]> clusterCa) {
        ContinuousBackup backup = new ContinuousBackup(store, node, folder, firstStart, clusterCa);
        cluster.listen(backup::apply);
        cluster.afterEachChange(() -> backup.release(cluster.shared()));
        return backup;
    }

    /** Runs a restore drill on this node. */
    public RestoreDrill.Proof drill() throws IOException, InterruptedException {
        UploadLoop running;
        synchronized (this) {
            running = loop;
        }
        if (running == null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_CONTINUOUS",
                    "Cannot run a drill: the continuous backup is off.",
                    Advice.of("To turn it on: ", Step.of("config set", "backup.continuous.target=TARGET")));
        }
        return running.drill().run();
    }

    private synchronized void apply(Configuration effective) {
        ContinuousSettings changed = ContinuousSettings.of(effective, folder.root());
        if (closed || Objects.equals(changed, settings)) {
            return;
        }
        stop();
        settings = changed;
        if (changed != null) {
            BackupTarget target = BackupTargets.open(changed.target(), changed.s3());
            loop = new UploadLoop(
                    BackupContext.open(store, node, changed, target, folder.staging(), BackupClock.ofHost()),
                    clusterCa,
                    ofFirstStart != null && ofFirstStart.target().equals(changed.target()));
            loop.start();
        }
    }

    /**
     * Clears the uploader role if the continuous backup is off on this node, so that the status shows the backup as
     * off. If it is off for the whole cluster, also clears another node's role, because a node that is gone cannot
     * clear its own.
     */
    private void release(SharedSettings shared) throws InterruptedException {
        Optional<SystemRecord> stored = store.system().get(UploadState.RECORD);
        UploadState state = UploadState.of(stored);
        boolean offForCluster = shared.decided().contains(SettingKey.BACKUP_CONTINUOUS_TARGET.path());
        if (isOff()
                && state != null
                && state.uploader() != null
                && (offForCluster || isHeldBySelf())
                && !DatastoreWaits.awaitResult(
                        state.released()
                                .commit(store.system(), stored.orElseThrow().version()),
                        "stopping the continuous backup")) {
            throw new IllegalStateException("the state of the continuous backup has changed meanwhile");
        }
    }

    private synchronized boolean isOff() {
        return settings == null;
    }

    private boolean isHeldBySelf() {
        return store.system()
                .get(UploadState.RECORD)
                .map(stored -> UploadState.of(Optional.of(stored)))
                .filter(state -> state.isUploadedBy(member()))
                .isPresent();
    }

    private String member() {
        return UploadLoop.hex(store.recentReplication().memberId());
    }

    private void stop() {
        if (loop != null) {
            loop.stop();
            loop = null;
        }
    }

    /** Stops this node's continuous backup, after spending at most three seconds on uploading the last changes. */
    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }
}
