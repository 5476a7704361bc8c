package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.OldData;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code reset}: removes the node from this host. Its data is moved aside, not deleted. */
@Command(name = "reset")
public final class ResetCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Duration STOP = Duration.ofSeconds(60);

    @Option(names = "--force", description = "Proceed even if the node is still a member of a multi-node cluster.")
    boolean force;

    record Result(String movedTo) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();

        if (!OldData.exists(folder, DirectoryStart.prepare(folder, StartIntent.RESET))) {
            out().println((Files.exists(folder.root())
                            ? "nothing to reset: no node found in "
                            : "nothing to reset: no such directory: ")
                    + folder.root());
            return ExitCode.OK;
        }
        BackgroundProcess background = new BackgroundProcess(folder);
        Optional<ProcessHandle> running = background.process();
        if (running.isEmpty() && DirectoryHolder.hasNode(folder)) {
            throw folder.managedByApplication();
        }
        if (running.isPresent() && !force) {
            requireSingleNode();
        }
        Confirmation.ask(this, "Stop the node in " + folder.root() + " and move its data aside?");
        if (running.isPresent() && !background.stop(running.get(), timeout(STOP), () -> {})) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "The node (process " + running.get().pid() + ") did not stop before the timeout.");
        }
        Path aside = OldData.moveAside(folder);
        if (global.output.isMachine()) {
            printResult("Reset", new Result(aside.toString()));
        } else if (global.output == OutputForm.QUIET) {
            out().println(aside);
        } else {
            out().println("Moved the node's data to " + aside + ".");
            out().println("To restore it: " + OldData.undoCommand(folder, aside));
            out().println("To delete it permanently: rm -r " + Step.quoted(aside.toString()));
        }
        return ExitCode.OK;
    }

    /**
     * Throws if the running node's cluster has other members, or if that cannot be checked. A reset does not remove the
     * node from the membership, so the cluster would be left with a dead member.
     */
    private void requireSingleNode() {
        ClusterStatus cluster;
        try {
            cluster = AdminClients.local(this).clusterStatus(CALL);
        } catch (AgentException e) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "MEMBER",
                    Advice.of(
                            "Refused: the node is running, and its cluster membership cannot be checked: "
                                    + e.getMessage() + ". Stop it first: ",
                            Step.of("stop"),
                            ". To override: --force"),
                    "");
        }
        if (cluster.members().size() > 1) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "MEMBER",
                    Advice.of(
                            "Refused: this node is one of " + cluster.members().size()
                                    + " members, and a reset would not remove it from the cluster. Leave the cluster first:"
                                    + " ",
                            Step.of("leave"),
                            ". To override: --force"),
                    "");
        }
    }
}
