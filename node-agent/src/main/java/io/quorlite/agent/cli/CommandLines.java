package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ErrorReporter;
import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.cli.common.HelpOptions;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.help.HelpText;
import io.quorlite.agent.cli.lifecycle.JoinCommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Builds and runs the picocli parser. An option can also be set by an environment variable, unless it overrides a
 * safety check. Every failure is reported with a message and an exit code.
 */
public final class CommandLines {
    /** The options that count only on the command line, because a variable would apply unseen to every command. */
    private static final Set<String> SAFETY_OVERRIDES = Set.of(
            "--bare-etcd-db",
            "--force",
            "--i-accept-data-loss",
            "--ignore-hash-mismatch",
            "--no-encrypt",
            "--no-foreign-keys",
            "--no-undo",
            "--other-cluster",
            "--others-running",
            "--reset",
            "--revert-users",
            "--stale",
            "--trust-encrypted",
            "--while-terminating",
            "--without-unreachable",
            "--yes");

    private CommandLines() {}

    /** Runs the command that {@code arguments} name and returns its exit code. */
    public static int execute(String... arguments) {
        return execute(System.getenv(), parser -> {}, arguments);
    }

    /**
     * Runs a command with the given environment variables and returns its exit code.
     *
     * @param setUp customizes the picocli parser before the command runs
     */
    public static int execute(Map<String, String> environment, Consumer<CommandLine> setUp, String... arguments) {
        Aliases.Translation translated = Aliases.of(arguments);
        List<String> words = translated.arguments();
        CommandLine commandLine = create(environment, words.isEmpty() ? "" : words.get(0));
        if (words.contains(HelpOptions.ALL)) {
            setHelp(commandLine, true);
        }
        commandLine.setCommandName(SuggestedCommands.typedName());
        setUp.accept(commandLine);
        if (!translated.notice().isEmpty()) {
            commandLine.getErr().println(translated.notice());
            commandLine.getErr().flush();
        }
        return commandLine.execute(words.toArray(String[]::new));
    }

    /** Creates a parser with all commands. */
    static CommandLine create(Map<String, String> environment) {
        return create(environment, "");
    }

    private static CommandLine create(Map<String, String> environment, String word) {
        CommandLine commandLine = NodeAgent.parser(word);
        commandLine.setDefaultValueProvider(argument -> fromEnvironment(argument, environment));
        commandLine.setParameterExceptionHandler(new UsageErrors());
        commandLine.setExecutionExceptionHandler(CommandLines::explain);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setUseSimplifiedAtFiles(true);
        setHelp(commandLine, false);
        return commandLine;
    }

    private static void setHelp(CommandLine commandLine, boolean all) {
        commandLine.setHelpSectionKeys(List.of("help"));
        commandLine.setHelpSectionMap(Map.of("help", help -> HelpText.of(help.commandSpec(), all)));
    }

    /**
     * Returns an option's default from the environment variable named {@code NODE_AGENT_} plus the option's long name,
     * or null if it is unset or does not apply.
     */
    private static @Nullable String fromEnvironment(ArgSpec argument, Map<String, String> environment) {
        if (!(argument instanceof OptionSpec option)
                || !option.longestName().startsWith("--")
                || SAFETY_OVERRIDES.contains(option.longestName())) {
            return null;
        }
        String name = option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
        return option.usageHelp() || name.equals("VERSION") ? null : environment.get("NODE_AGENT_" + name);
    }

    private static int explain(Exception failure, CommandLine commandLine, CommandLine.ParseResult parsed) {
        Object command = commandLine.getCommandSpec().userObject();
        GlobalOptions options = command instanceof AgentCommand agent ? agent.global : new GlobalOptions();
        return ErrorReporter.report(failure, options, command instanceof JoinCommand, commandLine.getErr());
    }
}
