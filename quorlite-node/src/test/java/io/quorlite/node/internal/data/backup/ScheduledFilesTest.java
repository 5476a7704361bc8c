package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.Backup;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.data.backup.Retention.Stored;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which backup files retention deletes. */
@Timeout(120)
class ScheduledFilesTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path folder;

    private static Stored stored(String name, long revision, long second) {
        Backup backup = new Backup(1, "cluster", "n1", revision, -1, 0, "1", NOW.plusSeconds(second));
        return new Stored(name, backup);
    }

    private static List<String> surplus(List<Stored> stored, int keep, String whole) {
        return Retention.surplus(stored, keep, whole).stream().map(Stored::name).toList();
    }

    @Test
    void selectsOldestBackupsForDeletion() {
        List<Stored> stored = List.of(stored("b", 7, 2), stored("d", 9, 4), stored("a", 7, 1), stored("c", 8, 3));

        assertThat(surplus(stored, 4, "d")).isEmpty();
        assertThat(surplus(stored, 2, "d")).containsExactly("b", "a");
        assertThat(surplus(stored, 1, "d")).containsExactly("c", "b", "a");
        assertThat(surplus(stored, 0, "d")).containsExactly("c", "b", "a");
    }

    /** A clock that was set back makes the new backup look old. */
    @Test
    void retainsVerifiedBackupEvenIfItLooksOldest() {
        List<Stored> stored = List.of(stored("old", 7, 1_000), stored("older", 7, 900), stored("new", 7, 1));

        assertThat(surplus(stored, 1, "new")).containsExactly("old", "older");
        assertThat(surplus(stored, 2, "new")).containsExactly("older");
    }

    @Test
    void pruneLeavesManualForeignAndCorruptFilesAlone() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            ScheduledFiles files = files(backups, store.status().clusterId());
            Path first = backups.resolve(files.next(NOW, ".db"));
            store.backup(first);
            Path byHand = Files.copy(first, backups.resolve("by-hand.db"));
            Path anothers = Files.copy(first, backups.resolve("scheduled-00000000-20300101-000000.db"));
            Path damaged = Files.writeString(backups.resolve(files.next(NOW.plusSeconds(1), ".db")), "damaged");
            Path cutShort =
                    Files.createFile(BackupFiles.temporaryPath(backups.resolve(files.next(NOW.plusSeconds(2), ".db"))));
            Path second = backups.resolve(files.next(NOW.plusSeconds(3), ".db"));
            store.backup(second);

            files.prune(1, String.valueOf(second.getFileName()), files.survey(() -> BackupLineage.of(store.system())));

            assertThat(cutShort).doesNotExist();
            assertThat(list(backups)).containsExactlyInAnyOrder(byHand, anothers, damaged, second);
        }
    }

    /**
     * Takes the scheduled backup number {@code second} with the member in {@code data}, and returns the diverged ones.
     */
    private List<String> backUp(String data, int second, int writes) throws Exception {
        Path backups = Files.createDirectories(folder.resolve("backups"));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve(data)))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            for (int i = 0; i < writes; i++) {
                store.put(Op.Put.of(Bytes.utf8(data), Bytes.utf8("value"))).get(30, TimeUnit.SECONDS);
            }
            ScheduledFiles files = files(backups, store.status().clusterId());
            String name = files.next(NOW.plusSeconds(second), ".db");
            store.backup(backups.resolve(name));
            ScheduledFiles.Survey survey = files.survey(() -> BackupLineage.of(store.system()));
            files.prune(1, name, survey);
            assertThat(survey.unknown()).isEmpty();
            return survey.diverged();
        }
    }

    @Test
    @Full
    void rolledBackMemberKeepsTheBackupOfItsLostWrites() throws Exception {
        assertThat(backUp("data", 1, 1)).isEmpty();
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        folder.resolve("image").resolve(folder.resolve("data").relativize(file)));
            }
        }
        assertThat(backUp("data", 2, 1)).isEmpty();

        assertThat(backUp("image", 3, 2)).singleElement().asString().endsWith("02.db");
        assertThat(backUp("image", 4, 2)).hasSize(1);

        assertThat(list(folder.resolve("backups")))
                .map(file -> file.toString().substring(file.toString().length() - 5))
                .containsExactlyInAnyOrder("02.db", "04.db");
    }

    @Test
    void failsIfBackupDirectoryIsAFile() throws Exception {
        Path file = Files.createFile(folder.resolve("backups"));

        assertThatThrownBy(() -> files(file, 1).next(NOW, ".db")).hasMessage(file + " is not a directory");
    }

    private static ScheduledFiles files(Path directory, long clusterId) {
        return new ScheduledFiles(
                BackupCatalog.open(directory.toString(), () -> {
                    throw new AssertionError("a directory needs no S3 settings");
                }),
                clusterId);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
