package io.quorlite.agent.cli;

import io.quorlite.faults.CommandResult;
import io.quorlite.systemtests.fixture.Launcher;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A {@code node-agent} command that runs in the test's JVM, which saves about half a second of CPU for starting another
 * JVM. A node that the command starts is still a real process. This class is in the CLI's package to capture a
 * command's output.
 */
@NullMarked
public final class InProcessCommand {
    /** The commands that do not read standard input, use the terminal, handle signals or replace the node's binary. */
    private static final Set<String> SUPPORTED = Set.of(
            "add-node backup certs compact config defrag demote drain events init join kv leave members move-leader promote"
                    .concat(" quota recover remove-node reset restore start status stop token top undrain weight")
                    .split(" ", -1));

    static {
        System.setProperty("node.agent.launcher", Launcher.path().toString());
    }

    private InProcessCommand() {}

    public static boolean supports(String... arguments) {
        boolean isSqlWithoutInput =
                arguments[0].equals("sql") && List.of(arguments).contains("-c");
        return isSqlWithoutInput || SUPPORTED.contains(arguments[0]);
    }

    /** Returns the full names of all visible commands that have no subcommands, such as {@code backup create}. */
    public static List<String> leafCommands() {
        return leaves(CommandLines.create(Map.of()).getCommandSpec())
                .map(command -> command.qualifiedName().split(" ", 2)[1])
                .toList();
    }

    private static Stream<CommandSpec> leaves(CommandSpec command) {
        if (command.subcommands().isEmpty()) {
            return Stream.of(command);
        }
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .flatMap(InProcessCommand::leaves);
    }

    /**
     * Runs a command to completion.
     *
     * @param environment default values of options; a node that the command starts does not inherit these variables
     */
    public static CommandResult run(Map<String, String> environment, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = CommandLines.execute(
                environment, parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)), arguments);
        return new CommandResult(exitCode, out.toString(), err.toString());
    }
}
