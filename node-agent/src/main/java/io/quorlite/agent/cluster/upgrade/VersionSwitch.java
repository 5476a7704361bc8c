package io.quorlite.agent.cluster.upgrade;

import io.quorlite.agent.cluster.upgrade.UpgradeState.Failure;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.util.Objects;

/**
 * Switches the node on this host to another version, and back again if the switch fails. Each step is recorded on disk
 * before it runs, so the next call can resume after an interruption at any point.
 *
 * <p>If the new version does not become ready, the old version restarts on the current data, which is safe because the
 * new version writes nothing that the old one cannot read. Only if that also fails is the database restored from the
 * copy taken before the upgrade, provided that the Raft log still has all later entries. The Raft log and the persisted
 * vote are never rolled back.
 */
final class VersionSwitch {
    /** The error code for a failed upgrade or rollback after which the node runs its previous version again. */
    static final String TAKEN_BACK = "TAKEN_BACK";

    /** The error code for a failed upgrade or rollback after which the node is not running. */
    static final String NODE_DOWN = "NODE_DOWN";

    private final NodeHost host;
    private final UpgradeStateFile file;
    private final ProgressListener progress;

    VersionSwitch(NodeHost host, UpgradeStateFile file, ProgressListener progress) {
        this.host = host;
        this.file = file;
        this.progress = progress;
    }

    /**
     * Performs the remaining steps of an upgrade or rollback.
     *
     * @throws AgentException if it failed: with the code {@link #TAKEN_BACK} if the node runs its previous version
     *     again, or {@link #NODE_DOWN} if neither version started
     */
    void run(UpgradeState change) throws IOException, InterruptedException {
        UpgradeState now = change;
        if (now.step() == UpgradeState.Step.LEAVING) {
            now = stopOld(now);
        }
        if (now.step() == UpgradeState.Step.ARRIVING) {
            now = startNew(now);
        }
        if (now.step() == UpgradeState.Step.RETURNING) {
            revert(now);
        }
    }

    private UpgradeState persist(UpgradeState change) throws IOException {
        file.write(change);
        return change;
    }

    private UpgradeState stopOld(UpgradeState change) throws IOException, InterruptedException {
        persist(change);
        host.stop();
        progress.done("stopped", "version " + change.from().version());
        if (!change.goesBack()) {
            try {
                progress.inProgress("upgrade", "copying the database");
                host.saveDatabaseCopy();
            } catch (IOException | AgentException e) {
                return persist(change.failed(ErrorTranslator.toAgentException(e)));
            }
        }
        return persist(change.at(UpgradeState.Step.ARRIVING));
    }

    private UpgradeState startNew(UpgradeState change) throws IOException, InterruptedException {
        try {
            host.start(change.to());
        } catch (IOException | AgentException e) {
            progress.done("failed", "version " + change.to().version() + " did not become ready");
            return persist(change.failed(ErrorTranslator.toAgentException(e)));
        }
        progress.done("started", "version " + change.to().version());
        host.deleteDatabaseCopy();
        return persist(change.at(UpgradeState.Step.DONE));
    }

    private void revert(UpgradeState change) throws IOException, InterruptedException {
        String served = "is serving again";
        try {
            host.start(change.from());
        } catch (IOException | AgentException e) {
            AgentException error = ErrorTranslator.toAgentException(e);
            if (error.kind() == ErrorKind.TIMEOUT) {
                // The node is running but not ready, for example because there is no quorum. Its data is not at fault,
                // so do not restore the database copy.
                served = "is running again (not ready yet)";
            } else {
                startOnCopy(change, error);
            }
        }
        progress.done("as before", "reverted", "version " + change.from().version() + " " + served);
        host.deleteDatabaseCopy();
        persist(change.at(UpgradeState.Step.TAKEN_BACK));
        Failure reason = Objects.requireNonNull(change.failure());
        throw new AgentException(
                reason.exitCode(),
                TAKEN_BACK,
                Advice.of(
                        "The node " + served + " with version " + change.from().version()
                                + ", because the switch to version "
                                + change.to().version() + " failed. ",
                        Advice.stored(reason.message())),
                Advice.stored(reason.hint()));
    }

    private void startOnCopy(UpgradeState change, AgentException error) throws IOException, InterruptedException {
        host.stop();
        if (change.goesBack() || !host.restoreDatabaseCopy()) {
            throw down(change, error);
        }
        progress.done("database", "restored from the pre-upgrade copy; later writes are replayed from the Raft log");
        try {
            host.start(change.from());
        } catch (IOException | AgentException again) {
            throw down(change, ErrorTranslator.toAgentException(again));
        }
    }

    private static AgentException down(UpgradeState change, AgentException last) {
        Failure first = Objects.requireNonNull(change.failure());
        return new AgentException(
                last.kind(),
                NODE_DOWN,
                Advice.of(
                        "The node is down: neither version could be started.\nVersion "
                                + change.to().version() + ": ",
                        Advice.stored(first.message()),
                        "\nVersion " + change.from().version() + ": ",
                        last),
                Advice.of(
                        "The other nodes have the data, so replace this node: ",
                        Step.on("another node", "remove-node", "NAME"),
                        "; ",
                        Step.on("another node", "add-node"),
                        ". Then on this host: ",
                        Step.of("join", "--reset TOKEN"),
                        ". In a single-node cluster, restore a" + " backup instead: ",
                        Step.of("restore", "BACKUP")));
    }
}
