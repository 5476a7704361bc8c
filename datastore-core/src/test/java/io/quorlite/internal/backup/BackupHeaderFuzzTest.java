package io.quorlite.internal.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.migration.backup.EncryptedBackup;
import io.quorlite.internal.migration.backup.EncryptionHeader;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.bundle.BundleWriter;
import io.quorlite.internal.storage.bundle.CorruptBundleException;
import io.quorlite.testing.fuzz.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** The fuzz target for the headers of compressed and encrypted backups, and for a backup's list of SQL databases. */
class BackupHeaderFuzzTest extends FuzzTarget {
    private static final String HASH = "\nsha256 ";
    private static final long FILE_BYTES = 5_000;
    private static final int FRAME_BYTES = 2 * Integer.BYTES;
    private static final int FOOTER_BYTES = 28;
    private static final Backup BACKUP = new Backup(
            7, "c", "n1", 9, 2, -1, "0.6.0", Instant.EPOCH, List.of("a", "b"), List.of("x"), "AAAAAAAA BBBBBBBB");
    private static final PackedHeader PACKED =
            PackedHeader.of(BACKUP, 100, true, 10).withFileBytes(FILE_BYTES);

    private enum Format {
        FILE,
        /** The lines of a {@link PackedHeader}. The target adds the checksum and the frame. */
        PACKED_LINES,
        /** The lines of an {@link EncryptionHeader}. The target adds the checksum. */
        ENCRYPTION_LINES,
        /** The end of a backup with SQL databases. The target corrects the checksum of their list. */
        BUNDLE
    }

    @Override
    protected List<byte[]> startingInputs(Path scratch) throws IOException {
        byte[] packed = PACKED.bytes();
        byte[] encryption = new EncryptionHeader(BACKUP, 100, 1, "00ff".repeat(8), "ab".repeat(32)).bytes();
        Path bundle = Files.write(scratch.resolve("bundle"), new byte[0]);
        try (BundleWriter writer = new BundleWriter(bundle)) {
            for (String name : List.of("1", "2a", "3")) {
                writer.add(name, new ByteArrayInputStream(new byte[4]), () -> {});
            }
            writer.finish();
        }
        return List.of(
                input(Format.FILE, packed),
                input(Format.PACKED_LINES, withoutChecksum(Arrays.copyOfRange(packed, FRAME_BYTES, packed.length))),
                input(Format.ENCRYPTION_LINES, withoutChecksum(encryption)),
                input(Format.BUNDLE, Files.readAllBytes(bundle)));
    }

    @Override
    protected boolean parse(byte[] input, Path scratch) throws IOException {
        byte[] body = body(input);
        try {
            return switch (format(input, Format.values())) {
                case FILE -> header(body);
                case PACKED_LINES -> header(framed(withChecksum(body)));
                case ENCRYPTION_LINES -> encryption(withChecksum(body));
                case BUNDLE -> bundle(body, scratch.resolve("bundle"));
            };
        } catch (DamagedBackupException | CorruptBundleException e) {
            return rejected(e);
        }
    }

    private static boolean header(byte[] head) throws IOException {
        return BackupHeader.read(new ByteArrayInputStream(head), FILE_BYTES) != null;
    }

    private static boolean encryption(byte[] head) throws IOException {
        EncryptionHeader header = EncryptionHeader.read(new ByteArrayInputStream(head));
        var unused = EncryptionHeader.secret("passphrase", header.salt(), 1); // the real count is slow by design
        return BackupHeader.read(new ByteArrayInputStream(head), EncryptedBackup.fileBytes(header)) != null;
    }

    private static boolean bundle(byte[] bytes, Path file) throws IOException {
        int footer = bytes.length - FOOTER_BYTES;
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        int listBytes = footer < 0 ? -1 : fields.getInt(footer + 12);
        if (listBytes >= 0 && listBytes <= footer) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, footer - listBytes, listBytes + 16);
            fields.putInt(footer + 16, (int) crc.getValue());
        }
        Bundle.read(Files.write(file, bytes), 0, bytes.length).verify(file, () -> {});
        return true;
    }

    private static byte[] withoutChecksum(byte[] header) {
        String text = new String(header, UTF_8);
        return text.substring(0, text.lastIndexOf(HASH)).getBytes(UTF_8);
    }

    private static byte[] withChecksum(byte[] lines) {
        String text = new String(lines, UTF_8);
        return (text + HASH + HeaderLines.sha256(text.getBytes(UTF_8)) + "\n\n").getBytes(UTF_8);
    }

    private static byte[] framed(byte[] text) {
        return ByteBuffer.allocate(FRAME_BYTES + text.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(PACKED.bytes(), 0, Integer.BYTES)
                .putInt(text.length)
                .put(text)
                .array();
    }
}
