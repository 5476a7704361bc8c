package io.quorlite.internal.raft.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Random access to the content of a snapshot. */
@FunctionalInterface
public interface SnapshotBytes {
    /**
     * Fills the remaining part of the heap buffer {@code target} with the snapshot's bytes from {@code offset} onward.
     */
    void read(ByteBuffer target, long offset) throws IOException;

    /** Returns the content of an open file. */
    static SnapshotBytes of(FileChannel channel) {
        return (target, offset) -> {
            long start = offset - target.position();
            while (target.hasRemaining()) {
                if (channel.read(target, start + target.position()) < 0) {
                    throw new IOException("the snapshot file ends before offset " + (start + target.limit()));
                }
            }
        };
    }
}
