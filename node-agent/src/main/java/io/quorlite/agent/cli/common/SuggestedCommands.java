package io.quorlite.agent.cli.common;

import io.quorlite.internal.support.Suggestion;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the commands that the program suggests. A command gets the name that the user typed, and the user's
 * {@code --data-dir} or {@code --endpoint}, so that it addresses the same node.
 *
 * <p>The program's own output builds each command with {@link #of}. Errors and warnings are plain strings, which also
 * come from older nodes, so {@link #withNodeOptions} has to find the commands in them. Does no I/O.
 */
public final class SuggestedCommands {
    /** The program's name in the source of all messages, and in machine-readable output. */
    public static final String PROGRAM = "node-agent";

    /** Matches the program's name and a command, unless they are part of a path or of a longer word. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?<![\\w/.=-])node-agent (?!node-agent)"
                    + "((?:(?:sql token|token|certs|config|recover|backup|quota|upgrade|events|kv|monitoring) )?[a-z][a-z-]*+)(?![\\w/])");

    /** Matches a quoted name or value. An apostrophe within a word neither starts nor ends the quote. */
    private static final Pattern QUOTED = Pattern.compile("(?<!\\w)(['\"]).*?\\1(?!\\w)");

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

    /** All other commands. */
    private static final Set<String> NOT_LOCAL =
            Set.of(("demo add-node token members remove-node drain undrain move-leader promote demote weight "
                            + "certs upgrade status top ui monitoring inspect kv sql quota events compact defrag backup "
                            + "restore import export completion docs version warm-up help")
                    .split(" ", -1));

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

    private static String name(GlobalOptions options) {
        return options.output.isMachine() ? PROGRAM : typedName();
    }

    public static boolean isCommand(String word) {
        return LOCAL.contains(word) || NOT_LOCAL.contains(word);
    }

    /**
     * Returns a command line that addresses the same node as the user's.
     *
     * @param command the command and its subcommand, such as {@code certs status}
     * @param arguments copied unchanged; the caller quotes them for the shell
     */
    static String of(GlobalOptions options, String command, String... arguments) {
        boolean local = LOCAL.contains(command.split(" ", 2)[0]) || NODE_INDEPENDENT.contains(command);
        return name(options) + " " + command + (local ? "" : endpointOptions(options))
                + (arguments.length == 0 ? "" : " " + String.join(" ", arguments)) + options.dataDirOption();
    }

    /** Returns a command line for another host, which gets none of the user's options. */
    public static String on(String host, String arguments) {
        return Suggestion.on(host, typedName(), arguments);
    }

    /**
     * Returns an error or a warning with each command that it suggests adapted to the user's command line. Quoted text
     * and words from the command line stay unchanged. Commands that {@link Suggestion} marks for another host get only
     * the name. The caller must not pass stored data, such as values or rows.
     *
     * @param joining whether the message comes from {@code join}; this host then has no node yet, so suggested commands
     *     that query a node are meant for other hosts and are left unchanged
     */
    public static String withNodeOptions(String text, GlobalOptions options, boolean joining) {
        if (!text.contains(PROGRAM + " ")) {
            return text;
        }
        String name = name(options);
        // A shell word has an apostrophe as '\'', which does not end the quote. The filler keeps the indexes.
        List<MatchResult> quotes =
                QUOTED.matcher(text.replace("'\\''", "____")).results().toList();
        return COMMAND.matcher(text).replaceAll(command -> {
            String words = command.group(1);
            String first = words.replaceFirst(" .*", "");
            if (!isCommand(first)
                    || quotes.stream()
                            .anyMatch(quote -> quote.start() < command.start() && command.start() < quote.end())
                    || options.arguments.stream().anyMatch(a -> a.contains(command.group()))) {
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
        return (local ? "" : endpointOptions(options)) + (hasDirectory ? "" : options.dataDirOption());
    }

    private static String endpointOptions(GlobalOptions options) {
        return options.endpoint == null
                ? ""
                : " --endpoint " + Suggestion.quoted(options.endpoint) + file("--cacert", options.caCertificate)
                        + file("--cert", options.certificate) + file("--key", options.key);
    }

    private static String file(String option, @Nullable Path file) {
        return file == null ? "" : " " + option + " " + Suggestion.quoted(file.toString());
    }
}
