package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.node.internal.host.config.EtcdSettings;
import io.quorlite.node.internal.host.config.Spelling;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports invalid command lines, with suggestions. Destructive commands and options are never suggested, because users
 * may follow a suggestion without knowing what it does.
 */
final class UsageErrors implements CommandLine.IParameterExceptionHandler {
    /**
     * The commands that may appear in a "Did you mean" hint for a mistyped command. Destructive commands are left out.
     */
    private static final Set<String> HARMLESS = Set.of(
            "init",
            "add-node",
            "join",
            "token",
            "list",
            "inspect",
            "status",
            "members",
            "start",
            "certs",
            "renew",
            "run",
            "sysinfo",
            "config",
            "show",
            "default",
            "validate",
            "install",
            "completion",
            "version",
            "help",
            "demo",
            "ui",
            "backup",
            "create",
            "verify",
            "schedule",
            "import",
            "export",
            "monitoring",
            "defrag",
            "kv",
            "get",
            "watch",
            "storage-versions",
            "sql",
            "docs");

    /** Maps command names that users know from other tools to the {@code node-agent} command to suggest instead. */
    private static final Map<String, String> FOREIGN_NAMES = Map.ofEntries(
            Map.entry("nodes", "members"),
            Map.entry("node", "members"),
            Map.entry("list", "members"),
            Map.entry("ls", "members"),
            Map.entry("peers", "members"),
            Map.entry("cluster", "status"),
            Map.entry("health", "status"),
            Map.entry("info", "status"),
            Map.entry("tokens", "token list"),
            Map.entry("certificates", "certs status"),
            Map.entry("doctor", "sysinfo"),
            Map.entry("dashboard", "ui"),
            Map.entry("snapshot", "backup create"),
            Map.entry("support", "inspect"));

    private static final Set<String> DANGEROUS_OPTIONS = Set.of("--force", "--reset", "--yes", "--i-accept-data-loss");

    @Override
    public int handleParseException(ParameterException failure, String[] arguments) {
        CommandLine parser = failure.getCommandLine();
        String message = String.valueOf(failure.getMessage());
        String hint = "";
        if (failure instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String word = unmatched.getUnmatched().get(0);
            CommandSpec spec = parser.getCommandSpec();
            boolean command = !word.startsWith("-") && !spec.subcommands().isEmpty();
            message = command ? message + ": " + spec.qualifiedName() + " has no command '" + word + "'" : message;
            hint = (command ? command(word, spec) : option(unmatched))
                    .map(known -> "Did you mean: " + known + "?")
                    .orElse("See: " + spec.qualifiedName() + " --help");
            hint = EtcdSettings.counterpart(word)
                    .map(known -> SuggestedCommands.worded(known, new GlobalOptions(), false))
                    .orElse(hint);
        }
        if (asksForJson(arguments)) {
            Output.error(parser.getErr(), new AgentException(ErrorKind.USAGE, ErrorKind.USAGE.name(), message, hint));
        } else {
            parser.getErr().println(message);
            if (hint.isEmpty()) {
                parser.usage(parser.getErr());
            } else {
                parser.getErr().println(hint);
            }
        }
        parser.getErr().flush();
        return ErrorKind.USAGE.number();
    }

    private static Optional<String> command(String word, CommandSpec spec) {
        String typed = word.toLowerCase(Locale.ROOT);
        String elsewhere = spec.parent() == null ? FOREIGN_NAMES.get(typed) : null;
        Optional<String> nearest = elsewhere != null
                ? Optional.of(elsewhere)
                : spec.subcommands().keySet().stream()
                        .filter(HARMLESS::contains)
                        .filter(known -> Spelling.isNear(typed, known))
                        .min(Comparator.comparingInt(known -> Spelling.distance(typed, known)));
        return nearest.map(known -> spec.qualifiedName() + " " + known);
    }

    private static Optional<String> option(UnmatchedArgumentException unmatched) {
        List<String> known = unmatched.getSuggestions().stream()
                .filter(option -> !DANGEROUS_OPTIONS.contains(option))
                .toList();
        return known.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", known));
    }

    /**
     * Returns whether the unparsed arguments request JSON or YAML output. They are searched as text, because picocli
     * may have failed before it parsed {@code --output}.
     */
    private static boolean asksForJson(String[] arguments) {
        String line = " " + String.join(" ", arguments).toLowerCase(Locale.ROOT) + " ";
        return Arrays.stream(OutputForm.values())
                .filter(OutputForm::isMachine)
                .map(form -> form.name().toLowerCase(Locale.ROOT) + " ")
                .anyMatch(form -> line.contains(" -o " + form)
                        || line.contains(" -o" + form)
                        || line.contains(" --output " + form)
                        || line.contains(" --output=" + form));
    }
}
