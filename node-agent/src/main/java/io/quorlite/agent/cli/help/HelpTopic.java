package io.quorlite.agent.cli.help;

import io.quorlite.node.internal.host.config.SettingKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The help text of one command, read from the resource {@code commands.txt}. That file also documents its format.
 *
 * @param summary one sentence that says what the command does
 * @param details the paragraphs that only {@code --help-all} and the reference page show
 */
public record HelpTopic(String summary, List<String> details, List<Example> examples, List<Group> groups) {
    private static final String ENTRIES = read();

    /** @param arguments the shell command after the program's name */
    public record Example(String arguments, String purpose) {}

    /** @param folded whether {@code --help} lists only the names of the options, without their descriptions */
    record Group(String heading, List<String> options, boolean folded) {}

    /**
     * Returns the entry of a command.
     *
     * @throws IllegalStateException if the resource has none
     */
    public static HelpTopic of(CommandSpec command) {
        String header = "[" + path(command) + "]";
        List<String> lines = ENTRIES.lines()
                .dropWhile(line -> !line.equals(header))
                .takeWhile(line -> !line.isEmpty())
                .toList();
        if (lines.isEmpty()) {
            throw new IllegalStateException("commands.txt has no entry " + header);
        }
        HelpTopic topic = new HelpTopic(lines.get(1), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        lines.stream().skip(2).forEach(topic::add);
        return topic;
    }

    /** Returns a command's name without the program's name, such as {@code backup create}. */
    static String path(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length()).strip();
    }

    private void add(String line) {
        switch (line.charAt(0)) {
            case '$' -> {
                String[] parts = line.substring(2).split(" # ", 2);
                examples.add(new Example(parts[0], parts[1]));
            }
            case '+', '-' -> {
                String[] parts = line.substring(2).split(": ", 2);
                groups.add(new Group(parts[0], List.of(parts[1].split(" ")), line.startsWith("-")));
            }
            default ->
                details.add(line.replace("{live settings}", settings(SettingKey.Change.LIVE))
                        .replace("{fixed settings}", settings(SettingKey.Change.FIXED)));
        }
    }

    private static String settings(SettingKey.Change change) {
        return Arrays.stream(SettingKey.values())
                .filter(key -> key.change() == change)
                .map(SettingKey::path)
                .collect(Collectors.joining(", "));
    }

    private static String read() {
        try (InputStream in = Objects.requireNonNull(HelpTopic.class.getResourceAsStream("commands.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
