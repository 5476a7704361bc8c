package io.quorlite.history;

import io.quorlite.bundle.Bundle;
import io.quorlite.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeySpace;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.MvccException;
import io.quorlite.mvcc.Revision;
import io.quorlite.sqlite.Checkpointer;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseFiles;
import io.quorlite.sqlite.DatabasePages;
import io.quorlite.sqlite.DatabaseSize;
import io.quorlite.sqlite.Pace;
import io.quorlite.sqlite.ReadConnection;
import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StoppedDatabase;
import io.quorlite.sqlite.StorageException;
import io.quorlite.statemachine.Staging;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable store: values and metadata in SQLite, the key index in the heap.
 *
 * <p>One thread writes, the apply thread: {@link #begin}, changes through {@link #keySpace}, the lease and the record
 * methods, {@link #commit}; between batches {@link #save} and {@link #compactSlice}. Any thread reads: {@link #read},
 * {@link #history}, {@link #hash}, {@link #copyTo}, {@link #persist}. Readers see a batch after its commit, whole.
 *
 * <p>A {@link StorageException}, or its subtype {@link CorruptDatabaseException}, from any method means that the node
 * must stop: {@link #abandon} the store then, do not close it.
 */
public final class SqliteStore implements Store {
    /** Opens databases of SQLite. */
    public static final Factory FACTORY = new Factory() {
        @Override
        public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
            return SqliteStore.open(file, readConnections, fatal);
        }

        @Override
        public void install(Path copy, Path file) throws IOException {
            SqliteStore.install(copy, file);
        }

        @Override
        public @Nullable StorePosition position(Path file) throws IOException {
            return SqliteStore.position(file);
        }

        @Override
        public Bundle behind(Path copy) throws IOException {
            return DatabasesBehind.in(copy, Files.size(copy));
        }

        @Override
        public List<SystemRecord> records(Path copy) {
            return StoreFile.records(copy);
        }

        @Override
        public void verify(Path copy, Pace pace) throws IOException {
            var unused = CopyCheck.verify(copy, pace);
        }
    };

    private static final Logger log = LoggerFactory.getLogger(SqliteStore.class);

    /** A transaction writes its part of the meta page and the table's right edge again, however little is in it. */
    private static final long TRANSACTION_BYTES = 2L * DatabasePages.BYTES;

    /** Of rows kept in memory: what a control plane works on at the moment, and a small share of any heap. */
    private static final long HOT_BYTES =
            Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 16);

    private final SqliteDatabase<RowReader> database;
    private final KeyIndex index;
    private final HotRows hot;
    private final UnsavedRows unsaved = new UnsavedRows();
    private final Writer writer;
    private final SqliteKeySpace keySpace;
    private final SqliteLeases leases;
    private final SqliteRecords records;
    private final SqliteStaging staging;
    private final Compaction compaction;
    private final Packing packing;
    private final Checkpointer checkpointer;

    // Handed out once, then let go.
    private List<Lease> loadedLeases;
    private SortedMap<Bytes, Long> loadedAttachments;
    private List<SystemRecord> loadedRecords;

    /**
     * What readers may see. A crash takes the part of it back that is not saved, or not yet on the disk; the log, which had
     * it first, brings the same again.
     */
    private volatile Published published;

    /** Of the last entry that is committed in the database. Follows {@link #published}. */
    private volatile long savedIndex;

    private long unsavedBatches; // the apply thread's

    private record Published(StorePosition position, UnsavedRows.View unsaved) {}

    private SqliteStore(SqliteDatabase<RowReader> database, HotRows hot, Consumer<Throwable> fatal)
            throws SQLException {
        this.database = database;
        this.hot = hot;
        Meta meta = MetaTable.read(database.writer());
        RecordSum sum = new RecordSum();
        IndexLoader loader = new IndexLoader(meta);
        this.index = loader.load(database.writer(), sum);
        this.loadedAttachments = loader.attachments();
        this.loadedLeases = SqliteLeases.load(database.writer(), sum);
        this.loadedRecords = SqliteRecords.load(database.writer(), sum);
        sum.verify(meta);
        this.published = new Published(StorePosition.of(meta), unsaved.view());
        this.savedIndex = meta.appliedIndex();
        this.writer = new Writer(database.writer(), meta);
        this.keySpace = new SqliteKeySpace(writer, index, hot, unsaved);
        this.leases = new SqliteLeases(writer);
        this.records = new SqliteRecords(writer);
        this.staging = new SqliteStaging(writer);
        this.compaction = new Compaction(writer, index);
        this.packing = new Packing(writer);
        this.checkpointer = new Checkpointer(database, () -> savedIndex, fatal);
        log.info(
                "opened database revision={} compactRevision={} appliedIndex={} appliedTerm={} records={}",
                meta.revision(),
                meta.compactRevision(),
                meta.appliedIndex(),
                meta.appliedTerm(),
                sum.records());
    }

    /**
     * Opens the database, which is made where it is missing, and rebuilds the index from it.
     *
     * @param file the database file; its directory exists and the process has it for itself
     * @param readConnections how many reads go on at the same time; more wait
     * @param fatal hears of an error on the checkpoint thread, after which the node must stop
     * @throws CorruptDatabaseException if anything read is damaged
     */
    public static SqliteStore open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
        return open(file, readConnections, HOT_BYTES, fatal);
    }

    /** @param hotBytes how many bytes of rows are kept in memory */
    static SqliteStore open(Path file, int readConnections, long hotBytes, Consumer<Throwable> fatal)
            throws IOException {
        SqliteDatabase<RowReader> database = openLoaded(file, readConnections);
        try {
            return new SqliteStore(database, new HotRows(hotBytes), fatal);
        } catch (SQLException e) {
            database.abandon();
            throw StorageException.of("loading " + file, e);
        } catch (RuntimeException e) {
            database.abandon();
            throw e;
        }
    }

    /** With the data of a backup, where that was decided: whatever came in between, it happens at the next opening. */
    static SqliteDatabase<RowReader> openLoaded(Path file, int readConnections) throws IOException {
        SqliteDatabase<RowReader> database = SqliteDatabase.open(file, Schema.TABLES, readConnections);
        Staging staging;
        try {
            staging = SqliteStaging.read(database.writer());
        } catch (SQLException e) {
            database.abandon();
            throw StorageException.of("looking for a staged backup in " + file, e);
        }
        if (staging == null || !staging.isDecided()) {
            return database;
        }
        database.close();
        StagedBackup.load(file, staging);
        return SqliteDatabase.open(file, Schema.TABLES, readConnections);
    }

    /**
     * Hands over what was loaded: every lease, by id, then every key that hangs on one, in key order, with that lease's
     * id. Once, before the first batch.
     */
    @Override
    public void restoreLeases(Consumer<Lease> granted, BiConsumer<Bytes, Long> attached) {
        loadedLeases.forEach(granted);
        loadedAttachments.forEach(attached);
        loadedLeases = List.of();
        loadedAttachments = new TreeMap<>();
    }

    /** Hands over the system records that were loaded, by name. Once, before the first batch. */
    @Override
    public List<SystemRecord> takeRecords() {
        List<SystemRecord> loaded = loadedRecords;
        loadedRecords = List.of();
        return loaded;
    }

    // ---- the apply thread

    /** Begins a batch. */
    @Override
    public void begin() {
        writer.begin();
    }

    /** The key space for the apply thread; its changes belong to the batch that is open. */
    @Override
    public KeySpace keySpace() {
        return keySpace;
    }

    /** Saves a lease, new or changed, with the batch that is open. */
    @Override
    public void saveLease(Lease lease) {
        leases.save(lease);
    }

    /** Deletes a lease, if it is there, with the batch that is open. */
    @Override
    public void deleteLease(long id) {
        leases.delete(id);
    }

    /** Saves a system record, new or changed, with the batch that is open. */
    @Override
    public void saveRecord(SystemRecord record) {
        records.save(record);
    }

    /** Deletes a system record, if it is there, with the batch that is open. */
    @Override
    public void deleteRecord(String name) {
        records.delete(name);
    }

    @Override
    public @Nullable Staging staging() {
        try {
            return SqliteStaging.read(database.writer());
        } catch (SQLException e) {
            throw StorageException.of("looking for a staged backup", e);
        }
    }

    @Override
    public void beginStaging(Staging begun) {
        staging.begin(begun);
    }

    @Override
    public void stage(long offset, Bytes piece, Staging after) {
        staging.stage(offset, piece, after);
    }

    @Override
    public void decideStaging(Staging decided) {
        staging.decide(decided);
    }

    @Override
    public void dropStaging() {
        staging.drop();
    }

    /** Sets the cluster's id with the batch that is open. */
    @Override
    public void clusterId(long id) {
        writer.requireOpen();
        writer.clusterId(id);
    }

    /**
     * The version of {@code key} alive before main revision {@code main} of the open or the last batch, null where
     * there is none. For the events of that batch it is found even where a compaction in it passed them.
     */
    @Override
    public @Nullable KeyValue previous(Bytes key, long main) {
        return keySpace.previous(key, main);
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
            writer.leave();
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
    public void save() {
        if (writer.save()) {
            unsaved.clear();
            publish(published.position);
            saved();
        }
    }

    private void publish(StorePosition position) {
        published = new Published(position, unsaved.view());
    }

    /** After a commit of all that is published. */
    private void saved() {
        long index = published.position.appliedIndex();
        long entries = index - savedIndex;
        savedIndex = index;
        long written = keySpace.takeWrittenBytes() + staging.takeWrittenBytes();
        checkpointer.committed(unsavedBatches, entries, written + TRANSACTION_BYTES);
        unsavedBatches = 0;
    }

    @Override
    public long contentHash() {
        return writer.contentHash();
    }

    /** Whether a compaction has rows left to remove, or pages to give back. */
    @Override
    public boolean isCompactionPending() {
        return compaction.isPending();
    }

    /**
     * Removes some of what compactions superseded, in a transaction of its own, between batches.
     *
     * @param rowsMax how many rows at most
     * @return whether nothing is left to do
     */
    @Override
    public boolean compactSlice(int rowsMax) {
        save();
        boolean done = compaction.slice(rowsMax);
        checkpointer.batchCommitted(rowsMax, (long) rowsMax * DatabasePages.BYTES / 4);
        return done;
    }

    @Override
    public boolean packSlice(boolean rows) {
        save();
        boolean done = packing.slice(rows);
        checkpointer.batchCommitted(Packing.ROWS_MAX, Packing.BYTES_WRITTEN);
        return done;
    }

    @Override
    public boolean giveLogBack() {
        save();
        return checkpointer.giveBack();
    }

    @Override
    public long diskBytes() {
        return writer.size().totalBytes() + database.walBytes();
    }

    @Override
    public void spareDisk(boolean little) {
        save();
        checkpointer.spareDisk(little);
    }

    // ---- any thread

    @Override
    public StorePosition position() {
        return published.position;
    }

    /**
     * Reads from one consistent view of the key space, whose {@link KeySpace#currentRevision()} is
     * fixed. {@code evaluation} may run more than once and must have no effects;
     * {@link KeySpace#LATEST} means the view's revision in it.
     *
     * @throws MvccException {@link MvccException.Kind#COMPACTED} where it read at an older
     *     revision that a compaction passed
     */
    @Override
    public <T> T read(Function<KeySpace, T> evaluation) {
        while (true) {
            Published seen = published; // first of all; see ReadView
            try {
                return database.readers()
                        .read(rows -> evaluation.apply(
                                new ReadView(seen.position, this::position, index, hot, seen.unsaved.over(rows))));
            } catch (ReadView.OvertakenException e) {
                // Only a compaction at a newer revision brings us here, so this ends.
            }
        }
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
    public void prefetch(List<Bytes> keys) {
        Published seen = published; // first: rows of batches to come are not there to be read yet
        database.readers().read(rows -> {
            new KeyReads(index, hot, seen.unsaved.over(rows), compacted -> {}).prefetch(keys, seen.position.revision());
            return true;
        });
    }

    @Override
    public <T> @Nullable T readInMemory(Function<KeySpace, T> evaluation) {
        try {
            return evaluation.apply(new ReadView(position(), this::position, index, hot, null));
        } catch (KeyReads.NotInMemoryException | ReadView.OvertakenException e) {
            return null;
        }
    }

    /**
     * Reads the history: main revisions from {@code from} to {@code to}, or to the newest where that is smaller, whole
     * and in order, until enough was found or looked at; one revision at least.
     *
     * @param wanted of which keys events are wanted
     * @param prevKv whether events carry the version before
     * @param revisionsMax from how many main revisions events are taken
     * @param bytesMax how many bytes of keys and values; the revision that reaches it is taken whole
     * @throws MvccException {@link MvccException.Kind#COMPACTED} if {@code from} is below the
     *     compacted revision, before or after
     */
    @Override
    public HistoryBatch history(
            long from, long to, Predicate<Bytes> wanted, boolean prevKv, int revisionsMax, long bytesMax) {
        Published seen = published;
        if (from < seen.position.compactRevision()) {
            throw compacted(from, seen.position);
        }
        long last = Math.min(to, seen.position.revision());
        return database.readers()
                .read(rows -> new HistoryReader(
                                index, seen.unsaved.over(rows), this::position, wanted, prevKv, revisionsMax, bytesMax)
                        .read(from, last));
    }

    /**
     * Hashes the history up to {@code revision}, 0 for the newest, verifying all of it. Takes
     * time with the database's size.
     */
    @Override
    public HistoryHash hash(long revision) {
        try (ReadConnection<RowReader> connection = database.openReader()) {
            while (true) {
                Published seen = published;
                StorePosition position = seen.position;
                long upTo = revision == 0 ? position.revision() : revision;
                requireReadable(upTo, position);
                int hash = HistoryHasher.by(index, position.compactRevision())
                        .hash(seen.unsaved.over(connection.reader()), upTo);
                connection.end();
                if (position().compactRevision() == position.compactRevision()) {
                    return new HistoryHash(hash, upTo, position.compactRevision(), position.revision());
                }
            }
        }
    }

    @Override
    public long verify(long from, int rowsMax, long bytesMax) {
        long[] seen = new long[3]; // rows, bytes, the last row
        long last = Revision.lastOf(position().revision()); // what comes after it is no older than this look
        database.readers().read(rows -> {
            seen[0] = 0;
            seen[1] = 0;
            seen[2] = 0;
            rows.history(from, last, row -> {
                KeyValue whole = row.withValue();
                seen[0]++;
                seen[1] += whole.key().length() + whole.value().length();
                seen[2] = row.packed();
                return seen[0] < rowsMax && seen[1] < bytesMax;
            });
            return true;
        });
        return seen[0] < rowsMax && seen[1] < bytesMax ? 0 : seen[2] + 1;
    }

    @Override
    public void checkIntegrity() {
        try (Connection snapshot = database.openSnapshot()) {
            CopyCheck.verify(snapshot);
        } catch (SQLException e) {
            throw StorageException.of("checking the database", e);
        }
    }

    @Override
    public long indexBytes() {
        return index.heapBytes();
    }

    private static void requireReadable(long revision, StorePosition position) {
        if (revision > position.revision()) {
            throw new MvccException(
                    MvccException.Kind.FUTURE_REVISION,
                    "revision " + revision + " has not been reached, the newest is " + position.revision());
        }
        if (revision < position.compactRevision()) {
            throw compacted(revision, position);
        }
    }

    private static MvccException compacted(long revision, StorePosition position) {
        return new MvccException(
                MvccException.Kind.COMPACTED,
                "revision " + revision + " is below the compacted revision " + position.compactRevision());
    }

    /** The size as of the last commit. */
    @Override
    public DatabaseSize size() {
        return writer.size();
    }

    @Override
    public long persist() throws IOException {
        return checkpointer.persist();
    }

    @Override
    public CopiedDatabase copyTo(Path target) throws IOException {
        database.copyTo(target);
        try {
            return CopyCheck.numbers(target);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    // ---- files nobody has open

    /**
     * How far the store in {@code file} is; changes nothing.
     *
     * @return null where there is none, or where it cannot be looked at without a change
     */
    public static @Nullable StorePosition position(Path file) throws IOException {
        return StoppedDatabase.ask(file, connection -> StorePosition.of(MetaTable.read(connection)));
    }

    /** Copies the database of a member that does not run; see {@link StoppedDatabase#copy}. */
    public static void copyStopped(Path file, Path target) throws IOException {
        StoppedDatabase.copy(file, target);
    }

    /**
     * Verifies {@code copy} and moves it into the place of {@code file}, which must be closed or
     * abandoned; a crash leaves the old database or the new one. Both are on the same file system. On
     * return it is in place durably, to be opened.
     */
    public static CopiedDatabase install(Path copy, Path file) throws IOException {
        CopiedDatabase verified = CopyCheck.verify(copy);
        DatabaseFiles.replace(copy.toAbsolutePath(), file.toAbsolutePath());
        return verified;
    }

    /** Closes after the last batch and the last read. */
    @Override
    public void close() {
        try {
            save();
        } catch (StorageException e) {
            abandon();
            throw e;
        }
        checkpointer.close();
        database.close();
        index.clear();
    }

    /**
     * Lets go of the database after an error, or where it will be replaced: rolls back, and writes nothing more.
     * Closing would move the WAL into the file, on storage that has just failed.
     */
    @Override
    public void abandon() {
        writer.abandon();
        checkpointer.close();
        database.abandon();
        index.clear();
    }
}
