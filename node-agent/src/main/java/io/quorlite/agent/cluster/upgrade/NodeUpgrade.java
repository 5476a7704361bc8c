package io.quorlite.agent.cluster.upgrade;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.members.Release;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/**
 * Upgrades the node on this host to the version of the binary that runs the command, or rolls the node back. Holds a
 * cluster-wide lock meanwhile, so that only one node restarts at a time. Running the command again resumes an
 * interrupted upgrade or rollback. Methods block. Not thread-safe.
 */
public final class NodeUpgrade {
    /**
     * The assumed worst-case speed of copying the database before an upgrade. Used to estimate how long the
     * cluster-wide upgrade lock must be held.
     */
    private static final long COPY_BYTES_PER_SECOND = 10 << 20;

    private final DataFolder folder;
    private final UpgradeStateFile file;
    private final LocalHost host;
    private final UpgradeCoordinator cluster;
    private final VersionSwitch versionSwitch;
    private final ProgressListener progress;
    private final Duration lockTimeout;
    private final Duration startMax;

    /**
     * Creates an upgrade.
     *
     * @param lockTimeout the maximum time to wait for other nodes' upgrades
     * @param startMax the maximum time for a started node to become ready
     */
    public NodeUpgrade(DataFolder folder, ProgressListener progress, Duration lockTimeout, Duration startMax) {
        this.folder = folder;
        this.file = new UpgradeStateFile(folder);
        this.host = new LocalHost(folder, startMax, progress);
        this.cluster = new UpgradeCoordinator(folder, progress);
        this.versionSwitch = new VersionSwitch(host, file, progress);
        this.progress = progress;
        this.lockTimeout = lockTimeout;
        this.startMax = startMax;
    }

    /**
     * The result of an upgrade or rollback.
     *
     * @param from the previous version; equal to {@code to} if there was nothing to do
     */
    public record Done(String node, String from, String to) {
        public boolean changed() {
            return !from.equals(to);
        }
    }

    /** Upgrades the node to the version of the binary that runs this command. */
    public Done upgrade() throws IOException, InterruptedException {
        host.requireRestartable();
        try (FileChannel lock = file.lock()) {
            return upgradeLocked();
        }
    }

    private Done upgradeLocked() throws IOException, InterruptedException {
        Optional<UpgradeState> interrupted = interrupted();
        if (interrupted.isPresent()) {
            UpgradeState change = interrupted.get();
            finish(change.goesBack() ? change : change.withTarget(host.thisBinary(change.from())));
        }
        NodeBinary running = running();
        NodeBinary target = host.thisBinary(running);
        String self = cluster.self();
        if (!running.isSameAs(target)) {
            Requirements.requireCompatible(cluster.status().clusterRelease(), running, target);
            Requirements.requireSeparateInstall(running, target);
            Requirements.requireUsable(running, folder); // the current version must stay usable for a rollback
            change(self, UpgradeState.to(running, target));
        }
        cluster.releaseLock(self);
        String before = interrupted.map(change -> change.from().version()).orElse(running.version());
        return new Done(self, before, target.version());
    }

    /** Rolls the node back to the version that it ran before the last upgrade, keeping the current data. */
    public Done rollBack() throws IOException, InterruptedException {
        host.requireRestartable();
        try (FileChannel lock = file.lock()) {
            return rollBackLocked();
        }
    }

    private Done rollBackLocked() throws IOException, InterruptedException {
        Optional<UpgradeState> interrupted = interrupted();
        if (interrupted.isPresent()) {
            UpgradeState change = interrupted.get();
            if (change.goesBack()) {
                finish(change);
            } else {
                revert(change);
            }
            String self = cluster.self();
            cluster.releaseLock(self);
            return new Done(self, change.to().version(), running().version());
        }
        NodeBinary running = running();
        Release version = cluster.status().clusterRelease();
        UpgradeState completed = file.read()
                .filter(change -> change.step() == UpgradeState.Step.DONE && !change.goesBack())
                .filter(change -> running.isSameAs(change.to()))
                .orElseThrow(() -> Requirements.nothingToRollBack(version, running));
        Requirements.requireNotFinalized(version, completed.from());
        Requirements.requireUsable(completed.from(), folder);
        String self = cluster.self();
        change(self, completed.rollback());
        cluster.releaseLock(self);
        return new Done(self, running.version(), completed.from().version());
    }

    private NodeBinary running() throws IOException {
        return host.running()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.UNREACHABLE,
                        "NOT_RUNNING",
                        "The node in " + folder.root() + " is not running.",
                        Advice.of(
                                "Start it with the version that it ran before, then run this command again. Or start it"
                                        + " with this version, which leaves no rollback: ",
                                Step.of("start"))));
    }

    /**
     * Returns the state of an upgrade or rollback that was interrupted, or empty if there is none. Also returns empty
     * if the interruption came before the node was stopped.
     */
    private Optional<UpgradeState> interrupted() throws IOException {
        Optional<UpgradeState> last = file.read().filter(UpgradeState::isInProgress);
        boolean begun = last.isPresent()
                && (last.get().step() != UpgradeState.Step.LEAVING
                        || host.running().isEmpty());
        return begun ? last : Optional.empty();
    }

    private void finish(UpgradeState change) throws IOException, InterruptedException {
        progress.done("goes on", "resuming", "the interrupted upgrade or rollback");
        resume(change);
    }

    /**
     * Resumes an interrupted upgrade or rollback. If the node is serving and still needs a restart, this method first
     * acquires the cluster-wide upgrade lock again, because another node may hold it by now. If the node is already
     * down, it continues without the lock.
     */
    private void resume(UpgradeState change) throws IOException, InterruptedException {
        Optional<NodeBinary> serving = host.serving();
        if (serving.isEmpty() || serving.get().isSameAs(change.wanted())) {
            versionSwitch.run(change);
        } else {
            change(cluster.self(), change.restarted());
        }
    }

    /** Reverts an interrupted upgrade, because the operator has requested a rollback. */
    private void revert(UpgradeState change) throws IOException, InterruptedException {
        try {
            resume(change.failed(new AgentException(ErrorKind.INTERRUPTED, "The upgrade was interrupted.")));
        } catch (AgentException error) {
            if (!error.code().equals(VersionSwitch.TAKEN_BACK)) {
                throw error;
            }
        }
    }

    private void change(String self, UpgradeState change) throws IOException, InterruptedException {
        // The cluster-wide upgrade lock must not expire before the node has stopped, copied its database and started,
        // and possibly returned to its previous version.
        long bytes = Files.size(DataFile.keyValueDatabase(folder.root()));
        Duration lockTtl = startMax.multipliedBy(3).plusSeconds(bytes / COPY_BYTES_PER_SECOND);
        cluster.acquireLock(self, change.wanted().version(), lockTimeout, lockTtl);
        try {
            versionSwitch.run(change);
        } catch (AgentException error) {
            if (error.code().equals(VersionSwitch.TAKEN_BACK)) {
                cluster.releaseLock(self);
            }
            throw error;
        }
    }
}
