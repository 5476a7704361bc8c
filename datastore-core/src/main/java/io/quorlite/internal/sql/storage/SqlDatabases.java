package io.quorlite.internal.sql.storage;

import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.write.OpenCommitGroup;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * All SQL databases of this member, one file each. The Raft log determines which databases exist and what they contain;
 * the calls that deliver it must come from one thread, in log order. Other threads may look up a database,
 * {@link #persist} and {@link #stop}.
 */
public final class SqlDatabases implements AutoCloseable {
    /** The size of the largest SQL entry that a log may contain: a group of statements from an earlier release. */
    public static final int COMMIT_GROUP_BYTES_MAX = (int) (OpenCommitGroup.BYTES_MAX + (8 << 20));

    private static final Logger log = Loggers.getLogger(SqlDatabases.class);

    /** The limit of open database files. Only databases that have a session or are applying an entry can exceed it. */
    static final int OPEN_MAX = 100;

    /** The interval at which {@link #awaitDone} checks whether the member is shutting down. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * When a repaired or paused database is reopened, the commit groups that arrived meanwhile are handed to its new
     * instance. At most about this many bytes of them are left for the final handover, which blocks the Raft apply
     * thread.
     */
    private static final long FINAL_HANDOVER_BYTES = 4 << 20;

    /**
     * Limits how long a reopened database may catch up on buffered commit groups in the background: until it has
     * received this multiple of the initially buffered bytes. The remainder is then handed over while the Raft apply
     * thread is blocked.
     */
    private static final long CATCH_UP_FACTOR_MAX = 4;

    private final DatabaseDirectory directory;
    private final Environment environment;
    private final Map<Long, SqlDatabase> databases = new ConcurrentSkipListMap<>();
    private final Set<Long> installed = ConcurrentHashMap.newKeySet();
    private final DroppedDatabases dropped;
    private final DispatchedIndex dispatched = new DispatchedIndex();
    private final SqlQuota quota = new SqlQuota(databases.values());
    private volatile boolean stopped;
    private volatile boolean closing;
    private volatile @Nullable SqlDatabase renewing; // a database that is being reopened and is not in the map yet
    private volatile CompletableFuture<?> released = CompletableFuture.allOf();
    private long latestTerm;
    private long leadingTerm; // 0 unless this member is the leader

    /**
     * Creates an empty set of databases.
     *
     * @param directory the directory for their files, which is created with the first database
     */
    public SqlDatabases(Path directory, Environment environment) {
        this.directory = new DatabaseDirectory(directory);
        this.environment = environment;
        this.dropped = new DroppedDatabases(environment.threads());
    }

    /** Returns the database with this id, or null if there is none. */
    public @Nullable SqlDatabase get(long id) {
        return databases.get(id);
    }

    /** Returns the databases that an earlier release restored, and that have no checksum yet. Does not block. */
    public List<SqlDatabase> lackingChecksums() {
        return databases.values().stream()
                .filter(database -> database.restored().lacksChecksum())
                .toList();
    }

    /** Returns whether a database's file has come from another member since this member started. */
    public boolean isFromSnapshot(long id) {
        return installed.contains(id);
    }

    /** Returns the number of log entries by which a database lags behind this member. May be called from any thread. */
    public long lag(SqlDatabase database) {
        return Math.max(0, dispatched.get() - database.appliedIndex());
    }

    /** Returns the size quota shared by all databases. Initially it is unlimited. */
    public SqlQuota quota() {
        return quota;
    }

    /** Returns the total size of all database and WAL files. May be called from any thread. */
    public long bytes() {
        return databases.values().stream().mapToLong(SqlDatabase::bytes).sum();
    }

    /**
     * Opens the SQL databases before the Raft log is applied, at startup or after a snapshot was installed. A database
     * serves no client until it has applied the log up to {@code index}; see also {@link #requireCommitGroupCounts}.
     * Files of dropped databases are not deleted until {@link #deleteDroppedFiles}.
     *
     * @param groupCounts the number of commit groups that each database should have applied at {@code index}, by
     *     database id
     * @param incomplete the ids of the databases whose next commit group has only some of its entries at or below
     *     {@code index}
     * @param index the applied index of the key-value store
     * @return the index after which the log must be replayed for lagging databases; {@code index} if none is lagging
     */
    public long begin(Map<Long, Long> groupCounts, Set<Long> incomplete, long index) throws IOException {
        directory.deleteCopies(); // delete temporary copies left by a crash
        reconcile(groupCounts.keySet(), index);
        long complete = index;
        for (Map.Entry<Long, SqlDatabase> each : databases.entrySet()) {
            SqlDatabase database = each.getValue();
            database.serveFrom(index);
            CommitGroupPosition position = database.position();
            if (position.sequence()
                    < groupCounts.getOrDefault(each.getKey(), 0L) + (incomplete.contains(each.getKey()) ? 1 : 0)) {
                complete = Math.min(complete, position.appliedIndex());
            }
        }
        latestTerm = 0;
        dispatched(complete);
        return complete;
    }

    /**
     * Checks that each database has applied all its commit groups, after the log has been replayed up to {@code index}.
     * A database that lacks some is marked as needing a snapshot.
     *
     * @param groupCounts the expected number of commit groups, by database id
     */
    public void requireCommitGroupCounts(Map<Long, Long> groupCounts, long index) {
        databases.forEach((id, database) -> database.requireCommitGroupCount(groupCounts.getOrDefault(id, 0L), index));
    }

    /**
     * Deletes the leftover files of databases that were dropped just before the previous process ended. Call it only
     * after Raft has delivered an entry. Until then, the list of databases passed to {@link #begin} may come from a
     * store that does not match the Raft log, and must not be trusted for deletions.
     */
    public void deleteDroppedFiles() throws IOException {
        directory.delete(id -> !databases.containsKey(id) && !dropped.contains(id));
        directory.pruneQuarantined(
                file -> databases.values().stream().anyMatch(each -> file.equals(each.quarantineFile())));
    }

    /** Creates and drops databases so that exactly {@code ids} exist, as of the current log entry. */
    public void reconcile(Set<Long> ids) throws IOException {
        reconcile(ids, 0);
    }

    private synchronized void reconcile(Set<Long> ids, long servingFrom) throws IOException {
        for (long id : Set.copyOf(databases.keySet())) {
            if (!ids.contains(id)) {
                remove(id);
            }
        }
        for (long id : ids) {
            if (!databases.containsKey(id)) {
                open(id, servingFrom);
            }
        }
    }

    private void open(long id, long servingFrom) throws IOException {
        dropped.await(id);
        directory.create();
        if (servingFrom == 0) {
            // remove old files: a log entry is creating this database, and all its content will follow in the log
            directory.delete(each -> each == id);
        }
        SqlDatabase opened =
                new SqlDatabase(directory.file(id), id, dispatched, environment, quota, this::enforceOpenLimit);
        if (servingFrom > 0) {
            opened.loadPosition();
        }
        opened.serveFrom(servingFrom);
        if (leadingTerm != 0) {
            opened.file().lead(leadingTerm);
        }
        databases.put(id, opened);
    }

    private void remove(long id) {
        installed.remove(id);
        SqlDatabase removed = databases.remove(id);
        if (removed != null) {
            dropped.add(id, () -> delete(id, removed));
        }
    }

    private void delete(long id, SqlDatabase removed) {
        try {
            removed.abandon(); // no checkpoint: the file is about to be deleted
            directory.delete(each -> each == id);
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "cannot delete the files of the dropped SQL database {}; they will be deleted at the next start",
                    Long.toHexString(id),
                    e);
        }
    }

    /**
     * Returns the path at which to stage a snapshot of a database. A leftover file there is deleted at the next start.
     */
    public Path stagingPath(long id) throws IOException {
        dropped.await(id);
        directory.create();
        return directory.stagingPath(id);
    }

    /**
     * Installs verified snapshots, by database id, replacing any existing files. The databases serve no client until
     * {@link #begin}. A crash may leave only some replaced, which is safe because each database file records its own
     * applied log index.
     */
    public synchronized void replace(Map<Long, Path> copies) throws IOException {
        long usedNanos = 0;
        for (Map.Entry<Long, Path> copy : copies.entrySet()) {
            SqlDatabase replaced = databases.remove(copy.getKey());
            if (replaced != null) {
                usedNanos = closeInSeries(replaced, usedNanos, SqlDatabase::close);
            }
            dropped.await(copy.getKey());
            directory.create();
            installed.add(copy.getKey());
            DatabaseFiles.replace(copy.getValue(), directory.file(copy.getKey()));
        }
    }

    /** Returns the ids of the databases that need a snapshot because they are corrupt, incomplete or diverged. */
    public Set<Long> needingSnapshots() {
        Set<Long> ids = new TreeSet<>();
        databases.forEach((id, database) -> {
            if (database.needsSnapshot()) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** Returns the ids of the databases that are paused because the disk is full or after an error. */
    public Set<Long> paused() {
        Set<Long> ids = new TreeSet<>();
        databases.forEach((id, database) -> {
            if (database.isPaused()) {
                ids.add(id);
            }
        });
        return ids;
    }

    /**
     * Reopens a paused database and applies its buffered commit groups. Must not be called on the Raft apply thread.
     */
    public void resume(long id) throws IOException {
        renewFrom(id, null, 0);
    }

    /**
     * Replaces one database with a verified snapshot, while the log and the other databases continue. Must not be
     * called on the Raft apply thread.
     *
     * @param copyIndex a lower bound of the snapshot's applied index
     * @throws IOException if the snapshot is too old by now; the database then serves no client until it has a newer
     *     one
     */
    public void renew(long id, Path copy, long copyIndex) throws IOException {
        renewFrom(id, copy, copyIndex);
    }

    private void renewFrom(long id, @Nullable Path copy, long copyIndex) throws IOException {
        SqlDatabase old = databases.get(id);
        if (old == null || !old.needsSnapshot() && !old.isPaused()) {
            return; // the database was dropped, or repaired by a full snapshot
        }
        requireBacklogComplete(old, copyIndex);
        old.closeForReplacement();
        if (copy != null) {
            installed.add(id);
            DatabaseFiles.replace(copy, directory.file(id));
        } else if (!old.released().isDone()) {
            return; // the database stays paused until its hung statement returns
        }
        SqlDatabase renewed = old.successor(dispatched);
        renewed.loadPosition();
        boolean taken = false;
        renewing(renewed);
        try {
            transferMostBacklog(old, renewed);
            taken = switchTo(id, old, copyIndex, renewed);
        } finally {
            renewing = null;
            if (!taken) {
                // the commit groups already handed over are lost, so the next attempt needs a newer snapshot
                old.unapplied().discard();
                renewed.close();
            }
        }
    }

    private void renewing(SqlDatabase renewed) {
        renewing = renewed;
        if (closing) {
            renewed.beginShutdown();
        }
        if (stopped) {
            renewed.stop();
        }
    }

    /**
     * Moves most of the commit groups that {@code old} buffered while out of service to the reopened instance
     * {@code renewed}. Runs without this object's lock, because it may take long and must not block the Raft apply
     * thread.
     */
    private void transferMostBacklog(SqlDatabase old, SqlDatabase renewed) throws IOException {
        long bytesMax = CATCH_UP_FACTOR_MAX * old.unapplied().bytes();
        long given = 0;
        while (given < bytesMax && old.unapplied().bytes() > FINAL_HANDOVER_BYTES) {
            given += transferBacklog(old, renewed);
        }
    }

    /**
     * Moves some of the commit groups that {@code old} has buffered to the reopened instance {@code renewed}. Returns
     * their size in bytes, or 0 if nothing is left.
     */
    private long transferBacklog(SqlDatabase old, SqlDatabase renewed) throws IOException {
        if (closing) {
            throw new IOException("this member is shutting down");
        }
        long bytes = 0;
        for (UnappliedCommitGroups.Entry each : old.unapplied().take()) {
            renewed.apply(each.group(), each.bytes(), each.index(), each.term());
            bytes += each.bytes();
        }
        return bytes;
    }

    private static void requireBacklogComplete(SqlDatabase old, long copyIndex) throws IOException {
        if (old.unapplied().discardedIndex() > copyIndex) {
            throw new IOException(
                    "too many writes arrived to buffer while the database was unavailable; a newer snapshot is needed");
        }
    }

    /**
     * Moves the last commit groups that {@code old} has buffered to the reopened instance {@code renewed}, and
     * registers {@code renewed} in its place. Holds the lock so that no newly arriving commit group is missed. Returns
     * false if {@code old} is no longer registered.
     */
    private synchronized boolean switchTo(long id, SqlDatabase old, long copyIndex, SqlDatabase renewed)
            throws IOException {
        if (databases.get(id) != old) {
            return false;
        }
        requireBacklogComplete(old, copyIndex); // check again: the buffer may have overflowed since the first check
        long given = 1;
        while (given > 0) {
            given = transferBacklog(old, renewed);
        }
        renewed.serveFrom(dispatched.get());
        if (leadingTerm != 0) {
            renewed.leadershipGained(leadingTerm);
        }
        databases.put(id, renewed);
        return true;
    }

    /**
     * Queues a committed commit group for its database. Ignores it if the database was dropped.
     *
     * @param bytes the approximate heap size of the group while it is queued
     */
    public synchronized void apply(SqlEntry group, long bytes, long index, long term) {
        SqlDatabase database = databases.get(group.database());
        if (database != null) {
            database.apply(group, bytes, index, term);
        }
    }

    /** Records that all commit groups up to log index {@code index} have been passed to {@link #apply}. */
    public void dispatched(long index) {
        dispatched.set(index);
    }

    /**
     * Notes that the log has reached {@code term}, so that the incomplete commit groups of earlier terms can be
     * discarded. All entries of those terms must have been dispatched.
     */
    public void termReached(long term) {
        if (term > latestTerm) {
            latestTerm = term;
            databases.values().forEach(database -> database.termBegan(term));
        }
    }

    /** Reports that this member is the leader in {@code term}. All earlier entries must have been dispatched. */
    public synchronized void leadershipGained(long term) {
        termReached(term);
        leadingTerm = term;
        databases.values().forEach(database -> database.leadershipGained(term));
    }

    public synchronized void leadershipLost() {
        leadingTerm = 0;
        databases.values().forEach(SqlDatabase::leadershipLost);
    }

    /**
     * Waits until all databases have applied the entries up to {@code index}. There is no timeout, because a member may
     * be slower than the leader indefinitely, so the wait can be arbitrarily long. Skips databases that have stopped
     * applying, and returns early if the member is shutting down.
     */
    public void awaitDone(long index) {
        long reached =
                Math.min(index, dispatched.get()); // index may be a Raft-internal entry, which is never dispatched
        for (SqlDatabase database : databases.values()) {
            boolean done = false;
            while (!done && !closing) {
                done = database.awaitDone(reached, System.nanoTime() + POLL_NANOS);
            }
        }
    }

    /**
     * Stops all waiting for the apply queues, because the member is shutting down. Unapplied entries are replayed after
     * the restart.
     */
    public void closing() {
        closing = true;
        known().forEach(SqlDatabase::beginShutdown);
    }

    /**
     * Makes all applied changes durable, without blocking writes.
     *
     * @return the log index up to which no database needs the Raft log for crash recovery
     */
    public long persist() throws IOException {
        long durable = dispatched.get();
        for (SqlDatabase database : databases.values()) {
            durable = Math.min(durable, database.persist());
        }
        return durable;
    }

    /**
     * Queues a WAL checkpoint for each database that needs one without a further commit, because its last checkpoint
     * was blocked or disk space is low. Should be called every second, from any thread.
     */
    public void retryCheckpoints() {
        databases.values().forEach(SqlDatabase::retryCheckpoint);
    }

    /** Detects hung statements. Call it every second. Does not block. */
    public void checkStatements(boolean leads) {
        for (SqlDatabase database : databases.values()) {
            database.file().checkWriter(leads);
            database.file().checkReaders();
        }
    }

    /** Returns why databases cannot grow now, or null if they can. */
    public @Nullable WriteRejection writeRejection() {
        return environment.writeRejection().get();
    }

    public FreePageRelease newFreePageRelease() {
        return new FreePageRelease(databases.values(), environment);
    }

    /** Closes the files of idle databases. Should be called periodically, from any thread. */
    public void closeIdle() {
        databases.values().forEach(database -> database.file().closeIfIdleLater(SqlDatabase.IDLE_NANOS_MAX));
    }

    /** Closes the least recently used files that are not in use, until one more file may be opened. */
    private void enforceOpenLimit() {
        long now = System.nanoTime();
        List<Map.Entry<OnDemandDatabase, Long>> open = openFiles()
                .map(file -> Map.entry(file, file.usedNanos() - now))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        for (int i = 0; i < open.size() && !stopped && openFiles().count() >= OPEN_MAX; i++) {
            open.get(i).getKey().closeIfIdle(0);
        }
    }

    private Stream<OnDemandDatabase> openFiles() {
        return databases.values().stream().map(SqlDatabase::file).filter(OnDemandDatabase::isOpen);
    }

    /** Creates the background verification of these databases. */
    public SqlScrub newScrub() {
        return new SqlScrub(databases.values());
    }

    /**
     * Waits until all queued log entries are applied, then closes all databases. Does not wait for a database that has
     * stopped applying entries because of an error.
     */
    public void finish() {
        awaitDone(dispatched.get());
        close();
    }

    /** Stops applying entries after a disk error. Nothing is written after the entries in progress. */
    public void stop() {
        stopped = true;
        known().forEach(SqlDatabase::stop);
    }

    private Stream<SqlDatabase> known() {
        return Stream.concat(Stream.ofNullable(renewing), databases.values().stream());
    }

    /**
     * Returns a future that is incomplete after {@link #close} while a hung statement could still write to a database's
     * files.
     */
    public CompletableFuture<?> released() {
        return released;
    }

    /**
     * Closes one of several databases, which share one grace period for their statements. Returns the part of that
     * period that is used up.
     */
    private static long closeInSeries(SqlDatabase database, long usedNanos, Consumer<SqlDatabase> close) {
        long begunNanos = System.nanoTime();
        database.shortenGrace(usedNanos);
        close.accept(database);
        return database.released().isDone() ? usedNanos : usedNanos + System.nanoTime() - begunNanos;
    }

    @Override
    public void close() {
        long usedNanos = 0;
        for (SqlDatabase database : databases.values()) { // an online restore also closes, and keeps the old files
            usedNanos = closeInSeries(database, usedNanos, stopped ? SqlDatabase::abandon : SqlDatabase::close);
            released = CompletableFuture.allOf(released, database.released());
        }
        databases.clear();
        dropped.awaitAll();
    }
}
