package io.quorlite.agent.cli.common;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Words steps for the CLI's user. A command gets the name that the user typed, and the user's {@code --data-dir} or
 * {@code --endpoint}, so that it addresses the same node. Does no I/O.
 */
public final class SuggestedCommands {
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

    private SuggestedCommands() {}

    /** Returns the name under which the user started the program: {@code node-agent} or {@code quorlite}. */
    public static String typedName() {
        return System.getProperty("node.agent.name", Step.PROGRAM); // set by the launcher script
    }

    private static String name(GlobalOptions options) {
        return options.output.isMachine() ? Step.PROGRAM : typedName();
    }

    /**
     * Returns a command line that addresses the same node as the user's.
     *
     * @param command the command and its subcommand, such as {@code certs status}
     * @param arguments copied unchanged; the caller quotes them for the shell
     */
    static String of(GlobalOptions options, String command, String... arguments) {
        return Step.of(command, arguments).line(name(options), isLocal(command) ? "" : endpointOptions(options))
                + options.dataDirOption();
    }

    /** Returns a command line for another host, which gets none of the user's options. */
    public static String on(String host, String arguments) {
        return Step.on(host, arguments).line(typedName(), "");
    }

    /**
     * Returns a message with each of its steps adapted to the user's command line.
     *
     * @param joining whether the message comes from {@code join}; this host then has no node yet, so steps that query a
     *     node are meant for other hosts and get no options
     */
    public static String worded(CharSequence message, GlobalOptions options, boolean joining) {
        return Advice.of(message)
                .worded(step -> step.line(
                        name(options), joining && !isLocal(step.command()) ? "" : missingOptions(step, options)));
    }

    /** Returns the user's {@code --endpoint}, TLS and {@code --data-dir} options, unless the step has another node. */
    private static String missingOptions(Step step, GlobalOptions options) {
        return step.isForReporter()
                ? (isLocal(step.command()) ? "" : endpointOptions(options)) + options.dataDirOption()
                : "";
    }

    private static boolean isLocal(String command) {
        return LOCAL.contains(command.split(" ", 2)[0]) || !Step.of(command).isForReporter();
    }

    private static String endpointOptions(GlobalOptions options) {
        return options.endpoint == null
                ? ""
                : " --endpoint " + Step.quoted(options.endpoint) + file("--cacert", options.caCertificate)
                        + file("--cert", options.certificate) + file("--key", options.key);
    }

    private static String file(String option, @Nullable Path file) {
        return file == null ? "" : " " + option + " " + Step.quoted(file.toString());
    }
}
