package io.quorlite.internal.backup;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Reads a backup's database in chunks. The last chunk is returned only if the SHA-256 of all chunks matches, which
 * detects changes to the file since it was verified. Not thread-safe.
 */
public final class BackupChunkReader implements Closeable {
    private final InputStream in;
    private final String sha256;
    private final int chunkBytes;
    private final MessageDigest digest = Sha256.newDigest();
    private long left;

    /**
     * Opens a backup for reading.
     *
     * @param bytes the size of the backup without its checksum trailer, as {@code BackupFile.facts} reports it
     * @param sha256 the expected hash of those bytes, as {@link BackupFiles#verify} returns it
     */
    public BackupChunkReader(Path file, long bytes, String sha256, int chunkBytes) throws IOException {
        this.in = Files.newInputStream(file);
        this.sha256 = sha256;
        this.chunkBytes = chunkBytes;
        this.left = bytes;
    }

    public boolean hasNext() {
        return left > 0;
    }

    /**
     * Returns the next chunk.
     *
     * @throws DamagedBackupException if the file has changed since it was verified
     */
    public Bytes next() throws IOException {
        byte[] chunk = new byte[(int) Math.min(chunkBytes, left)];
        boolean ended = in.readNBytes(chunk, 0, chunk.length) < chunk.length;
        digest.update(chunk);
        left -= chunk.length;
        if (ended || left == 0 && !HexFormat.of().formatHex(digest.digest()).equals(sha256)) {
            throw new DamagedBackupException("the backup file changed while it was being read");
        }
        return Bytes.wrap(chunk);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
