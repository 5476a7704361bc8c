package io.quorlite.sql;

import io.quorlite.command.SqlRound;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A buffer of the commit groups that a database has received but not yet applied. If the database is replaced, its
 * replacement applies them, because a snapshot takes long to transfer and lacks the entries committed meanwhile.
 * Thread-safe.
 */
final class UndoneRounds implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(UndoneRounds.class);

    /**
     * The limit of the in-memory part, above what the apply queue of a healthy database can hold. Further groups spill
     * to disk.
     */
    private static final long MEMORY_BYTES_MAX = 128L << 20;

    /**
     * The limit of the spill file. Beyond it, all buffered groups are discarded, and the snapshot must contain them.
     */
    private static final long FILE_BYTES_MAX = 16L << 30;

    /** The amount read back from the spill file at a time. */
    private static final long READ_BYTES = 16L << 20;

    /**
     * A commit group with its log index and term.
     *
     * @param bytes its approximate heap size
     */
    record Given(SqlRound round, long bytes, long index, long term) {}

    private final RoundFile file;
    private final LongSupplier diskBytes;
    private final ArrayDeque<Given> rounds = new ArrayDeque<>(); // the oldest groups; newer ones are in the file
    private long bytes;
    private long fileBytes; // measured as heap size
    private long letGoIndex;
    private long lastIndex;
    private boolean closed;

    /**
     * Creates an empty buffer.
     *
     * @param file the spill file; see {@link RoundFile}
     * @param diskBytes supplies the disk space that the spill file may use
     */
    UndoneRounds(Path file, LongSupplier diskBytes) {
        this.file = new RoundFile(file);
        this.diskBytes = diskBytes;
    }

    synchronized void add(Given given) {
        if (file.isEmpty() && bytes + given.bytes() <= MEMORY_BYTES_MAX) {
            rounds.add(given);
            bytes += given.bytes();
        } else if (!addToFile(given)) {
            letGoIndex = given.index();
            clear();
        }
        lastIndex = given.index();
    }

    private boolean addToFile(Given given) {
        if (closed || fileBytes + given.bytes() > Math.min(FILE_BYTES_MAX, diskBytes.getAsLong())) {
            return false;
        }
        try {
            file.add(given);
            fileBytes += given.bytes();
            return true;
        } catch (IOException e) {
            log.warn("cannot buffer committed writes on disk for an SQL database that is waiting for a snapshot", e);
            return false;
        }
    }

    private void clear() {
        rounds.clear();
        bytes = 0;
        fileBytes = 0;
        try {
            file.close();
        } catch (IOException e) {
            log.warn("cannot close the spill file for unapplied SQL writes", e);
        }
    }

    /** Removes the oldest commit group, which has been applied. */
    synchronized void done() {
        Given done = rounds.poll();
        bytes -= done == null ? 0 : done.bytes();
    }

    /**
     * Removes and returns a batch of the oldest commit groups, for the replacement database. Returns an empty list if
     * none is left.
     */
    synchronized List<Given> take() throws IOException {
        while (!file.isEmpty() && bytes < READ_BYTES) {
            Given next = file.next();
            rounds.add(next);
            bytes += next.bytes();
            fileBytes -= next.bytes();
        }
        List<Given> taken = new ArrayList<>(rounds);
        rounds.clear();
        bytes = 0;
        return taken;
    }

    /**
     * Discards everything after a failed replacement has taken some groups. The next snapshot must contain all groups
     * received so far.
     */
    synchronized void letGo() {
        letGoIndex = lastIndex;
        clear();
    }

    /** Returns the approximate heap size of all buffered groups, counting those on disk as if they were in memory. */
    synchronized long bytes() {
        return bytes + fileBytes;
    }

    /** Returns the log index up to which groups were discarded, or 0 if none was. */
    synchronized long letGoIndex() {
        return letGoIndex;
    }

    /** Discards all groups and closes the spill file. */
    @Override
    public synchronized void close() {
        closed = true;
        clear();
    }
}
