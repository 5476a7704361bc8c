package io.quorlite.agent.etcd.flags;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads etcd's flags from a command line in the syntax of Go's flag package, and from the environment or a file. */
public final class FlagParser {
    private static final String VARIABLE_PREFIX = "ETCD_";
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    /** Whether each known flag is a boolean, by name. */
    private static final Map<String, Boolean> KNOWN = new HashMap<>();

    static {
        for (EtcdFlag flag : EtcdFlag.values()) {
            KNOWN.put(flag.key(), flag.isBoolean());
        }
        UnsupportedFlag.ALL.forEach(flag -> KNOWN.put(flag.key(), flag.isBoolean()));
    }

    private FlagParser() {}

    /** The action that a command line requests. */
    public sealed interface Request {
        record Help() implements Request {}

        record Version() implements Request {}

        /** @param flags the values on the command line, by flag name */
        record Run(Map<String, String> flags) implements Request {}
    }

    /**
     * Parses a command line.
     *
     * @throws AgentException if a flag is unknown, lacks its value, or has a value of the wrong type
     */
    public static Request parse(List<String> arguments) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.equals("--") && i == arguments.size() - 1) {
                break;
            }
            if (!argument.matches("(?s)--?[^-=].*")) {
                throw notAFlag(argument, i);
            }
            String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
            if (parts[0].equals("h") || parts[0].equals("help")) {
                return new Request.Help();
            }
            String key = key(parts[0]);
            if (key == null) {
                throw usage("flag provided but not defined: -" + parts[0]);
            }
            if (parts.length == 1 && !isBoolean(key) && ++i == arguments.size()) {
                throw usage("flag needs an argument: -" + parts[0]);
            }
            String value = parts.length == 2 ? parts[1] : isBoolean(key) ? "true" : arguments.get(i);
            values.put(key, normalized(key, value, "-" + parts[0]));
        }
        new FlagValues(values, List.of()).requireSyntax();
        return "true".equals(values.get(EtcdFlag.VERSION.key())) ? new Request.Version() : new Request.Run(values);
    }

    /**
     * Combines a command line with the environment. If either names a configuration file, that file replaces both.
     *
     * @throws AgentException if a flag and its variable are both set, or if the file is invalid
     */
    public static FlagValues resolve(Request.Run run, Map<String, String> environment) {
        List<String> warnings = new ArrayList<>();
        Map<String, String> values = new HashMap<>(run.flags());
        String named = run.flags().getOrDefault(EtcdFlag.CONFIG_FILE.key(), "");
        String file = named.isEmpty() ? environment.getOrDefault("ETCD_CONFIG_FILE", "") : named;
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (!variable.startsWith(VARIABLE_PREFIX) || value.isEmpty()) {
                return;
            }
            String key = key(variable.substring(VARIABLE_PREFIX.length())
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '-'));
            if (key == null || key.equals(EtcdFlag.VERSION.key())) {
                warnings.add("unrecognized environment variable " + variable);
                return;
            }
            if (!file.isEmpty()) { // etcd does not parse the variables then, so none of them is invalid or in conflict
                values.putIfAbsent(
                        key, TRUE.contains(value) || FALSE.contains(value) ? normalized(key, value, variable) : value);
                return;
            }
            String wanted = normalized(key, value, variable);
            String given = values.put(key, wanted);
            if (given != null && !given.equals(wanted)) {
                throw usage("conflicting environment variable is shadowed by corresponding command-line flag: unset "
                        + variable + ", or remove --" + key);
            }
        });
        values.remove(EtcdFlag.CONFIG_FILE.key());
        if (file.isEmpty()) {
            return new FlagValues(DerivedDefaults.apply(values, DerivedDefaults::hostAddress), warnings);
        }
        Map<String, String> inFile = EtcdConfigFile.read(Path.of(file), warnings);
        String check = values.remove(EtcdFlag.QUORLITE_CHECK.key());
        inFile.compute(EtcdFlag.QUORLITE_CHECK.key(), (key, unused) -> check);
        values.entrySet().removeAll(inFile.entrySet());
        for (EtcdFlag flag : EtcdFlag.values()) {
            if (flag.isSecurity() && values.containsKey(flag.key())) {
                throw usage(flag + " would have no effect, because " + file
                        + " replaces all flags and ETCD_* variables; move the setting into that file");
            }
        }
        if (!values.isEmpty()) {
            warnings.add(
                    file + " replaces these flags or variables: " + String.join(", ", new TreeMap<>(values).keySet()));
        }
        return new FlagValues(DerivedDefaults.apply(inFile, DerivedDefaults::hostAddress), warnings);
    }

    /** Returns the current name of a flag, or null if it is unknown. Many flags were "experimental" in etcd 3.5. */
    static @Nullable String key(String name) {
        String key = name.replaceFirst("^experimental-", "");
        return KNOWN.containsKey(key) ? key : null;
    }

    static boolean isBoolean(String key) {
        return KNOWN.getOrDefault(key, false);
    }

    /** Returns a boolean's value as {@code true} or {@code false}, and any other value unchanged. */
    static String normalized(String key, String value, String source) {
        if (!isBoolean(key) || UnsupportedFlag.isObsolete(key)) {
            return value;
        }
        if (!TRUE.contains(value) && !FALSE.contains(value)) {
            throw usage("invalid boolean value \"" + value + "\" for " + source + ": use true or false");
        }
        return String.valueOf(TRUE.contains(value));
    }

    private static AgentException notAFlag(String argument, int position) {
        return position == 0 && (argument.equals("gateway") || argument.equals("grpc-proxy"))
                ? usage("Quorlite has no '" + argument + "' command; run etcd's own, which works with Quorlite members")
                : usage("'" + argument + "' is not a valid flag; write a boolean as --flag=false");
    }

    static AgentException usage(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }
}
