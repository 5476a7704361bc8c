package io.quorlite.node.internal.cluster.settings;

import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Setting;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingKey.Scope;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings as a system record, or one node's report of its own configuration. The reports feed the
 * cluster's record, according to each {@link SettingKey#scope}. No record holds secrets, only the paths of their files.
 *
 * @param values the settings that differ from their defaults, by the path of their key
 * @param decided the keys that were changed while the cluster ran. For the other keys a node's own value still counts,
 *     so that an upgrade changes no node's behaviour
 */
public record SharedSettings(Map<String, String> values, Set<String> decided) {
    public static final String RECORD = "backup/settings";

    /** The name prefix of the members' latest reports. The member's ID follows the prefix. */
    public static final String SEEN_RECORDS = "backup/settings-of/";

    /** The settings of a cluster that has no record. */
    public static final SharedSettings NONE = new SharedSettings(Map.of(), Set.of());

    /** The settings in the cluster's record. The fixed ones have a record of their own. */
    public static final List<SettingKey> KEYS = Stream.of(SettingKey.values())
            .filter(key -> key.scope() != Scope.NODE && key.change() != SettingKey.Change.FIXED)
            .toList();

    /** The settings that the continuous backup uses. Release 0.4 reports only these. */
    public static final List<SettingKey> OF_CONTINUOUS_BACKUP = KEYS.stream()
            .filter(key -> key.path().matches("backup\\.(continuous\\..*|s3\\..*|passphraseFile|includeCa)"))
            .toList();

    /** A node does not report a longer value, so that its report fits into a system record. */
    private static final int VALUE_CHARS_MAX = 4_096;

    private static final SettingKey TARGET = SettingKey.BACKUP_CONTINUOUS_TARGET;
    private static final SettingKey RETENTION = SettingKey.BACKUP_CONTINUOUS_RETENTION;

