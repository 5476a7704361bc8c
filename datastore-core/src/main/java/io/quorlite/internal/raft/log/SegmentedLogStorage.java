package io.quorlite.internal.raft.log;

import io.quorlite.datastore.internal.Durations;
import io.quorlite.internal.metrics.Histogram;
import io.quorlite.internal.metrics.OperationCounter;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.conf.ConfigurationManager;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.option.LogStorageOptions;
import io.quorlite.sofajraft.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Raft log, stored as append-only segment files in one directory. An append is one write and one sync, and returns
 * when its entries are durable. The offsets and terms of all entries, and the newest entries, are kept in memory.
 *
 * <p>Thread-safe: one thread changes the log at a time, while any number read it. Disk writes happen outside the
 * readers' lock, so readers never wait for them.
 *
 * <p>The first I/O error or out-of-order call stops the log permanently. The error goes to the callback given to
 * {@link #open}, all later changes are rejected, and nothing is retried.
 *
 * <p><b>Write order.</b> A truncation is recorded in {@link LogState} before any byte changes, and cleared last. A
 * crash in between is harmless, because the next open repeats the truncation. A segment gets its name after its header
 * is durable, and gets records only after the previous segment is completely durable.
 */
public final class SegmentedLogStorage implements LogStorage {
    private static final Logger log = Loggers.getLogger(SegmentedLogStorage.class);
    private static final long IDLE_THREAD_SECONDS = 10;

    private static final long SYNC_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int SYNC_BOUNDS = 14; // number of histogram bounds; the largest is 8 s

    private final Disk disk;
    private final Path directory;
    private final LogOptions options;
    private final Executor preallocator;
    private final IntSupplier salts;
    private final Consumer<Throwable> onFailure;
    private final RecordWriter writer;
    private final LogState state;
    private final Histogram syncs = Histogram.doubling(SYNC_NANOS_MIN, SYNC_BOUNDS);
    private final OperationCounter changes = new OperationCounter();

    /**
     * The monitor that serializes appends, truncations and compactions. It is held for the whole change, including disk
     * I/O.
     */
    private final Object changing = new Object();
    /**
     * Guards the state that readers see. Only the holder of {@link #changing} modifies that state, and may read it
     * without this lock.
     */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private final Deque<Segment> segments;
    private final TermRuns terms;
    private final EntryCache cache;
    private final LateReaders readers = new LateReaders(lock);
    private long firstIndex;
    private long lastIndex;
    private volatile boolean closed;

    private final Object failing = new Object();
    private volatile @Nullable Throwable failure;
    /** The configuration entries found at open, which {@link #init} passes to SOFAJRaft. */
    private final List<LogEntry> recoveredConfigurations;

    private SegmentedLogStorage(
            Disk disk,
            Path directory,
            LogOptions options,
            Executor preallocator,
            IntSupplier salts,
            Consumer<Throwable> onFailure)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.preallocator = preallocator;
        this.salts = salts;
        this.onFailure = onFailure;
        this.writer = new RecordWriter();
        this.cache = new EntryCache(options.cacheEntriesMax(), options.cacheBytesMax());
        LogRecovery.Recovered found = LogRecovery.open(disk, directory, options, writer);
        this.state = found.state();
        this.segments = found.segments();
        this.terms = found.terms();
        this.recoveredConfigurations = found.configurations();
        this.firstIndex = state.value().firstIndex();
        this.lastIndex =
                segments.isEmpty() ? firstIndex - 1 : segments.getLast().lastIndex();
    }

    /** Opens the log on the real file system, with a background thread for preallocation. */
    public static SegmentedLogStorage open(Path directory, LogOptions options, Consumer<Throwable> onFailure)
            throws IOException {
        return open(Disk.local(), directory, options, onFailure);
    }

    /** Opens the log on {@code disk}, with a background thread for preallocation. */
    public static SegmentedLogStorage open(Disk disk, Path directory, LogOptions options, Consumer<Throwable> onFailure)
            throws IOException {
        return open(disk, directory, options, preallocationThread(), new SecureRandom()::nextInt, onFailure);
    }

    /**
     * Opens the log, or creates an empty one. Verifies every record after {@link LogOptions#unverifiedIndexMax} before
     * it returns.
     *
     * @param directory exclusive to the log, except that it may also hold a {@link VoteStore}
     * @param preallocator runs the preallocation; {@code Runnable::run} makes the log single-threaded
     * @param salts supplies a random number for each new segment
     * @param onFailure called with the first failure, on the failing thread and possibly with locks held; must not
     *     block
     * @throws io.quorlite.replication.CorruptLogException if the log is corrupt in a way that a crash cannot cause
     */
    public static SegmentedLogStorage open(
            Disk disk,
            Path directory,
            LogOptions options,
            Executor preallocator,
            IntSupplier salts,
            Consumer<Throwable> onFailure)
            throws IOException {
        return new SegmentedLogStorage(disk, directory, options, preallocator, salts, onFailure);
    }

    private static Executor preallocationThread() {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("raft-log-preallocate"));
    }

    /** Passes the configurations found in the log to SOFAJRaft. */
    @Override
    public boolean init(LogStorageOptions engineOptions) {
        synchronized (changing) {
            if (closed || failure != null) {
                return false;
            }
            ConfigurationManager configurations = engineOptions.getConfigurationManager();
            for (LogEntry entry : recoveredConfigurations) {
                configurations.add(configurationOf(entry));
            }
            recoveredConfigurations.clear();
            return true;
        }
    }

    /** Returns the newest configuration found at open. Returns null if there is none, or after {@link #init}. */
    public @Nullable ConfigurationEntry recoveredConfiguration() {
        synchronized (changing) {
            int count = recoveredConfigurations.size();
            return count == 0 ? null : configurationOf(recoveredConfigurations.get(count - 1));
        }
    }

    private static ConfigurationEntry configurationOf(LogEntry entry) {
        ConfigurationEntry configuration = new ConfigurationEntry();
        configuration.setId(entry.getId().copy());
        configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
        if (entry.getOldPeers() != null) {
            configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
        }
        return configuration;
    }

    /** Returns the index of the first entry in the log, or the last index plus 1 if the log is empty. */
    @Override
    public long getFirstLogIndex() {
        lock.readLock().lock();
        try {
            return firstIndex;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the latency histogram of the syncs of appended entries. */
    public Durations syncs() {
        return syncs;
    }

    /** Returns the counter of appends, truncations and compactions. */
    public OperationCounter changes() {
        return changes;
    }

    /** Returns the index of the last entry in the log, or the first index minus 1 if the log is empty. */
    @Override
    public long getLastLogIndex() {
        lock.readLock().lock();
        try {
            return lastIndex;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the term of an entry from memory, or 0 if the entry is not in the log. */
    @Override
    @Deprecated // deprecated by SOFAJRaft in favour of getEntry, but cheap here
    public long getTerm(long index) {
        lock.readLock().lock();
        try {
            return index < firstIndex || index > lastIndex ? 0 : terms.at(index);
        } finally {
            lock.readLock().unlock();
            readers.readFinished();
        }
    }

    /**
     * Returns an entry that the caller may keep; its data is shared and must not be modified. Returns null if the entry
     * is not in the log, or if reading fails, which stops the log.
     */
    @Override
    public @Nullable LogEntry getEntry(long index) {
        lock.readLock().lock();
        try {
            if (index < firstIndex || index > lastIndex) {
                return null;
            }
            LogEntry cached = cache.get(index);
            return cached != null ? cached : closed ? null : read(index);
        } catch (IOException | RuntimeException e) {
            fail(e);
            return null;
        } finally {
            lock.readLock().unlock();
            readers.readFinished();
        }
    }

    /** Returns an entry that the caller can do without, or null if it is missing or unreadable. Never fails the log. */
    public @Nullable LogEntry readIfIntact(long index) {
        lock.readLock().lock();
        try {
            return closed || index < firstIndex || index > lastIndex
                    ? null
                    : segmentOf(index).read(index);
        } catch (IOException e) {
            return null;
        } finally {
            lock.readLock().unlock();
            readers.readFinished();
        }
    }

    private LogEntry read(long index) throws IOException {
        LogEntry entry = segmentOf(index).read(index);
        cache.addRead(entry);
        return entry;
    }

    private Segment segmentOf(long index) {
        Iterator<Segment> newestFirst = segments.descendingIterator();
        while (newestFirst.hasNext()) {
            Segment segment = newestFirst.next();
            if (segment.firstIndex() <= index) {
                return segment;
            }
        }
        throw new AssertionError("no segment for index " + index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /**
     * Appends {@code entries}, which must directly follow the last entry. Returns their number once all are durable, or
     * 0 on any failure, in which case some may be durable anyway.
     */
    @Override
    public int appendEntries(@Nullable List<LogEntry> entries) {
        if (entries == null || entries.isEmpty()) {
            return 0;
        }
        synchronized (changing) {
            boolean done = change(() -> {
                requireInOrder(entries);
                for (int from = 0; from < entries.size(); ) {
                    from += appendToOneSegment(entries.subList(from, entries.size()));
                }
            });
            return done ? entries.size() : 0;
        }
    }

    private void requireInOrder(List<LogEntry> entries) {
        long index = lastIndex;
        long term = terms.last();
        for (LogEntry entry : entries) {
            index++;
            if (entry.getId().getIndex() != index || entry.getId().getTerm() < term) {
                throw new IllegalStateException("cannot append entry " + entry.getId()
                        + " to the Raft log: expected index " + index + " and a term of at least " + term);
            }
            term = entry.getId().getTerm();
        }
    }

    /** Appends as many entries as fit in the active segment, and at least one. Returns their number. */
    private int appendToOneSegment(List<LogEntry> entries) throws IOException {
        long bytes = RecordWriter.recordBytes(entries.get(0));
        Segment active = activeSegmentFor(bytes);
        int count = 1;
        while (count < entries.size()) {
            long more = bytes + RecordWriter.recordBytes(entries.get(count));
            if (!active.fits(more)) {
                break;
            }
            bytes = more;
            count++;
        }
        List<LogEntry> taken = entries.subList(0, count);
        syncs.add(active.append(writer, taken, bytes));
        publish(active, taken);
        active.mark(writer, terms.last());
        if (bytes < Segment.LARGE_APPEND_BYTES) {
            active.allocateAhead(preallocator, this::fail);
        }
        return count;
    }

    private void publish(Segment active, List<LogEntry> entries) {
        lock.writeLock().lock();
        try {
            for (LogEntry entry : entries) {
                active.adopt(RecordWriter.recordBytes(entry), entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION);
                lastIndex = entry.getId().getIndex();
                terms.add(lastIndex, entry.getId().getTerm());
                cache.add(entry);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private Segment activeSegmentFor(long bytes) throws IOException {
        Segment newest = segments.peekLast();
        if (newest != null && (newest.isEmpty() || newest.fits(bytes))) {
            return newest; // an empty segment accepts even a record above the size limit
        }
        SegmentHeader header = new SegmentHeader(lastIndex + 1, salts.getAsInt());
        Segment segment = Segment.create(disk, directory, header, options);
        lock.writeLock().lock();
        try {
            segments.addLast(segment);
        } finally {
            lock.writeLock().unlock();
        }
        state.write(firstIndex, segment.firstIndex());
        return segment;
    }

    /**
     * Compacts the log: drops the entries before {@code firstIndexKept}, which becomes the first index even if the log
     * ends before it. If another thread may be about to read one of those entries, the compaction is deferred to the
     * next call.
     */
    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        synchronized (changing) {
            return change(() -> {
                if (firstIndexKept > lastIndex) {
                    makeEmpty(firstIndexKept);
                } else if (firstIndexKept > firstIndex && readers.mayCompact()) {
                    dropBefore(firstIndexKept);
                }
            });
        }
    }

    private void dropBefore(long firstIndexKept) throws IOException {
        state.write(firstIndexKept, segments.getLast().firstIndex());
        List<Segment> dropped = new ArrayList<>();
        lock.writeLock().lock();
        try {
            firstIndex = firstIndexKept;
            while (segments.getFirst().lastIndex() < firstIndexKept) {
                dropped.add(segments.removeFirst());
            }
            terms.dropBefore(firstIndexKept);
            cache.dropBefore(firstIndexKept);
        } finally {
            lock.writeLock().unlock();
        }
        delete(dropped);
    }

    /** Durably drops the entries after {@code lastIndexKept}. */
    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        synchronized (changing) {
            return change(() -> {
                if (lastIndexKept < firstIndex - 1) {
                    throw new IllegalStateException("cannot truncate the Raft log to index " + lastIndexKept
                            + ": it starts at index " + firstIndex);
                }
                if (lastIndexKept == firstIndex - 1) {
                    makeEmpty(firstIndex);
                } else if (lastIndexKept < lastIndex) {
                    truncateAfter(lastIndexKept);
                }
            });
        }
    }

    private void truncateAfter(long lastIndexKept) throws IOException {
        readers.awaitLast();
        Segment kept = segmentOf(lastIndexKept);
        // 1. Record the truncation. From here on, recovery finishes it after a crash.
        state.write(firstIndex, kept.firstIndex(), lastIndexKept);
        List<Segment> dropped = new ArrayList<>();
        lock.writeLock().lock();
        try {
            while (segments.getLast() != kept) {
                dropped.add(segments.removeLast());
            }
            kept.truncateAfter(lastIndexKept);
            lastIndex = lastIndexKept;
            terms.truncateAfter(lastIndexKept);
            cache.truncateAfter(lastIndexKept);
        } finally {
            lock.writeLock().unlock();
        }
        // 2. Durably delete the later segments and erase the bytes after the last kept entry.
        delete(dropped);
        kept.eraseTail();
        kept.force();
        // 3. Only then clear the recorded truncation, after which appends may follow.
        state.write(firstIndex, kept.firstIndex());
        kept.mark(writer, terms.last());
    }

    /** Drops all entries. The next appended entry must have the index {@code nextIndex}. */
    @Override
    public boolean reset(long nextIndex) {
        if (nextIndex <= 0) {
            throw new IllegalArgumentException("nextIndex must be positive: " + nextIndex);
        }
        synchronized (changing) {
            return change(() -> makeEmpty(nextIndex));
        }
    }

    private void makeEmpty(long nextIndex) throws IOException {
        readers.awaitLast();
        // As for any truncation: record it in the state file, delete the segments, then clear it from the state file.
        state.write(nextIndex, 0, nextIndex - 1);
        List<Segment> dropped;
        lock.writeLock().lock();
        try {
            dropped = new ArrayList<>(segments);
            segments.clear();
            terms.truncateAfter(0);
            cache.clear();
            firstIndex = nextIndex;
            lastIndex = nextIndex - 1;
        } finally {
            lock.writeLock().unlock();
        }
        delete(dropped);
        state.write(nextIndex, 0);
    }

    private void delete(List<Segment> dropped) throws IOException {
        for (Segment segment : dropped) {
            segment.delete();
        }
        if (!dropped.isEmpty()) {
            disk.syncDirectory(directory);
        }
    }

    /**
     * Closes the log's files. First writes and syncs a marker that says all entries are durable, so that the next open
     * cannot mistake corruption for a torn write.
     */
    @Override
    public void shutdown() {
        synchronized (changing) {
            if (closed) {
                return;
            }
            lock.writeLock().lock();
            try {
                closed = true;
                closeFiles();
            } catch (IOException e) {
                log.warn("cannot close the Raft log in {}", directory, e);
            } finally {
                lock.writeLock().unlock();
            }
            if (preallocator instanceof ExecutorService thread) {
                thread.shutdown();
            }
        }
    }

    private void closeFiles() throws IOException {
        try {
            if (failure == null && !segments.isEmpty()) {
                segments.getLast().mark(writer, terms.last());
                segments.getLast().force();
                SegmentSummaries.save(
                        disk, directory, List.copyOf(segments), index -> index < firstIndex ? 0 : terms.at(index));
            }
        } finally {
            for (Segment segment : segments) {
                segment.close();
            }
            state.close();
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    private boolean change(Change change) {
        if (closed || failure != null) {
            return false;
        }
        changes.begin();
        try {
            change.run();
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        } finally {
            changes.end();
        }
        // The background preallocation may have failed meanwhile.
        return failure == null;
    }

    private void fail(Throwable cause) {
        synchronized (failing) {
            if (failure != null) {
                return;
            }
            failure = cause;
        }
        // onFailure reports the details, so log only the message
        log.error("the Raft log in {} failed and accepts no further writes: {}", directory, cause.toString());
        onFailure.accept(cause);
    }
}
