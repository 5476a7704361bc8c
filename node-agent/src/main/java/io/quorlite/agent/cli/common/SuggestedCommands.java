package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.NodeAgent;
import io.quorlite.agent.support.error.Suggestion;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adds the user's {@code --data-dir} or {@code --endpoint} to each {@code node-agent} command that an error or hint
 * suggests, so that the pasted command addresses the same node. Commands that {@link Suggestion} marks as meant for
 * another host are left unchanged. Does no I/O.
 */
public final class SuggestedCommands {
    private static final Pattern COMMAND = Pattern.compile(
            "node-agent ((?:token|certs|config|recover|backup|quota|upgrade) [a-z][a-z-]*|[a-z][a-z-]*)");

    private static final Pattern REST_OF_COMMAND = Pattern.compile("^[^;\\n]*?(?=node-agent|;|\\n|$)");

    /** The commands that work only on the local host and therefore never get {@code --endpoint}. */
    private static final Set<String> LOCAL = Set.of(
            "init",
            "join",
            "leave",
            "start",
            "stop",
            "restart",
            "reset",
            "recover",
            "run",
            "sysinfo",
            "config",
            "install",
            "uninstall");

    private static final Set<String> NODE_INDEPENDENT = Set.of(
            "version",
            "help",
            "completion",
            "token inspect",
            "config default",
            "backup list",
            "backup verify",
            "backup prune");

    private SuggestedCommands() {}

    /**
     * Returns {@code text} with the user's {@code --data-dir} or {@code --endpoint} added to each {@code node-agent}
     * command that it suggests.
     *
     * @param joining whether the message comes from {@code join}; this host then has no node yet, so suggested
     *     commands that query a node are meant for other hosts and are left unchanged
     */
    public static String withNodeOptions(String text, GlobalOptions options, boolean joining) {
        if ((options.dataDirectory == null && options.endpoint == null) || !text.contains("node-agent ")) {
            return text;
        }
        Matcher command = COMMAND.matcher(text);
        StringBuilder result = new StringBuilder();
        while (command.find()) {
            String words = command.group(1);
            String first = words.replaceFirst(" .*", "");
            Matcher rest = REST_OF_COMMAND.matcher(text.substring(command.end()));
            boolean alreadyHasNodeOption = rest.find() && rest.group().matches("(?s).*--(data-dir|endpoint) \\S.*");
            boolean local = LOCAL.contains(first);
            boolean known = NodeAgent.isCommand(first) && !NODE_INDEPENDENT.contains(words) && (local || !joining);
            boolean here = !Suggestion.isForAnotherHost(text, command.start());
            String nodeOptions = !alreadyHasNodeOption && known && here ? options(options, local) : "";
            command.appendReplacement(result, Matcher.quoteReplacement(command.group() + nodeOptions));
        }
        return command.appendTail(result).toString();
    }

    /**
     * Returns the user's {@code --endpoint}, TLS and {@code --data-dir} options as text to append to a suggested
     * command. If {@code local} is set, the command works only on this host and gets only {@code --data-dir}.
     */
    private static String options(GlobalOptions options, boolean local) {
        StringBuilder text = new StringBuilder();
        if (!local && options.endpoint != null) {
            text.append(" --endpoint ").append(quoted(options.endpoint));
            text.append(file("--cacert", options.caCertificate))
                    .append(file("--cert", options.certificate))
                    .append(file("--key", options.key));
        }
        return text.append(file("--data-dir", options.dataDirectory)).toString();
    }

    private static String file(String option, @Nullable Path file) {
        return file == null ? "" : " " + option + " " + quoted(file.toString());
    }

    /** Quotes a word for a POSIX shell if necessary. */
    public static String quoted(String word) {
        return word.matches("[\\p{L}\\p{N}._/:@%+,=~\\[\\]-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
