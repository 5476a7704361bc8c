package io.quorlite.agent.data.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.TestEncryption;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.testing.Full;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands that are given an encrypted or compressed backup. */
@Timeout(180)
@Full
class DecryptedFileTest {
    @TempDir
    Path folder;

    private final StringWriter err = new StringWriter();

    private int verify(Path file, Path... passphrase) {
        List<String> line = new ArrayList<>(List.of("backup", "verify", file.toString()));
        for (Path one : passphrase) {
            line.addAll(List.of("--passphrase-file", one.toString()));
        }
        return CommandLines.execute(
                Map.of(),
                parser -> parser.setOut(new PrintWriter(new StringWriter())).setErr(new PrintWriter(err)),
                line.toArray(String[]::new));
    }

    @Test
    void verifyRequiresPassphraseAndLeavesNoDecryptedCopy() throws Exception {
        Path right = Files.writeString(folder.resolve("right"), "correct horse battery staple\n");
        Path wrong = Files.writeString(folder.resolve("wrong"), "another horse battery staple\n");
        Path shorter = Files.writeString(folder.resolve("shorter"), "battery\n");
        Path files = Files.createDirectory(folder.resolve("files"));
        Path encrypted = files.resolve("backup");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            Path backup = folder.resolve("backup.db");
            store.backup(backup);
            TestEncryption.encrypt(backup, encrypted, Passphrase.in(right));
        }

        assertThat(verify(encrypted)).isEqualTo(2);
        assertThat(err.toString()).contains("is encrypted", "Add --passphrase-file FILE.");
        assertThat(verify(encrypted, wrong)).isEqualTo(6);
        assertThat(err.toString()).contains("Cannot decrypt", "the passphrase in " + wrong + " is wrong");
        assertThat(verify(encrypted, shorter)).isEqualTo(2);
        assertThat(err.toString()).contains("one line of at least 12 characters");
        assertThat(verify(encrypted, folder.resolve("none"))).isEqualTo(2);
        assertThat(err.toString()).contains(folder.resolve("none") + " does not exist");
        assertThat(verify(encrypted, right)).isZero();

        assertThat(files).isDirectoryContaining(file -> file.equals(encrypted));
        assertThat(files.toFile().list()).hasSize(1);
    }

    @Test
    void namesTheUsersFileIfNestedArchivesHoldACorruptBackupOrAreTooDeep() throws Exception {
        Path files = Files.createDirectory(folder.resolve("files"));
        Path archive = files.resolve("archive");
        byte[] content = "quorlite-backup encrypted 1\n".getBytes(StandardCharsets.UTF_8);
        for (int layers = 1; layers <= 4; layers++) {
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
                out.write(content);
            }
            content = Files.readAllBytes(archive);
            err.getBuffer().setLength(0);

            assertThat(verify(archive)).isEqualTo(11);
            assertThat(err.toString())
                    .contains(
                            archive + " cannot be used", layers <= 3 ? "header is incomplete" : "more than 3 archives");
            assertThat(files.toFile().list()).containsExactly("archive");
        }
    }

    @Test
    void closingATemporaryBackupDeletesItsTree() throws Exception {
        TemporaryDirectory directory = TemporaryDirectory.in(folder);
        Path file = Files.createFile(
                Files.createDirectories(directory.path().resolve("sql")).resolve("backup.db"));

        try (DecryptedFile rebuilt = DecryptedFile.temporary(directory, file, new byte[] {1}, null)) {
            assertThat(rebuilt.file()).isEqualTo(file);
            assertThat(rebuilt.clusterCa()).containsExactly(1);
        }

        assertThat(folder).isEmptyDirectory();
    }
}
