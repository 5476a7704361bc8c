package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A buffer of the commit groups that an SQL database has received from the log but not yet applied. It spills to disk,
 * so that a busy database never blocks the Raft apply thread. It also collects the groups that are committed while the
 * database waits for a snapshot. Thread-safe.
 */
final class UnappliedCommitGroups implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(UnappliedCommitGroups.class);

    /** The maximum bytes of unapplied commit groups to keep in memory; further ones spill to disk. */
    static final long MEMORY_BYTES_MAX = Math.min(64L << 20, HeapBudget.bytes() / 16);

    /**
     * The maximum size of the file to which unapplied commit groups spill. If it is exceeded, all buffered groups are
     * discarded, and the database needs a snapshot that is recent enough to include them.
     */
    private static final long FILE_BYTES_MAX = 16L << 30;

    /** The bytes of commit groups that {@link #take} reads from the spill file at a time. */
    private static final long READ_BYTES = 2L << 20;

    /**
     * A commit group with its log index and term.
     *
     * @param bytes its approximate heap size
     */
    record Entry(SqlEntry group, long bytes, long index, long term) {}

    private final CommitGroupFile file;
    private final LongSupplier diskBytes;
    private final ArrayDeque<Entry> groups = new ArrayDeque<>(); // the oldest groups; newer ones are in the file
    private long bytes;
    private long fileBytes; // the heap size that the groups in the file would have
    private long discardedIndex;
    private long lastIndex;
    private boolean closed;

    /**
     * Creates an empty buffer.
     *
     * @param file the spill file; see {@link CommitGroupFile}
     * @param diskBytes supplies the disk space that the spill file may use
     */
    UnappliedCommitGroups(Path file, LongSupplier diskBytes) {
        this.file = new CommitGroupFile(file);
        this.diskBytes = diskBytes;
    }

    synchronized void add(Entry given) {
        if (file.isEmpty() && bytes + given.bytes() <= MEMORY_BYTES_MAX) {
            groups.add(given);
            bytes += given.bytes();
        } else if (!addToFile(given)) {
            discardedIndex = given.index();
            clear();
        }
        lastIndex = given.index();
    }

    private boolean addToFile(Entry given) {
        if (closed || fileBytes + given.bytes() > Math.min(FILE_BYTES_MAX, diskBytes.getAsLong())) {
            return false;
        }
        try {
            file.add(given);
            fileBytes += given.bytes();
            return true;
        } catch (IOException e) {
            log.warn("cannot buffer committed writes on disk for an SQL database", e);
            return false;
        }
    }

    private void clear() {
        groups.clear();
        bytes = 0;
        fileBytes = 0;
        try {
            file.close();
        } catch (IOException e) {
            log.warn("cannot close the spill file for unapplied SQL writes", e);
        }
    }

    /** Returns the oldest buffered commit group. Returns null if the buffer is empty or has discarded its groups. */
    synchronized @Nullable Entry oldest() throws IOException {
        if (groups.isEmpty()) {
            load();
        }
        return discardedIndex == 0 ? groups.peek() : null;
    }

    private void load() throws IOException {
        while (!file.isEmpty() && bytes < READ_BYTES) {
            Entry next = file.next();
            groups.add(next);
            bytes += next.bytes();
            fileBytes -= next.bytes();
        }
    }

    /** Removes the oldest commit group after it has been applied. */
    synchronized void removeApplied() {
        if (discardedIndex != 0) {
            return; // the applied group was discarded meanwhile, so the oldest buffered group is a later one
        }
        Entry done = groups.poll();
        bytes -= done == null ? 0 : done.bytes();
    }

    /**
     * Removes and returns some of the oldest commit groups, so that the repaired or reopened database can apply them.
     * Returns an empty list if none is left.
     */
    synchronized List<Entry> take() throws IOException {
        load();
        List<Entry> taken = new ArrayList<>(groups);
        groups.clear();
        bytes = 0;
        return taken;
    }

    /**
     * Discards all buffered commit groups, and advances {@link #discardedIndex} past them. Called if reopening the
     * database failed after some groups were taken; the next snapshot must then include all groups received so far.
     */
    synchronized void discard() {
        discardedIndex = lastIndex;
        clear();
    }

    /**
     * Returns the approximate heap size of all buffered commit groups, counting those on disk as if they were in
     * memory.
     */
    synchronized long bytes() {
        return bytes + fileBytes;
    }

    /** Returns the log index up to which unapplied commit groups were discarded, or 0 if none was. */
    synchronized long discardedIndex() {
        return discardedIndex;
    }

    /** Discards all buffered commit groups and closes the file to which they spill. */
    @Override
    public synchronized void close() {
        closed = true;
        clear();
    }
}
