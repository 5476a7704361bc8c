package io.quorlite.common.internal;

import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command that an error or a warning suggests. The CLI and the status page word each step for their own user. Logs,
 * SQL errors and applications show {@link #toString}.
 *
 * @param command the command and its subcommand, such as {@code certs status}
 * @param arguments the rest of the command line, in which users' text is {@link #quoted}; empty if there is none
 * @param host the node on which to run the command, as a name or a description; null for the node that reports
 * @param dataDirectory the directory that the command must use; null for the directory of the node that reports
 */
public record Step(
        String command,
        String arguments,
        @Nullable String host,
        @Nullable String dataDirectory) implements Serializable {
    /** The program's name in logs and in machine-readable output. */
    public static final String PROGRAM = "node-agent";

    private static final Set<String> NODE_INDEPENDENT = Set.of(
            "version",
            "help",
            "completion",
            "token inspect",
            "config default",
            "backup list",
            "backup verify",
            "backup prune");

    /** Returns a step for the node that reports it. */
    public static Step of(String command, String... arguments) {
        return new Step(command, String.join(" ", arguments), null, null);
    }

    /** Returns a step for another host, such as {@code [on a member] node-agent add-node}. */
    public static Step on(String host, String command, String... arguments) {
        return new Step(command, String.join(" ", arguments), host, null);
    }

    /** Returns this step for the node in {@code directory}. */
    public Step in(Path directory) {
        return new Step(command, arguments, host, directory.toString());
    }

    /** Returns whether the command must address the node that reports it, which the step does not name. */
    public boolean isForReporter() {
        return host == null && dataDirectory == null && !NODE_INDEPENDENT.contains(command);
    }

    /**
     * Returns the command line.
     *
     * @param options further options, each with a leading space
     */
    public String line(String program, String options) {
        return (host == null ? "" : "[on " + host + "] ") + program + " " + command + options
                + (arguments.isEmpty() ? "" : " " + arguments)
                + (dataDirectory == null ? "" : " --data-dir " + quoted(dataDirectory));
    }

    @Override
    public String toString() {
        return line(PROGRAM, "");
    }

    /**
     * Parses the steps in a text. Where a step's arguments end is unknown, so only {@code --data-dir} makes them count.
     */
    static List<Step> shownIn(String text) {
        String command =
                "(?:(?:sql token|token|certs|config|recover|backup|quota|upgrade) (?!and |describes))?[a-z][a-z-]*+";
        String directory = "(?: ((?:(?!" + PROGRAM + " )[^;\\n])+?))?? --data-dir ([^\\s']*[^\\s'.,;]|'[^']*')";
        return Pattern.compile(
                        "(?:\\[on ([^\\]]+)] )?(?<![\\w/.=-])" + PROGRAM + " (" + command + ")(?:" + directory + ")?")
                .matcher(text)
                .results()
                .map(line -> new Step(
                        line.group(2),
                        line.group(3) == null ? "" : line.group(3),
                        line.group(1),
                        line.group(4) == null ? null : line.group(4).replace("'", "")))
                .toList();
    }

    /** Quotes a word for a POSIX shell if necessary. */
    public static String quoted(String word) {
        return word.matches("[\\p{L}\\p{N}._/:@%+,=~\\[\\]-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
