package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The compression formats in which other tools store an etcd snapshot or a backup. k3s and RKE2 write a zip archive
 * with one entry. The format is recognized by content, and no name in an archive is ever used as a path.
 */
public enum SnapshotArchive {
    GZIP,
    ZIP,
    ZSTD;

    /** The number of leading bytes that identify a format. A tar archive has its magic number at offset 257. */
    private static final int HEAD_BYTES = 512;

    private static final int TAR_MAGIC_AT = 257;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int ZIP_ENTRIES_MAX = 10_000;
    private static final int NAMES_SHOWN_MAX = 5;

    /** An extraction leaves a tenth of the free disk space unused, or this many bytes if that is less. */
    private static final long RESERVE_BYTES_MAX = 1L << 30;

    /** The free space of the target's disk. */
    @FunctionalInterface
    interface Disk {
        long freeBytes() throws IOException;
    }

    /** Returns the format of a file, or null if the file is not an archive. A packed backup is not an archive. */
    public static @Nullable SnapshotArchive of(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            return BackupFiles.startsLikeBackupOrSnapshot(head) ? null : of(head);
        }
    }

    private static @Nullable SnapshotArchive of(byte[] head) {
        if (head.length < Integer.BYTES) {
            return null;
        }
        int magic = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt();
        if ((magic & 0xFFFF) == GZIPInputStream.GZIP_MAGIC) {
            return GZIP;
        }
        if (magic == 0x04034B50
                || magic == 0x06054B50) { // zip signatures: a file entry, or the end record of an empty zip
            return ZIP;
        }
        // pzstd starts a file with a skippable frame, which has one of 16 magic numbers
        return magic == 0xFD2FB528 || (magic & ~0xF) == 0x184D2A50 ? ZSTD : null;
    }

    /**
     * Extracts the backup, etcd snapshot or nested archive into a file with owner-only permissions. The file keeps the
     * modification time, which is all that tells when an etcd snapshot was taken.
     *
     * @param target must not exist; the caller deletes it on failure
     * @throws DamagedBackupException if the archive is corrupt, or does not contain exactly one such file
     * @throws InsufficientSpaceException if the content would fill the disk
     */
    public void extract(Path archive, Path target) throws IOException {
        FileStore store = Files.getFileStore(
                Objects.requireNonNull(target.toAbsolutePath().getParent()));
        // Some network and FUSE file systems report no sizes.
        extract(archive, target, () -> store.getTotalSpace() == 0 ? Long.MAX_VALUE : store.getUsableSpace());
    }

    void extract(Path archive, Path target, Disk disk) throws IOException {
        BackupFiles.requireNew(target);
        FileTime modified = Files.getLastModifiedTime(archive);
        if (this == ZIP) {
            modified = Objects.requireNonNullElse(extractZip(archive, target, disk), modified);
        } else {
            try (InputStream stored = Files.newInputStream(archive);
                    InputStream in = new DecodingStream(
                            stored, this == GZIP ? this::gunzip : ZstdStreams::decompress, this::describe)) {
                write(in, target, 0, disk);
            }
        }
        Files.setLastModifiedTime(target, modified);
    }

    private InputStream gunzip(InputStream source) throws IOException {
        InputStream neverEmpty = new FilterInputStream(source) {
            @Override
            public int available() {
                return 1; // otherwise GZIPInputStream may stop after the first of several concatenated gzip members
            }
        };
        try {
            return new GZIPInputStream(neverEmpty, BUFFER_BYTES);
        } catch (ZipException | EOFException e) {
            throw new DamagedBackupException(describe(e));
        }
    }

    /** Extracts the archive's snapshot, and returns the entry's modification time, or null if it has none. */
    private @Nullable FileTime extractZip(Path archive, Path target, Disk disk) throws IOException {
        // ISO 8859-1 decodes any name that is not flagged as UTF-8.
        try (ZipFile zip = new ZipFile(archive.toFile(), StandardCharsets.ISO_8859_1)) {
            ZipEntry entry = onlySnapshot(zip);
            CRC32 crc = new CRC32();
            try (InputStream in = new CheckedInputStream(zip.getInputStream(entry), crc)) {
                write(in, target, entry.getSize(), disk);
            }
            if (crc.getValue() != entry.getCrc()) {
                throw new ZipException("the checksum of its entry does not match");
            }
            return entry.getLastModifiedTime();
        } catch (ZipException | EOFException e) {
            throw new DamagedBackupException(describe(e));
        }
    }

    private static ZipEntry onlySnapshot(ZipFile zip) throws IOException {
        if (zip.size() > ZIP_ENTRIES_MAX) {
            throw new DamagedBackupException("the zip archive has " + zip.size() + " entries, and the limit is "
                    + ZIP_ENTRIES_MAX + "; extract the snapshot from it first");
        }
        List<ZipEntry> snapshots = new ArrayList<>();
        List<ZipEntry> archives = new ArrayList<>();
        for (ZipEntry entry : Collections.list(zip.entries())) {
            try (InputStream in = zip.getInputStream(entry)) {
                byte[] head = in.readNBytes(HEAD_BYTES);
                if (BackupFiles.startsLikeBackupOrSnapshot(head)) {
                    snapshots.add(entry);
                } else if (of(head) != null) {
                    archives.add(entry);
                }
            }
        }
        List<ZipEntry> candidates = snapshots.isEmpty() ? archives : snapshots;
        if (candidates.isEmpty()) {
            throw new DamagedBackupException("the zip archive contains neither a backup nor an etcd snapshot");
        }
        if (candidates.size() > 1) {
            String names = candidates.stream()
                    .limit(NAMES_SHOWN_MAX)
                    .map(entry -> entry.getName().replaceAll("\\p{Cc}", "?"))
                    .collect(Collectors.joining(", ", "", candidates.size() > NAMES_SHOWN_MAX ? ", …" : ""));
            throw new DamagedBackupException("the zip archive contains " + candidates.size() + " possible snapshots ("
                    + names + "); extract the right one first");
        }
        return candidates.get(0);
    }

    /**
     * Writes the decompressed content, after checking its first bytes.
     *
     * @param declaredBytes the size that the archive states, which may be wrong; 0 if it states none
     */
    private void write(InputStream content, Path target, long declaredBytes, Disk disk) throws IOException {
        InputStream in = new BufferedInputStream(content, BUFFER_BYTES);
        in.mark(HEAD_BYTES);
        requireKnownContent(in.readNBytes(HEAD_BYTES));
        in.reset();
        long free = disk.freeBytes();
        long reserve = Math.min(RESERVE_BYTES_MAX, free / 10);
        if (declaredBytes > free - reserve) {
            throw noSpace(declaredBytes + " bytes", free, reserve);
        }
        BackupFiles.createPrivate(target);
        byte[] buffer = new byte[16 * BUFFER_BYTES];
        long written = 0;
        try (OutputStream out = Files.newOutputStream(target)) {
            for (int read; (read = in.readNBytes(buffer, 0, buffer.length)) > 0; written += read) {
                if (disk.freeBytes() - read < reserve) {
                    throw noSpace("at least " + (written + read) + " bytes", free, reserve);
                }
                out.write(buffer, 0, read);
            }
        }
    }

    private void requireKnownContent(byte[] head) throws DamagedBackupException {
        if (BackupFiles.startsLikeBackupOrSnapshot(head) || of(head) != null) {
            return;
        }
        boolean tar = new String(head, StandardCharsets.ISO_8859_1).startsWith("ustar", TAR_MAGIC_AT);
        throw new DamagedBackupException("the " + label() + " file contains "
                + (tar
                        ? "a tar archive; extract the snapshot from it first"
                        : "neither a backup nor an etcd snapshot"));
    }

    private InsufficientSpaceException noSpace(String size, long free, long reserve) {
        return new InsufficientSpaceException("the content of the " + label() + " file needs " + size
                + " plus a reserve of " + reserve + ", and " + free + " are free");
    }

    private String describe(IOException error) {
        return "the " + label() + " file is corrupt or truncated: "
                + Objects.requireNonNullElse(error.getMessage(), "it ends too early");
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
