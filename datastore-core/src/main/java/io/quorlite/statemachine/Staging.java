package io.quorlite.statemachine;

import io.quorlite.mvcc.Bytes;
import java.util.zip.CRC32C;

/**
 * The progress of staging a backup for a restore into the running cluster.
 *
 * @param id the id of the restore
 * @param bytes the total size of the backup
 * @param staged the number of bytes staged so far
 * @param hash the hash of the staged chunks
 * @param revision the revision from which the cluster continues after the restore; 0 until the backup is marked for
 *     loading
 */
public record Staging(long id, long bytes, long staged, long hash, long revision) {
    public static Staging of(long id, long bytes) {
        return new Staging(id, bytes, 0, 0, 0);
    }

    /** Returns the state after one more chunk has been staged. */
    public Staging with(Bytes piece) {
        CRC32C crc = new CRC32C();
        crc.update(piece.unsafeArray());
        return new Staging(id, bytes, staged + piece.length(), StateHash.chained(hash, crc.getValue()), revision);
    }

    /** Returns a copy that is marked for loading at {@code newRevision}. */
    Staging markedForLoading(long newRevision) {
        return new Staging(id, bytes, staged, hash, newRevision);
    }

    public boolean isComplete() {
        return staged == bytes;
    }

    /** Returns whether the backup is marked for loading, so that it will replace the store's data. */
    public boolean isMarkedForLoading() {
        return revision != 0;
    }
}
