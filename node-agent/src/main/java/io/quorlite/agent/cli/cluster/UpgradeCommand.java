package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.cluster.upgrade.NodeUpgrade;
import io.quorlite.agent.cluster.upgrade.UpgradeState;
import io.quorlite.agent.cluster.upgrade.UpgradeStateFile;
import io.quorlite.agent.cluster.upgrade.UpgradeStatus;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.UpgradeRoute;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code upgrade}: performs a rolling upgrade to this binary's version. It can be rolled back until it is finalized.
 */
@Command(
        name = "upgrade",
        subcommands = {
            UpgradeCheckCommand.class,
            UpgradeCommand.Run.class,
            UpgradeCommand.Finalize.class,
            UpgradeCommand.Rollback.class
        })
public final class UpgradeCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(15);

    /** @param takenBack why this node's last upgrade was rolled back, or null if it was not */
    record Result(
            UpgradeStatus.State state,
            String clusterVersion,
            String program,
            List<NodeVersion> nodes,
            String next,
            @Nullable String takenBack) {}

    record NodeVersion(String name, String version) {}

    @Override
    public ExitCode execute() throws Exception {
        Optional<UpgradeState> change =
                global.endpoint == null ? new UpgradeStateFile(folder()).read() : Optional.empty();
        if (change.isPresent() && change.get().isInProgress()) {
            throw new AgentException(
                    ErrorKind.DEGRADED,
                    "INTERRUPTED",
                    "This node's switch from version " + change.get().from().version() + " to "
                            + change.get().to().version() + " was interrupted or is still in progress.",
                    Advice.of("To resume: ", Step.of("upgrade run"), "; to roll back: ", Step.of("upgrade rollback")));
        }
        show(this, AdminClients.open(this).clusterStatus(timeout(CALL)), change.orElse(null));
        return ExitCode.OK;
    }

    private static void show(AgentCommand command, ClusterStatus status, @Nullable UpgradeState last) {
        UpgradeStatus upgradeStatus = UpgradeStatus.of(status, Version.current());
        GlobalOptions global = command.global;
        String next = upgradeStatus.next().isEmpty()
                ? ""
                : Step.of(upgradeStatus.next()).toString();
        UpgradeState.Failure failure =
                last == null || last.step() != UpgradeState.Step.TAKEN_BACK ? null : last.failure();
        if (global.output.isMachine()) {
            Result result = new Result(
                    upgradeStatus.state(),
                    status.clusterRelease().toString(),
                    Version.current(),
                    status.members().stream()
                            .map(member -> new NodeVersion(member.name(), version(member)))
                            .toList(),
                    next,
                    failure == null ? null : failure.message());
            command.printResult("Upgrade", result);
            return;
        }
        if (global.output == OutputForm.QUIET) {
            command.out().println(next);
            return;
        }
        command.out().print(versions(status));
        if (failure != null) {
            command.out().println("The last upgrade attempt on this node was rolled back: " + failure.message());
        }
        command.out().println(next(upgradeStatus, global));
    }

    private static String next(UpgradeStatus upgradeStatus, GlobalOptions global) {
        return upgradeStatus.next().isEmpty()
                ? upgradeStatus.text()
                : SuggestedCommands.worded(
                        Advice.of(upgradeStatus.text() + " ", suggestion(upgradeStatus)), global, false);
    }

    /** Returns the next step. Each node that still has the old version needs {@code upgrade run}. */
    private static Step suggestion(UpgradeStatus upgradeStatus) {
        String next = upgradeStatus.next();
        return next.equals("upgrade run") ? Step.on("each of them", next) : Step.of(next);
    }

    private static TextTable versions(ClusterStatus status) {
        TextTable table = new TextTable("NODE", "VERSION");
        status.members().forEach(member -> table.row(member.name(), version(member)));
        return table;
    }

    private static String version(MemberStatus member) {
        return member.version() == null ? "?" : member.version();
    }

    /**
     * The base class of {@code upgrade run} and {@code upgrade rollback}, which restart the local node with another
     * binary.
     */
    abstract static class BinarySwitchCommand extends AgentCommand {
        private static final Duration START_MAX = Duration.ofMinutes(5);
        private static final Duration WAIT_FOR_OTHER_NODES_MAX = Duration.ofMinutes(30);

        @Option(
                names = "--start-timeout",
                paramLabel = "TIME",
                description = "How long the restarted node may take to serve requests before the previous binary is"
                        + " started again (default: 5m). --timeout sets how long to wait for the other nodes"
                        + " (default: 30m).")
        @Nullable String startTimeout;

        abstract NodeUpgrade.Done change(NodeUpgrade node) throws Exception;

        @Override
        public ExitCode execute() throws Exception {
            DataFolder folder = local(this);
            ProgressLines lines = new ProgressLines(this);

            Duration start =
                    startTimeout == null ? START_MAX : DurationText.parse("--start-timeout", startTimeout, "s");
            NodeUpgrade.Done done = change(new NodeUpgrade(folder, lines, timeout(WAIT_FOR_OTHER_NODES_MAX), start));
            lines.result("NodeUpgrade", done);
            lines.say(done.node() + " runs version " + done.to() + (done.changed() ? "." : " already."));
            if (!global.output.isMachine() && global.output != OutputForm.QUIET) {
                showCluster(done);
            }
            return ExitCode.OK;
        }

        /**
         * Prints every member's version and the next upgrade step. A failure to fetch them does not fail the command,
         * because the local node's upgrade or rollback has already succeeded.
         */
        private void showCluster(NodeUpgrade.Done done) {
            try {
                ClusterStatus status = AdminClients.local(this).clusterStatus(CALL);
                out().print(versions(status));
                UpgradeStatus upgradeStatus = UpgradeStatus.of(status, Version.current());
                if (!upgradeStatus.next().isEmpty() && done.to().equals(Version.current())) {
                    out().println(next(upgradeStatus, global));
                }
            } catch (AgentException error) {
                out().println("To see the other nodes' versions: " + suggest("upgrade"));
            }
        }
    }

    static DataFolder local(AgentCommand command) {
        if (command.global.endpoint != null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "--endpoint cannot be used here: run this command on the node's own host, with the binary"
                            + " that the node should run");
        }
        DataFolder folder = command.folder();
        folder.requireAccess();
        return folder;
    }

    @Command(name = "run")
    static final class Run extends BinarySwitchCommand {
        @Override
        NodeUpgrade.Done change(NodeUpgrade node) throws Exception {
            DirectoryStart.requireAgent(folder());
            if (folder().isInitialised()) { // validate the configuration before stopping the node
                Configuration configuration = Configuration.load(Map.of(), System.getenv(), folder().config());
                var unused = NodeSettings.of(configuration, folder().root(), "", "");
            }
            return node.upgrade();
        }
    }

    @Command(name = "rollback")
    static final class Rollback extends BinarySwitchCommand {
        @Override
        NodeUpgrade.Done change(NodeUpgrade node) throws Exception {
            DirectoryStart.requireAgent(folder());
            return node.rollBack();
        }
    }

    @Command(name = "finalize")
    static final class Finalize extends AgentCommand {
        private static final Duration LIMIT = Duration.ofSeconds(60);

        @Override
        public ExitCode execute() {
            AdminClient client = AdminClients.open(this);
            ClusterStatus status = client.clusterStatus(timeout(LIMIT));
            UpgradeStatus upgradeStatus = UpgradeStatus.of(status, Version.current());
            if (upgradeStatus.state() == UpgradeStatus.State.UNDER_WAY) {
                throw new AgentException(
                        ErrorKind.VERSION_SKEW,
                        "NOT_ALL_UPGRADED",
                        Advice.of(
                                "Nothing was changed. " + upgradeStatus.text() + " ",
                                upgradeStatus.next().isEmpty() ? "" : suggestion(upgradeStatus)),
                        "");
            }
            if (upgradeStatus.state() == UpgradeStatus.State.TO_FINALIZE) {
                if (!global.output.isMachine() && global.output != OutputForm.QUIET) {
                    out().flush();
                }
                Confirmation.ask(
                        this, "After this, no node can roll back to the previous version. Finalize the upgrade?");
            }
            String reply = client.call("POST", UpgradeRoute.PATH, null, timeout(LIMIT));
            UpgradeRoute.Finalized done = Json.read(reply, UpgradeRoute.Finalized.class);
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "UpgradeEnd", reply);
            } else if (global.output != OutputForm.QUIET) {
                out().println("The cluster version is " + (done.changed() ? "now " : "already ") + done.clusterVersion()
                        + (done.changed() ? ", and its new features are enabled." : "."));
            }
            return ExitCode.OK;
        }
    }
}
