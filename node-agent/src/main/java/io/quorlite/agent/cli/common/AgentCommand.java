package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputErrors;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of the {@code node-agent} CLI commands. It provides the options that all commands share, such as
 * {@code --data-dir} and {@code --output}.
 */
public abstract class AgentCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    public CommandSpec spec;

    @Mixin
    public final GlobalOptions global = new GlobalOptions();

    @Mixin
    final HelpOptions help = new HelpOptions();

    /** The default data directory. It is chosen once, because the choice depends on whether a node runs. */
    private @Nullable DataFolder defaultFolder;

    @Override
    public final Integer call() throws Exception {
        for (CommandSpec parent = spec.parent(); parent != null; parent = parent.parent()) {
            if (parent.userObject() instanceof AgentCommand outer) {
                global.addFrom(outer.global);
            }
        }
        global.arguments = spec.root().commandLine().getParseResult().expandedArgs();
        ExitCode exitCode;
        try {
            exitCode = execute();
        } catch (OutOfMemoryError e) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "The command ran out of memory (" + e.getMessage() + ") with a heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20) + " MiB.",
                    "Set NODE_AGENT_HEAP to a larger size, and run the command again.");
        }
        out().flush();
        if (needsOutput()) {
            // throws on an output error, unless the cause is a pipe that its reader closed
            boolean unused = isOutputClosed();
        }
        return exitCode.number();
    }

    /** Runs the command. Errors are reported by throwing. */
    public abstract ExitCode execute() throws Exception;

    /** Returns whether the command fails if its output cannot be written. */
    public boolean needsOutput() {
        return true;
    }

    /**
     * Returns a command line to suggest, which addresses the same node as this command; see
     * {@link SuggestedCommands#of}.
     */
    public String suggest(String command, String... arguments) {
        return SuggestedCommands.of(global, command, arguments);
    }

    /**
     * Adapts the commands in an error or a warning to the user's command line. For other output, use {@link #suggest}.
     */
    public String hint(CharSequence text) {
        return SuggestedCommands.worded(text, global, false);
    }

    public PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Prints the command's result in the selected machine-readable format. */
    public final void printResult(String kind, Record result) {
        Output.machine(out(), global.output, kind, result);
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /**
     * Returns whether standard output is a pipe whose reader has closed it. This is detected only after a write.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if output failed for another reason, such as a
     *     full disk
     */
    public final boolean isOutputClosed() {
        if (!out().checkError() && !System.out.checkError()) {
            return false;
        }
        OutputErrors.throwUnlessBrokenPipe();
        return true;
    }

    /**
     * Returns the data directory of the node that this command operates on: {@code --data-dir}, or else the default.
     */
    public DataFolder folder() {
        if (global.dataDirectory != null) {
            return new DataFolder(global.dataDirectory);
        }
        if (defaultFolder == null) {
            defaultFolder =
                    createsNode() ? DataFolder.byDefault(System.getenv()) : DataFolder.ofExistingNode(System.getenv());
        }
        return defaultFolder;
    }

    /**
     * Returns whether this command creates a node, as {@code init} and {@code join} do. If so, an existing
     * {@code ./data} is not considered as the default data directory.
     */
    public boolean createsNode() {
        return false;
    }

    public Duration timeout(Duration otherwise) {
        return global.timeout == null ? otherwise : DurationText.parse("--timeout", global.timeout, "s");
    }
}
