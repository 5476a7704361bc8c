package io.quorlite.internal.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file. Thread-safe; positions are absolute. */
public interface DiskFile extends Closeable {
    long size() throws IOException;

    /**
     * Reads until {@code target} is full or the file ends. Returns the number of bytes read, which is 0 at or after the
     * end.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all remaining bytes of {@code source}, growing the file if needed. */
    void write(ByteBuffer source, long position) throws IOException;

    /** Makes all previous writes durable. After an exception, the state of all unsynced writes is unknown. */
    void force() throws IOException;
}