    @SuppressWarnings("ConstantValue") // Gson leaves missing fields null
    public static SharedSettings of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, SharedSettings.class)
                .filter(read -> read.values != null && read.decided != null)
                .orElse(NONE);
    }

    /** Returns the cluster's settings as a node has last stored them for the commands on its host. */
    public static SharedSettings lastKnown(DataFolder folder) {
        return KnownSettings.read(folder).cluster();
    }

    /** Returns the configuration in effect on the node in {@code folder}, as far as a command can know it. */
    public static Configuration inEffect(DataFolder folder) {
        return lastKnown(folder).applyTo(Configuration.load(Map.of(), System.getenv(), folder.config()));
    }

    /** Returns a node's report. The backup target is made absolute, and a URL with a password is omitted. */
    static SharedSettings ownOf(Configuration config, Path dataDirectory) {
        Map<String, String> values = new TreeMap<>(Map.of(SettingKey.NAME.path(), "default"));
        for (SettingKey key : SettingKey.values()) {
            String text = config.text(key).strip();
            if (isOwn(config, key)
                    && text.length() <= VALUE_CHARS_MAX
                    && SettingText.shown(key, text).equals(text)) {
                values.put(key.path(), key == TARGET ? BackupTargets.resolve(text, dataDirectory) : text);
            }
        }
        return new SharedSettings(values, Set.of());
    }

    private static boolean isOwn(Configuration config, SettingKey key) {
        return config.isSet(key)
                && !config.text(key).isBlank()
                && !config.text(key).strip().equals(key.defaultValue());
    }

    /** Returns a setting's text, which may be its default. */
    public String text(SettingKey key) {
        return values.getOrDefault(key.path(), key.defaultValue());
    }

    boolean has(SettingKey key) {
        return values.containsKey(key.path());
    }

    /** Returns whether a setting's group has no value, and was never changed. */
    boolean isOpen(SettingKey key) {
        return key.group().stream().noneMatch(one -> has(one) || decided.contains(one.path()));
    }

    /** Returns whether the cluster's value overrides a node's own. */
    boolean binds(SettingKey key) {
        return key.scope() == Scope.CLUSTER && decided.contains(key.path());
    }

    /** Returns the configuration in effect on a node with the configuration {@code own}. */
    public Configuration applyTo(Configuration own) {
        Map<SettingKey, Setting> replaced = new EnumMap<>(SettingKey.class);
        for (SettingKey key : KEYS) {
            boolean longer = key == RETENTION && has(TARGET) && retention().compareTo(own.duration(key)) > 0;
            if (binds(key) || longer || (has(key) && key.group().stream().noneMatch(one -> isOwn(own, one)))) {
                replaced.put(key, new Setting(text(key), "the cluster's settings"));
            }
        }
        if (own.with(replaced).text(SettingKey.BACKUP_PASSPHRASE_FILE).isBlank()) {
            replaced.remove(SettingKey.BACKUP_INCLUDE_CA); // invalid without a passphrase
        }
        return own.with(replaced);
    }

    /**
     * Returns the configuration of a node's scheduled backups. A node that names both a location and an S3 server keeps
     * its own S3 settings, because the cluster's may be those of another server.
     */
    public Configuration applyToScheduled(Configuration own) {
        boolean ownServer = isOwn(own, SettingKey.BACKUP_DIRECTORY)
                && isOwn(own, SettingKey.BACKUP_S3_ENDPOINT)
                && !own.text(SettingKey.BACKUP_S3_ENDPOINT).equals(text(SettingKey.BACKUP_S3_ENDPOINT));
        return applyTo(own)
                .with(ownServer ? S3Settings.KEYS.stream().collect(Collectors.toMap(key -> key, own::get)) : Map.of());
    }

    /**
     * Returns the cluster's settings after a node has reported its own values.
     *
     * @param seen the node's previous report; null if this is its first one
     * @param set the keys that an operator has just set on the node, even if to the values that they had
     * @param founder whether the node's values fill in the settings that are still open
     */
    SharedSettings after(@Nullable SharedSettings seen, SharedSettings own, Set<SettingKey> set, boolean founder) {
        Set<SettingKey> changed = new HashSet<>(set);
        if (seen != null) {
            changed.addAll(changes(seen, own));
        }
        boolean firstTarget = own.has(TARGET) && isOpen(TARGET);
        boolean moves =
                changed.contains(TARGET) && own.has(TARGET) && !own.text(TARGET).equals(text(TARGET));
        // A node's way to the target, such as file paths, reaches the other nodes only if the node sets a new target or
        // has the cluster's target in its own configuration.
        boolean ownsPaths = moves || own.text(TARGET).equals(text(TARGET)) || !has(TARGET);
        Map<String, String> nextValues = new TreeMap<>(values);
        Set<String> nextDecided = new TreeSet<>(decided);
        for (SettingKey key : KEYS) {
            boolean continuous = OF_CONTINUOUS_BACKUP.contains(key);
            boolean edited = key.group().stream().anyMatch(changed::contains);
            boolean decides = continuous && key.scope() == Scope.SHARED
                    ? ownsPaths && (edited || (moves && own.has(key)))
                    : edited || (moves && own.has(key) && S3Settings.KEYS.contains(key) && !binds(key));
            if (own.has(key) && ((firstTarget && continuous) || (founder && !decides && isOpen(key)))) {
                nextValues.put(key.path(), own.text(key));
                nextDecided.remove(key.path());
            } else if (decides) {
                nextValues.compute(key.path(), (path, former) -> own.values.get(path));
                nextDecided.add(key.path());
            }
        }
        // until an operator changes the retention, the cluster uses the longest retention in any node's configuration
        if (!nextDecided.contains(RETENTION.path())
                && own.has(TARGET)
                && own.retention().compareTo(retention()) > 0) {
            nextValues.compute(RETENTION.path(), (path, former) -> own.values.get(path));
        }
        return new SharedSettings(nextValues, nextDecided);
    }

    /** Returns the keys that differ between two reports. A removed value counts only if it was the cluster's. */
    private List<SettingKey> changes(SharedSettings seen, SharedSettings own) {
        return (seen.has(SettingKey.NAME) ? KEYS : OF_CONTINUOUS_BACKUP)
                .stream()
                        .filter(key -> !seen.text(key).equals(own.text(key)))
                        .filter(key -> own.has(key) || seen.text(key).equals(text(key)))
                        .toList();
    }

    /** Returns these settings after a change that no node's configuration has. */
    SharedSettings with(Map<SettingKey, String> changed) {
        Map<String, String> nextValues = new TreeMap<>(values);
        Set<String> nextDecided = new TreeSet<>(decided);
        changed.forEach((key, text) -> {
            nextValues.put(key.path(), text);
            key.group().forEach(one -> nextDecided.add(one.path()));
        });
        return new SharedSettings(nextValues, nextDecided);
    }

    private Duration retention() {
        return DurationText.parse(RETENTION.path(), text(RETENTION), "ms");
    }
}
