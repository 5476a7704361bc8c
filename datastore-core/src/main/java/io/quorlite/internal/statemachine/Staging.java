package io.quorlite.internal.statemachine;

import io.quorlite.mvcc.Bytes;
import java.util.zip.CRC32C;

/**
 * The progress of an online restore, in which a backup is uploaded in chunks through the Raft log and stored (staged)
 * on every member.
 *
 * @param id the id of the restore
 * @param bytes the total size of the backup
 * @param staged the number of bytes stored so far
 * @param hash the hash of the chunks stored so far
 * @param revision the revision from which the cluster continues after the restore; 0 until the restore's last step has
 *     been applied
 */
public record Staging(long id, long bytes, long staged, long hash, long revision) {
    public static Staging of(long id, long bytes) {
        return new Staging(id, bytes, 0, 0, 0);
    }

    /** Returns the restore's progress after one more chunk of the backup has been stored. */
    public Staging with(Bytes chunk) {
        CRC32C crc = new CRC32C();
        crc.update(chunk.unsafeArray());
        return new Staging(id, bytes, staged + chunk.length(), StateHash.chained(hash, crc.getValue()), revision);
    }

    /**
     * Returns a copy of this restore progress that records the decision to replace the store's data with the uploaded
     * backup, and to continue at {@code newRevision}.
     */
    Staging markedForLoading(long newRevision) {
        return new Staging(id, bytes, staged, hash, newRevision);
    }

    public boolean isComplete() {
        return staged == bytes;
    }

    /**
     * Returns whether the restore's last step has been applied, so that the uploaded backup will replace the store's
     * data when the store is reopened.
     */
    public boolean isMarkedForLoading() {
        return revision != 0;
    }
}
