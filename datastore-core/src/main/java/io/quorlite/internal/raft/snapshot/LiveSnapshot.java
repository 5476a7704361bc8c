package io.quorlite.internal.raft.snapshot;

import java.io.Closeable;
import java.io.IOException;

/**
 * A snapshot that is read from the member's open database instead of a copy. Its bytes do not change until it is
 * closed. Meanwhile the database cannot checkpoint its WAL. Thread-safe.
 */
public interface LiveSnapshot extends SnapshotBytes, Closeable {
    /** Returns the index of the last log entry that the snapshot contains. */
    long appliedIndex();

    /** Returns the snapshot's size in bytes. */
    long length();

    /**
     * Returns the WAL's size divided by a threshold. The WAL grows while this snapshot is open, so at 1 or more the
     * sender should copy the snapshot to a file and release the database.
     */
    double walShare();

    /** Releases the snapshot, so that the database can checkpoint its WAL again. Later reads fail. */
    @Override
    void close() throws IOException;
}
