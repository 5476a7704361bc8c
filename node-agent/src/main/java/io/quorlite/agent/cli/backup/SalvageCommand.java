package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cluster.recover.StoppedReplica;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.NodeStart;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.StoreContents;
import io.quorlite.internal.salvage.Losses;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.data.restore.LossReport;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.data.restore.SalvageRecovery;
import io.quorlite.node.internal.data.restore.StoppedRestore;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code recover salvage}: continues with the intact parts of a stopped node's corrupt data. */
@Command(name = "salvage")
final class SalvageCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Option(names = "--dry-run", description = "List the losses, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--i-accept-data-loss",
            description = "Continue although data is lost, or other members are left behind.")
    boolean accepted;

    /** @param movedTo the directory with the old files; empty after a dry run */
    record Result(
            boolean dryRun,
            String movedTo,
            LossReport lost,
            List<String> restoreCommands,
            RecoverySequence.Report report) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        ProgressLines progress = new ProgressLines(this);
        DirectorySurvey directory = DirectoryStart.settle(folder);
        SalvageRequest request = SalvageRequest.ifNeededIn(folder).orElse(null);
        if (request != null && DirectoryHolder.hasNode(folder)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "RUNS",
                    "The node in " + folder.root() + " is still running.",
                    "Stop it through its launcher first. In a container, " + request.instructions() + ".");
        }
        StoppedReplica replica = StoppedReplica.remainsIn(folder);
        List<Member> others = Peers.ofStoppedNode(folder);
        boolean starts = !dryRun && directory.configured() && directory.launcher() == NodeLauncher.AGENT;
        if (!dryRun) {
            StoppedRestore.requireStopped(others, "");
        }
        if (starts) {
            new NodeStart(folder).requireOwner();
        }
        Result result;
        try (SalvageRecovery salvage = new SalvageRecovery(folder, replica.position())) {
            RecoverySequence.Report report = RecoverySequence.run(salvage, () -> approve(salvage, others, progress));
            result = new Result(
                    dryRun,
                    Objects.toString(salvage.oldData(), ""),
                    LossReport.of(salvage.losses()),
                    restoreCommands(salvage),
                    report);
        }
        if (dryRun) {
            progress.say("Nothing was changed.");
        } else {
            progress.done("old data", "moved to " + result.movedTo);
            if (!others.isEmpty()) {
                progress.say(RecoverCommand.retirementInstructions(folder, others));
            }
            if (starts) {
                NodeStatus status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
                progress.done("node " + status.name() + " started", "revision " + status.revision());
            } else {
                progress.say("Start the node with its usual command.");
            }
            progress.say(result.report.text());
        }
        progress.lastStep("Salvage", result);
        return ExitCode.OK;
    }

    /** Prints the losses, and returns whether to replace the node's data. */
    private boolean approve(SalvageRecovery salvage, List<Member> others, ProgressLines progress) {
        Losses losses = salvage.losses();
        progress.done("data verified", "up to revision " + losses.revision());
        progress.say(
                losses.isEmpty()
                        ? "No key or SQL commit of this node is lost."
                        : "Lost:\n  "
                                + String.join("\n  ", LossReport.of(losses).lines()));
        if (losses.unidentified() != 0 || losses.laterWrites()) {
            StoreContents left = salvage.contents();
            progress.say("The salvaged data has authentication " + (left.authEnabled() ? "on" : "OFF") + ", "
                    + left.users().size() + " users, and the SQL databases " + left.databases() + ".");
        }
        if (!losses.isEmpty()) {
            progress.say("To fetch the lost data from a backup once the node runs:\n  "
                    + String.join("\n  ", restoreCommands(salvage)));
        }
        if (!losses.databases().isEmpty()) {
            progress.say(
                    "Without a backup, .recover in the sqlite3 shell may extract unverified rows from the old files in db/sql.");
        }
        if (!others.isEmpty()) {
            progress.say("Writes that only the " + others.size()
                    + " other members have are lost. Prefer a member whose data is intact.");
        } else if (!Peers.isKnownAlone(folder())) {
            progress.say(SalvageRecovery.UNKNOWN_MEMBERS);
        }
        if (!dryRun && !accepted && !(losses.isEmpty() && others.isEmpty())) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NOT_ACCEPTED",
                    "Nothing was changed.",
                    Advice.of("To proceed: ", Step.of("recover salvage", "--i-accept-data-loss")));
        }
        return !dryRun;
    }

    private List<String> restoreCommands(SalvageRecovery salvage) {
        Losses losses = salvage.losses();
        String restore = SuggestedCommands.typedName() + " restore " + salvage.backup() + " --other-cluster"
                + global.dataDirOption();
        List<String> commands = new ArrayList<>(
                LossReport.restoreOptions(losses).stream().map(restore::concat).toList());
        if (losses.unidentified() != 0 || losses.laterWrites()) {
            commands.add(restore + " --dry-run  # lists the keys that differ");
        }
        return commands;
    }
}
