package io.quorlite.internal.kvstore;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.kvstore.file.CopyVerifier;
import io.quorlite.internal.kvstore.file.StagedBackup;
import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.kvstore.index.GroupedSpace;
import io.quorlite.internal.kvstore.index.KeyGrouping;
import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.index.RowCache;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.kvstore.table.HistoryHash;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.Schema;
import io.quorlite.internal.kvstore.table.SqliteKeySpace;
import io.quorlite.internal.kvstore.table.SqliteLeases;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.kvstore.table.SqliteStaging;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.kvstore.table.UnsavedRows;
import io.quorlite.internal.kvstore.table.Writer;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.sqlite.Checkpointer;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.DatabaseSize;
import io.quorlite.internal.storage.sqlite.PinnedFile;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The durable key-value store: values and metadata are in SQLite, the key index is on the heap.
 *
 * <p>Only the apply thread writes. A batch consists of {@link #begin}, changes through {@link #keySpace} and the lease
 * and record methods, and {@link #commit}; {@link #save} and {@link #compactStep} run between batches. Any thread may
 * call {@link #read}, {@link #history}, {@link #hash}, {@link #copyTo} and {@link #persist}. A batch becomes visible to
 * readers atomically when it is committed.
 *
 * <p>If any method throws {@link StorageException} or its subtype {@link CorruptDatabaseException}, the node must stop.
 * Call {@link #abandon} in that case, not {@link #close}.
 */
public final class SqliteStore implements Store {

    private static final Logger log = Loggers.getLogger(SqliteStore.class);

    /**
     * The bytes that every SQLite transaction writes regardless of its changes: the page of the {@code meta} table and
     * the last page of the history table.
     */
    private static final long TRANSACTION_BYTES = 2L * DatabasePages.BYTES;

    /**
     * The size of the {@link RowCache}: 32 MiB, enough for a Kubernetes control plane's working set, but at most 1/16
     * of the heap.
     */
    private static final long ROW_CACHE_BYTES = Math.min(32L << 20, HeapBudget.bytes() / 16);

    private final SqliteDatabase<HistoryRowReader> database;
    private final KeyIndex index;
    private final SavedIndex savedKeys;
    private final RowCache cache;
    private final UnsavedRows unsaved = new UnsavedRows();
    private final Writer writer;
    private final SqliteKeySpace keySpace;
    private final SqliteLeases leases;
    private final SqliteRecords records;
    private final SqliteStaging staging;
    private final Compaction compaction;
    private final PageDefragmenter defragmenter;
    private final Checkpointer checkpointer;
    private final PublishedReads reads;

    // Read from the database at startup. restoreLeases and takeRecords return these once and then clear them.
    private List<Lease> loadedLeases;
    private SortedMap<Bytes, Long> loadedAttachments;
    private List<SystemRecord> loadedRecords;

    /**
     * The index of the last Raft log entry whose changes are committed in SQLite. Never above the applied index that
     * readers see in {@link #position}.
     */
    private volatile long savedIndex;

    private long unsavedBatches; // apply thread only

    /**
     * The lock that keeps a step of the background checksum scan ({@code ScrubPass}) from overlapping with a compaction
     * step, which deletes rows that the scan counts.
     */
    private final Object scrubbing = new Object();

    private @Nullable ScrubPass scrub; // guarded by scrubbing

    private SqliteStore(
            SqliteDatabase<HistoryRowReader> database, SavedIndex savedKeys, RowCache cache, Consumer<Throwable> fatal)
            throws SQLException {
        this.database = database;
        this.savedKeys = savedKeys;
        this.cache = cache;
        PositionRow meta = MetaTable.read(database.writer());
        this.writer = new Writer(database.writer(), meta);
        LoadedStore loaded =
                LoadedStore.from(database.writer(), meta, writer.size().inUseBytes(), savedKeys);
        this.index = loaded.index();
        this.loadedAttachments = loaded.attachments();
        this.loadedLeases = loaded.leases();
        this.loadedRecords = loaded.records();
        this.reads = new PublishedReads(database, index, cache, StorePosition.of(meta), unsaved.view());
        this.savedIndex = meta.appliedIndex();
        this.keySpace = new SqliteKeySpace(
                writer,
                index,
                cache,
                unsaved,
                (packed, key, createRevision, version, lease, valueLength, checksum) -> savedKeys.written(
                        writer.size().inUseBytes(),
                        packed,
                        key,
                        createRevision,
                        version,
                        lease,
                        valueLength,
                        checksum));
        this.leases = new SqliteLeases(writer);
        this.records = new SqliteRecords(writer);
        this.staging = new SqliteStaging(writer);
        this.compaction = new Compaction(writer, index, savedKeys, this::rowDeleted);
        this.defragmenter = new PageDefragmenter(writer);
        this.checkpointer = new Checkpointer(database, () -> savedIndex, fatal);
        log.info(
                "opened database revision={} compactRevision={} appliedIndex={} appliedTerm={} records={}",
                meta.revision(),
                meta.compactRevision(),
                meta.appliedIndex(),
                meta.appliedTerm(),
                meta.records());
    }

    /**
     * Opens the database, creating it if necessary, and loads the key index.
     *
     * @param file the database file; its directory must exist, and this process must have exclusive access
     * @param readConnections the maximum number of concurrent reads; further reads wait
     * @param fatal called with an error on the checkpoint thread, after which the node must stop
     * @throws CorruptDatabaseException if any record that is read is corrupt
     */
    public static SqliteStore open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
        return open(file, readConnections, ROW_CACHE_BYTES, SavedIndex.DATABASE_BYTES_MIN, fatal);
    }

    /**
     * Opens the database with a row cache of the given size.
     *
     * @param cacheBytes the maximum size of the row cache
     * @param savedIndexFromBytes the database size (bytes in use) at or above which the key index is cached on disk
     */
    static SqliteStore open(
            Path file, int readConnections, long cacheBytes, long savedIndexFromBytes, Consumer<Throwable> fatal)
            throws IOException {
        SqliteDatabase<HistoryRowReader> database = openLoaded(file, readConnections);
        SavedIndex savedKeys = new SavedIndex(file, savedIndexFromBytes);
        try {
            return new SqliteStore(database, savedKeys, new RowCache(cacheBytes), fatal);
        } catch (SQLException e) {
            savedKeys.abandon();
            database.abandon();
            throw StorageException.ofOpening(file, e);
        } catch (RuntimeException e) {
            savedKeys.abandon();
            database.abandon();
            throw e;
        }
    }

    /**
     * Opens the database, and first completes any pending online restore. A restore is pending if its backup is stored
     * in the database and marked for loading; that backup then replaces the data. This also completes a restore that a
     * crash interrupted.
     */
    public static SqliteDatabase<HistoryRowReader> openLoaded(Path file, int readConnections) throws IOException {
        SqliteDatabase<HistoryRowReader> database = SqliteDatabase.open(file, Schema.TABLES, readConnections);
        Staging staging;
        try {
            staging = SqliteStaging.read(database.writer());
        } catch (SQLException e) {
            database.abandon();
            throw StorageException.of("checking for a staged backup in " + file, e);
        }
        if (staging == null || !staging.isMarkedForLoading()) {
            return database;
        }
        database.close();
        new SavedIndex(file).discard();
        StagedBackup.load(file, staging);
        return SqliteDatabase.open(file, Schema.TABLES, readConnections);
    }

    @Override
    public void restoreLeases(Consumer<Lease> granted, BiConsumer<Bytes, Long> attached) {
        loadedLeases.forEach(granted);
        loadedAttachments.forEach(attached);
        loadedLeases = List.of();
        loadedAttachments = new TreeMap<>();
    }

    @Override
    public List<SystemRecord> takeRecords() {
        List<SystemRecord> loaded = loadedRecords;
        loadedRecords = List.of();
        return loaded;
    }

    // ---- called by the apply thread

    @Override
    public void begin() {
        writer.begin();
    }

    @Override
    public KeySpace keySpace() {
        return keySpace;
    }

    @Override
    public void saveLease(Lease lease) {
        leases.save(lease);
    }

    @Override
    public void deleteLease(long id) {
        leases.delete(id);
    }

    @Override
    public void saveRecord(SystemRecord record) {
        records.save(record);
        writer.saveSoon();
    }

    @Override
    public void deleteRecord(String name) {
        records.delete(name);
        writer.saveSoon();
    }

    @Override
    public @Nullable Staging staging() {
        try {
            return SqliteStaging.read(database.writer());
        } catch (SQLException e) {
            throw StorageException.of("checking for a staged backup", e);
        }
    }

    @Override
    public void beginStaging(Staging begun) {
        staging.begin(begun);
    }

    @Override
    public void stage(long offset, Bytes chunk, Staging after) {
        staging.stage(offset, chunk, after);
    }

    @Override
    public void markForLoading(Staging completed) {
        staging.markForLoading(completed);
    }

    @Override
    public void dropStaging() {
        staging.drop();
    }

    @Override
    public void clusterId(long id) {
        writer.requireOpen();
        writer.clusterId(id);
    }

    @Override
    public @Nullable KeyValue previous(Bytes key, long main) {
        return keySpace.previous(key, main);
    }

    @Override
    public Map<Bytes, KeyValue> previous(List<Bytes> keys, long main, long bytesMax) {
        return keySpace.previous(keys, main, bytesMax);
    }

    @Override
    public void commit(long appliedIndex, long appliedTerm, long stateHash, Runnable beforeVisible) {
        writer.applied(appliedIndex, appliedTerm, stateHash);
        unsavedBatches++;
        boolean full = writer.isFull();
        if (full) {
            writer.commit();
            unsaved.clear();
        } else {
            writer.endBatch();
        }
        beforeVisible.run();
        publish(StorePosition.of(writer.meta()));
        if (full) {
            saved();
        }
    }

    @Override
    public boolean isUnsaved() {
        return writer.isUnsaved();
    }

    @Override
    public boolean isSaveDue() {
        return writer.isSaveDue();
    }

    @Override
    public void save() {
        if (writer.save()) {
            unsaved.clear();
            publish(reads.position());
            saved();
        }
    }

    private void publish(StorePosition position) {
        reads.publish(position, unsaved.view());
    }

    /**
     * Advances {@link #savedIndex} and reports the written bytes to the WAL checkpointer. Call it after all changes
     * that readers can see have been committed in SQLite.
     */
    private void saved() {
        long index = reads.position().appliedIndex();
        long entries = index - savedIndex;
        savedIndex = index;
        long written = keySpace.takeWrittenBytes() + staging.takeWrittenBytes();
        checkpointer.committed(unsavedBatches, entries, written + TRANSACTION_BYTES);
        unsavedBatches = 0;
    }

    @Override
    public void track(Collection<Bytes> prefixes) {
        index.track(prefixes);
    }

    @Override
    public long contentHash() {
        return writer.contentHash();
    }

    @Override
    public boolean isCompactionPending() {
        return compaction.isPending();
    }

    @Override
    public boolean compactStep(int rowsMax) {
        save();
        boolean writes = compaction.writesNext();
        boolean done;
        synchronized (scrubbing) {
            done = compaction.step(rowsMax);
        }
        if (writes) {
            checkpointer.batchCommitted(rowsMax, (long) rowsMax * DatabasePages.BYTES / 4);
        }
        return done;
    }

    private void rowDeleted(long packed, long checksum) {
        if (scrub != null) {
            scrub.deleted(packed, checksum);
        }
    }

    @Override
    public boolean defragmentStep(boolean rows) {
        save();
        boolean done = defragmenter.step(rows);
        checkpointer.batchCommitted(PageDefragmenter.ROWS_MAX, PageDefragmenter.BYTES_WRITTEN);
        return done;
    }

    @Override
    public boolean releaseWal() {
        save();
        return checkpointer.truncateWal();
    }

    @Override
    public @Nullable PinnedFile pin() throws IOException {
        save();
        return checkpointer.pin();
    }

    @Override
    public long diskBytes() {
        return writer.size().totalBytes() + database.walBytes();
    }

    @Override
    public void minimizeDiskUse(boolean lowDiskSpace) {
        save();
        checkpointer.setLowDiskSpace(lowDiskSpace);
    }

    // ---- called by any thread

    @Override
    public StorePosition position() {
        return reads.position();
    }

    @Override
    public <T> T read(Function<KeySpace, T> evaluation) {
        return reads.read(evaluation);
    }

    @Override
    public boolean holdsMoreThan(KeyRange range, int keys) {
        return index.holdsMoreThan(range, keys);
    }

    @Override
    public long count(KeyRange range) {
        return index.count(range, KeyIndex.limitOf(position().revision()));
    }

    @Override
    public long resultBytes(Op.Range read) {
        long limit = read.revision() > 0 ? KeyIndex.limitOf(read.revision()) : Long.MAX_VALUE;
        return index.liveBytes(read.keys(), limit, read.limit() > 0 ? read.limit() : Long.MAX_VALUE);
    }

    @Override
    public SpaceUsage space(KeyRange range) {
        return index.space(range);
    }

    @Override
    public <G> GroupedSpace<G> spaceByGroup(KeyRange range, KeyGrouping<G> grouping, int groupsMax) {
        return index.spaceByGroup(range, grouping, groupsMax);
    }

    @Override
    public SpaceUsage trackedSpace(Bytes prefix) {
        return index.trackedSpace(prefix);
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        reads.prefetch(keys);
    }

    @Override
    public <T> @Nullable T readInMemory(Function<KeySpace, T> evaluation) {
        return reads.readInMemory(evaluation);
    }

    @Override
    public HistoryBatch history(
            long from, long to, Predicate<Bytes> wanted, boolean prevKv, int revisionsMax, long bytesMax) {
        return reads.history(from, to, wanted, prevKv, revisionsMax, bytesMax);
    }

    @Override
    public HistoryHash hash(long revision) {
        return reads.hash(revision);
    }

    @Override
    public long verify(long from, int rowsMax, long bytesMax) {
        synchronized (scrubbing) {
            if (from == 0 || scrub == null) {
                scrub = new ScrubPass(database);
            }
            return scrub.slice(from, rowsMax, bytesMax);
        }
    }

    @Override
    public void checkIntegrity() {
        try (Connection snapshot = database.openSnapshot()) {
            CopyVerifier.verify(snapshot);
        } catch (SQLException e) {
            throw StorageException.of("checking the database's integrity", e);
        }
    }

    @Override
    public long indexBytes() {
        return index.heapBytes();
    }

    @Override
    public DatabaseSize size() {
        return writer.size();
    }

    @Override
    public long persist() throws IOException {
        return checkpointer.persist();
    }

    @Override
    public StoreFileReader openFileReader() {
        try {
            StoreFileReader reader = StoreFileReader.of(database.openSnapshot());
            reader.afterClose(checkpointer.beginLongRead());
            return reader;
        } catch (SQLException e) {
            throw StorageException.of("reading the database for a snapshot", e);
        }
    }

    @Override
    public CopiedDatabase copyTo(Path target) throws IOException {
        database.copyTo(target);
        try {
            return CopyVerifier.readMetadata(target);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    /**
     * Commits all pending changes in SQLite and closes the database. Call it after the last write and the last read.
     */
    @Override
    public void close() {
        try {
            save();
        } catch (StorageException e) {
            abandon();
            throw e;
        }
        savedKeys.close();
        checkpointer.close();
        database.close();
        index.clear();
    }

    /**
     * Releases the database after an error or before it is replaced: rolls back and writes nothing more. A normal close
     * would checkpoint the WAL to storage that may have just failed.
     */
    @Override
    public void abandon() {
        writer.abandon();
        savedKeys.abandon();
        checkpointer.close();
        database.abandon();
        index.clear();
    }
}
