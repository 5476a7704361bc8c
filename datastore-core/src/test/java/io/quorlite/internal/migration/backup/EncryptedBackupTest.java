package io.quorlite.internal.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupMetadata;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@JdkSensitive
class EncryptedBackupTest {
    private static final String SECRET = "what a client stored";

    @TempDir
    Path folder;

    private Path backup;
    private Path encrypted;
    private Passphrase passphrase;

    @BeforeEach
    void encrypt() throws Exception {
        backup = folder.resolve("backup.db");
        encrypted = folder.resolve("backup.enc");
        passphrase = passphrase("correct horse battery staple");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.put(Op.Put.of(Bytes.utf8("key"), Bytes.utf8(SECRET))).get(30, TimeUnit.SECONDS);
            store.put(Op.Put.of(Bytes.utf8("long"), Bytes.wrap(new byte[300_000])))
                    .get(30, TimeUnit.SECONDS);
            store.backup(backup);
        }
        TestEncryption.encrypt(backup, encrypted, passphrase);
    }

    private Passphrase passphrase(String text) throws IOException {
        return Passphrase.in(Files.writeString(folder.resolve("passphrase"), text + "\n"));
    }

    @Test
    void decryptsToOriginalAndExposesOnlyMetadata() throws Exception {
        Path decrypted = folder.resolve("decrypted.db");

        EncryptedBackup.decrypt(encrypted, decrypted, passphrase);

        assertThat(decrypted).hasSameBinaryContentAs(backup);
        assertThat(BackupFiles.read(encrypted)).isEqualTo(BackupFiles.read(backup));
        String content = Files.readString(encrypted, StandardCharsets.ISO_8859_1);
        assertThat(content).startsWith("quorlite-backup encrypted 1\n").doesNotContain(SECRET, "SQLite format");
    }

    @Test
    void distinguishesWrongPassphraseFromCorruption() throws Exception {
        Path decrypted = folder.resolve("decrypted.db");
        Passphrase other = passphrase("correct horse battery stable");

        assertThatThrownBy(() -> EncryptedBackup.decrypt(encrypted, decrypted, other))
                .isInstanceOf(WrongPassphraseException.class);

        byte[] whole = Files.readAllBytes(encrypted);
        int head = new String(whole, StandardCharsets.ISO_8859_1).indexOf("\n\n") + 2;
        for (int at : new int[] {30, head - 10, head, head + (1 << 16) + 20, whole.length - 1}) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            assertDamaged(damaged, decrypted);
        }
        int piece = (1 << 16) + ChunkCipher.TAG_BYTES;
        assertDamaged(Arrays.copyOf(whole, head + 2 * piece), decrypted); // truncated at a chunk boundary
        assertDamaged(Arrays.copyOf(whole, head), decrypted);
        byte[] swapped = whole.clone();
        System.arraycopy(whole, head, swapped, head + piece, piece);
        System.arraycopy(whole, head + piece, swapped, head, piece);
        assertDamaged(swapped, decrypted);
    }

    private void assertDamaged(byte[] content, Path decrypted) throws IOException {
        Path file = Files.write(folder.resolve("damaged"), content);
        assertThatThrownBy(() -> EncryptedBackup.decrypt(file, decrypted, passphrase))
                .isInstanceOf(DamagedBackupException.class);
        assertThat(decrypted).doesNotExist();
    }

    @Test
    void detectsTruncationWithoutPassphrase() throws Exception {
        byte[] whole = Files.readAllBytes(encrypted);
        Path cut = Files.write(folder.resolve("cut"), Arrays.copyOf(whole, whole.length - 1));

        assertThatThrownBy(() -> BackupFiles.read(cut)).hasMessageContaining("the file is truncated");
    }

    @Test
    void rejectsShortPassphrase() {
        assertThatThrownBy(() -> passphrase("short")).hasMessageContaining("one line of at least 12 characters");
    }

    @Test
    void readsTheHeaderOfAThousandDatabases() throws Exception {
        List<String> names = IntStream.range(0, 1_000)
                .mapToObj(i -> "tenant-" + new UUID(i, i))
                .toList();
        EncryptionHeader head = new EncryptionHeader(
                BackupMetadata.withDatabases(BackupFiles.read(backup), names, List.of()), 1, 1, "00", "00");

        assertThat(EncryptionHeader.read(new ByteArrayInputStream(head.bytes())))
                .isEqualTo(head);
    }

    private Passphrase passphrase(byte[] content) throws IOException {
        return Passphrase.in(Files.write(folder.resolve("passphrase"), content));
    }

    @Test
    void passphrasesThatAreNotUtf8Differ() throws Exception {
        Path file = folder.resolve("binary.enc");
        Passphrase right = passphrase("\u00e4".repeat(16).getBytes(StandardCharsets.ISO_8859_1));
        Passphrase wrong = passphrase("\u00f6".repeat(16).getBytes(StandardCharsets.ISO_8859_1));
        TestEncryption.encrypt(backup, file, right);

        EncryptedBackup.check(file, right, Throttle.none());
        assertThatThrownBy(() -> EncryptedBackup.check(file, wrong, Throttle.none()))
                .isInstanceOf(WrongPassphraseException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void ignoresByteOrderMarkInPassphrase(String charset) throws Exception {
        Passphrase marked = passphrase("\uFEFFcorrect horse battery staple\r\n".getBytes(Charset.forName(charset)));

        assertThat(marked.text()).isEqualTo("correct horse battery staple");
        EncryptedBackup.check(encrypted, marked, Throttle.none());
    }

    @Test
    void acceptsKeysThatRelease02DerivedFromNonUtf8OrBomFiles() throws Exception {
        assertOpens("\uFFFD".repeat(16), passphrase("\u00e4".repeat(16).getBytes(StandardCharsets.ISO_8859_1)));
        assertOpens("\uFEFFcorrect horse battery staple", passphrase("\uFEFFcorrect horse battery staple"));
        assertOpens("\uFEFFcorrect horse battery staple", passphrase);
    }

    private void assertOpens(String textOfRelease02, Passphrase given) throws IOException {
        String check = EncryptionHeader.secret(textOfRelease02, "00", 1).check();

        assertThat(new EncryptionHeader(BackupFiles.read(backup), 1, 1, "00", check)
                        .secret(given)
                        .check())
                .isEqualTo(check);
    }
}
