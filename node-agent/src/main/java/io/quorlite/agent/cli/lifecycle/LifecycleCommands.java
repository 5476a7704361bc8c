package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.NodeStart;
import io.quorlite.agent.node.lifecycle.NodeStop;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.StartIntent;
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
            DirectoryStart.requireAgent(folder());
            new NodeStart(folder()).requireOwner();
            stop(this);
            return start(this, true);
        }
    }

    private static ExitCode start(AgentCommand command, boolean serving) throws Exception {
        DataFolder folder = command.folder();
        folder.requireAccess();

        BackgroundProcess background = new BackgroundProcess(folder);
        Optional<ProcessHandle> running = background.process();
        if (running.isPresent()) {
            say(command, "already running", running.get().pid(), "");
            return ExitCode.OK;
        }
        var unused = DirectoryStart.prepare(folder, StartIntent.START);
        long startNanos = System.nanoTime();
        NodeStatus status = new NodeStart(folder).begin().awaitReady(serving, command.timeout(START_LIMIT));
        String seconds = String.format(Locale.ROOT, " in %.1f s", (System.nanoTime() - startNanos) / 1e9);
        say(command, serving ? "ready" : "started", status.identity().pid(), seconds);
        return ExitCode.OK;
    }

    private static void stop(AgentCommand command) throws Exception {
        command.folder().requireAccess();
        NodeStop node = NodeStop.of(command.folder()).orElse(null);
        if (node == null) {
            say(command, "not running", 0, "");
            return;
        }
        String quorumWarning = node.quorumWarning();
        if (!quorumWarning.isEmpty()) {
            Confirmation.warn(
                    command, quorumWarning, "The cluster will not accept writes until this node is back. Stop it?");
        }
        long startNanos = System.nanoTime();
        node.stop(command.timeout(STOP_LIMIT), () -> {
            command.err()
                    .println(Terminal.inProgress()
                            + "the node is transferring any leadership and finishing in-flight requests");
            command.err().flush();
        });

        say(
                command,
                "stopped",
                node.process().pid(),
                String.format(Locale.ROOT, " in %.1f s", (System.nanoTime() - startNanos) / 1e9));
    }

    /** @param pid 0 if the node was not running */
    record Result(String state, long pid) {}

    private static void say(AgentCommand command, String state, long pid, String time) {
        if (command.global.output.isMachine()) {
            command.printResult("NodeProcess", new Result(state, pid));
        } else if (command.global.output != OutputForm.QUIET) {
            command.out()
                    .println("node in " + command.folder().root() + " is " + state + time
                            + (pid == 0 ? "" : " (process " + pid + ")"));
        }
    }
}
