package io.quorlite.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EncryptedBackup;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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

    @TempDir
    Path folder;

    @Test
    void reportsFailureUntilNextSuccessfulBackup() throws Exception {
        Path backups = folder.resolve("backups");
        Path file = Files.createFile(folder.resolve("file"));
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                BackupScheduler keeper =
                        BackupScheduler.start(store, "n1", folder.resolve("data/staging"), settings(backups))) {
            BackupStatus first = await(store, status -> status.lastSuccess() != null);
            assertThat(first.node()).isEqualTo("n1");
            assertThat(first.file()).startsWith(backups + "/scheduled-");
            assertThat(first.sizeBytes()).isEqualTo(Files.size(Path.of(String.valueOf(first.file()))));

            keeper.settings(settings(file));
            BackupStatus failed = await(store, status -> status.failure() != null);
            assertThat(failed.failure()).isEqualTo("on n1: " + file + " is not a directory");
            assertThat(Path.of(String.valueOf(failed.file())))
                    .as("the last good one")
                    .exists();

            Path passphrase = Files.writeString(folder.resolve("passphrase"), "correct horse battery staple\n");
            keeper.settings(new BackupSettings(true, BackupSettings.EVERY_MIN, KEEP, backups, passphrase));
            BackupStatus again = await(store, status -> status.failure() == null);
            assertThat(again.file()).endsWith(".db.enc");
            Path encrypted = Path.of(String.valueOf(again.file()));
            assertThat(EncryptedBackup.isEncryptedBackup(encrypted)).isTrue();
            assertThat(BackupFiles.read(encrypted).revision()).isEqualTo(again.revision());
            keeper.close();
            assertThat(folder.resolve("data/staging")).isEmptyDirectory();
        }
    }

    private static BackupSettings settings(Path directory) {
        return new BackupSettings(true, BackupSettings.EVERY_MIN, KEEP, directory, null);
    }

    private static BackupStatus await(Datastore store, Predicate<BackupStatus> reached) throws InterruptedException {
        while (true) { // limited by the test's timeout
            BackupStatus status = BackupStatus.of(store.system(), Instant.now());
            if (reached.test(status)) {
                return status;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
