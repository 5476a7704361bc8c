package io.quorlite.internal.kv.state;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.kvstore.index.GroupedSpace;
import io.quorlite.internal.kvstore.index.KeyGrouping;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.directory.DivergedMarker;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseSize;
import io.quorlite.internal.storage.sqlite.PinnedFile;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the key-value database and its state machine, which are both replaced when a snapshot is installed. There are
 * two locks:
 *
 * <ul>
 *   <li>{@code writing} ensures a single writer: the apply thread for a batch of log entries, or the maintenance thread
 *       for a step of compaction or defragmentation.
 *   <li>{@code swapping} is held shared to use the database, and exclusively to replace or close it. Readers wait
 *       meanwhile and then see the new database. It is acquired after {@code writing}.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class StoreState implements AutoCloseable {

    /**
     * A write to the key-value database, run under the write lock. It must commit any transaction that it begins;
     * otherwise the member stops.
     */
    public interface Batch {
        void write(Store store, KvStateMachine machine);

        /** Returns whether the written batch ends with a restore, which {@link StoreState#load} must complete. */
        default boolean restoresBackup() {
            return false;
        }
    }

    private final Store.Factory stores;
    private final Path file;
    private final long clusterId;
    private final int readConnections;
    private final Consumer<Throwable> fatal;
    private final DivergedMarker divergedMarker;
    private final PlaceholderDatabase placeholder;
    private final ReentrantLock writing = new ReentrantLock();
    private final ReentrantReadWriteLock swapping = new ReentrantReadWriteLock();
    private volatile OpenedStore opened;
    private volatile boolean closed; // never reset; written under the lock "swapping"
    private volatile boolean failed;
    private volatile boolean provisional; // during a batch, and until its restore is loaded; written under "writing"
    private volatile @Nullable DatastoreException outOfService;
    private volatile boolean corrupt;
    private boolean betweenDatabases; // old database closed, new one not yet open; guarded by both locks
    private List<Bytes> trackedPrefixes = List.of(); // guarded by writing
    private @Nullable CorruptDatabaseException corruptionAtStart;
    private volatile @Nullable StorePosition lastKnown; // position of a database that was corrupt at startup

    /**
     * Opens the database, creating it if it does not exist.
     *
     * @param file the database file
     * @param fatal receives failures on the database's background threads
     */
    public StoreState(Store.Factory stores, Path file, long clusterId, int readConnections, Consumer<Throwable> fatal)
            throws IOException {
        this(stores, file, clusterId, readConnections, fatal, false);
    }

    /**
     * Opens the key-value database, creating it if it does not exist.
     *
     * @param replaceable whether other members may have the data. If so, a corrupt database causes no exception: an
     *     empty database is opened in its place, every use fails until a snapshot is installed, and {@link #position}
     *     reports the corrupt database's applied index
     */
    public StoreState(
            Store.Factory stores,
            Path file,
            long clusterId,
            int readConnections,
            Consumer<Throwable> fatal,
            boolean replaceable)
            throws IOException {
        this.stores = stores;
        this.file = file;
        this.clusterId = clusterId;
        this.readConnections = readConnections;
        this.fatal = fatal;
        this.divergedMarker = DivergedMarker.of(file, clusterId);
        this.placeholder = new PlaceholderDatabase(file);
        placeholder.delete();
        this.opened = replaceable ? openReplaceable() : openStore(file);
    }

    private OpenedStore openReplaceable() throws IOException {
        try {
            if (divergedMarker.isSet()) {
                throw DivergedMarker.exception();
            }
            return openStore(file);
        } catch (CorruptDatabaseException corruption) {
            StorePosition position = placeholder.realPosition(stores, divergedMarker.isSet(), corruption);
            if (position == null || position.clusterId() != clusterId) {
                throw corruption;
            }
            corruptionAtStart = corruption;
            lastKnown = position;
            takeOutOfService(ExceptionMapper.outOfService());
            return openStore(placeholder.file());
        }
    }

    /** Returns the corruption found when the database was opened, or null if there was none. */
    public @Nullable CorruptDatabaseException corruptionAtStart() {
        return corruptionAtStart;
    }

    /** Returns the marker file that records that the database has diverged. */
    public DivergedMarker divergedMarker() {
        return divergedMarker;
    }

    /**
     * Calls {@code use} with the current database. Calls can run concurrently, and wait while the database is being
     * replaced.
     */
    public <T> T use(Function<Store, T> use) {
        requireService();
        swapping.readLock().lock();
        try {
            requireOpen();
            return use.apply(opened.store());
        } finally {
            swapping.readLock().unlock();
        }
    }

    /**
     * Calls {@code use} with the current database if that needs no waiting. Returns null if the database is being
     * replaced, or if {@code use} returns null.
     */
    public <T> @Nullable T tryUse(Function<Store, @Nullable T> use) {
        if (!swapping.readLock().tryLock()) {
            return null;
        }
        try {
            requireOpen();
            return use.apply(opened.store());
        } finally {
            swapping.readLock().unlock();
        }
    }

    /**
     * Returns the number of live keys in {@code range} without waiting, or 0 if the database is currently unavailable.
     */
    public long tryCount(KeyRange range) {
        if (!swapping.readLock().tryLock()) {
            return 0;
        }
        try {
            return closed || failed || betweenDatabases || outOfService != null
                    ? 0
                    : opened.store().count(range);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /**
     * Returns the storage space that the keys in {@code range} take; see {@link Store#space}. Takes no lock, so the
     * result is incomplete while the database is being replaced.
     */
    public SpaceUsage space(KeyRange range) {
        return opened.store().space(range);
    }

    /**
     * Returns the storage space of the keys in {@code range} like {@link #space}, broken down by the groups that
     * {@code grouping} defines. May visit every key, which can take seconds.
     */
    public <G> GroupedSpace<G> spaceByGroup(KeyRange range, KeyGrouping<G> grouping, int groupsMax) {
        return opened.store().spaceByGroup(range, grouping, groupsMax);
    }

    /** Sets the prefixes for which {@link #trackedSpace} takes constant time, in this database and its replacements. */
    public void track(List<Bytes> prefixes) {
        writing.lock();
        try {
            trackedPrefixes = prefixes;
            opened.store().track(prefixes);
        } finally {
            writing.unlock();
        }
    }

    /**
     * Returns the storage space of the keys that start with {@code prefix}, without waiting. While the database is
     * being replaced, returns the old database's last value for a prefix that was passed to {@code track}.
     */
    public SpaceUsage trackedSpace(Bytes prefix) {
        return opened.store().trackedSpace(prefix);
    }

    /** Verifies the whole database; see {@link Store#checkIntegrity}. */
    public void checkIntegrity() {
        var unused = use(store -> {
            store.checkIntegrity();
            return true;
        });
    }

    /** Returns the estimated heap bytes of the key index and the lease table. */
    public long indexBytes() {
        return opened.indexBytes();
    }

    /**
     * Runs a write under the write lock. If the write throws, its database transaction stays open and no further write
     * is possible.
     */
    public void write(Batch batch) {
        requireService();
        writing.lock();
        boolean loadPending = provisional;
        try {
            requireOpen();
            provisional = true;
            batch.write(opened.store(), opened.machine());
            opened.machine().records().publish();
            loadPending |= batch.restoresBackup();
        } finally {
            provisional = loadPending;
            writing.unlock();
        }
    }

    /** Waits until all writes committed before the call are visible to readers. */
    public void awaitVisible() {
        writing.lock();
        writing.unlock();
    }

    /** Replaces the database with the snapshot {@code copy}, discarding the old one. */
    public void install(Path copy) throws IOException {
        install(copy, Throttle.none());
    }

    /**
     * Replaces the database as {@link #install(Path)} does, and verifies the snapshot at the pace of {@code throttle}.
     */
    public void install(Path copy, Throttle throttle) throws IOException {
        install(target -> stores.install(copy, target, throttle));
    }

    void install(Store.VerifiedCopy copy) throws IOException {
        replace(old -> {
            old.abandon();
            copy.install(file);
        });
    }

    /**
     * Replaces the data with the backup that an online restore has uploaded. It closes and reopens the database,
     * because opening loads a pending backup.
     */
    public void load() throws IOException {
        replace(Store::close);
    }

    private interface Ending {
        void end(Store old) throws IOException;
    }

    private void replace(Ending ending) throws IOException {
        writing.lock();
        swapping.writeLock().lock();
        try {
            requireOpen();
            betweenDatabases = true; // stays true if opening the new database fails
            ending.end(opened.store());
            opened = openStore(file);
            betweenDatabases = false;
            provisional = false;
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    /**
     * Takes the corrupt database out of service, so that every use fails with {@code reason}. Its file is kept, and
     * {@link #position} and {@link #size} keep working until it is replaced.
     */
    public void takeOutOfService(DatastoreException reason) {
        corrupt = true;
        outOfService = reason;
    }

    /** Returns the reason why the database is out of service, or null if it is in service. */
    public @Nullable DatastoreException outOfService() {
        return outOfService;
    }

    /** Returns whether the database is corrupt and has not been replaced yet. */
    public boolean isCorrupt() {
        return corrupt;
    }

    /**
     * Replaces the corrupt database with the snapshot {@code copy}. Keeps the old file if the snapshot fails
     * verification. The new database is used after {@link #returnToService}.
     *
     * @param minimumIndex the log index that the snapshot must include, because the Raft log may no longer have the
     *     entries up to that index
     */
    public void replaceCorrupt(Path copy, long minimumIndex) throws IOException {
        replaceCorrupt(copy, minimumIndex, target -> stores.install(copy, target, Throttle.none()));
    }

    void replaceCorrupt(Path copy, long minimumIndex, Store.VerifiedCopy verified) throws IOException {
        StorePosition position = stores.position(copy);
        if (position != null && position.appliedIndex() < minimumIndex) {
            throw new IOException("the snapshot is too old: it ends at log index " + position.appliedIndex()
                    + " but must include index " + minimumIndex);
        }
        writing.lock();
        swapping.writeLock().lock();
        try {
            if (closed || failed) {
                throw ExceptionMapper.stopped();
            }
            if (!betweenDatabases) {
                opened.store().abandon();
                betweenDatabases = true;
            }
            verified.install(file);
            opened = openStore(file);
            betweenDatabases = false;
            provisional = false;
            corrupt = false;
            lastKnown = null;
            divergedMarker.clear();
            placeholder.delete();
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    public void returnToService() {
        outOfService = null;
    }

    /** Returns whether some applied and visible changes have not been written to the database file. */
    boolean isUnsaved() {
        return opened.store().isUnsaved();
    }

    /**
     * Returns whether the unsaved changes {@linkplain Store#isSaveDue should be written} to the database file now,
     * instead of waiting for more changes.
     */
    boolean isSaveDue() {
        return opened.store().isSaveDue();
    }

    /**
     * Writes the applied changes to the database file; does nothing if the database is unavailable. A failure prevents
     * all further writes, so this method reports it as fatal before it throws. Otherwise a caller that is taking a
     * snapshot might just retry.
     */
    public void save() {
        try {
            saveApplied();
        } catch (RuntimeException e) {
            fatal.accept(e); // outside the lock, because the callback may close this state
            throw e;
        }
    }

    private void saveApplied() {
        writing.lock();
        try {
            if (!closed && !failed && !betweenDatabases && outOfService == null) {
                opened.store().save();
            }
        } finally {
            writing.unlock();
        }
    }

    /** Makes the applied changes durable. Returns the durable index, or 0 if the database is corrupt. */
    public long persist() throws IOException {
        if (corrupt) {
            return 0; // return early: the repair of a corrupt database holds the locks
        }
        save();
        swapping.readLock().lock();
        try {
            if (corrupt) {
                return 0;
            }
            if (closed || failed || betweenDatabases) {
                throw ExceptionMapper.stopped();
            }
            return opened.store().persist();
        } finally {
            swapping.readLock().unlock();
        }
    }

    /** Returns whether a thread waits to replace or close the database, which a long {@link #use} would delay. */
    public boolean isSwapPending() {
        return swapping.hasQueuedThreads();
    }

    /** Sets whether the database keeps its WAL small to save disk space, or sizes it for speed. */
    public void minimizeDiskUse(boolean minimize) {
        write((store, machine) -> store.minimizeDiskUse(minimize));
    }

    /** Writes a snapshot of the key-value database that includes everything applied before the call. */
    public CopiedDatabase copyTo(Path target) throws IOException {
        requireService();
        save();
        swapping.readLock().lock();
        try {
            requireOpen();
            return opened.store().copyTo(target);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /**
     * Pins the key-value database's file: keeps it unchanged, so that it can be read as a snapshot of everything
     * applied before the call. Returns null if a long read prevents that. A failed write is reported as fatal, as in
     * {@link #save}.
     */
    @Nullable PinnedFile pin() throws IOException {
        requireService();
        try {
            persist(); // checkpoint first, so that little is left to do under the write lock
        } catch (StorageException | IOException e) {
            fatal.accept(e);
            throw e;
        }
        try {
            writing.lock();
            try {
                requireOpen();
                return opened.store().pin();
            } finally {
                writing.unlock();
            }
        } catch (StorageException e) {
            fatal.accept(e); // outside the lock, because the callback may close this state
            throw e;
        }
    }

    public SnapshotInspector inspector() {
        return new SnapshotInspector(stores, () -> position().appliedIndex());
    }

    /** Returns the position (applied index and revisions) that is visible to readers. */
    public StorePosition position() {
        StorePosition known = lastKnown;
        return known != null ? known : opened.store().position();
    }

    /** Returns the position, or null while a restore may still change the revision at its applied index. */
    public @Nullable StorePosition finalPosition() {
        StorePosition position = position();
        return !provisional && position.equals(position()) ? position : null;
    }

    public long revision() {
        return position().revision();
    }

    public DatabaseSize size() {
        return opened.store().size();
    }

    /** Returns the users and roles. They are at least as recent as the key-value data that readers can see. */
    public AuthState auth() {
        return opened.machine().auth();
    }

    public LeaseTable leases() {
        return opened.machine().leases();
    }

    public SystemTable records() {
        return opened.machine().records();
    }

    /**
     * Returns how many commit groups the log has committed for each SQL database, by database id. Only for the apply
     * thread.
     */
    public SortedMap<Long, Long> sqlCommitGroups() {
        return opened.machine().commitGroupCounts();
    }

    /**
     * Returns the ids of the SQL databases whose next commit group has some of its chunks in the log, but not its last.
     * Only for the apply thread.
     */
    public SortedSet<Long> sqlIncompleteGroups() {
        return opened.machine().incompleteCommitGroups();
    }

    /** Returns the progress of the backup upload of an online restore, or null if no upload is in progress. */
    public @Nullable Staging staging() {
        return opened.machine().staging();
    }

    /** Marks the member as failed, so that nothing more is written to the database, not even by {@link #close}. */
    public void fail() {
        failed = true;
    }

    @Override
    public void close() {
        writing.lock();
        swapping.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            if (betweenDatabases) {
                return;
            }
            if (failed || corrupt) {
                opened.store().abandon();
            } else {
                opened.store().close();
            }
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    /** Throws if the database is unavailable. The caller must hold one of the locks. */
    private void requireOpen() {
        requireService();
        if (betweenDatabases) {
            throw ExceptionMapper.stopped();
        }
    }

    /**
     * Throws if the database is closed or out of service. Callers also check this before they lock, because replacing a
     * corrupt database holds the locks for a long time.
     */
    public void requireService() {
        if (closed || failed) {
            throw ExceptionMapper.stopped();
        }
        DatastoreException reason = outOfService;
        if (reason != null) {
            throw reason;
        }
    }

    private OpenedStore openStore(Path database) throws IOException {
        return OpenedStore.of(stores.open(database, readConnections, fatal), file, clusterId, trackedPrefixes);
    }
}
