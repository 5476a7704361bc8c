package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.admin.api.StopCheck;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code start}, {@code stop} and {@code restart}. They control the service that is installed for the data directory,
 * or else a background process.
 */
public final class LifecycleCommands {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
    /**
     * The timeout of the request that asks whether stopping this node would cost the cluster its quorum. It exceeds the
     * time for which the server waits for the voters to respond.
     */
    private static final Duration STOP_CHECK_TIMEOUT = Duration.ofSeconds(6);

    private LifecycleCommands() {}

    @Command(name = "start")
    public static final class Start extends AgentCommand {
        /** The values of {@code --wait}. */
        enum Wait {
            READY,
            NONE
        }

        @Option(
                names = "--wait",
                defaultValue = "ready",
                paramLabel = "LEVEL",
                description = "The state to wait for: ready (the node serves requests) or none (it has started)"
                        + " (default: ${DEFAULT-VALUE}).")
        Wait wait = Wait.READY;

        @Override
        public ExitCode execute() throws Exception {
            return start(this, wait == Wait.READY);
        }
    }

    @Command(name = "stop")
    public static final class Stop extends AgentCommand {
        @Override
        public ExitCode execute() throws Exception {
            stop(this);
            return ExitCode.OK;
        }
    }

    @Command(name = "restart")
    public static final class Restart extends AgentCommand {
        @Override
        public ExitCode execute() throws Exception {
            // check first, so that the node is not stopped if this user cannot start it again
            folder().requireNoEtcdLauncher();
            new NodeStart(folder()).requireOwner();
            stop(this);
            return start(this, true);
        }
    }

    private static ExitCode start(AgentCommand command, boolean serving) throws Exception {
        DataFolder folder = command.folder();
        folder.requireAccess();
        RestoredFolder.finishReplacing(folder);
        if (!folder.isInitialised() && !folder.hasData()) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NOT_INITIALISED",
                    "No node found in " + folder.root() + ".",
                    "Create one: node-agent init, or node-agent join <token>; or select another directory"
                            + " with --data-dir");
        }
        BackgroundProcess background = new BackgroundProcess(folder);
        Optional<ProcessHandle> running = background.process();
        if (running.isPresent()) {
            say(command, "already running", running.get().pid(), "");
            return ExitCode.OK;
        }
        folder.requireNoEtcdLauncher();
        long startNanos = System.nanoTime();
        NodeStatus status = new NodeStart(folder).begin().awaitReady(serving, command.timeout(START_LIMIT));
        String seconds = String.format(Locale.ROOT, " in %.1f s", (System.nanoTime() - startNanos) / 1e9);
        say(command, serving ? "ready" : "started", status.identity().pid(), seconds);
        return ExitCode.OK;
    }

    private static void stop(AgentCommand command) throws Exception {
        command.folder().requireAccess();
        BackgroundProcess background = new BackgroundProcess(command.folder());
        Optional<ProcessHandle> running = background.process();
        if (running.isEmpty()) {
            say(command, "not running", 0, "");
            return;
        }
        ProcessHandle process = running.get();
        requireOwn(process);
        String quorumWarning = quorumWarning(AdminClients.local(command));
        if (!quorumWarning.isEmpty()) {
            Confirmation.warn(
                    command, quorumWarning, "The cluster will not accept writes until this node is back. Stop it?");
        }
        long startNanos = System.nanoTime();
        Optional<InstalledService> service = InstalledService.of(command.folder());
        if (service.isPresent()) {
            service.get().stop();
        }
        Duration limit = command.timeout(STOP_LIMIT);
        boolean stopped = background.stop(process, limit, () -> {
            command.err()
                    .println(Terminal.inProgress()
                            + "the node is transferring any leadership and finishing in-flight requests");
            command.err().flush();
        });
        if (!stopped) {
            throw new AgentException(
                    ExitCode.TIMEOUT,
                    "TIMEOUT",
                    "The node did not stop within " + limit.toSeconds() + " s. Process " + process.pid()
                            + " is still shutting down.",
                    "The node's log: " + command.folder().log());
        }
        say(
                command,
                "stopped",
                process.pid(),
                String.format(Locale.ROOT, " in %.1f s", (System.nanoTime() - startNanos) / 1e9));
    }

    /**
     * Throws if the node's process belongs to another user and the caller is not root. The stop signal would otherwise
     * fail silently.
     */
    private static void requireOwn(ProcessHandle process) {
        String self = ProcessHandle.current().info().user().orElse("root");
        String owner = process.info().user().orElse(self);
        if (!self.equals("root") && !self.equals(owner)) {
            throw new AgentException(
                    ExitCode.UNREACHABLE,
                    "PERMISSION_DENIED",
                    "Permission denied: the node runs as " + owner + " (process " + process.pid()
                            + "), but this command runs as " + self + ".",
                    "Run the command as the node's owner or as root.");
        }
    }

    /**
     * Asks the cluster whether it would lose its quorum if this node stopped, and returns the resulting warning.
     * Returns an empty string if the stop is safe, there is no leader, or the request fails.
     */
    private static String quorumWarning(AdminClient client) {
        try {
            NodeStatus self = client.get("/v1/node", NodeStatus.class, STOP_CHECK_TIMEOUT);
            return self.leaderId() == null
                    ? ""
                    : client.get("/v1/members/" + self.id() + "/stop", StopCheck.class, STOP_CHECK_TIMEOUT)
                            .objection();
        } catch (AgentException e) {
            return ""; // do not block the stop; the request also fails if the leader's version lacks this check
        }
    }

    /** @param pid 0 if the node was not running */
    record Result(String state, long pid) {}

    private static void say(AgentCommand command, String state, long pid, String time) {
        if (command.global.output.isMachine()) {
            Output.machine(command.out(), command.global.output, "NodeProcess", new Result(state, pid));
        } else if (command.global.output != OutputForm.QUIET) {
            command.out()
                    .println("node in " + command.folder().root() + " is " + state + time
                            + (pid == 0 ? "" : " (process " + pid + ")"));
        }
    }
}
