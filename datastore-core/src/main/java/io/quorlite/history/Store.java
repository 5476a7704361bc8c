package io.quorlite.history;

import io.quorlite.bundle.Bundle;
import io.quorlite.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeySpace;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.MvccException;
import io.quorlite.sqlite.DatabaseSize;
import io.quorlite.sqlite.Pace;
import io.quorlite.statemachine.LeaseStore;
import io.quorlite.statemachine.StagingStore;
import io.quorlite.statemachine.SystemStore;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a member keeps its state in: {@link SqliteStore}, or in a simulation a store in memory that crashes on demand.
 *
 * <p>One thread writes, the apply thread: {@link #begin}, changes through {@link #keySpace}, the lease and the record
 * methods, {@link #commit}; between batches {@link #save} and {@link #compactSlice}. Any thread reads: {@link #read},
 * {@link #history}, {@link #hash}, {@link #copyTo}, {@link #persist}. Readers see a batch after its commit, whole.
 *
 * <p>An exception other than an {@link MvccException} from any method means that the node must stop: {@link #abandon}
 * the store then, do not close it.
 */
public interface Store extends LeaseStore, SystemStore, StagingStore, AutoCloseable {
    /** Opens stores, and puts copies in the place of those that nobody has open. */
    interface Factory {
        /**
         * Opens the store, which is made where it is missing.
         *
         * @param file the database file; its directory exists and the process has it for itself
         * @param readConnections how many reads go on at the same time; more wait
         * @param fatal hears of an error on a thread of the store's own, after which the node must stop
         */
        Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException;

        /**
         * Verifies {@code copy} and moves it into the place of {@code file}, durably; a
         * crash leaves the one or the other.
         */
        void install(Path copy, Path file) throws IOException;

        /**
         * How far the store in {@code file} is, which may be damaged elsewhere; changes nothing.
         *
         * @return null where that cannot be found out
         */
        default @Nullable StorePosition position(Path file) throws IOException {
            return null;
        }

        /**
         * The SQL databases that lie behind the store in the file {@code copy}.
         *
         * @throws io.quorlite.bundle.DamagedBundleException if they are not those that the store names
         */
        default Bundle behind(Path copy) throws IOException {
            return new Bundle(0, List.of());
        }

        /** The cluster's own records in {@code copy}, by name. */
        default List<SystemRecord> records(Path copy) throws IOException {
            return List.of();
        }

        /**
         * Verifies {@code copy} as {@link #install} does.
         *
         * @throws io.quorlite.sqlite.CorruptDatabaseException if it is not sound
         */
        default void verify(Path copy, Pace pace) throws IOException {}
    }

    /**
     * Hands over what was loaded: every lease, by id, then every key that hangs on one, in key order, with that lease's
     * id. Once, before the first batch.
     */
    void restoreLeases(Consumer<Lease> granted, BiConsumer<Bytes, Long> attached);

    /** Hands over the system records that were loaded, by name. Once, before the first batch. */
    List<SystemRecord> takeRecords();

    /** Begins a batch. */
    void begin();

    /** The key space for the apply thread; its changes belong to the batch that is open. */
    KeySpace keySpace();

    /** Sets the cluster's id with the batch that is open. */
    void clusterId(long id);

    /**
     * The version of {@code key} alive before main revision {@code main} of the open or the last batch, null where
     * there is none. For the events of that batch it is found even where a compaction in it passed them.
     */
    @Nullable KeyValue previous(Bytes key, long main);

    /** Commits the batch, whole, with the log position it brings the store to, and makes it visible. */
    default void commit(long appliedIndex, long appliedTerm, long stateHash) {
        commit(appliedIndex, appliedTerm, stateHash, () -> {});
    }

    /**
     * Commits the batch. It may be written only with those that follow, in one transaction with them: until {@link #save} a
     * crash takes it from the store, and the log has to bring it again, as after a loss of power.
     *
     * @param beforeVisible runs when the batch is committed and not yet visible: there its
     *     events are queued for watchers
     */
    void commit(long appliedIndex, long appliedTerm, long stateHash, Runnable beforeVisible);

    /**
     * A hash of all that is stored, with the batch that is open: the same for stores with the same content. Costs nothing. For
     * the apply thread.
     *
     * @return 0 where it cannot be compared, as a compaction has rows left to remove
     */
    default long contentHash() {
        return 0;
    }

    /** Whether there is something for {@link #save}. Any thread. */
    default boolean isUnsaved() {
        return false;
    }

    /** Writes all that was committed, so that the end of the process does not take it. Between batches. */
    default void save() {}

    /** Whether a compaction has rows left to remove, or pages to give back. */
    boolean isCompactionPending();

    /**
     * Removes some of what compactions superseded, in a transaction of its own, between batches.
     *
     * @param rowsMax how many rows at most
     * @return whether nothing is left to do
     */
    boolean compactSlice(int rowsMax);

    /**
     * Gives some of the room back that data does not need, in a transaction of its own, between batches.
     *
     * @param rows whether rows may be moved for it, which takes some room itself
     * @return whether nothing is left to do; the call after that begins anew
     */
    default boolean packSlice(boolean rows) {
        return true;
    }

    /**
     * Gives the room back that is kept for transactions to come. Between batches, best just after {@link #persist}.
     *
     * @return false where somebody who reads is in the way
     */
    default boolean giveLogBack() {
        return true;
    }

    /** How much its files take on the disk. Any thread. */
    default long diskBytes() {
        return size().totalBytes();
    }

    /**
     * Takes little room beside the data itself from now on, at the cost of speed, or as much as is
     * good for that. Between batches.
     */
    default void spareDisk(boolean little) {}

    /** What is committed and visible. */
    StorePosition position();

    /**
     * Reads from one consistent view of the key space, whose {@link KeySpace#currentRevision()} is
     * fixed. {@code evaluation} may run more than once and must have no effects;
     * {@link KeySpace#LATEST} means the view's revision in it.
     *
     * @throws MvccException {@link MvccException.Kind#COMPACTED} where it read at an older
     *     revision that a compaction passed
     */
    <T> T read(Function<KeySpace, T> evaluation);

    /**
     * The same if all it reads is in memory, without ever waiting; else null.
     * {@code evaluation} may be given up halfway.
     */
    default <T> @Nullable T readInMemory(Function<KeySpace, T> evaluation) {
        return null;
    }

    /**
     * Whether a read of {@code range} has to look at more than {@code keys} keys; answers at once, and
     * may err where nobody has to wait.
     */
    default boolean holdsMoreThan(KeyRange range, int keys) {
        return false;
    }

    /** How many keys are alive in {@code range} now, from memory, without ever waiting. */
    long count(KeyRange range);

    /**
     * Takes the newest versions of {@code keys} into memory, as far as there is room, for reads that
     * come next. May wait for the disk.
     */
    default void prefetch(List<Bytes> keys) {}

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
    HistoryBatch history(long from, long to, Predicate<Bytes> wanted, boolean prevKv, int revisionsMax, long bytesMax);

    /**
     * Hashes the history up to {@code revision}, 0 for the newest, verifying all of it. Takes
     * time with the database's size.
     */
    HistoryHash hash(long revision);

    /**
     * Verifies some rows of the history, from the packed revision {@code from} on; one that is damaged is thrown. Any
     * thread.
     *
     * @param rowsMax after how many rows to stop
     * @param bytesMax after how many bytes of keys and values
     * @return where to go on, 0 after the last row
     */
    default long verify(long from, int rowsMax, long bytesMax) {
        return 0;
    }

    /**
     * Verifies all saved records and that none is missing, while writes continue. Takes time in proportion to the database's size.
     *
     * @throws io.quorlite.sqlite.CorruptDatabaseException if a check fails
     */
    default void checkIntegrity() {}

    /** Returns the estimated heap bytes of the key index. Any thread. */
    default long indexBytes() {
        return 0;
    }

    /** The size as of the last commit. */
    DatabaseSize size();

    /**
     * Makes what is saved durable.
     *
     * @return the applied index that survives the loss of power
     */
    long persist() throws IOException;

    /** Writes a consistent, synced copy of what is saved to {@code target}, which does not exist, while writes go on. */
    CopiedDatabase copyTo(Path target) throws IOException;

    /** Closes after the last batch and the last read. */
    @Override
    void close();

    /** Lets go of the store after an error, or where it will be replaced: rolls back, and writes nothing more. */
    void abandon();
}
