package io.quorlite.node.internal.host.config;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * All settings of a node, each with its origin (option, environment variable, file or default). Immutable. A value is
 * validated when a getter parses it, not when the configuration is loaded.
 */
public final class Configuration {
    public static final String API_VERSION = "node-agent/v1";
    /** The name of the configuration file in the data directory. */
    public static final String FILE = DataFile.CONFIG.fileName();

    private final Map<SettingKey, Setting> settings;

    private Configuration(Map<SettingKey, Setting> settings) {
        this.settings = settings;
    }

    /**
     * Loads the configuration. In descending precedence, the sources are: command-line options, environment variables,
     * the files in {@code config.d} (later names first), the main file, and defaults.
     *
     * @param options the settings from the command line
     * @param file the main configuration file, which need not exist; {@code config.d} is in the same directory
     * @throws AgentException if a file is unreadable or has an unknown key
     */
    public static Configuration load(Map<SettingKey, String> options, Map<String, String> environment, Path file) {
        Map<SettingKey, Setting> given = new EnumMap<>(SettingKey.class);
        options.forEach((key, text) -> given.put(key, new Setting(text, key.option())));
        return load(Map.of(), given, environment, file);
    }

    /**
     * Loads the configuration for a front end with its own options and defaults.
     *
     * @param defaults replace the usual defaults of their keys
     * @param given the settings with the highest precedence
     */
    public static Configuration load(
            Map<SettingKey, Setting> defaults,
            Map<SettingKey, Setting> given,
            Map<String, String> environment,
            Path file) {
        EnumMap<SettingKey, Setting> settings = new EnumMap<>(SettingKey.class);
        for (SettingKey key : SettingKey.values()) {
            settings.put(key, new Setting(key.defaultValue(), "default"));
        }
        settings.putAll(defaults);
        for (Path source : ConfigFiles.of(file)) {
            ConfigFiles.read(source).forEach((key, text) -> settings.put(key, new Setting(text, source.toString())));
        }
        for (SettingKey key : SettingKey.values()) {
            String text = environment.get(key.variable());
            if (text != null) {
                settings.put(key, new Setting(text, key.variable()));
            }
        }
        settings.putAll(given);
        Configuration configuration = new Configuration(settings);
        configuration.requireApiVersion();
        return configuration;
    }

    private void requireApiVersion() {
        if (!text(SettingKey.API_VERSION).equalsIgnoreCase(API_VERSION)) {
            throw invalid(
                    SettingKey.API_VERSION,
                    "must be '" + API_VERSION + "', not '" + text(SettingKey.API_VERSION) + "'");
        }
    }

    /** Returns this configuration with some settings replaced. */
    public Configuration with(Map<SettingKey, Setting> replaced) {
        Map<SettingKey, Setting> all = new EnumMap<>(settings);
        all.putAll(replaced);
        return new Configuration(all);
    }

    /**
     * Returns this configuration with the values that a user assigned by key. An error in such a value names only the
     * key.
     */
    public Configuration withAssigned(Map<SettingKey, String> values) {
        Map<SettingKey, Setting> assigned = new EnumMap<>(SettingKey.class);
        values.forEach((key, text) -> assigned.put(key, new Setting(text, "")));
        return with(assigned);
    }

    public Setting get(SettingKey key) {
        return settings.getOrDefault(key, new Setting(key.defaultValue(), "default"));
    }

    /** Returns whether an option, a variable, a file or the cluster gives the setting a value, even the default one. */
    public boolean isSet(SettingKey key) {
        return !get(key).origin().equals("default");
    }

    public String text(SettingKey key) {
        return get(key).text();
    }

    /** Returns the value, or the result of {@code otherwise} if the value is blank. */
    public String text(SettingKey key, Supplier<String> otherwise) {
        String text = text(key);
        return text.isBlank() ? otherwise.get() : text;
    }

    public List<String> texts(SettingKey key) {
        return Arrays.stream(text(key).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /**
     * Returns the element of {@code choices} that the setting equals, ignoring case.
     *
     * @param choices at least two values, in lower case
     * @throws AgentException if the setting has another value
     */
    public String choice(SettingKey key, String... choices) {
        String value = text(key).strip().toLowerCase(Locale.ROOT);
        List<String> known = List.of(choices);
        if (!known.contains(value)) {
            int last = choices.length - 1;
            throw invalid(
                    key,
                    "must be " + String.join(", ", known.subList(0, last)) + " or " + choices[last] + ", not '"
                            + text(key) + "'");
        }
        return value;
    }

    /**
     * Returns the log level in lower case.
     *
     * @throws AgentException if the level is unknown
     */
    public String logLevel() {
        return choice(SettingKey.LOG_LEVEL, "error", "warn", "info", "debug", "trace");
    }

    /**
     * Returns whether the log format is JSON.
     *
     * @throws AgentException if the format is neither {@code text} nor {@code json}
     */
    public boolean isLogStructured() {
        return choice(SettingKey.LOG_FORMAT, "text", "json").equals("json");
    }

    /**
     * Returns whether the node uses TLS.
     *
     * @throws AgentException if the TLS mode is unknown
     */
    public boolean isSecured() {
        return choice(SettingKey.TLS_MODE, "auto", "none").equals("auto");
    }

    /**
     * Returns whether the node is configured as an arbiter.
     *
     * @throws AgentException if the role is unknown
     */
    public boolean isArbiter() {
        return choice(SettingKey.ROLE, "auto", "arbiter").equals("arbiter");
    }

    /**
     * Returns the setting as an integer.
     *
     * @throws AgentException if it is not an integer or is less than {@code least}
     */
    public long number(SettingKey key, long least) {
        long number;
        try {
            number = Long.parseLong(text(key).strip());
        } catch (NumberFormatException e) {
            throw invalid(key, "'" + text(key) + "' is not an integer");
        }
        if (number < least) {
            throw invalid(
                    key,
                    least == 0
                            ? "must not be negative, but is " + number
                            : "must be at least " + least + ", not " + number);
        }
        return number;
    }

    public Duration duration(SettingKey key) {
        return DurationText.parse(where(key), text(key), "ms");
    }

    public long size(SettingKey key) {
        return Sizes.parse(where(key), text(key));
    }

    /** Describes where a setting came from, for error messages: the option, the variable, or the file and key. */
    public String where(SettingKey key) {
        String origin = get(key).origin();
        if ((origin.equals(key.option()) && !origin.isEmpty()) || origin.equals(key.variable())) {
            return origin;
        }
        return origin.isEmpty() || origin.equals("default") ? key.path() : origin + ": " + key.path();
    }

    public AgentException invalid(SettingKey key, String problem) {
        return new AgentException(ErrorKind.USAGE, where(key) + ": " + problem);
    }
}
