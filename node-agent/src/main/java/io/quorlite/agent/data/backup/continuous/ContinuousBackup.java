package io.quorlite.agent.data.backup.continuous;

import io.quorlite.agent.data.backup.targets.BackupTarget;
import io.quorlite.agent.data.backup.targets.BackupTargets;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ErrorTranslator;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.records.DatastoreWaits;
import io.quorlite.agent.support.records.RecordJson;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a node's part in the continuous backup as the settings of the node and of the cluster change, and reports the node's settings to
 * the cluster. Without a target, no thread runs. Thread-safe.
 */
public final class ContinuousBackup implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ContinuousBackup.class);

    private static final int REPORT_ATTEMPTS_MAX = 10;

    private final Datastore store;
    private final String node;
    private final DataFolder folder;
    private final Callable<byte[]> clusterCa;

    /** Runs {@link #reconcile}. Its thread exists only while there is work. */
    private final ExecutorService worker = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named("backup-settings"));

    private final AtomicBoolean queued = new AtomicBoolean();
    private final AtomicLong seenVersion = new AtomicLong();
    private volatile Configuration own;

    private @Nullable ContinuousSettings settings; // guarded by this, as are the following fields
    private SharedSettings saved = SharedSettings.NONE;
    private @Nullable UploadLoop loop;
    private boolean closed;

    private ContinuousBackup(
            Datastore store, String node, DataFolder folder, Configuration own, Callable<byte[]> clusterCa) {
        this.store = store;
        this.node = node;
        this.folder = folder;
        this.own = own;
        this.clusterCa = clusterCa;
    }

    /**
     * Starts the component.
     *
     * @param node this node's name
     * @param clusterCa exports the cluster's CA
     */
    public static ContinuousBackup start(
            Datastore store, String node, DataFolder folder, Configuration own, Callable<byte[]> clusterCa) {
        ContinuousBackup backup = new ContinuousBackup(store, node, folder, own, clusterCa);
        store.system().listen(backup::recordsChanged);
        backup.settings(own);
        return backup;
    }

    private void recordsChanged() {
        long version = store.system()
                .get(SharedSettings.RECORD)
                .map(SystemRecord::version)
                .orElse(0L);
        if (seenVersion.getAndSet(version) != version) {
            reconcileSoon();
        }
    }

    /**
     * Applies the node's reloaded configuration. If the cluster has shared continuous backup settings, a changed
     * setting takes effect only after it is committed to those shared settings.
     */
    public void settings(Configuration changed) {
        own = changed;
        apply();
        if (!changed.text(SettingKey.BACKUP_CONTINUOUS_TARGET).isBlank()
                || !store.system().list("backup/settings").isEmpty()
                || isHeldBySelf()) {
            reconcileSoon();
        }
    }

    /**
     * Copies this node's values of the settings {@code keys} into the cluster-wide backup settings, and waits until
     * they are in effect on this node.
     *
     * @return the cluster's settings
     */
    public SharedSettings share(Set<SettingKey> keys) throws InterruptedException {
        report(keys);
        apply();
        return shared();
    }

    /** Runs a restore drill on this node. */
    public RestoreDrill.Proof drill() throws IOException, InterruptedException {
        UploadLoop running;
        synchronized (this) {
            running = loop;
        }
        if (running == null) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NOT_CONTINUOUS",
                    "Cannot run a drill: the continuous backup is off.",
                    "To turn it on: node-agent config set backup.continuous.target=TARGET");
        }
        return running.drill().run();
    }

    private SharedSettings shared() {
        return SharedSettings.of(store.system().get(SharedSettings.RECORD));
    }

    private void reconcileSoon() {
        try {
            if (!queued.getAndSet(true)) {
                worker.execute(this::reconcile);
            }
        } catch (RejectedExecutionException e) {
            log.debug("the node is stopping");
        }
    }

    private void reconcile() {
        try {
            while (!store.terminated().isDone()) {
                queued.set(false);
                try {
                    apply();
                    report(Set.of());
                    apply();
                    release();
                    return;
                } catch (RuntimeException e) {
                    log.debug("cannot report this node's settings of the continuous backup; retrying", e);
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        } catch (InterruptedException e) {
            log.debug("the node is stopping");
        }
    }

    /**
     * Commits this node's own backup settings to the system records, together with any resulting changes to the
     * cluster-wide settings, in one transaction.
     */
    private void report(Set<SettingKey> set) throws InterruptedException {
        SystemRecords records = store.system();
        for (int attempt = 0; attempt < REPORT_ATTEMPTS_MAX; attempt++) {
            DatastoreWaits.awaitResult(records.sync(), "reading the cluster's backup settings");
            String seenName = SharedSettings.SEEN_RECORDS + member();
            Optional<SystemRecord> seen = records.get(seenName);
            Optional<SystemRecord> stored = records.get(SharedSettings.RECORD);
            SharedSettings current = SharedSettings.ownOf(own, folder.root());
            SharedSettings next =
                    SharedSettings.of(stored).after(seen.isEmpty() ? null : SharedSettings.of(seen), current, set);
            boolean changes = !next.equals(SharedSettings.of(stored));
            if (next.equals(SharedSettings.NONE)
                    || (!changes && seen.isPresent() && SharedSettings.of(seen).equals(current))) {
                return;
            }
            List<SystemTxn.Change> writes =
                    new ArrayList<>(List.of(new SystemTxn.Change(seenName, RecordJson.write(current))));
            if (changes) {
                writes.add(new SystemTxn.Change(SharedSettings.RECORD, RecordJson.write(next)));
            }
            SystemTxn txn = new SystemTxn(
                    List.of(
                            new SystemTxn.Condition(
                                    SharedSettings.RECORD,
                                    stored.map(SystemRecord::version).orElse(0L)),
                            new SystemTxn.Condition(
                                    seenName, seen.map(SystemRecord::version).orElse(0L))),
                    writes);
            if (DatastoreWaits.awaitResult(records.commit(txn), "saving the cluster's backup settings")) {
                if (changes) {
                    log.info(
                            "this node changed the cluster's settings of the continuous backup settings={}",
                            next.values());
                }
                return;
            }
        }
        throw new AgentException(
                ExitCode.CONFLICT,
                "Cannot save the cluster's backup settings, because other nodes keep changing them. Retry.");
    }

    private synchronized void apply() {
        SharedSettings shared = shared();
        ContinuousSettings changed = ContinuousSettings.of(shared.applyTo(own), folder.root());
        if (closed) {
            return;
        }
        save(shared);
        if (Objects.equals(changed, settings)) {
            return;
        }
        stop();
        settings = changed;
        if (changed != null) {
            BackupTarget target = BackupTargets.open(changed.target(), changed.s3());
            loop = new UploadLoop(
                    BackupContext.open(store, node, changed, target, folder.staging(), BackupClock.ofHost()),
                    clusterCa);
            loop.start();
        }
    }

    private void save(SharedSettings shared) {
        try {
            if (!shared.equals(saved)) {
                DurableFile.replace(
                        folder.backupSettings(),
                        new String(RecordJson.write(shared).unsafeArray(), StandardCharsets.UTF_8));
                saved = shared;
            }
        } catch (IOException e) {
            log.warn(
                    "cannot write {}, so commands on this host need --s3 options: {}",
                    folder.backupSettings(),
                    ErrorTranslator.describe(e));
        }
    }

    /**
     * Clears the uploader role if the continuous backup is off on this node, so that the status shows the backup as
     * off. If it is off for the whole cluster, also clears another node's role, because a node that is gone cannot
     * clear its own.
     */
    private void release() throws InterruptedException {
        Optional<SystemRecord> stored = store.system().get(UploadState.RECORD);
        UploadState state = UploadState.of(stored);
        boolean offForCluster = shared().decided().contains(SettingKey.BACKUP_CONTINUOUS_TARGET.path());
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
        worker.shutdownNow();
    }
}
