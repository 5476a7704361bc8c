package io.quorlite.internal.sql.storage;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.pages.PositionalFile;
import io.quorlite.internal.sql.write.Chunks;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The committed chunks of a database's large commit groups, which wait on disk for their group's last chunk. The files
 * are unlinked as soon as they are open; after a restart, the Raft log delivers the chunks again. Thread-safe.
 */
final class StagedChunks {
    private static final Logger log = Loggers.getLogger(StagedChunks.class);

    private final Path file;
    private final BooleanSupplier diskFull;
    private final Map<Long, Staged> groups = new HashMap<>(); // by group id
    private long endedSequence; // the highest sequence number whose last chunk has arrived

    /** The chunks of one commit group. */
    private static final class Staged {
        final long sequence;
        final long firstIndex;
        final long term;

        @Nullable PositionalFile content; // the file of the group's chunks; null if the disk was full

        long length;
        int count;
        boolean complete;

        Staged(long sequence, long firstIndex, long term) {
            this.sequence = sequence;
            this.firstIndex = firstIndex;
            this.term = term;
        }
    }

    /**
     * Creates an empty store.
     *
     * @param file the path under which a file exists briefly before it is unlinked
     * @param diskFull whether the disk is too full to store a chunk
     */
    StagedChunks(Path file, BooleanSupplier diskFull) {
        this.file = file;
        this.diskFull = diskFull;
    }

    /**
     * Stores a chunk that is not the last of its group. Ignores a duplicate, and a chunk whose predecessors are
     * missing. If {@code chunk} is an abandonment (the leader's notice that the group will never be completed), deletes
     * the group's stored chunks instead.
     */
    synchronized void add(PageChunk chunk, long index, long term) {
        Staged group = groups.get(chunk.group());
        if (chunk.isAbandonment()) {
            if (group != null && !group.complete) {
                close(group);
                groups.remove(chunk.group());
            }
            return;
        }
        if (group == null && chunk.number() == 0 && chunk.sequence() > endedSequence) {
            group = new Staged(chunk.sequence(), index, term);
            groups.put(chunk.group(), group);
        }
        if (group == null || group.count != chunk.number()) {
            return;
        }
        try {
            write(group, chunk.pages().unsafeArray());
        } catch (IOException e) {
            log.warn("cannot store a part of a large SQL transaction in {}", file, e);
            close(group);
        }
        group.count++;
    }

    private void write(Staged group, byte[] pages) throws IOException {
        if (group.count == 0) {
            group.content = PositionalFile.openTemporary(file);
        }
        PositionalFile content = group.content;
        if (content == null) {
            return;
        }
        if (diskFull.getAsBoolean()) {
            throw new IOException("the disk is full");
        }
        content.write(
                group.length,
                ByteBuffer.allocate(Integer.BYTES).putInt(pages.length).array(),
                Integer.BYTES);
        content.write(group.length + Integer.BYTES, pages, pages.length);
        group.length += Integer.BYTES + pages.length;
    }

    /**
     * Notes that a commit group's last entry has arrived. Other groups with the same or a lower sequence number can no
     * longer take effect.
     */
    synchronized void ended(SqlEntry last) {
        Staged own = last instanceof PageChunk chunk ? groups.get(chunk.group()) : null;
        if (own != null) {
            own.complete = true;
        }
        ended(last.sequence());
    }

    /**
     * Notes that the log has completed the commit groups up to {@code sequence}, and deletes the chunks of incomplete
     * groups with those sequence numbers.
     */
    synchronized void ended(long sequence) {
        endedSequence = Math.max(endedSequence, sequence);
        removeIf(group -> !group.complete && group.sequence <= sequence);
    }

    /** Notes that the log has reached {@code term}. The incomplete groups of earlier terms will never be completed. */
    synchronized void termBegan(long term) {
        removeIf(group -> !group.complete && group.term < term);
    }

    /** Returns whether some chunks of the group that {@code last} completes were dropped because the disk was full. */
    synchronized boolean wasDiskFull(SqlEntry last) {
        Staged group = last instanceof PageChunk chunk ? groups.get(chunk.group()) : null;
        return group != null && group.content == null;
    }

    /** Returns the chunks that precede {@code last} in its group, or null if some are missing. */
    synchronized @Nullable Chunks before(SqlEntry last) {
        if (!(last instanceof PageChunk chunk) || chunk.number() == 0) {
            return Chunks.NONE;
        }
        Staged group = groups.get(chunk.group());
        PositionalFile content = group == null ? null : group.content;
        return group == null || content == null || group.count != chunk.number()
                ? null
                : new StoredChunks(content, group.length);
    }

    private static final class StoredChunks implements Chunks {
        private final PositionalFile content;
        private final long length;
        private long offset;

        StoredChunks(PositionalFile content, long length) {
            this.content = content;
            this.length = length;
        }

        @Override
        public byte @Nullable [] next() throws IOException {
            return offset == length
                    ? null
                    : read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
        }

        private byte[] read(int count) throws IOException {
            byte[] bytes = new byte[count];
            content.read(offset, bytes, count);
            offset += count;
            return bytes;
        }
    }

    /** Deletes the chunks of the commit groups up to {@code sequence}, which the database has applied. */
    synchronized void applied(long sequence) {
        removeIf(group -> group.sequence <= sequence);
    }

    /**
     * Returns the log index of the oldest stored chunk, or {@code Long.MAX_VALUE} if there is none. The Raft log must
     * keep the entries from that index on.
     */
    synchronized long firstIndex() {
        return groups.values().stream()
                .mapToLong(group -> group.firstIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    synchronized void clear() {
        removeIf(group -> true);
    }

    private void removeIf(Predicate<Staged> obsolete) {
        for (Iterator<Staged> all = groups.values().iterator(); all.hasNext(); ) {
            Staged group = all.next();
            if (obsolete.test(group)) {
                close(group);
                all.remove();
            }
        }
    }

    private void close(Staged group) {
        try (PositionalFile content = group.content) {
            group.content = null;
        } catch (IOException e) {
            log.warn("cannot close the temporary file {}", file, e);
        }
    }
}
