package io.quorlite.node.internal.cluster.settings;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Owns the configuration in effect on a running node: reports the node's own settings to the cluster, applies the
 * cluster's settings to them, and notifies the node's components. Its thread exists only while there is work.
 * Thread-safe.
 */
public final class ClusterSettings implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(ClusterSettings.class);
    private static final int COMMIT_ATTEMPTS_MAX = 10;
    private static final long RETRY_MILLIS = 250;

    private final MemberStore store;
    private final DataFolder folder;
    // One queued task is enough, because a task reads the newest state.
    private final ExecutorService worker = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            DaemonThreads.named("settings"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final List<Consumer<Configuration>> listeners = new CopyOnWriteArrayList<>();
    private final List<Task> followUps = new CopyOnWriteArrayList<>();
    private volatile Configuration own;
    private volatile List<SystemRecord> noticed = List.of();
    private KnownSettings saved; // guarded by this

    /** Work that needs a quorum, and is retried if it throws. */
    public interface Task {
        void run() throws InterruptedException;
    }

    private ClusterSettings(MemberStore store, DataFolder folder, Configuration own) {
        this.store = store;
        this.folder = folder;
        this.own = own;
        this.saved = KnownSettings.read(folder);
    }

    public static ClusterSettings start(MemberStore store, DataFolder folder, Configuration own) {
        ClusterSettings settings = new ClusterSettings(store, folder, own);
        store.membership().clearWithMember(settings::reportsOf);
        store.system().listen(settings::recordsChanged);
        settings.worker.execute(settings::reconcile);
        return settings;
    }

    private List<SystemTxn.Change> reportsOf(Set<Long> formerMembers) {
        return formerMembers.stream()
                .map(ClusterSettings::reportName)
                .filter(name -> store.system().get(name).isPresent())
                .map(name -> new SystemTxn.Change(name, null))
                .toList();
    }

    private static String reportName(long memberId) {
        return SharedSettings.SEEN_RECORDS + MemberRecords.hex(memberId);
    }

    private void recordsChanged() {
        List<SystemRecord> current = store.system().list(SharedSettings.RECORD);
        if (!current.equals(noticed)) {
            noticed = current;
            worker.execute(this::reconcile);
        }
    }

    /** Calls a listener with the configuration in effect: now, and whenever that may have changed. */
    public synchronized void listen(Consumer<Configuration> listener) {
        listener.accept(shared().applyTo(own));
        listeners.add(listener);
    }

    /** Runs a task in the background: soon, and after each change of the settings. */
    public void afterEachChange(Task task) {
        followUps.add(task);
        worker.execute(this::reconcile);
    }

    /** Returns the cluster's settings as applied on this member. */
    public SharedSettings shared() {
        return SharedSettings.of(store.system().get(SharedSettings.RECORD));
    }

    /** Returns the current configuration of this node's scheduled backups. */
    public Configuration ofScheduledBackups() {
        return shared().applyToScheduled(own);
    }

    /** Takes the node's reloaded configuration. A value that the cluster binds changes only after a commit. */
    public void reloaded(Configuration changed) {
        own = changed;
        apply();
        worker.execute(this::reconcile);
    }

    /** Makes this node's values of {@code keys} the cluster's, and waits until they are in effect on this node. */
    public SharedSettings share(Set<SettingKey> keys) throws InterruptedException {
        report(keys, Map.of());
        return shared();
    }

    /** Gives the cluster values that no node's configuration has, and waits until they are in effect on this node. */
    public void adopt(Map<SettingKey, String> values) throws InterruptedException {
        report(Set.of(), values);
    }

    private void reconcile() {
        try {
            while (!store.terminated().isDone()) {
                try {
                    report(Set.of(), Map.of());
                    for (Task task : followUps) {
                        task.run();
                    }
                    return;
                } catch (RuntimeException e) {
                    log.debug("cannot report this node's settings; retrying", e);
                    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            log.debug("the node is stopping");
        }
    }

    private void report(Set<SettingKey> set, Map<SettingKey, String> adopted) throws InterruptedException {
        for (int attempt = 0; attempt < COMMIT_ATTEMPTS_MAX; attempt++) {
            DatastoreWaits.awaitResult(store.system().sync(), "reading the cluster's settings");
            if (tryReport(set, adopted)) {
                apply();
                save();
                return;
            }
        }
        throw new AgentException(
                ErrorKind.CONFLICT,
                "Cannot save the cluster's settings, because other nodes keep changing them. Retry.");
    }

    /** Commits the node's report and its effect on the cluster's settings. Returns false after a conflict. */
    private boolean tryReport(Set<SettingKey> set, Map<SettingKey, String> adopted) throws InterruptedException {
        long self = store.recentReplication().memberId();
        List<Long> members = store.members().stream().map(Member::id).toList();
        if (!members.contains(self)) {
            throw new AgentException(ErrorKind.CONFLICT, "This node is not a member yet. Retry after it has joined.");
        }
        String name = reportName(self);
        Optional<SystemRecord> seen = store.system().get(name);
        Optional<SystemRecord> stored = store.system().get(SharedSettings.RECORD);
        SharedSettings current = SharedSettings.ownOf(own, folder.root());
        // other members may join a restored cluster before its founder has reported
        boolean founder =
                members.size() == 1 || (seen.isEmpty() && current.has(SettingKey.BACKUP_CONTINUOUS_CONTINUES));
        SharedSettings next = SharedSettings.of(stored)
                .after(seen.isEmpty() ? null : SharedSettings.of(seen), current, set, founder)
                .with(adopted);
        boolean changes = !next.equals(SharedSettings.of(stored));
        if (!changes && SharedSettings.of(seen).equals(current)) {
            return true;
        }
        List<SystemTxn.Change> writes = new ArrayList<>(List.of(new SystemTxn.Change(name, RecordJson.write(current))));
        if (changes) {
            writes.add(new SystemTxn.Change(SharedSettings.RECORD, RecordJson.write(next)));
        }
        SystemTxn txn = new SystemTxn(List.of(unchanged(SharedSettings.RECORD, stored), unchanged(name, seen)), writes);
        boolean committed = DatastoreWaits.awaitResult(store.system().commit(txn), "saving the cluster's settings");
        if (committed && changes) {
            log.info("this node changed the cluster's settings settings={}", next.values());
        }
        return committed;
    }

    private static SystemTxn.Condition unchanged(String name, Optional<SystemRecord> read) {
        return new SystemTxn.Condition(name, read.map(SystemRecord::version).orElse(0L));
    }

    private synchronized void apply() {
        Configuration effective = shared().applyTo(own);
        listeners.forEach(listener -> listener.accept(effective));
    }

    private synchronized void save() {
        KnownSettings current = KnownSettings.of(store.system().list(SharedSettings.RECORD));
        try {
            if (!worker.isShutdown() && !current.equals(saved)) {
                current.write(folder);
                saved = current;
            }
        } catch (IOException e) {
            log.warn(
                    "cannot write {}, so commands on this host may use outdated settings: {}",
                    folder.backupSettings(),
                    ErrorTranslator.describe(e));
        }
    }

    @Override
    public synchronized void close() {
        worker.shutdownNow();
    }
}
