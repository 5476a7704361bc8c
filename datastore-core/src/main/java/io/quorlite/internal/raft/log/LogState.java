package io.quorlite.internal.raft.log;

import io.quorlite.replication.CorruptLogException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The log's metadata, stored in the {@link SlotFile} named {@code state}. Written by one thread.
 *
 * <p>The file is created before the first segment, and names the newest segment so that its loss is detected. Each
 * truncation is recorded in it before any entry is erased, so an interrupted truncation is finished at the next open
 * and never looks like corruption.
 */
final class LogState implements Closeable {
    private static final String NAME = "state";
    private static final long MAGIC = 0x514c4c4f47535420L; // "QLLOGST "

    /**
     * The content of the state file.
     *
     * @param firstIndex the first index of the log; records below it are ignored
     * @param newestSegment the first index of the newest segment; 0 if there is none
     * @param truncateTo the last index kept by a truncation in progress; -1 if there is none
     */
    record Value(long firstIndex, long newestSegment, long truncateTo) {
        static final long NO_TRUNCATION = -1;

        private byte[] encode() {
            return ByteBuffer.allocate(24)
                    .putLong(firstIndex)
                    .putLong(newestSegment)
                    .putLong(truncateTo)
                    .array();
        }

        private static Value decode(byte[] payload, Path path) throws CorruptLogException {
            if (payload.length != 24) {
                throw new CorruptLogException("the Raft log state file " + path + " is corrupt: its payload has "
                        + payload.length + " bytes, expected 24");
            }
            ByteBuffer fields = ByteBuffer.wrap(payload);
            return new Value(fields.getLong(), fields.getLong(), fields.getLong());
        }
    }

    private final SlotFile file;
    private Value value;

    private LogState(SlotFile file, Value value) {
        this.file = file;
        this.value = value;
    }

    static boolean exists(Disk disk, Path directory) throws IOException {
        return disk.exists(directory.resolve(NAME));
    }

    static LogState open(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(NAME);
        SlotFile file = SlotFile.open(disk, directory, NAME, MAGIC, new Value(1, 0, Value.NO_TRUNCATION).encode());
        try {
            return new LogState(file, Value.decode(file.payload(), path));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    Value value() {
        return value;
    }

    /** Durably replaces the log's first index, its newest segment and the target of any truncation in progress. */
    void write(long firstIndex, long newestSegment, long truncateTo) throws IOException {
        Value next = new Value(firstIndex, newestSegment, truncateTo);
        file.write(next.encode());
        value = next;
    }

    void write(long firstIndex, long newestSegment) throws IOException {
        write(firstIndex, newestSegment, Value.NO_TRUNCATION);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
