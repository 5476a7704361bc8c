package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.NodeAgent;
import io.quorlite.node.internal.support.error.Suggestion;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adapts each {@code node-agent} command that an error or hint suggests to the user's command line. The command gets
 * the name that the user typed, and the user's {@code --data-dir} or {@code --endpoint}, so that it addresses the same
 * node. Commands that {@link Suggestion} marks as meant for another host get only the name. Does no I/O.
 */
public final class SuggestedCommands {
    /** The program's name in the source of all messages, and in machine-readable output. */
    public static final String PROGRAM = "node-agent";

    /** Matches the program's name and a command, unless they are part of a path or of a longer word. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?<![\\w/.=-])node-agent (?!node-agent)"
                    + "((?:(?:sql token|token|certs|config|recover|backup|quota|upgrade|events|kv|monitoring) )?[a-z][a-z-]*+)(?![\\w/])");

    private static final Pattern REST_OF_COMMAND = Pattern.compile("^[^;\\n]*?(?= node-agent |;|\\n|$)");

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

    /** Returns the name under which the user started the program: {@code node-agent} or {@code quorlite}. */
    public static String typedName() {
        return System.getProperty("node.agent.name", PROGRAM); // set by the launcher script
    }

    /**
     * Returns {@code text} with each command that it suggests adapted to the user's command line. The caller must not
     * pass stored data, such as values or rows. Words that the text quotes from the command line stay unchanged.
     *
     * @param joining whether the message comes from {@code join}; this host then has no node yet, so suggested
     *     commands that query a node are meant for other hosts and are left unchanged
     */
    public static String withNodeOptions(String text, GlobalOptions options, boolean joining) {
        if (!text.contains(PROGRAM + " ")) {
            return text;
        }
        String name = options.output.isMachine() ? PROGRAM : typedName();
        return COMMAND.matcher(text).replaceAll(command -> {
            String words = command.group(1);
            String first = words.replaceFirst(" .*", "");
            if (!NodeAgent.isCommand(first) || options.arguments.stream().anyMatch(a -> a.contains(command.group()))) {
                return command.group();
            }
            boolean local = LOCAL.contains(first);
            boolean forThisNode = !NODE_INDEPENDENT.contains(words)
                    && (local || !joining)
                    && !Suggestion.isForAnotherHost(text, command.start());
            Matcher rest = REST_OF_COMMAND.matcher(text.substring(command.end()));
            String added = forThisNode && rest.find() ? missingOptions(rest.group(), options, local) : "";
            return Matcher.quoteReplacement(name + " " + words + added);
        });
    }

    /**
     * Returns the user's {@code --endpoint}, TLS and {@code --data-dir} options that a suggested command lacks. Returns
     * an empty string if the command already selects another node.
     *
     * @param rest the arguments that the suggested command has
     * @param local whether the command works only on this host, and so gets only {@code --data-dir}
     */
    private static String missingOptions(String rest, GlobalOptions options, boolean local) {
        boolean hasDirectory = rest.contains("--data-dir ");
        boolean hasUsersDirectory = options.dataDirectory != null && rest.contains(options.dataDirOption());
        if (rest.contains("--endpoint ") || (hasDirectory && !hasUsersDirectory)) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        if (!local && options.endpoint != null) {
            text.append(" --endpoint ").append(Suggestion.quoted(options.endpoint));
            text.append(file("--cacert", options.caCertificate))
                    .append(file("--cert", options.certificate))
                    .append(file("--key", options.key));
        }
        return text + (hasDirectory ? "" : options.dataDirOption());
    }

    private static String file(String option, @Nullable Path file) {
        return file == null ? "" : " " + option + " " + Suggestion.quoted(file.toString());
    }
}
