package io.quorlite.internal.raft.snapshot;

import java.io.Closeable;
import java.io.IOException;

/**
 * A snapshot that is read from the member's open database instead of a copy. Its bytes do not change until it is closed.
 * Meanwhile the database cannot checkpoint its WAL. Thread-safe.
 */
public interface LiveSnapshot extends SnapshotBytes, Closeable {
    /** Returns the index of the last log entry that the snapshot contains. */
    long appliedIndex();

    /** Returns the snapshot's size in bytes. */
    long length();

    /** Returns the size of the database's WAL, as a multiple of the size at which a copy should replace this snapshot. */
    double walShare();

    /** Releases the snapshot, so that the database can checkpoint its WAL again. Later reads fail. */
    @Override
    void close() throws IOException;
}
