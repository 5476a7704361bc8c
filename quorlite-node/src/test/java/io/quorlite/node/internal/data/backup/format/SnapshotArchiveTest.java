package io.quorlite.node.internal.data.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SnapshotArchiveTest {
    private static final FileTime TAKEN = FileTime.fromMillis(1_700_000_000_000L);

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(SnapshotArchive.class)
    void extractsByContentAndKeepsTheTime(SnapshotArchive format) throws IOException {
        byte[] content = snapshot(3_000_000);
        Path archive = archive(compress(format, content));

        assertThat(SnapshotArchive.of(archive)).isEqualTo(format);
        format.extract(archive, target());
        assertThat(Arrays.equals(Files.readAllBytes(target()), content)).isTrue();
        assertThat(Files.getLastModifiedTime(target())).isEqualTo(TAKEN);
        assertThat(SnapshotArchive.of(target())).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "ZSTD"})
    void readsAllMembersOfAConcatenatedFile(SnapshotArchive format) throws IOException {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.write(compress(format, snapshot(1_000)));
        both.write(compress(format, new byte[500]));

        format.extract(archive(both.toByteArray()), target());
        assertThat(target()).hasSize(1_500);
    }

    @ParameterizedTest
    @EnumSource(SnapshotArchive.class)
    void reportsTruncationAndChangedContentAsCorruption(SnapshotArchive format) throws IOException {
        byte[] stored = compress(format, snapshot(5_000));
        for (int length : new int[] {5, 12, stored.length / 2, stored.length - 1}) {
            assertRejected(format, Arrays.copyOf(stored, length), "corrupt or truncated");
        }
        stored[stored.length / 2] ^= 1;
        assertRejected(format, stored, "corrupt or truncated");
    }

    @ParameterizedTest
    @EnumSource(SnapshotArchive.class)
    void writesNothingOfOtherContent(SnapshotArchive format) throws IOException {
        assertRejected(format, compress(format, new byte[100_000]), "neither a backup nor an etcd snapshot");
        assertThat(target()).doesNotExist();
    }

    @Test
    void namesATarArchive() throws IOException {
        byte[] tar = new byte[1024];
        System.arraycopy("ustar".getBytes(StandardCharsets.US_ASCII), 0, tar, 257, 5);

        assertRejected(SnapshotArchive.GZIP, compress(SnapshotArchive.GZIP, tar), "contains a tar archive");
    }

    @ParameterizedTest
    @EnumSource(SnapshotArchive.class)
    void stopsBeforeTheDiskIsFull(SnapshotArchive format) throws IOException {
        long capacity = 4_000_000;
        Path archive = archive(compress(format, Arrays.copyOf(snapshot(100), 10_000_000)));

        assertThatThrownBy(() -> format.extract(
                        archive, target(), () -> capacity - target().toFile().length()))
                .isInstanceOf(InsufficientSpaceException.class)
                .hasMessageContaining("4000000 are free");
        assertThat(target().toFile().length()).isLessThanOrEqualTo(capacity * 9 / 10);
    }

    @Test
    void takesTheOnlySnapshotOfAZipArchiveWhateverItsName() throws IOException {
        byte[] stored = zip(Map.of("../outside", snapshot(1_000), "backup/", new byte[0], "state.json", new byte[9]));

        SnapshotArchive.ZIP.extract(archive(stored), target());

        assertThat(target()).hasBinaryContent(snapshot(1_000));
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("archive", "target");
        assertThat(directory.resolveSibling("outside")).doesNotExist();
    }

    @Test
    void doesNotGuessBetweenSnapshots() throws IOException {
        byte[] stored = zip(Map.of("monday", snapshot(1_000), "tuesday", snapshot(2_000)));

        assertRejected(SnapshotArchive.ZIP, stored, "2 possible snapshots (monday, tuesday)");
    }

    private void assertRejected(SnapshotArchive format, byte[] stored, String message) throws IOException {
        Files.deleteIfExists(target());
        Path archive = archive(stored);
        assertThatThrownBy(() -> format.extract(archive, target()))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining(message);
    }

    private Path target() {
        return directory.resolve("target");
    }

    private Path archive(byte[] stored) throws IOException {
        return Files.setLastModifiedTime(Files.write(directory.resolve("archive"), stored), TAKEN);
    }

    /** Returns random bytes with bbolt's magic number and version. */
    private static byte[] snapshot(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        Arrays.fill(bytes, 0, 24, (byte) 0);
        System.arraycopy(new byte[] {(byte) 0xED, (byte) 0xDA, 0x0C, (byte) 0xED, 2}, 0, bytes, 16, 5);
        return bytes;
    }

    private static byte[] compress(SnapshotArchive format, byte[] content) throws IOException {
        if (format == SnapshotArchive.ZIP) {
            return zip(Map.of("etcd-snapshot-server-1700000000", content));
        }
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (OutputStream out =
                format == SnapshotArchive.GZIP ? new GZIPOutputStream(stored) : ZstdStreams.compress(stored)) {
            out.write(content);
        }
        return stored.toByteArray();
    }

    /** Writes deflated entries whose sizes follow their data, as Go's zip writer does for k3s. */
    private static byte[] zip(Map<String, byte[]> entries) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(stored)) {
            for (Map.Entry<String, byte[]> entry : new TreeMap<>(entries).entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()).setLastModifiedTime(TAKEN));
                out.write(entry.getValue());
            }
        }
        return stored.toByteArray();
    }
}
