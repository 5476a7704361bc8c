package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.Version;
import io.quorlite.agent.support.error.ExitCode;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code docs}: prints a Markdown reference of all commands, options and settings. Users can search it, or diff the
 * output of two releases.
 */
@Command(
        name = "docs",
        description = "Prints a Markdown reference of all commands, options and settings of this version, for"
                + " searching or for comparison with another version.")
final class DocsCommand extends AgentCommand {
    @Override
    public ExitCode execute() {
        CommandLine root = spec.root().commandLine();
        out().println("# node-agent " + Version.current());
        out().println();
        out().println("## Global options");
        options(out(), spec.args().stream().filter(DocsCommand::isCommon).toList());
        root.getSubcommands().values().stream().distinct().forEach(sub -> command(out(), sub.getCommandSpec()));
        settings(out());
        return ExitCode.OK;
    }

    private static void command(PrintWriter out, CommandSpec command) {
        if (command.usageMessage().hidden()) {
            return;
        }
        out.println();
        out.println("## " + command.qualifiedName().replace("node-agent ", ""));
        out.println();
        out.println(text(command.usageMessage().description()));
        List<ArgSpec> own =
                command.args().stream().filter(argument -> !isCommon(argument)).toList();
        if (!own.isEmpty()) {
            options(out, own);
        }
        command.subcommands().values().stream().distinct().forEach(sub -> command(out, sub.getCommandSpec()));
    }

    private static boolean isCommon(ArgSpec argument) {
        return argument.userObject() instanceof java.lang.reflect.Field field
                        && field.getDeclaringClass() == GlobalOptions.class
                || argument instanceof OptionSpec option && (option.usageHelp() || option.versionHelp());
    }

    private static void options(PrintWriter out, List<ArgSpec> arguments) {
        out.println();
        out.println("| | |");
        out.println("| --- | --- |");
        for (ArgSpec argument : arguments) {
            String names = argument instanceof OptionSpec option ? String.join(", ", option.names()) : "";
            boolean flag =
                    argument instanceof OptionSpec option && option.arity().max() == 0;
            String label = flag ? "" : argument.paramLabel();
            out.println(
                    "| `" + cell((names + " " + label).strip()) + "` | " + cell(text(argument.description())) + " |");
        }
    }

    private static void settings(PrintWriter out) {
        out.println();
        out.println("## Settings");
        out.println();
        out.println("| Key | Option of `run` | Environment variable | Default | Description |");
        out.println("| --- | --- | --- | --- | --- |");
        Arrays.stream(SettingKey.values())
                .map(key -> List.of(
                        code(key.path()),
                        code(key.option()),
                        code(key.variable()),
                        code(key.defaultValue()),
                        cell(key.description())))
                .forEach(cells -> out.println("| " + String.join(" | ", cells) + " |"));
    }

    private static String text(String... lines) {
        return Ansi.OFF.string(String.join(" ", lines));
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + cell(text) + "`";
    }

    private static String cell(String text) {
        return text.replace("|", "\\|").replaceAll("\\s*\\R\\s*", " ");
    }
}
