package io.quorlite.agent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.agent.data.backup.BackupPruning;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.TestEncryption;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.DownloadedBackup;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Full
class BackupPruneCommandTest {
    private static final DownloadedBackup.Listener NO_PROGRESS = new DownloadedBackup.Listener() {
        @Override
        public void downloading(long receivedBytes, long totalBytes) {}

        @Override
        public void stepEnded() {}
    };

    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return CommandLines.execute(
                Map.of(), parser -> parser.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)), arguments);
    }

    @Test
    void keepsNewestIntactBackupAndPrunesManualOnesOnlyWithAll() throws Exception {
        // the default backup directory of this data directory
        Path backups = Files.createDirectory(folder.resolve("backups"));
        String cluster = backups(backups);
        Path damaged = backups.resolve("scheduled-" + cluster + "-20300104-000000.db");
        byte[] content = Files.readAllBytes(damaged);
        content[content.length / 2] ^= 1;
        Files.write(damaged, content);
        String prefix = "scheduled-" + cluster + "-2030010";

        assertThat(run("backup", "prune", "--keep", "1", "--dry-run", "--data-dir", folder.toString()))
                .isZero();
        assertThat(out.toString()).contains("would delete 2 of 4 backups");
        assertThat(names(backups)).hasSize(5);

        assertThat(run("backup", "prune", "--keep", "1", "--data-dir", folder.toString()))
                .isZero();
        assertThat(names(backups)).containsExactly("by-hand.db", prefix + "3-000000.db", prefix + "4-000000.db");
        assertThat(err.toString()).contains("skipped " + damaged + ": checksum mismatch");

        assertThat(run("backup", "prune", "--keep", "1", "--all", backups.toString()))
                .isZero();
        assertThat(names(backups)).containsExactly(prefix + "3-000000.db", prefix + "4-000000.db");
    }

    @Test
    void succeedsWithoutBackups() {
        assertThat(run("backup", "prune", "--keep", "1", "--data-dir", folder.toString()))
                .isZero();
        assertThat(out.toString()).contains("deleted 0 of 0 backups");
    }

    @Test
    void backupInProgressIsNotReportedAsCorrupt() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        backups(backups);
        byte[] start = Arrays.copyOf(Files.readAllBytes(backups.resolve("by-hand.db")), 5_000);
        Files.write(backups.resolve("unfinished.db.part"), start);

        assertThat(run("backup", "list", backups.toString())).as(out.toString()).isZero();
        assertThat(out.toString())
                .containsPattern("(?m)^\\S+ \\d\\d:\\d\\d:\\d\\d\\S* UTC .* by-hand.db$")
                .doesNotContain("unfinished");
    }

    /** Creates one manual and four scheduled backups, and returns the cluster ID prefix in their names. */
    private String backups(Path directory) throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("store")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            String cluster = String.format(Locale.ROOT, "%016x", store.status().clusterId())
                    .substring(0, 8);
            store.backup(directory.resolve("by-hand.db"));
            for (int day = 1; day <= 4; day++) {
                store.put(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value " + day)))
                        .get(30, TimeUnit.SECONDS);
                store.backup(directory.resolve("scheduled-" + cluster + "-2030010" + day + "-000000.db"));
            }
            return cluster;
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void corruptEncryptedBackupDoesNotReplaceIntactOne() throws Exception {
        Path plain = Files.createDirectory(folder.resolve("plain"));
        Path encrypted = Files.createDirectory(folder.resolve("encrypted"));
        Path passphrase = Files.writeString(folder.resolve("passphrase"), "correct horse battery staple\n");
        String prefix = "scheduled-" + backups(plain) + "-2030010";
        for (int day = 2; day <= 4; day++) {
            TestEncryption.encrypt(
                    plain.resolve(prefix + day + "-000000.db"),
                    encrypted.resolve(day + ".enc"),
                    Passphrase.in(passphrase));
        }
        byte[] content = Files.readAllBytes(encrypted.resolve("4.enc"));
        content[content.length / 2] ^= 1;
        Files.write(encrypted.resolve("4.enc"), content);

        assertThat(run(
                        "backup",
                        "prune",
                        "--keep",
                        "1",
                        "--all",
                        encrypted.toString(),
                        "--data-dir",
                        folder.toString()))
                .isEqualTo(2);
        assertThat(names(encrypted)).hasSize(3);

        assertThat(run(
                        "backup",
                        "prune",
                        "--keep",
                        "1",
                        "--all",
                        encrypted.toString(),
                        "--passphrase-file",
                        passphrase.toString()))
                .isZero();
        assertThat(names(encrypted)).containsExactly("3.enc", "4.enc");
    }

    /** Either history may have the higher revisions. */
    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void keepsTheNewestBackupOfEachHistory(int lostWrites) throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        writeAndBackUp("original", 1, backups.resolve("common.db"));
        Directories.copy(folder.resolve("original"), folder.resolve("image"));
        writeAndBackUp("original", lostWrites, backups.resolve("lost.db"));
        writeAndBackUp("image", 2, backups.resolve("older.db"));
        writeAndBackUp("image", 2, backups.resolve("newest.db"));

        assertThat(run("backup", "prune", "--keep", "1", "--all", "--force", backups.toString()))
                .isZero();

        assertThat(names(backups)).containsExactly("lost.db", "newest.db");
        assertThat(err.toString()).contains("no newer backup is known to have all its writes");
    }

    @Test
    void keepsTheLastBackupOfADatabaseThatNewerOnesOmit() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("store")))) {
            store.databases().create("shop").get(30, TimeUnit.SECONDS);
            for (int i = 1; i <= 4; i++) {
                store.put(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value"))).get(30, TimeUnit.SECONDS);
                store.backup(backups.resolve(i + ".db"), i > 2 ? Set.of("shop") : Set.of());
            }
        }

        assertThat(run("backup", "prune", "--keep", "1", "--all", backups.toString()))
                .isZero();

        assertThat(names(backups)).containsExactly("2.db", "4.db");
    }

    @Test
    void deletesABackupWithoutALineageOnlyIfForced() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (LoopbackCluster cluster = new LoopbackCluster(
                        folder.resolve("cluster"), config -> config.requestTimeout(Duration.ofSeconds(1)))
                .startAll()) {
            int survivor = cluster.leader();
            cluster.stop((survivor + 1) % LoopbackCluster.SIZE);
            cluster.stop((survivor + 2) % LoopbackCluster.SIZE);
            cluster.member(survivor).backup(backups.resolve("1.db"), Set.of(), ReadLevel.SERIALIZABLE);
            cluster.member(survivor).backup(backups.resolve("2.db"), Set.of(), ReadLevel.SERIALIZABLE);
        }

        assertThat(run("backup", "prune", "--keep", "1", "--all", backups.toString()))
                .isZero();
        assertThat(names(backups)).hasSize(2);
        assertThat(err.toString()).contains("1.db: it does not record its ancestry", "--force");

        assertThat(run("backup", "prune", "--keep", "1", "--all", "--force", backups.toString()))
                .isZero();
        assertThat(names(backups)).containsExactly("2.db");
    }

    @Test
    void recoverNamesTheBackupWithTheWritesThatARolledBackNodeLacks() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        writeAndBackUp("original", 1, backups.resolve("common.db"));
        Directories.copy(folder.resolve("original"), folder.resolve("image"));
        writeAndBackUp("original", 1, backups.resolve("lost.db"));
        for (int i = 0; i < 3; i++) {
            writeAndBackUp("image", 2, backups.resolve("later-" + i + ".db"));
        }

        assertThat(run(
                        "recover",
                        "--backups",
                        backups.toString(),
                        "--data-dir",
                        folder.resolve("image").toString()))
                .isZero();

        assertThat(out.toString())
                .contains("Most complete data found: unknown", "lost.db --dry-run", "2 more backup files");
    }

    private void writeAndBackUp(String data, int writes, Path file) throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve(data)))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            for (int i = 0; i < writes; i++) {
                store.put(Op.Put.of(Bytes.utf8(data), Bytes.utf8("value"))).get(30, TimeUnit.SECONDS);
            }
            store.backup(file);
        }
    }

    /** The schedule deletes the newest backup after the listing, while the command asks for its passphrase. */
    @Test
    void backupThatVanishesMeanwhileDoesNotCount() throws Exception {
        Path plain = Files.createDirectory(folder.resolve("plain"));
        Passphrase passphrase =
                Passphrase.in(Files.writeString(folder.resolve("passphrase"), "correct horse battery staple\n"));
        String prefix = "scheduled-" + backups(plain) + "-2030010";
        Path newest = plain.resolve(prefix + "4-000000.db.enc");
        TestEncryption.encrypt(plain.resolve(prefix + "4-000000.db"), newest, passphrase);
        Files.delete(plain.resolve(prefix + "4-000000.db"));

        try (BackupCatalog catalog = BackupCatalog.open(plain.toString(), () -> {
            throw new AssertionError("a directory needs no S3 settings");
        })) {
            Function<String, Passphrase> deleting = location -> {
                assertThat(newest.toFile().delete()).isTrue();
                return passphrase;
            };
            new BackupPruning(catalog, 1, deleting, NO_PROGRESS, what -> {}).prune(false, false, false);
        }

        assertThat(names(plain)).containsExactly("by-hand.db", prefix + "3-000000.db");
    }
}
