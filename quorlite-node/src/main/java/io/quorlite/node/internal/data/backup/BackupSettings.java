package io.quorlite.node.internal.data.backup;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The backup settings in a node's configuration.
 *
 * @param on whether this node takes scheduled backups
 * @param onRequest whether the node takes them only after an operator has set a {@link ClusterSchedule}
 * @param every the backup interval, unless a {@link ClusterSchedule} overrides it
 * @param keep the number of backups to retain, unless a {@link ClusterSchedule} overrides it
 * @param directory the absolute path or the S3 URL of the backups
 * @param createsDirectory whether the directory is the default one, which is the only one that a node creates
 * @param passphraseFile the file with the encryption passphrase; null for no encryption
 * @param compress whether to compress backups that are neither uploaded nor encrypted
 * @param includeCa whether backups carry the cluster's CA; only with a passphrase
 */
public record BackupSettings(
        boolean on,
        boolean onRequest,
        Duration every,
        int keep,
        String directory,
        boolean createsDirectory,
        @Nullable Path passphraseFile,
        boolean compress,
        boolean includeCa,
        S3Settings s3) {
    /**
     * The minimum interval between scheduled backups. With a shorter interval, a backup would hardly finish before the
     * next is due.
     */
    public static final Duration EVERY_MIN = Duration.ofSeconds(5);

    public static final Duration EVERY_MAX = Duration.ofDays(366);
    public static final int KEEP_MAX = 10_000;

    private static final String DIRECTORY_DEFAULT = DataFile.BACKUPS.fileName();

    /**
     * Reads the settings from a configuration. Relative paths are resolved against {@code dataDirectory}.
     *
     * @throws AgentException if a setting is invalid
     */
    public static BackupSettings of(Configuration config, Path dataDirectory) {
        String schedule = config.text(SettingKey.BACKUP_SCHEDULE).toLowerCase(Locale.ROOT);
        // some YAML parsers read "on" as a string, others as the boolean true
        boolean onRequest = schedule.equals("cluster");
        boolean on = onRequest || schedule.equals("on") || schedule.equals("true");
        if (!on && !schedule.equals("off") && !schedule.equals("false")) {
            throw config.invalid(
                    SettingKey.BACKUP_SCHEDULE,
                    "must be on, off or cluster, not '" + config.text(SettingKey.BACKUP_SCHEDULE) + "'");
        }
        Duration every = config.duration(SettingKey.BACKUP_EVERY);
        if (!isInterval(every)) {
            throw config.invalid(
                    SettingKey.BACKUP_EVERY, "must be 5s to 366d, not " + config.text(SettingKey.BACKUP_EVERY));
        }
        long keep = config.number(SettingKey.BACKUP_KEEP, 1);
        if (keep > KEEP_MAX) {
            throw config.invalid(SettingKey.BACKUP_KEEP, "must be at most " + KEEP_MAX + ", not " + keep);
        }
        Path root = dataDirectory.toAbsolutePath().normalize();
        String passphraseFile = config.text(SettingKey.BACKUP_PASSPHRASE_FILE, () -> "");
        if (isTrue(config, SettingKey.BACKUP_INCLUDE_CA) && passphraseFile.isEmpty()) {
            throw config.invalid(
                    SettingKey.BACKUP_INCLUDE_CA,
                    "needs backup.passphraseFile, because only an encrypted backup can carry the CA's private key");
        }
        String directory;
        try {
            directory = BackupTargets.resolve(config.text(SettingKey.BACKUP_DIRECTORY, () -> DIRECTORY_DEFAULT), root);
        } catch (IllegalArgumentException e) {
            throw config.invalid(SettingKey.BACKUP_DIRECTORY, String.valueOf(e.getMessage()));
        }
        return new BackupSettings(
                on,
                onRequest,
                every,
                (int) keep,
                directory,
                directory.equals(root.resolve(DIRECTORY_DEFAULT).toString()),
                passphraseFile.isEmpty() ? null : root.resolve(passphraseFile),
                isTrue(config, SettingKey.BACKUP_COMPRESS),
                includesCa(config),
                S3Settings.of(config, root));
    }

    /** Returns whether backups carry the cluster's CA. {@code backup.includeCa} has no effect if there is no CA. */
    public static boolean includesCa(Configuration config) {
        return isTrue(config, SettingKey.BACKUP_INCLUDE_CA) && config.isSecured();
    }

    /** Reads a setting that is true or false. */
    public static boolean isTrue(Configuration config, SettingKey key) {
        return switch (config.text(key).strip().toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes" -> true;
            case "false", "off", "no", "" -> false;
            default -> throw config.invalid(key, "must be true or false, not '" + config.text(key) + "'");
        };
    }

    /** Reads the settings of the node in {@code folder}. The node need not be running. */
    public static BackupSettings of(DataFolder folder) {
        return of(
                SharedSettings.lastKnown(folder)
                        .applyToScheduled(Configuration.load(Map.of(), System.getenv(), folder.config())),
                folder.root());
    }

    public static boolean isInterval(Duration every) {
        return every.compareTo(EVERY_MIN) >= 0 && every.compareTo(EVERY_MAX) <= 0;
    }

    /** Returns the backup schedule from this node's configuration, which applies if no cluster-wide schedule is set. */
    public ClusterSchedule schedule() {
        return new ClusterSchedule(!onRequest, every.toMillis(), keep);
    }
}
