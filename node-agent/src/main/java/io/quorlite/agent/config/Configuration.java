package io.quorlite.agent.config;

import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** All settings of a node, each with its origin. Immutable; values are looked at when they are asked for. */
public final class Configuration {
    public static final String API_VERSION = "node-agent/v1";
    /** The name of the file in the data directory, and of the directory of drop-ins beside it. */
    public static final String FILE = "config.yaml";

    private final Map<Key, Setting> settings;

    private Configuration(Map<Key, Setting> settings) {
        this.settings = settings;
    }

    /**
     * Collects them; the first that has a key wins: options, environment, drop-ins (the last by name first), file,
     * defaults.
     *
     * @param options by key, what the command line gave
     * @param file which need not exist; its drop-ins are in {@code config.d} beside it
     * @throws Refusal where a file cannot be read, or has a key that is not known
     */
    public static Configuration load(Map<Key, String> options, Map<String, String> environment, Path file) {
        EnumMap<Key, Setting> settings = new EnumMap<>(Key.class);
        for (Key key : Key.values()) {
            settings.put(key, new Setting(key.defaultValue(), "default"));
        }
        for (Path source : ConfigFiles.of(file)) {
            ConfigFiles.read(source).forEach((key, text) -> settings.put(key, new Setting(text, source.toString())));
        }
        for (Key key : Key.values()) {
            String text = environment.get(key.variable());
            if (text != null) {
                settings.put(key, new Setting(text, key.variable()));
            }
        }
        options.forEach((key, text) -> settings.put(key, new Setting(text, key.option())));
        Configuration configuration = new Configuration(settings);
        configuration.requireApiVersion();
        return configuration;
    }

    private void requireApiVersion() {
        if (!text(Key.API_VERSION).equalsIgnoreCase(API_VERSION)) {
            throw wrong(
                    Key.API_VERSION, "this version reads '" + API_VERSION + "', not '" + text(Key.API_VERSION) + "'");
        }
    }

    public Setting get(Key key) {
        return settings.getOrDefault(key, new Setting(key.defaultValue(), "default"));
    }

    public String text(Key key) {
        return get(key).text();
    }

    /** The value, or what {@code otherwise} gives where nobody set one. */
    public String text(Key key, Supplier<String> otherwise) {
        String text = text(key);
        return text.isBlank() ? otherwise.get() : text;
    }

    public List<String> texts(Key key) {
        return Arrays.stream(text(key).split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /**
     * Returns the one of {@code choices} that the setting names, in any letter case.
     *
     * @param choices at least two, in lower case
     * @throws Refusal if the setting has another value
     */
    public String choice(Key key, String... choices) {
        String value = text(key).strip().toLowerCase(Locale.ROOT);
        List<String> known = List.of(choices);
        if (!known.contains(value)) {
            int last = choices.length - 1;
            throw wrong(
                    key,
                    String.join(", ", known.subList(0, last)) + " or " + choices[last] + ", not '" + text(key) + "'");
        }
        return value;
    }

    /** @throws Refusal if the level is unknown */
    public String logLevel() {
        return choice(Key.LOG_LEVEL, "error", "warn", "info", "debug", "trace");
    }

    /**
     * Whether the log is for programs.
     *
     * @throws Refusal if its format is neither of the two
     */
    public boolean isLogStructured() {
        return choice(Key.LOG_FORMAT, "text", "json").equals("json");
    }

    /** @throws Refusal if the TLS mode is unknown */
    public boolean isSecured() {
        return choice(Key.TLS_MODE, "auto", "none").equals("auto");
    }

    /** @throws Refusal if it is not a whole number from {@code least} on */
    public long number(Key key, long least) {
        long number;
        try {
            number = Long.parseLong(text(key).strip());
        } catch (NumberFormatException e) {
            throw wrong(key, "'" + text(key) + "' is not a whole number");
        }
        if (number < least) {
            throw wrong(key, least == 0 ? "not negative, but " + number : "at least " + least + ", not " + number);
        }
        return number;
    }

    public Duration duration(Key key) {
        return Durations.parse(where(key), text(key), "ms");
    }

    public long size(Key key) {
        return Sizes.parse(where(key), text(key));
    }

    /** What a person would look for: the option, the variable, or the key in its file. */
    public String where(Key key) {
        String origin = get(key).origin();
        if ((origin.equals(key.option()) && !origin.isEmpty()) || origin.equals(key.variable())) {
            return origin;
        }
        return origin.isEmpty() || origin.equals("default") ? key.path() : origin + ": " + key.path();
    }

    public Refusal wrong(Key key, String problem) {
        return new Refusal(ExitCode.USAGE, where(key) + ": " + problem);
    }
}
