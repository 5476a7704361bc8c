package io.quorlite.agent.cli.help;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.lifecycle.ConfigOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A command's synopsis, subcommands and grouped arguments, as both the help and the reference page show them. */
record CommandSyntax(CommandSpec command) {
    private static final List<String> CONNECTION = List.of("--data-dir", "--endpoint", "--cacert", "--cert", "--key");
    private static final List<String> GENERAL =
            List.of("--output", "--timeout", "--yes", "--verbose", "--no-color", "--version", "--help");

    /** @param folded whether {@code --help} lists only the names of the arguments, without their descriptions */
    record Section(String heading, List<? extends ArgSpec> arguments, boolean folded) {}

    /** Returns a synopsis that spells out only the required options and the parameters. */
    String synopsis() {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        command.options().stream().filter(OptionSpec::required).forEach(option -> words.add(label(option)));
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        boolean runsAlone = command.userObject() instanceof AgentCommand;
        if (!subcommands().isEmpty()) {
            words.add(runsAlone ? "[COMMAND]" : "COMMAND");
        }
        return String.join(" ", words) + (runsAlone ? " [OPTIONS]" : "");
    }

    List<CommandSpec> subcommands() {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .toList();
    }

    /**
     * Returns the help sections for this command's positional parameters and for its options that are not
     * {@linkplain #shared shared} with other commands. Omits empty sections.
     */
    List<Section> own() {
        List<Section> groups = HelpTopic.of(command).groups().stream()
                .map(group -> new Section(group.heading(), named(group.options()), group.folded()))
                .toList();
        List<OptionSpec> ungrouped = new ArrayList<>(sorted(command.options().stream()));
        Stream.concat(groups.stream(), shared().stream()).forEach(group -> ungrouped.removeAll(group.arguments()));
        Stream<Section> first = Stream.of(
                new Section("Arguments", command.positionalParameters(), false),
                new Section("Options", ungrouped, false));
        return withArguments(Stream.concat(first, groups.stream()));
    }

    /**
     * Returns the help sections for the option groups that several commands share, such as the S3 options. Omits empty
     * sections.
     */
    List<Section> shared() {
        Stream<OptionSpec> s3 =
                command.options().stream().filter(option -> option.longestName().startsWith("--s3-"));
        Stream<OptionSpec> settings = command.mixins().values().stream()
                .filter(mixin -> mixin.userObject() instanceof ConfigOptions)
                .flatMap(mixin -> mixin.options().stream());
        return withArguments(Stream.of(
                new Section("S3 options", sorted(s3), true),
                new Section("Node settings", settings.toList(), true),
                new Section("Connection options", named(CONNECTION), true),
                new Section("General options", named(GENERAL), true)));
    }

    /** Returns the label of an option or parameter in the help's tables, such as {@code -f, --file FILE}. */
    static String label(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }

    static String description(ArgSpec argument) {
        return String.join(" ", argument.description());
    }

    private List<OptionSpec> named(List<String> names) {
        return names.stream().map(command::findOption).filter(Objects::nonNull).toList();
    }

    /**
     * Sorts the visible options by name, because the model's order comes from reflection and may differ between JVMs.
     */
    private static List<OptionSpec> sorted(Stream<OptionSpec> options) {
        return options.filter(option -> !option.hidden())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .toList();
    }

    private static List<Section> withArguments(Stream<Section> sections) {
        return sections.filter(section -> !section.arguments().isEmpty()).toList();
    }
}
