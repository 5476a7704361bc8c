package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.ErrorReporter;
import io.quorlite.agent.cli.common.GlobalOptions;
import io.quorlite.agent.cli.lifecycle.NodeRun;
import io.quorlite.agent.cli.lifecycle.SettingsSource;
import io.quorlite.node.internal.host.config.SettingKey;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A minimal parser for the usual command line of a node: {@code run} followed by options with values. It avoids
 * picocli, whose classes and command model would stay in the node's memory. Any other or invalid command line is left
 * to picocli.
 */
public final class RunLineParser {
    private static final String DATA_DIR = "--data-dir";
    private static final String CONFIG = "--config";
    private static final String INITIAL_CLUSTER = "--initial-cluster";
    private static final String INITIAL_CLUSTER_TOKEN = "--initial-cluster-token";

    /**
     * The global CLI options that this parser does not support. If the environment sets any of them through a
     * {@code NODE_AGENT_*} variable, picocli parses the command line instead.
     */
    private static final List<String> GLOBAL_OPTIONS = List.of(
            "--endpoint", "--cacert", "--cert", "--key", "--output", "--timeout", "--no-color", "--verbose", "--yes");

    private RunLineParser() {}

    /**
     * Parses a {@code run} command line, runs the node and returns its exit code. Returns empty without running
     * anything if the command line needs the full picocli parser.
     */
    public static Optional<Integer> execute(Map<String, String> environment, String... arguments) {
        NodeRun run = read(environment, arguments);
        if (run == null) {
            return Optional.empty();
        }
        PrintWriter out = new PrintWriter(System.out, true);
        PrintWriter err = new PrintWriter(System.err, true);
        try {
            int exitCode = run.execute(out, err).number();
            out.flush();
            return Optional.of(exitCode);
        } catch (Exception e) {
            GlobalOptions options = new GlobalOptions();
            options.dataDirectory = run.dataDirectory();
            return Optional.of(ErrorReporter.report(e, options, false, err));
        }
    }

    /**
     * Parses a {@code run} command line. Returns null if it is another command, is invalid, or uses features that only
     * picocli supports.
     */
    static @Nullable NodeRun read(Map<String, String> environment, String... arguments) {
        if (arguments.length == 0
                || !arguments[0].equals("run")
                || GLOBAL_OPTIONS.stream().anyMatch(option -> environment.containsKey(variable(option)))) {
            return null;
        }
        Map<String, String> values = values(arguments);
        if (values == null) {
            return null;
        }
        Map<SettingKey, String> given = new EnumMap<>(SettingKey.class);
        for (SettingKey key : SettingKey.values()) {
            String value = values.get(key.option());
            if (value != null) {
                given.put(key, value);
            }
        }
        for (String option : List.of(DATA_DIR, CONFIG, INITIAL_CLUSTER, INITIAL_CLUSTER_TOKEN)) {
            String value = environment.get(variable(option));
            if (value != null) {
                values.putIfAbsent(option, value);
            }
        }
        try {
            return new NodeRun(
                    path(values.get(DATA_DIR)),
                    new SettingsSource(path(values.get(CONFIG)), given),
                    values.getOrDefault(INITIAL_CLUSTER, ""),
                    values.getOrDefault(INITIAL_CLUSTER_TOKEN, NodeRun.INITIAL_CLUSTER_TOKEN));
        } catch (InvalidPathException e) {
            return null;
        }
    }

    private static @Nullable Map<String, String> values(String... arguments) {
        Set<String> known = new HashSet<>(Set.of(CONFIG, INITIAL_CLUSTER, INITIAL_CLUSTER_TOKEN));
        Arrays.stream(SettingKey.values()).map(SettingKey::option).forEach(known::add);
        Map<String, String> values = new HashMap<>();
        for (int i = 1; i < arguments.length; i++) {
            String option = arguments[i];
            int equals = option.indexOf('=');
            String value;
            if (equals > 0) {
                value = option.substring(equals + 1);
                option = option.substring(0, equals);
            } else if (++i < arguments.length) {
                value = arguments[i];
            } else {
                return null;
            }
            boolean plain = !value.isEmpty() && "-@\"'".indexOf(value.charAt(0)) < 0;
            if (!plain || option.isEmpty() || !known.contains(option) || values.put(option, value) != null) {
                return null;
            }
        }
        return values;
    }

    private static String variable(String option) {
        return "NODE_AGENT_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }
}
