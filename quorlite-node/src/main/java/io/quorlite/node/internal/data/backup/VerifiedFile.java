package io.quorlite.node.internal.data.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The description of a backup or etcd snapshot that has been read completely and verified.
 *
 * @param backup the backup's metadata, or null if the file is an etcd snapshot
 */
public record VerifiedFile(@Nullable Backup backup, long revision, long compactRevision, long bytes, String sha256) {

    /**
     * Reads and verifies a whole backup or etcd snapshot, which may be a temporary copy.
     *
     * @param source the backup as the user named it, for errors
     * @throws AgentException if the file is corrupt, or is neither a backup nor an etcd snapshot
     */
    public static VerifiedFile of(Path file, String source) throws IOException {
        BackupInputs.requireFile(file);
        try {
            return read(file, Throttle.none());
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        }
    }

    static VerifiedFile read(Path file, Throttle throttle) throws IOException {
        if (EtcdSnapshot.isEtcdSnapshot(file)) {
            EtcdSnapshot.Verified etcd = EtcdSnapshot.verify(file);
            return new VerifiedFile(null, etcd.revision(), etcd.compactRevision(), etcd.bytes(), etcd.sha256());
        }
        BackupFiles.Verified verified = BackupFiles.verify(file, throttle);
        Backup backup = verified.backup();
        return new VerifiedFile(
                backup, backup.revision(), backup.compactRevision(), verified.bytes(), verified.sha256());
    }
}
