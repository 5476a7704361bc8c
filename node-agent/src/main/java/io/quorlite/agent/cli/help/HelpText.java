package io.quorlite.agent.cli.help;

import io.quorlite.agent.cli.help.CommandSyntax.Section;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The output of {@code --help} and {@code --help-all}. */
public final class HelpText {
    private static final int WIDTH = 100;

    private HelpText() {}

    /**
     * Returns the help of a command.
     *
     * @param all whether to include the details, and to describe the options that are otherwise only named
     */
    public static String of(CommandSpec command, boolean all) {
        HelpTopic topic = HelpTopic.of(command);
        CommandSyntax syntax = new CommandSyntax(command);
        List<String> blocks = new ArrayList<>(List.of(topic.summary(), "Usage: " + syntax.synopsis()));
        if (all) {
            topic.details().forEach(paragraph -> blocks.add(wrap("", paragraph)));
        }
        if (!topic.examples().isEmpty()) {
            blocks.add("Examples:\n" + examples(command).indent(2).stripTrailing());
        }
        commandsByTask(command).forEach((task, commands) -> blocks.add(commands(task, commands, command)));
        if (command.parent() == null) {
            blocks.add("For examples and options: " + command.name() + " COMMAND --help");
        } else {
            addArguments(blocks, syntax, all);
        }
        return String.join("\n\n", blocks) + "\n";
    }

    private static void addArguments(List<String> blocks, CommandSyntax syntax, boolean all) {
        List<String> folded = new ArrayList<>();
        for (Section section :
                Stream.concat(syntax.own().stream(), syntax.shared().stream()).toList()) {
            if (section.folded() && !all) {
                folded.add(names(section));
            } else {
                blocks.add(arguments(section));
            }
        }
        if (!all) {
            blocks.add("For the details and these options, use --help-all:\n" + String.join("\n", folded));
        }
    }

    /** Returns a command's examples as a shell script. A long command continues on a second line, before an option. */
    static String examples(CommandSpec command) {
        List<String> lines = new ArrayList<>();
        for (HelpTopic.Example example : HelpTopic.of(command).examples()) {
            String line = command.root().name() + " " + example.arguments();
            int end = line.length() + 2 <= WIDTH ? -1 : line.lastIndexOf(" --", WIDTH - 4);
            lines.add("# " + example.purpose());
            lines.add(end < 0 ? line : line.substring(0, end) + " \\\n " + line.substring(end));
        }
        return String.join("\n", lines);
    }

    /**
     * Groups the subcommands under headings. The heading of a top-level command is determined by the command's Java
     * package.
     */
    static Map<String, List<CommandSpec>> commandsByTask(CommandSpec parent) {
        return new CommandSyntax(parent)
                .subcommands().stream()
                        .collect(Collectors.groupingBy(
                                command -> parent.parent() == null ? task(command) : "Commands",
                                LinkedHashMap::new,
                                Collectors.toList()));
    }

    private static String task(CommandSpec command) {
        String name = command.userObject().getClass().getPackageName();
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "lifecycle" -> "Set up and run a node";
            case "cluster" -> "Manage the cluster";
            case "observe" -> "Observe the cluster";
            case "data" -> "Work with data";
            case "backup" -> "Back up, recover and migrate";
            default -> "Other";
        };
    }

    private static String commands(String heading, List<CommandSpec> commands, CommandSpec parent) {
        int width = longest(parent.subcommands().keySet().stream());
        return heading + ":\n"
                + commands.stream()
                        .map(command ->
                                row(command.name(), width, HelpTopic.of(command).summary()))
                        .collect(Collectors.joining("\n"));
    }

    private static String arguments(Section section) {
        int width = longest(section.arguments().stream().map(CommandSyntax::label));
        return section.heading() + ":\n"
                + section.arguments().stream()
                        .map(argument -> row(CommandSyntax.label(argument), width, CommandSyntax.description(argument)))
                        .collect(Collectors.joining("\n"));
    }

    /** Returns one line that names the options of a section, or the first three if the others do not fit. */
    private static String names(Section section) {
        List<String> names = section.arguments().stream()
                .map(option -> ((OptionSpec) option).names()[0])
                .toList();
        String heading = String.format("  %-20s", section.heading() + ":");
        String line = heading + String.join(", ", names);
        return line.length() <= WIDTH
                ? line
                : heading + String.join(", ", names.subList(0, 3)) + " and " + (names.size() - 3) + " more";
    }

    private static int longest(Stream<String> labels) {
        return labels.mapToInt(String::length).max().orElse(0);
    }

    private static String row(String label, int width, String text) {
        return wrap("  " + label + " ".repeat(width - label.length() + 2), text);
    }

    /**
     * Returns {@code prefix} followed by {@code text}, wrapped to the help's width. Continuation lines are indented by
     * the length of the prefix.
     */
    private static String wrap(String prefix, String text) {
        List<String> lines = new ArrayList<>();
        String rest = text;
        int width = WIDTH - prefix.length();
        while (rest.length() > width && rest.lastIndexOf(' ', width) > 0) {
            int end = rest.lastIndexOf(' ', width);
            lines.add(rest.substring(0, end));
            rest = rest.substring(end + 1);
        }
        lines.add(rest);
        return prefix + String.join("\n" + " ".repeat(prefix.length()), lines);
    }
}
