package io.quorlite.datastore;

import io.quorlite.auth.AuthState;
import io.quorlite.bundle.Bundle;
import io.quorlite.directory.MemberIdentity;
import io.quorlite.directory.OutvotedMark;
import io.quorlite.history.CopiedDatabase;
import io.quorlite.history.IndexSize;
import io.quorlite.history.Store;
import io.quorlite.history.StorePosition;
import io.quorlite.lease.LeaseTable;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseSize;
import io.quorlite.sqlite.Pace;
import io.quorlite.statemachine.KvStateMachine;
import io.quorlite.statemachine.Staging;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The database and the state machine over it, which an installed copy replaces by others. Two locks keep order:
 *
 * <ul>
 *   <li>{@code writing} is held by whoever writes: the apply thread for a batch, maintenance for a slice of
 *       compaction. So there is one writer at any time.
 *   <li>{@code swapping} is shared by all who use the database, and exclusive while it is replaced or closed: who reads
 *       then waits, and finds the new one. It is taken after {@code writing}.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class StoreState implements AutoCloseable {
    /** The database with what was built from it; they come and go together. */
    private record Opened(Store store, KvStateMachine machine) {}

    /** Writes to the database; the batch must be committed, or the node stops. */
    interface Batch {
        void write(Store store, KvStateMachine machine);
    }

    private final Store.Factory stores;
    private final Path file;
    private final long clusterId;
    private final int readConnections;
    private final Consumer<Throwable> fatal;
    private final OutvotedMark outvoted;
    private final StandIn standIn;
    private final ReentrantLock writing = new ReentrantLock();
    private final ReentrantReadWriteLock swapping = new ReentrantReadWriteLock();
    private volatile Opened opened;
    private volatile boolean closed; // for good; written under swapping
    private volatile boolean failed;
    private volatile @Nullable DatastoreException outOfService;
    private volatile boolean damaged;
    private boolean gone; // the old one, and none is open in its place yet; guarded by both locks
    private @Nullable CorruptDatabaseException damageAtStart;
    private volatile @Nullable StorePosition lastKnown; // of one that was damaged at the start

    /**
     * Opens the database, or makes it where there is none.
     *
     * @param file its own
     * @param fatal hears of failures on threads of the database's own
     */
    StoreState(Store.Factory stores, Path file, long clusterId, int readConnections, Consumer<Throwable> fatal)
            throws IOException {
        this(stores, file, clusterId, readConnections, fatal, false);
    }

    /**
     * @param replaceable whether others may have the same data: then a damaged database is out of service from the
     *     beginning, an empty one stands in for it, and only its position is its own
     */
    StoreState(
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
        this.outvoted = OutvotedMark.of(file, clusterId);
        this.standIn = new StandIn(file);
        standIn.delete();
        this.opened = replaceable ? openReplaceable() : openStore(file);
    }

    private Opened openReplaceable() throws IOException {
        try {
            if (outvoted.isSet()) {
                throw OutvotedMark.damage();
            }
            return openStore(file);
        } catch (CorruptDatabaseException damage) {
            StorePosition position = standIn.ownPosition(stores, outvoted.isSet(), damage);
            if (position == null || position.clusterId() != clusterId) {
                throw damage;
            }
            damageAtStart = damage;
            lastKnown = position;
            takeOutOfService(Rebuild.outOfService());
            return openStore(standIn.file());
        }
    }

    /** What was found when it was opened, until there is another; null for nothing. */
    @Nullable CorruptDatabaseException damageAtStart() {
        return damageAtStart;
    }

    /** To be set when the database turns out to be wrong. */
    OutvotedMark outvoted() {
        return outvoted;
    }

    /** Uses the database as it is; many at a time. Waits while another is put in its place. */
    <T> T use(Function<Store, T> use) {
        requireService();
        swapping.readLock().lock();
        try {
            requireOpen();
            return use.apply(opened.store);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /**
     * The same without waiting: null where another database is just put in this one's place, or {@code use} has none.
     */
    <T> @Nullable T useAtOnce(Function<Store, @Nullable T> use) {
        if (!swapping.readLock().tryLock()) {
            return null;
        }
        try {
            requireOpen();
            return use.apply(opened.store);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /** How many keys are alive in {@code range}, without waiting: 0 where there is no database to ask at the moment. */
    long countAtOnce(KeyRange range) {
        if (!swapping.readLock().tryLock()) {
            return 0;
        }
        try {
            return closed || failed || gone || outOfService != null ? 0 : opened.store.count(range);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /** Verifies the whole database; see {@link Store#checkIntegrity}. */
    void checkIntegrity() {
        var unused = use(store -> {
            store.checkIntegrity();
            return true;
        });
    }

    /** Returns the estimated heap bytes of the key index and the lease table. */
    long indexBytes() {
        Opened now = opened;
        LeaseTable leases = now.machine.leases();
        return now.store.indexBytes() + IndexSize.ofLeases(leases.size(), leases.attachedKeys());
    }

    /** Writes; one at a time. Anything thrown leaves a batch open, in which nobody can write any more. */
    void write(Batch batch) {
        requireService();
        writing.lock();
        try {
            requireOpen();
            batch.write(opened.store, opened.machine);
            opened.machine.records().publish();
        } finally {
            writing.unlock();
        }
    }

    /** Waits until what was committed when this was called is visible to readers, too. */
    void awaitVisible() {
        writing.lock();
        writing.unlock();
    }

    /** Puts {@code copy} in the place of the database, which ends for good. */
    void install(Path copy) throws IOException {
        replace(old -> {
            old.abandon();
            stores.install(copy, file);
        });
    }

    /** Puts the backup in the place of the data that was just decided to be loaded: at opening it happens by itself. */
    void load() throws IOException {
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
            gone = true; // if opening the new one fails there is none
            ending.end(opened.store);
            opened = openStore(file);
            gone = false;
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    /**
     * The database is damaged: nobody uses it any more, and who tries is given {@code reason}. Its file, and the numbers
     * known of it, stay until there is another.
     */
    void takeOutOfService(DatastoreException reason) {
        damaged = true;
        outOfService = reason;
    }

    /** Why nothing is served, null where it is. */
    @Nullable DatastoreException outOfService() {
        return outOfService;
    }

    /** Whether the damaged database is still there. */
    boolean isDamaged() {
        return damaged;
    }

    /**
     * Puts {@code copy} in the place of the damaged database, which stays where the copy is not whole. It is used from
     * {@link #returnToService} on.
     *
     * @param leastIndex what must be applied in it: the log may begin behind that
     */
    void replaceDamaged(Path copy, long leastIndex) throws IOException {
        StorePosition position = stores.position(copy);
        if (position != null && position.appliedIndex() < leastIndex) {
            throw new IOException(
                    "the copy ends at entry " + position.appliedIndex() + ", and " + leastIndex + " must be in it");
        }
        writing.lock();
        swapping.writeLock().lock();
        try {
            if (closed || failed) {
                throw Refusals.stopped();
            }
            if (!gone) {
                opened.store.abandon();
                gone = true;
            }
            stores.install(copy, file);
            opened = openStore(file);
            gone = false;
            damaged = false;
            lastKnown = null;
            outvoted.clear();
            standIn.delete();
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    void returnToService() {
        outOfService = null;
    }

    /** Whether the database lacks something that is applied and visible. */
    boolean isUnsaved() {
        return opened.store.isUnsaved();
    }

    /**
     * Has the database write what is applied. Nothing where there is none to write to. Where it cannot, nobody writes any more,
     * and the member hears it from here: who wants a copy may just try again.
     */
    void save() {
        try {
            saveApplied();
        } catch (RuntimeException e) {
            fatal.accept(e); // without a lock: who is told may close this
            throw e;
        }
    }

    private void saveApplied() {
        writing.lock();
        try {
            if (!closed && !failed && !gone && outOfService == null) {
                opened.store.save();
            }
        } finally {
            writing.unlock();
        }
    }

    /** Makes what is applied durable; returns the index up to which it is, 0 for a damaged database. */
    long persist() throws IOException {
        if (damaged) {
            return 0; // without waiting for the copy
        }
        save();
        swapping.readLock().lock();
        try {
            if (damaged) {
                return 0;
            }
            if (closed || failed || gone) {
                throw Refusals.stopped();
            }
            return opened.store.persist();
        } finally {
            swapping.readLock().unlock();
        }
    }

    /** Has the database take little room beside its file, or as much as is good for its speed. */
    void spareDisk(boolean little) {
        write((store, machine) -> store.spareDisk(little));
    }

    /** Copies all that was applied when this was called. */
    CopiedDatabase copyTo(Path target) throws IOException {
        requireService();
        save();
        swapping.readLock().lock();
        try {
            requireOpen();
            return opened.store.copyTo(target);
        } finally {
            swapping.readLock().unlock();
        }
    }

    /** The SQL databases in a copy. */
    Bundle behind(Path copy) throws IOException {
        return stores.behind(copy);
    }

    /** How far the key-value store of a copy is. */
    long appliedIndexOf(Path copy) throws IOException {
        StorePosition position = stores.position(copy);
        return position == null ? 0 : position.appliedIndex();
    }

    /** The cluster's own records in a copy. */
    List<SystemRecord> records(Path copy) throws IOException {
        return stores.records(copy);
    }

    /** What is visible. */
    StorePosition position() {
        StorePosition known = lastKnown;
        return known != null ? known : opened.store.position();
    }

    long revision() {
        return position().revision();
    }

    DatabaseSize size() {
        return opened.store.size();
    }

    /** Verifies a copy as who receives it does, beside all else. */
    void verify(Path copy) throws IOException {
        stores.verify(copy, Pace.beside(() -> position().appliedIndex()));
    }

    /** Users and roles, at least as new as any key that is visible. */
    AuthState auth() {
        return opened.machine.auth();
    }

    LeaseTable leases() {
        return opened.machine.leases();
    }

    SystemTable records() {
        return opened.machine.records();
    }

    /** The SQL databases by id, each with the number of rounds that it has had. The apply thread's. */
    SortedMap<Long, Long> sqlRounds() {
        return opened.machine.sqlRounds();
    }

    /** What is there of a backup that is to be loaded, null for nothing. */
    @Nullable Staging staging() {
        return opened.machine.staging();
    }

    /** Nothing is written from now on, not even at closing. */
    void fail() {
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
            if (gone) {
                return;
            }
            if (failed || damaged) {
                opened.store.abandon();
            } else {
                opened.store.close();
            }
        } finally {
            swapping.writeLock().unlock();
            writing.unlock();
        }
    }

    /** Under one of the locks. */
    private void requireOpen() {
        requireService();
        if (gone) {
            throw Refusals.stopped();
        }
    }

    /** Before waiting for a lock, too: who verifies a copy holds both for as long as that takes. */
    private void requireService() {
        if (closed || failed) {
            throw Refusals.stopped();
        }
        DatastoreException reason = outOfService;
        if (reason != null) {
            throw reason;
        }
    }

    private Opened openStore(Path database) throws IOException {
        Store store = stores.open(database, readConnections, fatal);
        try {
            requireCluster(store);
            return new Opened(store, machineOver(store));
        } catch (IOException | RuntimeException e) {
            store.abandon();
            throw e;
        }
    }

    private void requireCluster(Store store) throws IOException {
        StorePosition position = store.position();
        if (position.clusterId() == 0) {
            store.begin();
            store.clusterId(clusterId);
            store.commit(position.appliedIndex(), position.appliedTerm(), position.stateHash());
        } else if (position.clusterId() != clusterId) {
            throw new IOException("the database " + file + " belongs to cluster "
                    + MemberIdentity.hex(position.clusterId()) + ", this member to " + MemberIdentity.hex(clusterId));
        }
    }

    private static KvStateMachine machineOver(Store store) {
        LeaseTable leases = new LeaseTable();
        store.restoreLeases(leases::grant, (key, lease) -> leases.attach(lease, key));
        return KvStateMachine.over(
                store.keySpace(),
                store,
                store,
                store,
                leases,
                SystemTable.of(store.takeRecords()),
                store.position().stateHash());
    }
}
