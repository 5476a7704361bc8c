package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.internal.salvage.Losses;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.Member;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;

/** Salvages a node during its start, if its environment has a {@link SalvageRequest} for it. Stateless. */
public final class StartupSalvage {
    private static final Logger LOG = Loggers.getLogger(StartupSalvage.class);

    private static final int CONNECT_MILLIS = 3_000;

    private StartupSalvage() {}

    /** Selects the members that may be running with data. */
    public interface PeerFilter {
        List<Member> withData(List<Member> others) throws InterruptedException;
    }

    /** Runs a requested salvage, unless any process listens at another member's address. */
    public static void runIfRequested(DataFolder folder) throws IOException, InterruptedException {
        runIfRequested(folder, others -> others);
    }

    /**
     * Runs a requested salvage. If it is refused, the start continues with the old data, most of which the node may
     * still serve.
     */
    public static void runIfRequested(DataFolder folder, PeerFilter peers) throws IOException, InterruptedException {
        String value = System.getenv().getOrDefault(SalvageRequest.VARIABLE, "");
        SalvageRequest request =
                value.isEmpty() ? null : SalvageRequest.of(folder).orElse(null);
        if (request == null) {
            return;
        }
        if (!value.startsWith(request.lossless())) {
            LOG.warn(
                    "ignoring {}, because '{}' does not name this member and its current cluster. Remove the variable after the salvage",
                    SalvageRequest.VARIABLE,
                    value);
            return;
        }
        List<Member> others = Peers.ofStoppedNode(folder);
        LOG.warn("salvaging this node's data, as {} requests", SalvageRequest.VARIABLE);
        if (others.isEmpty() && !Peers.isKnownAlone(folder)) {
            LOG.warn(SalvageRecovery.UNKNOWN_MEMBERS);
        }
        StartNotice.post(folder, "it is salvaging its data");
        LogPosition position = new Salvage(folder.root()).position();
        String accepting =
                request.acceptingLoss(others.stream().anyMatch(other -> !other.learner()), position.lastIndex());
        boolean accepted = value.equals(accepting);
        try (SalvageRecovery salvage = new SalvageRecovery(folder, position)) {
            for (Member other : peers.withData(others)) {
                if (Peers.acceptsConnections(other.peerAddress(), CONNECT_MILLIS)) {
                    LOG.error(
                            "nothing was salvaged, because {} is running and would continue as the old cluster",
                            other.name());
                    return;
                }
            }
            RecoverySequence.Report report =
                    RecoverySequence.run(salvage, () -> !logLosses(salvage, others) || accepted);
            if (salvage.oldData() == null) {
                LOG.error(
                        "nothing was salvaged. To accept these losses, change the variable to {} and restart",
                        accepting);
                return;
            }
            AuditLog.ofNode("salvage", value);
            report.log();
            LOG.warn(
                    "salvaged the data into a new cluster; the old files were moved to {}. Remove {}",
                    salvage.oldData(),
                    SalvageRequest.VARIABLE);
        } catch (IOException | AgentException | StorageException e) {
            LOG.error(
                    "the salvage failed: {}",
                    ErrorTranslator.toAgentException(e).text().toString().replace('\n', ' '));
            var unused = DirectoryStart.settle(folder); // the failure may have interrupted the move of the files

        } finally {
            StartNotice.withdraw(folder);
        }
    }

    /**
     * Logs the losses, and returns whether there are any. A support bundle redacts the lines with keys by their start.
     */
    private static boolean logLosses(SalvageRecovery salvage, List<Member> others) {
        Losses losses = salvage.losses();
        LossReport.of(losses).lines().forEach(line -> LOG.warn("a salvage loses: {}", line));
        LossReport.restoreOptions(losses)
                .forEach(options -> LOG.warn(
                        "to fetch what a salvage loses: {}",
                        Step.of("restore", Step.quoted(salvage.backup().toString()), "--other-cluster" + options)));
        if (losses.unidentified() != 0 || losses.laterWrites()) {
            LOG.warn(
                    "the salvaged data has authentication {}",
                    salvage.contents().authEnabled() ? "on" : "OFF");
        }
        if (!others.isEmpty()) {
            LOG.warn(
                    "a salvage leaves {} behind, with the writes that only they have. Afterwards, empty their volumes before they start, or they may continue as the old cluster",
                    others.stream().map(Member::name).toList());
        }
        return !losses.isEmpty() || !others.isEmpty();
    }
}
