package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the continuous backup that are in effect on a node.
 *
 * @param target an absolute directory or an {@code s3://} URL
 * @param interval the time between two segments while clients are writing
 * @param retention how far back a restore must be possible
 * @param passphraseFile the file with the encryption passphrase; null for no encryption
 * @param drill the time between two restore drills; null for none
 * @param continues the text of the cluster's {@link Predecessors}; empty for none
 * @param bootstrap the text of this node's {@link BootstrapChoice}
 */
public record ContinuousSettings(
        String target,
        S3Settings s3,
        Duration interval,
        Duration retention,
        @Nullable Path passphraseFile,
        boolean includeCa,
        @Nullable Duration drill,
        String continues,
        String bootstrap) {

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);
    private static final Duration RETENTION_MIN = Duration.ofMinutes(1);
    private static final Duration RETENTION_MAX = Duration.ofDays(366);

    /**
     * Reads the settings from a configuration, or returns null if no target is set. Relative paths are resolved against
     * {@code dataDirectory}.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if a setting is invalid
     */
    public static @Nullable ContinuousSettings of(Configuration config, Path dataDirectory) {
        Duration interval =
                duration(config, SettingKey.BACKUP_CONTINUOUS_INTERVAL, INTERVAL_MIN, INTERVAL_MAX, "1s to 10s");
        Duration retention =
                duration(config, SettingKey.BACKUP_CONTINUOUS_RETENTION, RETENTION_MIN, RETENTION_MAX, "1m to 366d");
        boolean drills = !isOff(config.text(SettingKey.BACKUP_CONTINUOUS_DRILL));
        Duration drill = drills
                ? duration(
                        config, SettingKey.BACKUP_CONTINUOUS_DRILL, RETENTION_MIN, RETENTION_MAX, "off, or 1m to 366d")
                : null;
        String bootstrap = bootstrap(config);
        String setting = config.text(SettingKey.BACKUP_CONTINUOUS_TARGET, () -> "");
        if (setting.isEmpty()) {
            return null;
        }
        String target;
        try {
            target = BackupTargets.resolve(setting, dataDirectory);
        } catch (IllegalArgumentException e) {
            throw config.invalid(SettingKey.BACKUP_CONTINUOUS_TARGET, String.valueOf(e.getMessage()));
        }
        String passphraseFile = config.text(SettingKey.BACKUP_PASSPHRASE_FILE, () -> "");
        return new ContinuousSettings(
                target,
                S3Settings.of(config, dataDirectory),
                interval,
                retention,
                passphraseFile.isEmpty()
                        ? null
                        : dataDirectory.toAbsolutePath().normalize().resolve(passphraseFile),
                BackupSettings.includesCa(config),
                drill,
                config.text(SettingKey.BACKUP_CONTINUOUS_CONTINUES).strip(),
                bootstrap);
    }

    private static String bootstrap(Configuration config) {
        String text = config.text(SettingKey.BACKUP_CONTINUOUS_BOOTSTRAP, () -> BootstrapChoice.DEFAULT)
                .strip()
                .toLowerCase(Locale.ROOT);
        if (!BootstrapChoice.SYNTAX.matcher(text).matches()) {
            throw config.invalid(
                    SettingKey.BACKUP_CONTINUOUS_BOOTSTRAP,
                    "must be restore, empty, the number of a timeline or a value from the node's log, not '" + text
                            + "'");
        }
        return text;
    }

    /** Returns whether a value of {@code backup.continuous.drill} turns drills off. */
    static boolean isOff(String drill) {
        return List.of("", "off", "false", "0").contains(drill.strip().toLowerCase(Locale.ROOT));
    }

    private static Duration duration(Configuration config, SettingKey key, Duration min, Duration max, String range) {
        Duration value = config.duration(key);
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw config.invalid(key, "must be " + range + ", not " + config.text(key));
        }
        return value;
    }
}
