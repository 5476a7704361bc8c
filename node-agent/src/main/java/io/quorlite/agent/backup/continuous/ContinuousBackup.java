package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.backup.targets.BackupTargets;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.system.SystemRecord;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops a node's part in the continuous backup as its settings change. Without a target, no thread runs. Thread-safe. */
public final class ContinuousBackup implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ContinuousBackup.class);
    private static final int RELEASE_ATTEMPTS_MAX = 60;
    private static final long CALL_SECONDS = 10;

    private final Datastore store;
    private final String node;
    private final Path staging;
    private final Callable<byte[]> clusterCa;
    private @Nullable ContinuousSettings settings; // guarded by this, as are the following fields
    private @Nullable UploadLoop loop;
    private @Nullable Thread releasing;
    private boolean closed;

    /**
     * Creates the component in its stopped state.
     *
     * @param node this node's name
     * @param staging a local directory for temporary files, which the node cleans at startup
     * @param clusterCa exports the cluster's CA
     */
    public ContinuousBackup(Datastore store, String node, Path staging, Callable<byte[]> clusterCa) {
        this.store = store;
        this.node = node;
        this.staging = staging;
        this.clusterCa = clusterCa;
    }

    /** Applies the node's settings; null turns the continuous backup off on this node. */
    public synchronized void settings(@Nullable ContinuousSettings changed) {
        if (closed || (loop != null && Objects.equals(changed, settings))) {
            return;
        }
        stop();
        settings = changed;
        if (changed != null) {
            loop = new UploadLoop(
                    store,
                    node,
                    changed,
                    BackupTargets.open(changed.target(), changed.s3()),
                    clusterCa,
                    staging,
                    InstantSource.system());
            loop.start();
        } else if (store.system().get(UploadState.RECORD).isPresent()) {
            releasing = DaemonThreads.start("backup-continuous", this::release);
        }
    }

    /** Gives up the role of the uploader, so that another node takes it or the status shows the backup as off. */
    private void release() {
        String self = UploadLoop.hex(store.recentReplication().memberId());
        try {
            for (int attempt = 0; attempt < RELEASE_ATTEMPTS_MAX; attempt++) {
                try {
                    store.system().sync().get(CALL_SECONDS, TimeUnit.SECONDS);
                    Optional<SystemRecord> stored = store.system().get(UploadState.RECORD);
                    UploadState state = UploadState.of(stored);
                    if (state == null || !state.isUploadedBy(self)) {
                        return;
                    }
                    var unused = new UploadState(state.history(), null, state.progress(), Map.of(), 0)
                            .commit(store.system(), stored.orElseThrow().version())
                            .get(CALL_SECONDS, TimeUnit.SECONDS);
                } catch (ExecutionException | TimeoutException | DatastoreException e) {
                    log.debug("cannot record that this node has stopped its continuous backup; retrying", e);
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException e) {
            log.debug("the node is stopping, or its settings have changed again");
        }
    }

    private void stop() {
        if (loop != null) {
            loop.stop();
            loop = null;
        }
        if (releasing != null) {
            releasing.interrupt();
            releasing = null;
        }
    }

    /** Uploads the last changes, for at most three seconds. */
    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }
}
