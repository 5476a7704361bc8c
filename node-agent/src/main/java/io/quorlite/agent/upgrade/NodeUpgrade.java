package io.quorlite.agent.upgrade;

import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.members.Release;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/**
 * Upgrades the node on this host to this process's version, or rolls it back, while holding the cluster-wide upgrade
 * lock. Running the command again resumes an interrupted change. Methods block. Not thread-safe.
 */
public final class NodeUpgrade {
    /** The assumed worst-case speed of copying the database. */
    private static final long BYTES_A_SECOND = 10 << 20;

    private final DataFolder folder;
    private final ChangeFile file;
    private final LocalHost host;
    private final Cluster cluster;
    private final Changeover changeover;
    private final Progress progress;
    private final Duration turnMax;
    private final Duration startMax;

    /**
     * Creates an upgrade.
     *
     * @param turnMax the maximum time to wait for other nodes' upgrades
     * @param startMax the maximum time for a started node to become ready
     */
    public NodeUpgrade(DataFolder folder, Progress progress, Duration turnMax, Duration startMax) {
        this.folder = folder;
        this.file = new ChangeFile(folder);
        this.host = new LocalHost(folder, startMax, progress);
        this.cluster = new Cluster(folder, progress);
        this.changeover = new Changeover(host, file, progress);
        this.progress = progress;
        this.turnMax = turnMax;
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

    /** Upgrades the node to this process's version. */
    public Done upgrade() throws IOException, InterruptedException {
        host.requireOwn();
        try (FileChannel lock = file.lock()) {
            return upgradeAlone();
        }
    }

    private Done upgradeAlone() throws IOException, InterruptedException {
        Optional<Change> interrupted = interrupted();
        if (interrupted.isPresent()) {
            Change change = interrupted.get();
            finish(change.goesBack() ? change : change.toward(host.thisProgram(change.from())));
        }
        Program running = running();
        Program target = host.thisProgram(running);
        String self = cluster.self();
        if (!running.isSameAs(target)) {
            Requirements.goTogether(Readiness.version(cluster.status()), running, target);
            Requirements.beside(running, target);
            Requirements.usable(running, folder); // needed for a rollback
            change(self, Change.to(running, target));
        }
        cluster.endTurn(self);
        String before = interrupted.map(change -> change.from().version()).orElse(running.version());
        return new Done(self, before, target.version());
    }

    /** Rolls the node back to the version that it ran before the last upgrade, keeping the current data. */
    public Done goBack() throws IOException, InterruptedException {
        host.requireOwn();
        try (FileChannel lock = file.lock()) {
            return goBackAlone();
        }
    }

    private Done goBackAlone() throws IOException, InterruptedException {
        Optional<Change> interrupted = interrupted();
        if (interrupted.isPresent()) {
            Change change = interrupted.get();
            if (change.goesBack()) {
                finish(change);
            } else {
                comeBack(change);
            }
            String self = cluster.self();
            cluster.endTurn(self);
            return new Done(self, change.to().version(), running().version());
        }
        Program running = running();
        Release version = Readiness.version(cluster.status());
        Change made = file.read()
                .filter(change -> change.step() == Change.Step.DONE && !change.goesBack())
                .filter(change -> running.isSameAs(change.to()))
                .orElseThrow(() -> Requirements.nothingToTakeBack(version, running));
        Requirements.notFinal(version, made.from());
        Requirements.usable(made.from(), folder);
        String self = cluster.self();
        change(self, made.back());
        cluster.endTurn(self);
        return new Done(self, running.version(), made.from().version());
    }

    private Program running() throws IOException {
        return host.running()
                .orElseThrow(() -> new Refusal(
                        ExitCode.UNREACHABLE,
                        "NOT_RUNNING",
                        "The node in " + folder.root() + " is not running.",
                        "Start it with the version that it ran before, then run this command again. Or start it"
                                + " with this version, which leaves no rollback: node-agent start"));
    }

    /** Returns the interrupted change, if any. A recorded change that never stopped the node does not count. */
    private Optional<Change> interrupted() throws IOException {
        Optional<Change> last = file.read().filter(Change::isUnderWay);
        boolean begun = last.isPresent()
                && (last.get().step() != Change.Step.LEAVING || host.running().isEmpty());
        return begun ? last : Optional.empty();
    }

    private void finish(Change change) throws IOException, InterruptedException {
        progress.done("resuming", "the interrupted upgrade or rollback");
        resume(change);
    }

    /**
     * Resumes an interrupted change. Another node may hold the upgrade lock by now, so a node that is serving and needs
     * a restart acquires it again. A node that is already down continues without it.
     */
    private void resume(Change change) throws IOException, InterruptedException {
        Optional<Program> serving = host.serving();
        if (serving.isEmpty() || serving.get().isSameAs(change.wanted())) {
            changeover.run(change);
        } else {
            change(cluster.self(), change.anew());
        }
    }

    /** Reverts an interrupted upgrade, because the operator has requested a rollback. */
    private void comeBack(Change change) throws IOException, InterruptedException {
        try {
            resume(change.failed(new Refusal(ExitCode.INTERRUPTED, "The upgrade was interrupted.")));
        } catch (Refusal refusal) {
            if (!refusal.code().equals(Changeover.TAKEN_BACK)) {
                throw refusal;
            }
        }
    }

    private void change(String self, Change change) throws IOException, InterruptedException {
        // The lock must last for the stop, the database copy and the start, and for a possible revert.
        long bytes = Files.size(folder.root().resolve("db").resolve("quorlite.db"));
        Duration longest = startMax.multipliedBy(3).plusSeconds(bytes / BYTES_A_SECOND);
        cluster.awaitTurn(self, change.wanted().version(), turnMax, longest);
        try {
            changeover.run(change);
        } catch (Refusal refusal) {
            if (refusal.code().equals(Changeover.TAKEN_BACK)) {
                cluster.endTurn(self);
            }
            throw refusal;
        }
    }
}
