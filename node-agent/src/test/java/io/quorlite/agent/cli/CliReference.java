package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.lifecycle.ConfigOptions;
import io.quorlite.agent.cli.lifecycle.RunCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The generator of {@code docs/reference/cli-reference.md}. It reads the picocli model rather than the rendered help, so the page
 * does not depend on the terminal or the environment.
 */
final class CliReference {
    private static final String INTRODUCTION = """
            <!-- Generated from the command definitions by ReferencePagesTest. Do not edit: see CONTRIBUTING.md. -->

            # CLI reference

            This page lists every command of `node-agent` with the text of its `--help`.
            [Commands](commands.md) groups the commands by task and lists the exit codes.""";

    private static final String GLOBAL_OPTIONS = """
            ## Global options

            Every command with `[OPTIONS]` in its synopsis accepts these options, after the command's name.""";

    private static final String CONFIGURATION_OPTIONS = """
            ## Configuration options

            These options select the configuration file and override its [settings](configuration.md#settings).""";

    /** The order of options. The model's order comes from reflection, which may differ between JVMs. */
    private static final Comparator<OptionSpec> BY_NAME = Comparator.comparing(OptionSpec::longestName);

    private CliReference() {}

    /** Returns the whole page. */
    static String page() {
        CommandSpec root = CommandLines.create(Map.of()).getCommandSpec();
        CommandSpec run = CommandSpec.forAnnotatedObject(new RunCommand());
        List<OptionSpec> global = run.options().stream()
                .filter(option -> isGlobal(run, option))
                .sorted(BY_NAME)
                .toList();
        List<String> blocks = new ArrayList<>(List.of(
                INTRODUCTION,
                index(root),
                GLOBAL_OPTIONS,
                arguments("Option", global),
                CONFIGURATION_OPTIONS,
                arguments("Option", mixedIn(run, ConfigOptions.class))));
        subcommands(root).forEach(command -> addSection(blocks, command, "##"));
        return String.join("\n\n", blocks) + "\n";
    }

    private static void addSection(List<String> blocks, CommandSpec command, String heading) {
        blocks.add(heading + " " + name(command));
        blocks.add(Markdown.block(synopsis(command)));
        for (String paragraph : command.usageMessage().description()) {
            if (!paragraph.isBlank()) {
                blocks.add(text(paragraph));
            }
        }
        if (!parameters(command).isEmpty()) {
            blocks.add(arguments("Parameter", parameters(command)));
        }
        if (!ownOptions(command).isEmpty()) {
            blocks.add(arguments("Option", ownOptions(command)));
        }
        if (!mixedIn(command, ConfigOptions.class).isEmpty()) {
            blocks.add("Accepts the [configuration options](#configuration-options).");
        }
        String examples = String.join("\n", command.usageMessage().footer()).strip();
        if (!examples.isEmpty()) {
            blocks.add(Markdown.block(examples));
        }
        if (!subcommands(command).isEmpty()) {
            blocks.add("Subcommands: " + index(command));
        }
        subcommands(command).forEach(subcommand -> addSection(blocks, subcommand, heading + "#"));
    }

    private static String index(CommandSpec parent) {
        return subcommands(parent).stream()
                .map(command -> "[`" + command.name() + "`](#" + name(command).replace(' ', '-') + ")")
                .collect(Collectors.joining(",\n"));
    }

    /** Returns the command's name without the name of the binary, such as {@code backup create}. */
    private static String name(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length() + 1);
    }

    /** Returns a synopsis that spells out only the required options and the parameters. */
    private static String synopsis(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (command.userObject() instanceof AgentCommand) {
            words.add("[OPTIONS]");
        }
        ownOptions(command).stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + value(option)));
        for (PositionalParamSpec parameter : parameters(command)) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        if (!subcommands(command).isEmpty()) {
            words.add(command.userObject() instanceof GroupCommand ? "COMMAND" : "[COMMAND]");
        }
        return String.join(" ", words);
    }

    private static String arguments(String kind, List<? extends ArgSpec> arguments) {
        List<List<String>> rows = new ArrayList<>();
        for (ArgSpec argument : arguments) {
            rows.add(List.of(Markdown.code(label(argument)), text(String.join(" ", argument.description()))));
        }
        return Markdown.table(List.of(kind, "Description"), rows);
    }

    private static String label(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? String.join(", ", option.names()) + value(option)
                : argument.paramLabel();
    }

    /** Returns the text that follows an option's name: nothing for a flag, otherwise the label of the value. */
    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        String label = option.paramLabel() + (option.arity().max() > 1 ? "..." : "");
        return option.arity().min() == 0 ? " [" + label + "]" : " " + label;
    }

    /** Converts a help text, which may contain picocli's styles and format specifiers, to Markdown. */
    private static String text(String help) {
        return Markdown.text(Ansi.OFF.string(help).replace("%n", " ").replace("%%", "%"));
    }

    private static List<CommandSpec> subcommands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .toList();
    }

    private static List<PositionalParamSpec> parameters(CommandSpec command) {
        return command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .toList();
    }

    private static List<OptionSpec> ownOptions(CommandSpec command) {
        List<OptionSpec> shared = mixedIn(command, ConfigOptions.class);
        return command.options().stream()
                .filter(option -> !option.hidden() && !isGlobal(command, option) && !shared.contains(option))
                .sorted(BY_NAME)
                .toList();
    }

    private static boolean isGlobal(CommandSpec command, OptionSpec option) {
        return option.usageHelp()
                || option.versionHelp()
                || mixedIn(command, GlobalOptions.class).contains(option);
    }

    /** Returns the options that the command takes from a mixin of the given type. */
    private static List<OptionSpec> mixedIn(CommandSpec command, Class<?> type) {
        return command.mixins().values().stream()
                .filter(mixin -> type.isInstance(mixin.userObject()))
                .flatMap(mixin -> mixin.options().stream())
                .sorted(BY_NAME)
                .toList();
    }
}
