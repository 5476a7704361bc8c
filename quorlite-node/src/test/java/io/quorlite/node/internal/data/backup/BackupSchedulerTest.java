package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups of a single-node cluster on a real datastore. */
@Timeout(180)
@RealTime
@Full
class BackupSchedulerTest {
    private static final long POLL_MILLIS = 50;
    /** High enough that no backup is deleted while the test on a slow machine still inspects it. */
    private static final int KEEP = 1_000;

    private static final byte[] CA = {1, 2, 3};

    @TempDir
    Path folder;

    @Test
    void reportsFailureUntilNextSuccessfulBackup() throws Exception {
        Path backups = folder.resolve("backups");
        Path unmounted = folder.resolve("share/backups");
        AtomicReference<BackupSettings> settings = new AtomicReference<>(settings(Map.of()));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                BackupScheduler keeper =
                        BackupScheduler.start(store, "n1", folder.resolve("data/staging"), settings::get, () -> CA)) {
            BackupStatus first = await(store, status -> status.lastSuccess() != null);
            assertThat(first.node()).isEqualTo("n1");
            assertThat(first.file()).startsWith(backups + "/scheduled-");
            assertThat(first.sizeBytes()).isEqualTo(Files.size(Path.of(String.valueOf(first.file()))));

            settings.set(settings(Map.of(SettingKey.BACKUP_DIRECTORY, unmounted.toString())));
            BackupStatus failed = await(store, status -> status.failure() != null);
            assertThat(failed.failure())
                    .isEqualTo("on n1: the backup directory " + unmounted + " does not exist; mount or create it");
            assertThat(folder.resolve("share")).doesNotExist();
            assertThat(Path.of(String.valueOf(failed.file())))
                    .as("the last good one")
                    .exists();

            Path passphrase = Files.writeString(folder.resolve("passphrase"), "correct horse battery staple\n");
            settings.set(settings(Map.of(
                    SettingKey.TLS_MODE,
                    "auto",
                    SettingKey.BACKUP_PASSPHRASE_FILE,
                    passphrase.toString(),
                    SettingKey.BACKUP_INCLUDE_CA,
                    "true")));
            BackupStatus again = await(store, status -> status.failure() == null);
            assertThat(again.file()).endsWith(".db.enc");
            Path encrypted = Path.of(String.valueOf(again.file()));
            assertThat(PackedBackup.isEncrypted(encrypted)).isTrue();
            assertThat(PackedBackup.unpack(encrypted, folder.resolve("plain"), Passphrase.in(passphrase)))
                    .isEqualTo(CA);
            assertThat(BackupFiles.read(encrypted).revision()).isEqualTo(again.revision());
            keeper.close();
            // close() does not wait for a key derivation that has just started
            Polling.await("an empty staging directory", () -> {
                try (Stream<Path> files = Files.list(folder.resolve("data/staging"))) {
                    return files.findAny().isEmpty();
                }
            });
        }
    }

    @Test
    void rolledBackNodeWarnsAtItsStartOfTheBackupWithItsLostWrites() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("share"));
        BackupSettings often = settings(Map.of(SettingKey.BACKUP_DIRECTORY, backups.toString()));
        BackupSettings rarely =
                settings(Map.of(SettingKey.BACKUP_DIRECTORY, backups.toString(), SettingKey.BACKUP_EVERY, "12h"));
        MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data"))).close();
        Directories.copy(folder.resolve("data"), folder.resolve("image"));
        String lost;
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                BackupScheduler scheduler =
                        BackupScheduler.start(store, "n1", folder.resolve("data/staging"), () -> often, () -> CA)) {
            lost = String.valueOf(
                    await(store, status -> status.lastSuccess() != null).file());
            assertThat(scheduler.divergedBackups()).isNull();
        }

        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("image")));
                BackupScheduler scheduler =
                        BackupScheduler.start(store, "n1", folder.resolve("image/staging"), () -> rarely, () -> CA)) {
            Polling.await("a warning", () -> scheduler.divergedBackups() != null);
            assertThat(scheduler.divergedBackups())
                    .contains("may have writes that this cluster lacks", lost.substring(lost.indexOf("scheduled-")));
        }
    }

    private BackupSettings settings(Map<SettingKey, String> changed) {
        Map<SettingKey, String> all =
                new EnumMap<>(Map.of(SettingKey.BACKUP_EVERY, "5s", SettingKey.BACKUP_KEEP, Integer.toString(KEEP)));
        all.putAll(changed);
        return BackupSettings.of(Configuration.load(all, Map.of(), folder.resolve("config.yaml")), folder);
    }

    private static BackupStatus await(MemberStore store, Predicate<BackupStatus> reached) throws InterruptedException {
        while (true) { // limited by the test's timeout
            BackupStatus status = BackupStatus.of(store.system(), Instant.now());
            if (reached.test(status)) {
                return status;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
