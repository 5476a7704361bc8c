package io.quorlite.agent.host.service;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Edits the text of a systemd unit or OpenRC script so that it starts another version of {@code node-agent}, while
 * preserving the operator's customizations. Does no I/O.
 */
final class ServiceText {
    /** The regular expression for one word of a systemd command line, including quotes and escapes. */
    private static final String WORD = "(?:\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|[^\\s\"'\\\\]|\\\\.)++";

    private static final Pattern WORDS = Pattern.compile(WORD);

    /**
     * Matches the path of the {@code node-agent} executable in a unit's {@code ExecStart} line: the word before
     * {@code run}, even after a wrapper program or inside a shell command.
     */
    private static final Pattern PROGRAM = Pattern.compile(
            "^ExecStart=[-@:+!|]*+(?:.*?[\\s\"'])??(\"/(?:[^\"\\\\]|\\\\.)*+\"|[^\\s\"']++)(?=(?:[ \\t]|\\\\\\n)++run\\s)",
            Pattern.MULTILINE);

    private static final Pattern ARGUMENTS = Pattern.compile(
            "^ExecStart=(?:" + WORD + "[ \\t]++)+?(run(?:[ \\t]++" + WORD + ")*+)[ \\t]*+$", Pattern.MULTILINE);
    private static final Pattern OPEN_RC_PROGRAM = Pattern.compile("^command=.*$", Pattern.MULTILINE);
    private static final Pattern OPEN_RC_ARGUMENTS =
            Pattern.compile("^command_args=(\"(?:[^\"\\\\]|\\\\.)*+\")$", Pattern.MULTILINE);

    private static final Pattern CONTINUED = Pattern.compile("[ \\t]*+\\\\\\n[ \\t]*+");
    private static final String VARIABLES = "Environment=";

    /**
     * The environment variables that depend on the installed version, and so are not copied from the old systemd unit
     * to the new one in an upgrade.
     */
    private static final List<String> INSTALLATION_VARIABLES = List.of("NODE_AGENT_CACHE=", "JAVA_HOME=");

    private ServiceText() {}

    /**
     * Returns the systemd unit or OpenRC script {@code text} with the path of the {@code node-agent} executable
     * replaced by {@code launcher}.
     */
    static String startingWith(boolean systemd, String text, Path launcher) {
        if (!systemd) {
            String command = "command=" + ServiceFile.assigned(ServiceFile.shellWord(launcher));
            return OPEN_RC_PROGRAM.matcher(text).replaceAll(Matcher.quoteReplacement(command));
        }
        Matcher program = PROGRAM.matcher(text);
        if (!program.find()) {
            return text;
        }
        Pattern named = Pattern.compile("(?<![\\w/.])" + Pattern.quote(program.group(1)) + "(?![\\w/.-])");
        String word = Matcher.quoteReplacement(ServiceFile.unitWord(launcher).replace("$", "$$"));
        return text.lines()
                .map(line -> line.startsWith("Exec") ? named.matcher(line).replaceAll(word) : line)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /**
     * Returns the systemd unit or OpenRC script {@code text} with the environment variables and the {@code node-agent
     * run} options copied from the previous unit or script, {@code former}.
     */
    static String withSettingsOf(boolean systemd, String text, String former) {
        if (!systemd) {
            // OpenRC keeps environment variables in a separate file
            return withArguments(OPEN_RC_ARGUMENTS, text, former);
        }
        String joined = CONTINUED.matcher(former).replaceAll(" ");
        List<String> known = text.lines().toList();
        String added = joined.lines()
                .flatMap(ServiceText::variables)
                .filter(line -> !known.contains(line))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        return withArguments(ARGUMENTS, text, joined).replace("\nExecStart=", "\n" + added + "ExecStart=");
    }

    private static Stream<String> variables(String line) {
        if (line.startsWith("EnvironmentFile=")) {
            return Stream.of(line);
        }
        return line.startsWith(VARIABLES)
                ? WORDS.matcher(line.substring(VARIABLES.length()))
                        .results()
                        .map(MatchResult::group)
                        .filter(word ->
                                INSTALLATION_VARIABLES.stream().noneMatch(word.replaceFirst("^[\"']", "")::startsWith))
                        .map(word -> VARIABLES + word)
                : Stream.empty();
    }

    private static String withArguments(Pattern arguments, String text, String former) {
        Matcher theirs = arguments.matcher(former);
        Matcher ours = arguments.matcher(text);
        return theirs.find() && ours.find()
                ? text.substring(0, ours.start(1)) + theirs.group(1) + text.substring(ours.end(1))
                : text;
    }
}
