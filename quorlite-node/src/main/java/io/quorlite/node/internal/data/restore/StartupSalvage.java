package io.quorlite.node.internal.data.restore;

import io.quorlite.internal.salvage.Losses;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.runtime.CorruptionAdvice;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.Member;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;

/** Salvages a node during its start, if its environment has a {@link SalvageRequest} for it. Stateless. */
public final class StartupSalvage {
    private static final Logger LOG = Loggers.getLogger(StartupSalvage.class);

    private StartupSalvage() {}

    /** Runs a requested salvage. If it is refused, the start continues with the old data, most of which the node may still serve. */
    public static void runIfRequested(DataFolder folder) throws IOException, InterruptedException {
        String value = System.getenv().getOrDefault(SalvageRequest.VARIABLE, "");
        SalvageRequest request =
                value.isEmpty() ? null : SalvageRequest.of(folder).orElse(null);
        if (request == null) {
            return;
        }
        boolean accepted = value.equals(request.acceptingLoss());
        if (!accepted && !value.equals(request.lossless())) {
            LOG.warn(
                    "ignoring {}, because '{}' does not name this member and its current cluster. Remove the variable after the salvage",
                    SalvageRequest.VARIABLE,
                    value);
            return;
        }
        List<Member> others = CorruptionAdvice.others(folder);
        LOG.warn("salvaging this node's data, as {} requests", SalvageRequest.VARIABLE);
        StartNotice.post(folder, "it is salvaging its data");
        try (SalvageRecovery salvage = new SalvageRecovery(folder, new Salvage(folder.root()).position())) {
            StoppedRestore.requireStopped(others, "");
            RecoverySequence.Report report =
                    RecoverySequence.run(salvage, () -> !logLosses(salvage, others) || accepted);
            if (salvage.oldData() == null) {
                LOG.error(
                        "nothing was salvaged. To accept these losses, change the variable to {} and restart",
                        request.acceptingLoss());
                return;
            }
            AuditLog.ofNode("salvage", value);
            report.log();
            LOG.warn(
                    "salvaged the data into a new cluster; the old files were moved to {}. Remove {}",
                    salvage.oldData(),
                    SalvageRequest.VARIABLE);
        } catch (AgentException refused) {
            LOG.error("nothing was salvaged: {}", refused.text().replace('\n', ' '));
        } finally {
            StartNotice.withdraw(folder);
        }
    }

    /** Logs the losses, and returns whether there are any. A support bundle redacts the lines with keys by their start. */
    private static boolean logLosses(SalvageRecovery salvage, List<Member> others) {
        Losses losses = salvage.losses();
        LossReport.of(losses).lines().forEach(line -> LOG.warn("a salvage loses: {}", line));
        LossReport.restoreOptions(losses)
                .forEach(options -> LOG.warn(
                        "to fetch what a salvage loses: node-agent restore {} --other-cluster{}",
                        salvage.backup(),
                        options));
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
