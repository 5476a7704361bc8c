package io.quorlite.agent.data.backup.continuous;

import io.quorlite.agent.data.backup.targets.BackupTargets;
import io.quorlite.agent.data.backup.targets.S3Settings;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.DurationText;
import io.quorlite.agent.host.config.Setting;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.SettingText;
import io.quorlite.agent.support.records.RecordJson;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings of the continuous backup, as a system record. The first node that is configured with a backup
 * target creates the record. After that, changing a setting in any node's configuration changes that setting for the
 * whole cluster. The record holds no secrets, only the paths of their files.
 *
 * @param values the settings that differ from their defaults, by the path of their key
 * @param decided the keys that were changed since the record was created. For the other keys a node's own value still counts, as in release 0.3
 */
public record SharedSettings(Map<String, String> values, Set<String> decided) {
    static final String RECORD = "backup/settings";

    /**
     * The name prefix of the system records that store the backup settings that each member last reported from its own
     * configuration. The member's ID follows the prefix.
     */
    static final String SEEN_RECORDS = "backup/settings-of/";

    /** The settings of a cluster that has no record. */
    public static final SharedSettings NONE = new SharedSettings(Map.of(), Set.of());

    /**
     * The settings that describe a host rather than the backup. A node's own value always takes precedence, and the
     * cluster's value is the default.
     */
    private static final Set<SettingKey> OF_HOST = Set.of(
            SettingKey.BACKUP_PASSPHRASE_FILE,
            SettingKey.BACKUP_S3_CA_FILE,
            SettingKey.BACKUP_S3_PROXY,
            SettingKey.BACKUP_S3_CREDENTIALS_FILE,
            SettingKey.BACKUP_S3_PROFILE);

    /** The settings that are shared by all nodes of the cluster. */
    public static final List<SettingKey> KEYS = Stream.of(
                    ContinuousSettings.KEYS,
                    S3Settings.KEYS,
                    List.of(SettingKey.BACKUP_PASSPHRASE_FILE, SettingKey.BACKUP_INCLUDE_CA))
            .flatMap(List::stream)
            .toList();

    private static final SettingKey TARGET = SettingKey.BACKUP_CONTINUOUS_TARGET;
    private static final SettingKey RETENTION = SettingKey.BACKUP_CONTINUOUS_RETENTION;

    @SuppressWarnings("ConstantValue") // Gson leaves missing fields null
    static SharedSettings of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, SharedSettings.class)
                .filter(read -> read.values != null && read.decided != null)
                .orElse(NONE);
    }

    /**
     * Reads the copy of the cluster's backup settings that a node stores in its data directory for CLI commands on the
     * same host. A missing or unreadable copy counts as no settings.
     */
    public static SharedSettings lastKnown(DataFolder folder) {
        try {
            return of(
                    Optional.of(new SystemRecord(RECORD, Bytes.wrap(Files.readAllBytes(folder.backupSettings())), 1)));
        } catch (IOException e) {
            return NONE;
        }
    }

    /**
     * Returns the shared settings that a node's own configuration sets to non-default values. The backup target is made
     * absolute, and the proxy setting is omitted if it contains a password.
     */
    static SharedSettings ownOf(Configuration config, Path dataDirectory) {
        Map<String, String> values = new TreeMap<>();
        for (SettingKey key : KEYS) {
            String text = config.text(key).strip();
            if (isOwn(config, key) && SettingText.shown(key, text).equals(text)) {
                values.put(key.path(), key == TARGET ? BackupTargets.resolve(text, dataDirectory) : text);
            }
        }
        return new SharedSettings(values, Set.of());
    }

    private static boolean isOwn(Configuration config, SettingKey key) {
        return !config.text(key).isBlank() && !config.text(key).strip().equals(key.defaultValue());
    }

    /** Returns a setting's text, which may be its default. */
    public String text(SettingKey key) {
        return values.getOrDefault(key.path(), key.defaultValue());
    }

    /** Returns the configuration that the continuous backup uses on a node with the configuration {@code own}. */
    public Configuration applyTo(Configuration own) {
        Map<SettingKey, Setting> replaced = new EnumMap<>(SettingKey.class);
        for (SettingKey key : KEYS) {
            boolean binding = !OF_HOST.contains(key) && decided.contains(key.path());
            boolean longer = key == RETENTION && !equals(NONE) && retention().compareTo(own.duration(key)) > 0;
            if (binding || longer || (!isOwn(own, key) && values.containsKey(key.path()))) {
                replaced.put(key, new Setting(text(key), "the cluster's settings"));
            }
        }
        return own.with(replaced);
    }

    /**
     * Returns the cluster's settings after a node has reported its own values.
     *
     * @param seen the node's previous report; null if this is its first one
     * @param set the keys that an operator has just set on the node, even if to the values that they had
     */
    SharedSettings after(@Nullable SharedSettings seen, SharedSettings own, Set<SettingKey> set) {
        if (equals(NONE)) {
            return own.text(TARGET).isEmpty() ? NONE : own;
        }
        Set<SettingKey> changed = new HashSet<>(set);
        for (SettingKey key : KEYS) {
            // removing a setting from a node's configuration also removes it from the cluster's settings, but only if
            // both had the same value
            if (seen != null
                    && !seen.text(key).equals(own.text(key))
                    && (own.values.containsKey(key.path()) || seen.text(key).equals(text(key)))) {
                changed.add(key);
            }
        }
        boolean moves = changed.contains(TARGET)
                && !own.text(TARGET).isEmpty()
                && !own.text(TARGET).equals(text(TARGET));
        // A node's host-specific settings, such as file paths, reach the other nodes only if the node sets a new target
        // or has the cluster's target in its own configuration.
        boolean ownsPaths = moves || own.text(TARGET).equals(text(TARGET));
        Map<String, String> nextValues = new TreeMap<>(values);
        Set<String> nextDecided = new TreeSet<>(decided);
        for (SettingKey key : KEYS) {
            boolean hasOwn = own.values.containsKey(key.path());
            if (OF_HOST.contains(key)
                    ? ownsPaths && (changed.contains(key) || (moves && hasOwn))
                    : changed.contains(key)
                            || (moves && hasOwn && S3Settings.KEYS.contains(key) && !decided.contains(key.path()))) {
                nextValues.compute(key.path(), (path, former) -> own.values.get(path));
                nextDecided.add(key.path());
            }
        }
        // until an operator changes the retention, the cluster uses the longest retention in any node's configuration
        if (!nextDecided.contains(RETENTION.path())
                && !own.text(TARGET).isEmpty()
                && own.retention().compareTo(retention()) > 0) {
            nextValues.compute(RETENTION.path(), (path, former) -> own.values.get(path));
        }
        return new SharedSettings(nextValues, nextDecided);
    }

    private Duration retention() {
        return DurationText.parse(RETENTION.path(), text(RETENTION), "ms");
    }
}
