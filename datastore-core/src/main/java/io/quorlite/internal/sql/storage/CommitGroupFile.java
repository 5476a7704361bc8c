package io.quorlite.internal.sql.storage;

import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.storage.UnappliedCommitGroups.Entry;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue on disk for committed but not yet applied commit groups. The file is unlinked as soon as it is open, so
 * it never outlives the process. Not thread-safe.
 */
final class CommitGroupFile implements AutoCloseable {
    private static final RequestId NO_REQUEST = new RequestId(0, 0);

    /**
     * The size of the header that precedes each commit group in the file: encoded length, heap size, log index and
     * term.
     */
    private static final int HEADER_BYTES = Integer.BYTES + 3 * Long.BYTES;

    private static final int BYTES_EXPECTED_MAX = 1 << 20;

    private final Path file;
    private @Nullable FileChannel channel; // open while the queue is not empty
    private long nextAt;
    private long endAt;

    /**
     * Creates an empty queue.
     *
     * @param file the path under which the file exists briefly before it is unlinked
     */
    CommitGroupFile(Path file) {
        this.file = file;
    }

    boolean isEmpty() {
        return nextAt == endAt;
    }

    void add(Entry given) throws IOException {
        byte[] entry = CommandCodec.encode(
                List.of(new Proposal(NO_REQUEST, given.group())), (int) Math.min(given.bytes(), BYTES_EXPECTED_MAX));
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + entry.length)
                .putInt(entry.length)
                .putLong(given.bytes())
                .putLong(given.index())
                .putLong(given.term())
                .put(entry)
                .flip();
        FileChannel opened = opened();
        long at = endAt;
        while (buffer.hasRemaining()) {
            at += opened.write(buffer, at);
        }
        endAt = at;
    }

    private FileChannel opened() throws IOException {
        FileChannel known = channel;
        if (known == null) {
            known = FileChannel.open(
                    file,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            channel = known;
        }
        return known;
    }

    /** Removes and returns the oldest commit group. The queue must not be empty. */
    Entry next() throws IOException {
        ByteBuffer header = read(HEADER_BYTES);
        int length = header.getInt();
        long bytes = header.getLong();
        long index = header.getLong();
        long term = header.getLong();
        SqlEntry group =
                (SqlEntry) CommandCodec.decode(read(length).array()).get(0).command();
        if (isEmpty()) {
            close();
        }
        return new Entry(group, bytes, index, term);
    }

    private ByteBuffer read(int length) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(length);
        while (read.hasRemaining()) {
            int count = opened().read(read, nextAt);
            if (count < 0) {
                throw new EOFException("unexpected end of file in " + file);
            }
            nextAt += count;
        }
        return read.flip();
    }

    /** Discards all queued commit groups. */
    @Override
    public void close() throws IOException {
        FileChannel known = channel;
        channel = null;
        nextAt = 0;
        endAt = 0;
        if (known != null) {
            known.close();
        }
    }
}
