package io.quorlite.agent.cli.help;

import io.quorlite.agent.cli.help.CommandSyntax.Section;
import io.quorlite.node.internal.host.config.SettingKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The Markdown reference of all commands and settings, which is also {@code docs/reference/cli-reference.md}. */
public final class ReferencePage {
    private static final String INTRODUCTION = """
            <!-- The output of 'node-agent docs'. Do not edit: see CONTRIBUTING.md. -->

            # CLI reference

            This page lists every command with the text of its `--help-all`, and every setting. `quorlite` is a second name of `node-agent`.
            [Commands](commands.md) explains how to select a node, and lists the exit codes.""";

    private static final String GLOBAL_OPTIONS = """
            ## Global options

            Every command with `[OPTIONS]` in its synopsis accepts the connection options and the general options, after the command's name.""";

    private static final String SETTINGS = """
            ## Settings

            A *live* setting takes effect immediately, and a *restart* setting when the node next starts. `config set` cannot change a *fixed* setting.
            [Configuration](configuration.md#settings-of-the-cluster) explains the columns Scope and Recovery.""";

    /** Matches a character that can start inline markup. An underscore inside a word cannot. */
    private static final Pattern MARKUP = Pattern.compile("[\\\\`*<\\[~&]|(?<!\\p{Alnum})_|_(?!\\p{Alnum})");

    private ReferencePage() {}

    /** Returns the whole page. */
    public static String of(CommandSpec root) {
        List<String> blocks = new ArrayList<>(List.of(INTRODUCTION));
        HelpText.commandsByTask(root).forEach((task, commands) -> blocks.add("**" + task + ":** " + links(commands)));
        blocks.add(GLOBAL_OPTIONS);
        // take the shared option groups from the restore command, because it has all of them
        CommandSpec restore =
                Objects.requireNonNull(root.subcommands().get("restore")).getCommandSpec();
        for (Section section : new CommandSyntax(restore).shared()) {
            blocks.add("### " + section.heading());
            blocks.add(table("Option", section.arguments()));
        }
        new CommandSyntax(root).subcommands().forEach(command -> addCommand(blocks, command, "##"));
        blocks.add(SETTINGS);
        blocks.add(settings());
        return String.join("\n\n", blocks) + "\n";
    }

    /** Returns the table of settings, with one row for each {@link SettingKey}. */
    public static String settings() {
        StringBuilder table = new StringBuilder(
                row("Key", "Option and variable", "Default", "Change", "Scope", "Recovery", "Description"));
        table.append("\n| --- | --- | --- | --- | --- | --- | --- |");
        for (SettingKey key : SettingKey.values()) {
            String sources = (key.option().isEmpty() ? "" : code(key.option()) + ", ") + code(key.variable());
            String change = key.change().name().toLowerCase(Locale.ROOT);
            table.append('\n')
                    .append(row(
                            code(key.path()),
                            sources,
                            code(key.defaultValue()),
                            change,
                            key.scope().name().toLowerCase(Locale.ROOT),
                            key.carry().name().toLowerCase(Locale.ROOT),
                            text(key.sentence())));
        }
        return table.toString();
    }

    private static void addCommand(List<String> blocks, CommandSpec command, String heading) {
        HelpTopic topic = HelpTopic.of(command);
        CommandSyntax syntax = new CommandSyntax(command);
        blocks.add(heading + " " + HelpTopic.path(command));
        blocks.add(text(topic.summary()));
        blocks.add("Usage: " + code(syntax.synopsis()));
        topic.details().forEach(paragraph -> blocks.add(text(paragraph)));
        blocks.add("```sh\n" + HelpText.examples(command) + "\n```");
        syntax.own().forEach(section -> blocks.add(table(section.heading(), section.arguments())));
        if (syntax.synopsis().endsWith("[OPTIONS]")) {
            blocks.add(syntax.shared().stream()
                    .map(section -> link(section.heading(), section.heading()))
                    .collect(Collectors.joining(", ", "Also accepts: ", ".")));
        }
        if (!syntax.subcommands().isEmpty()) {
            blocks.add("Subcommands: " + links(syntax.subcommands()));
        }
        syntax.subcommands().forEach(subcommand -> addCommand(blocks, subcommand, heading + "#"));
    }

    private static String links(List<CommandSpec> commands) {
        return commands.stream()
                .map(command -> link(code(command.name()), HelpTopic.path(command)))
                .collect(Collectors.joining(",\n"));
    }

    private static String link(String label, String heading) {
        return "[" + label + "](#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-') + ")";
    }

    private static String table(String heading, List<? extends ArgSpec> arguments) {
        return row(heading, "Description") + "\n| --- | --- |\n"
                + arguments.stream()
                        .map(argument ->
                                row(code(CommandSyntax.label(argument)), text(CommandSyntax.description(argument))))
                        .collect(Collectors.joining("\n"));
    }

    /** Returns a table row. Escapes pipes, which end a cell even inside a code span. */
    private static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|"));
    }

    private static String text(String plain) {
        return MARKUP.matcher(plain).replaceAll("\\\\$0");
    }

    private static String code(String plain) {
        return plain.isEmpty() ? "" : "`" + plain + "`";
    }
}
