package io.quorlite.datastore.internal;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Inspects backup files without a running member. Thread-safe; all methods block. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * The result of verifying a backup.
     *
     * @param sha256 the SHA-256 of the file, excluding the checksum trailer at its end
     */
    public record Verified(Backup backup, long bytes, String sha256) {}

    /**
     * Reads the metadata of a plain, compressed or encrypted backup. Fast: it checks only that the file is not
     * truncated.
     *
     * @throws DamagedBackupException if the file is not a backup, or is truncated
     */
    public static Backup read(Path file) throws IOException {
        return BackupFiles.read(file);
    }

    /**
     * Reads the whole backup and verifies the file's checksum and every record.
     *
     * @throws DamagedBackupException if the backup is corrupt
     */
    public static Verified verify(Path file) throws IOException {
        BackupFiles.Verified verified = BackupFiles.verify(file);
        return new Verified(verified.backup(), verified.bytes(), verified.sha256());
    }

    /**
     * Reads the cluster ID, revision, sizes and schema version of a backup or an etcd snapshot. Members check these
     * values before an online restore. Takes time in proportion to the number of keys.
     *
     * @throws DamagedBackupException if the file is neither a backup nor an etcd snapshot, or is truncated
     */
    public static BackupFacts facts(Path file) throws IOException {
        return BackupFiles.facts(file);
    }
}
