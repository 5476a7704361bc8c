package io.quorlite.node.internal.data.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdInputStream;
import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.BackupFile;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupHeader;
import io.quorlite.internal.backup.PackedHeader;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code README.md} next to {@code backups.zip} describes the fixtures. */
class PackedBackupTest {
    private static final byte[] CA = "the private key of the CA".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    private Path plain;
    private Path file;
    private Path unpacked;
    private Passphrase passphrase;

    @BeforeEach
    void unzipFixtures() throws IOException {
        Directories.unzip(getClass(), "backups.zip", directory);
        plain = directory.resolve("plain.db");
        file = directory.resolve("packed");
        unpacked = directory.resolve("unpacked");
        passphrase = Passphrase.in(directory.resolve("passphrase"));
    }

    @Test
    void compressedBackupIsAStandardZstdFile() throws IOException {
        PackedBackup.write(plain, file, new Packing(true, null, null), Throttle.none());

        assertThat(Files.size(file)).isLessThan(Files.size(plain) / 5);
        try (InputStream in = new ZstdInputStream(Files.newInputStream(file))) {
            assertThat(in.readAllBytes()).isEqualTo(Files.readAllBytes(plain));
        }
    }

    @Test
    void everyPackingIsPrivateCheckableAndHasItsMetadata() throws IOException {
        for (Packing packing : List.of(
                new Packing(false, null, null), new Packing(true, null, null), new Packing(false, passphrase, null))) {
            Path stored = directory.resolve("backup" + packing.suffix());
            TestPacking.write(plain, stored, packing);

            PackedBackup.check(stored, passphrase, Throttle.none());
            assertThat(BackupFile.read(stored)).isEqualTo(BackupFile.read(plain));
            assertThat(BackupFiles.looksLikeBackup(stored)).isTrue();
            assertThat(PackedBackup.isEncrypted(stored)).isEqualTo(packing.passphrase() != null);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(stored)))
                    .isEqualTo("rw-------");
            assertThat(BackupFiles.temporaryPath(stored)).doesNotExist();
            assertThatThrownBy(() -> TestPacking.write(plain, stored, packing))
                    .isInstanceOf(FileAlreadyExistsException.class);
        }
    }

    @Test
    void storesTheCaOnlyEncrypted() throws IOException {
        TestPacking.write(plain, file, new Packing(true, passphrase, CA));

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("private key", "SQLite format");
        assertThat(PackedBackup.unpack(file, unpacked, passphrase)).isEqualTo(CA);
        assertThat(unpacked).hasSameBinaryContentAs(plain);
        assertThatThrownBy(() -> new Packing(true, null, CA)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void readsHeaderFromTheFirstKibibyteAndDetectsTruncation() throws IOException {
        TestPacking.write(plain, file, new Packing(true, passphrase, CA));

        for (Path stored : List.of(file, directory.resolve("release-0.2.db.enc"))) {
            byte[] start = Arrays.copyOf(Files.readAllBytes(stored), 1024);
            long size = Files.size(stored);
            assertThat(PackedBackup.readHeader(new ByteArrayInputStream(start), size))
                    .isEqualTo(new BackupHeader(BackupFile.read(plain), Files.size(plain), true, stored.equals(file)));
            assertThatThrownBy(() -> PackedBackup.readHeader(new ByteArrayInputStream(start), size - 1))
                    .isInstanceOf(DamagedBackupException.class)
                    .hasMessageContaining("truncated");
        }
        assertThat(PackedBackup.readHeader(plain)).isNull();
    }

    @Test
    void distinguishesPassphraseErrorsFromCorruption() throws IOException {
        TestPacking.write(plain, file, new Packing(true, passphrase, CA));
        Passphrase other = Passphrase.in(Files.writeString(directory.resolve("other"), "another passphrase"));

        assertThatThrownBy(() -> PackedBackup.unpack(file, unpacked, other))
                .isInstanceOf(WrongPassphraseException.class);
        assertThatThrownBy(() -> PackedBackup.unpack(file, unpacked, null))
                .isInstanceOf(PassphraseRequiredException.class);
        byte[] stored = Files.readAllBytes(file);
        for (int at = 0; at < stored.length; at += at < 600 ? 3 : 211) {
            byte[] altered = stored.clone();
            altered[at] ^= 1;
            assertCorrupt(altered);
        }
    }

    @Test
    void rejectsForgedMetadataWithAValidHeaderChecksum() throws IOException {
        TestPacking.write(plain, file, new Packing(true, passphrase, null));
        Backup real = BackupFile.read(plain);
        Backup later = new Backup(
                real.clusterId(),
                real.clusterName(),
                real.member(),
                real.revision() + 1,
                real.compactRevision(),
                real.hash(),
                real.version(),
                real.created(),
                real.databases(),
                real.leftOut(),
                real.lineage());
        byte[] stored = Files.readAllBytes(file);
        byte[] forged = PackedHeader.of(later, Files.size(plain), true, 0)
                .withFileBytes(stored.length)
                .bytes();
        System.arraycopy(forged, 0, stored, 0, forged.length);

        assertCorrupt(stored);
        assertThat(BackupFile.read(file)).isEqualTo(later);
    }

    @Test
    void unpacksFixturesOfRelease03() throws IOException {
        assertThat(PackedBackup.unpack(directory.resolve("release-0.3.db.enc"), unpacked, passphrase))
                .isEqualTo(CA);
        assertThat(unpacked).hasSameBinaryContentAs(plain);
        assertThat(PackedBackup.unpack(directory.resolve("release-0.3.db.zst"), file, null))
                .isNull();
        assertThat(file).hasSameBinaryContentAs(plain);
    }

    @Test
    @Full
    void unpacksFixtureOfRelease02() throws IOException {
        assertThat(PackedBackup.unpack(directory.resolve("release-0.2.db.enc"), unpacked, passphrase))
                .isNull();
        assertThat(unpacked).hasSameBinaryContentAs(plain);
    }

    private void assertCorrupt(byte[] stored) throws IOException {
        Files.write(file, stored);
        assertThatThrownBy(() -> PackedBackup.unpack(file, unpacked, passphrase))
                .isInstanceOf(DamagedBackupException.class);
        assertThat(unpacked).doesNotExist();
    }
}
