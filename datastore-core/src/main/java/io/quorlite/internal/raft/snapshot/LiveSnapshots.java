package io.quorlite.internal.raft.snapshot;

import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.Replica;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The additional methods of a {@link Replica} whose snapshots only the receiver verifies. They are called from
 * background threads, concurrently with {@link Replica#apply}.
 */
public interface LiveSnapshots {
    /**
     * Pins the open database as an unverified snapshot.
     *
     * @param scratch a path that does not exist, for the parts that must be copied; the snapshot deletes it on close
     * @return null if the database cannot be pinned now
     */
    @Nullable LiveSnapshot pin(Path scratch) throws IOException;

    /** Writes a snapshot like {@link Replica#copyTo}, but leaves its verification to the receiver. */
    DatabaseCopy copyUnverified(Path target) throws IOException;

    /**
     * Verifies the downloaded snapshot file {@code copy}. May modify that file, but leaves the replica's data
     * untouched. Unless {@link #discardVerified} is called first, {@link Replica#install} then does not verify
     * {@code copy} again.
     *
     * @throws IOException if the snapshot is corrupt or cannot be read
     */
    void verify(Path copy) throws IOException;

    /**
     * Forgets a verified snapshot that was not installed, and deletes its unpacked files. Must be called before the
     * downloaded snapshot file is changed.
     */
    void discardVerified() throws IOException;
}
