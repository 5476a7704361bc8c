package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The header of a backup that the node agent has compressed, and possibly encrypted: {@link HeaderLines} in a skippable
 * zstd frame (RFC 8878, section 3.1.2), which zstd's tools ignore. The core parses only this header, so that it can
 * report any backup's metadata without a compression or encryption library. Immutable.
 */
public final class PackedHeader {
    private static final int MAGIC = 0x184D2A5A;
    private static final int FRAME_HEADER_BYTES = 2 * Integer.BYTES;
    private static final String FORMAT_NAME = "quorlite-backup packed ";
    private static final String FIRST_LINE = FORMAT_NAME + "1\n";

    private static final String PLAIN_BYTES = "length";
    private static final String ENCRYPTED = "encrypted";
    private static final String CA_BYTES = "cluster_ca_length";
    private static final String FILE_BYTES = "file_length";

    /** The size limit of the CA, with its list of revoked certificates. A reader holds the CA in memory. */
    public static final int CA_BYTES_MAX = 16 << 20;

    private final Map<String, String> values;

    private PackedHeader(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Creates a header whose file size is still 0.
     *
     * @param caBytes the length of the CA, which precedes the backup in the content; 0 if there is none
     */
    public static PackedHeader of(Backup backup, long plainBytes, boolean encrypted, int caBytes) {
        Map<String, String> values = new LinkedHashMap<>(BackupMetadata.toRows(backup));
        values.put(PLAIN_BYTES, Long.toString(plainBytes));
        values.put(ENCRYPTED, Boolean.toString(encrypted));
        values.put(CA_BYTES, Integer.toString(caBytes));
        return new PackedHeader(values).withFileBytes(0);
    }

    /** Returns a header of the same length that states the size of the whole file, so it can overwrite this header. */
    public PackedHeader withFileBytes(long fileBytes) {
        Map<String, String> changed = new LinkedHashMap<>(values);
        changed.put(FILE_BYTES, String.format(Locale.ROOT, "%019d", fileBytes));
        return new PackedHeader(changed);
    }

    /** Returns a digest of all values except the file size. The content is authenticated together with this digest. */
    public String digest() {
        return HeaderLines.sha256(withFileBytes(0).bytes());
    }

    public BackupHeader contents() throws DamagedBackupException {
        return new BackupHeader(
                BackupMetadata.parse(values),
                number(PLAIN_BYTES, Long.MAX_VALUE),
                Boolean.parseBoolean(values.get(ENCRYPTED)),
                caBytes() > 0);
    }

    public int caBytes() throws DamagedBackupException {
        return (int) number(CA_BYTES, CA_BYTES_MAX);
    }

    long fileBytes() throws DamagedBackupException {
        return number(FILE_BYTES, Long.MAX_VALUE);
    }

    public byte[] bytes() {
        byte[] text = HeaderLines.format(FIRST_LINE, values);
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + text.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(text.length)
                .put(text)
                .array();
    }

    /** Returns whether a file's first bytes are those of this header, in any version. */
    static boolean isStartOf(byte[] head) {
        return new String(head, StandardCharsets.ISO_8859_1).startsWith(FORMAT_NAME, FRAME_HEADER_BYTES);
    }

    /**
     * Reads the header, and no further byte.
     *
     * @throws DamagedBackupException if the header is truncated, corrupt or of a newer version
     */
    public static PackedHeader read(InputStream in) throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(readFully(in, FRAME_HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        int magic = frame.getInt();
        int length = frame.getInt();
        if (magic != MAGIC || length < 0 || length > HeaderLines.BYTES_MAX) {
            throw new DamagedBackupException("the backup's header is corrupt: its first bytes are invalid");
        }
        String text = new String(readFully(in, length), StandardCharsets.UTF_8);
        String firstLine = text.substring(0, text.indexOf('\n') + 1);
        Map<String, String> values = HeaderLines.parse(firstLine, text);
        if (!firstLine.equals(FIRST_LINE)) {
            throw new DamagedBackupException("the backup has the unsupported format '" + firstLine.strip()
                    + "'; this version supports '" + FIRST_LINE.strip() + "'");
        }
        return new PackedHeader(values);
    }

    private static byte[] readFully(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new DamagedBackupException("the file is truncated: its header is incomplete");
        }
        return bytes;
    }

    private long number(String name, long max) throws DamagedBackupException {
        String text = values.getOrDefault(name, "");
        long number;
        try {
            number = Long.parseLong(text);
        } catch (NumberFormatException e) {
            number = -1;
        }
        if (number < 0 || number > max) {
            throw new DamagedBackupException("the backup's header has an invalid " + name + ": '" + text + "'");
        }
        return number;
    }
}
