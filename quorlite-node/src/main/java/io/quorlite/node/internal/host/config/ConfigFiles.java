package io.quorlite.node.internal.host.config;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;
import org.snakeyaml.engine.v2.schema.Schema;

/** Reads and writes configuration files: YAML 1.2, nested by the dots of {@link SettingKey#path}. */
public final class ConfigFiles {
    private static final Pattern DROP_IN = Pattern.compile("(?i).*\\.ya?ml");

    /**
     * Unicode spaces that YAML does not treat as whitespace. They appear, for example, in text copied from web pages.
     */
    private static final Pattern BLANKS = Pattern.compile("[\\u00a0\\u2007\\u202f\\u3000]");

    private static final String NULLS = "|~|null|Null|NULL";

    /** Keeps each scalar as it is written, because a setting parses its own text. As a number, 1.10 would be 1.1. */
    private static final Schema AS_WRITTEN = new JsonSchema() {
        @Override
        public ScalarResolver getScalarResolver() {
            return (text, plain) -> plain && text.matches(NULLS) ? Tag.NULL : Tag.STR;
        }
    };

    /** Makes the writer quote each string that a reader could take for null or another type. */
    private static final Schema QUOTING = new JsonSchema() {
        @Override
        public ScalarResolver getScalarResolver() {
            ScalarResolver json = super.getScalarResolver();
            return (text, plain) -> plain && text.matches(NULLS) ? Tag.NULL : json.resolve(text, plain);
        }
    };

    private ConfigFiles() {}

    /**
     * Returns the configuration files to read, in order: {@code file}, if it exists, and then the YAML files in the
     * sibling directory {@code config.d}, by name. Later files override earlier ones.
     */
    static List<Path> of(Path file) {
        List<Path> files = new ArrayList<>();
        if (!Files.notExists(file)) { // keep a file that is inaccessible, so that reading it reports the error
            files.add(file);
        }
        Path dropIns = file.resolveSibling(DataFile.CONFIG_DROP_INS.fileName());
        if (Files.isDirectory(dropIns)) {
            try (Stream<Path> found = Files.list(dropIns)) {
                found.filter(path -> DROP_IN.matcher(path.toString()).matches())
                        .sorted(Comparator.comparing(Path::toString))
                        .forEach(files::add);
            } catch (IOException e) {
                throw unreadable(dropIns, e);
            }
        }
        return files;
    }

    static Map<SettingKey, String> read(Path file) {
        EnumMap<SettingKey, String> values = new EnumMap<>(SettingKey.class);
        flatten(file, "", mapping(file, LoadSettings.builder().setSchema(AS_WRITTEN), Load::loadFromString), values);
        return values;
    }

    /**
     * Parses a YAML file as Go's library does: the last of two equal keys counts, and so does only the first document.
     *
     * @param ignored called if a later document has content
     * @throws AgentException if the file is unreadable, or its first document is neither a mapping nor empty
     */
    public static Map<?, ?> firstMapping(Path file, Runnable ignored) {
        return mapping(file, LoadSettings.builder().setAllowDuplicateKeys(true), (load, text) -> {
            List<@Nullable Object> documents = new ArrayList<>();
            load.loadAllFromString(text).forEach(documents::add);
            if (documents.stream().skip(1).anyMatch(Objects::nonNull)) {
                ignored.run();
            }
            return documents.isEmpty() ? null : documents.get(0);
        });
    }

    private static Map<?, ?> mapping(
            Path file, LoadSettingsBuilder settings, BiFunction<Load, String, @Nullable Object> parser) {
        Object document;
        try {
            LoadSettings labelled = settings.setLabel(file.toString()).build();
            String text = BLANKS.matcher(TextFile.read(file)).replaceAll(" ");
            YamlExpansion.problem(labelled, text).ifPresent(problem -> {
                throw new AgentException(ErrorKind.USAGE, file + ", " + problem);
            });
            document = parser.apply(new Load(labelled), text);
        } catch (MarkedYamlEngineException e) {
            // Do not use the exception's message: it quotes the YAML line, which may contain a proxy's password.
            String place = e.getProblemMark()
                    .map(mark -> " in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1))
                    .orElse("");
            throw new AgentException(ErrorKind.USAGE, file + " is not valid YAML: " + e.getProblem() + place);
        } catch (YamlEngineException e) {
            throw new AgentException(ErrorKind.USAGE, file + " is not valid YAML: " + e.getMessage());
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        if (document instanceof Map<?, ?> map) {
            return map;
        } else if (document != null) {
            throw new AgentException(
                    ErrorKind.USAGE, file + " must be a YAML mapping of keys to values, such as 'name: n1'");
        }
        return Map.of();
    }

    private static void flatten(Path file, String prefix, Map<?, ?> map, Map<SettingKey, String> values) {
        map.forEach((name, value) -> {
            String path = prefix + name;
            Optional<SettingKey> key = SettingKey.ofPath(path);
            Optional<SettingKey> inSection = firstInSection(path);
            if (key.isPresent() && !(value instanceof Map)) {
                values.put(key.get(), text(value));
            } else if (inSection.isEmpty()) {
                throw key.isEmpty()
                        ? unknown(file.toString(), path)
                        : new AgentException(
                                ErrorKind.USAGE,
                                file + ": '" + path + "' takes a value, but has keys below it; check the indentation");
            } else if (value instanceof Map<?, ?> nested) {
                flatten(file, path + ".", nested, values);
            } else if (value != null) { // a section is null if all its settings are commented out
                throw new AgentException(
                        ErrorKind.USAGE,
                        file + ": '" + path
                                + "' is a section, so it takes indented 'key: value' lines, such as one for "
                                + inSection.get().path());
            }
        });
    }

    private static String text(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return value == null ? "" : String.valueOf(value);
    }

    /** Returns a setting of the section {@code path}, or empty if there is no such section. */
    private static Optional<SettingKey> firstInSection(String path) {
        return Arrays.stream(SettingKey.values())
                .filter(key -> SettingKey.bare(key.path()).startsWith(SettingKey.bare(path) + "."))
                .findFirst();
    }

    private static AgentException unknown(String where, String path) {
        String nearest = Arrays.stream(SettingKey.values())
                .map(SettingKey::path)
                .min(Comparator.comparingInt(known -> Spelling.distance(known, path)))
                .orElseThrow();
        CharSequence suggestion = Spelling.isNear(path, nearest)
                ? "; did you mean '" + nearest + "'?"
                : Advice.of("; see: ", Step.of("config default"));
        return new AgentException(
                ErrorKind.USAGE,
                "CONFIG_KEY_UNKNOWN",
                Advice.of(
                        where + ": unknown key '" + path + "'",
                        EtcdSettings.counterpart(path)
                                .<CharSequence>map(known -> Advice.of("; ", known))
                                .orElse(suggestion)),
                "");
    }

    /**
     * Returns the file in {@code config.d} to which {@code node-agent config set} writes, so that the command never
     * modifies manually edited files.
     */
    public static Path dropInOfSet(Path file) {
        return file.resolveSibling(DataFile.CONFIG_DROP_INS.fileName()).resolve("90-set.yaml");
    }

    /**
     * Merges {@code values} into the file in {@code config.d} that holds the settings made with {@code node-agent
     * config set}.
     */
    public static void set(Path file, Map<SettingKey, String> values) throws IOException {
        Path dropIn = dropInOfSet(file);
        DurableFile.createDirectories(dropIn.toAbsolutePath().resolveSibling(""));
        Map<SettingKey, String> all = new EnumMap<>(SettingKey.class);
        if (Files.exists(dropIn)) {
            all.putAll(read(dropIn));
        }
        all.putAll(values);
        save(dropIn, all, Files.exists(file) ? file : file.toAbsolutePath().resolveSibling(""));
    }

    /**
     * Writes a configuration file. The file is private if it contains a proxy's password, which is the only secret that
     * a setting can hold.
     *
     * @param owned a path with the owner that a private file gets, because root may configure another user's node
     */
    public static void save(Path file, Map<SettingKey, String> values, Path owned) throws IOException {
        boolean secret = values.getOrDefault(SettingKey.BACKUP_S3_PROXY, "").contains("@");
        DurableFile.replace(file, write(values), secret ? DurableFile.OWNER_ONLY : DurableFile.READABLE);
        if (secret) {
            Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(owned));
        }
    }

    /**
     * Returns the configuration key with the given dot-separated path.
     *
     * @throws AgentException if there is no such key; the message suggests the most similar key
     */
    public static SettingKey key(String path) {
        return SettingKey.ofPath(path).orElseThrow(() -> unknown("config set", path));
    }

    /** Renders the values as YAML, in key order. */
    public static String write(Map<SettingKey, String> values) {
        Map<String, Object> document = new java.util.LinkedHashMap<>();
        new TreeMap<>(values).forEach((key, text) -> {
            int dot = key.path().indexOf('.');
            if (dot < 0) {
                document.put(key.path(), text);
            } else {
                Object section = document.computeIfAbsent(
                        key.path().substring(0, dot), name -> new java.util.LinkedHashMap<String, Object>());
                @SuppressWarnings("unchecked") // a section is always the map that computeIfAbsent creates above
                Map<String, Object> entries = (Map<String, Object>) section;
                entries.put(key.path().substring(dot + 1), value(key, text));
            }
        });
        DumpSettings settings = DumpSettings.builder()
                .setSchema(QUOTING)
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .build();
        return new Dump(settings).dumpToString(document);
    }

    /** Renders a YAML file with all defaults and their descriptions. */
    public static String template() {
        StringBuilder text = new StringBuilder();
        String section = "";
        for (SettingKey key : SettingKey.values()) {
            int dot = key.path().indexOf('.');
            String parent = dot < 0 ? "" : key.path().substring(0, dot);
            if (!parent.equals(section) && !parent.isEmpty()) {
                text.append(parent).append(":\n");
            }
            section = parent;
            String value = key.defaultValue().isEmpty() ? "\"\"" : key.defaultValue();
            text.append(parent.isEmpty() ? "" : "  ")
                    .append(key.path().substring(dot + 1))
                    .append(": ");
            text.append(value).append("  # ").append(key.description()).append('\n');
        }
        return text.toString();
    }

    private static Object value(SettingKey key, String text) {
        if (key == SettingKey.LISTEN_CLIENT && text.contains(",")) {
            return List.of(text.split(","));
        }
        return text.matches("\\d{1,9}") ? (Object) Integer.valueOf(text) : text;
    }

    private static AgentException unreadable(Path file, IOException e) {
        return new AgentException(ErrorKind.USAGE, "cannot read " + file + ": " + ErrorTranslator.describe(e));
    }
}
