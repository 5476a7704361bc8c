package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.WritePermit;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.pages.PageScrub;
import io.quorlite.internal.sql.session.LocalSession;
import io.quorlite.internal.sql.session.OpenSessions;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.write.CommitGroupLog;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's replica of one SQL database. It connects the log and the clients' sessions to the database's
 * {@link OnDemandDatabase}, and stops them in order when it closes. Thread-safe; the calls that deliver log entries
 * must come from one thread, in log order.
 */
public final class SqlDatabase implements AutoCloseable, SqlQuota.Usage {
    /** The idle time after which the file is closed. */
    static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /**
     * How long a read waits for this database to apply earlier writes, in addition to the request timeout. A large
     * write takes long to apply.
     */
    private static final long APPLY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The idle time after which a transaction is aborted if it keeps the WAL from being checkpointed and the WAL is
     * large.
     */
    private static final long BLOCKING_IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The services and settings that a database needs from the enclosing datastore.
     *
     * @param log proposes commit groups to the Raft log
     * @param outcomeNanosMax how long a client waits for replication before the outcome is reported as unknown
     * @param statementNanosMax the timeout of a client's statement in a write transaction
     * @param millis the wall clock
     * @param seeds a cryptographically secure source of random numbers
     * @param writeRejection supplies the reason why writes are currently rejected, or null if they are accepted
     * @param threads runs slow tasks, at most two at a time for each database
     * @param fatal called with a disk error, after which the member must stop
     * @param applySpace the disk space available for applying log entries
     * @param recordsDates whether all members enforce a database's record of the form of its dates
     * @param extensions the functions and collations of the embedding application
     */
    public record Environment(
            CommitGroupLog log,
            long outcomeNanosMax,
            long statementNanosMax,
            LongSupplier millis,
            LongSupplier seeds,
            Supplier<@Nullable WriteRejection> writeRejection,
            Executor threads,
            Consumer<Throwable> fatal,
            ApplySpace applySpace,
            BooleanSupplier recordsDates,
            SqlExtensions extensions) {
        /** Returns an environment without clients, in which log entries are applied on the calling thread. */
        public static Environment offline(Consumer<Throwable> fatal) {
            return new Environment(
                    (group, term, lost) -> lost.run(), 1, 1, () -> 0, () -> 0, () -> null, Runnable::run, fatal);
        }

        /** Creates an environment with unlimited disk space, all features and no extensions. */
        public Environment(
                CommitGroupLog log,
                long outcomeNanosMax,
                long statementNanosMax,
                LongSupplier millis,
                LongSupplier seeds,
                Supplier<@Nullable WriteRejection> writeRejection,
                Executor threads,
                Consumer<Throwable> fatal) {
            this(
                    log,
                    outcomeNanosMax,
                    statementNanosMax,
                    millis,
                    seeds,
                    writeRejection,
                    threads,
                    fatal,
                    ApplySpace.UNLIMITED,
                    () -> true,
                    SqlExtensions.NONE);
        }
    }

    private final long id;
    private final Environment environment;
    private final SqlQuota quota;
    private final Runnable beforeOpen;
    private final DatabaseHealth health;
    private final ApplyQueue queue;
    private final OpenSessions sessions;
    private final StagedChunks staged;
    private final OnDemandDatabase file;
    private final CommitGroupApplier applier;
    private final TableChanges changes;
    private final DatabaseCloser closer;
    private volatile long servingFrom;

    /**
     * Creates the replica without opening its file.
     *
     * @param file the database file, which is created on first use
     * @param id the cluster-wide database id
     * @param dispatched tracks the log index up to which the Raft apply thread has called {@link #apply} for all of
     *     this database's entries
     * @param quota the size quota shared by all databases
     * @param beforeOpen called before a use opens the file
     */
    SqlDatabase(
            Path file,
            long id,
            DispatchedIndex dispatched,
            Environment environment,
            SqlQuota quota,
            Runnable beforeOpen) {
        this(
                file,
                id,
                dispatched,
                environment,
                quota,
                beforeOpen,
                new StagedChunks(DatabaseFiles.sibling(file, ".chunks"), environment.applySpace()::isExhausted));
    }

    private SqlDatabase(
            Path path,
            long id,
            DispatchedIndex dispatched,
            Environment environment,
            SqlQuota quota,
            Runnable beforeOpen,
            StagedChunks staged) {
        this.beforeOpen = beforeOpen;
        this.staged = staged;
        this.id = id;
        this.environment = environment;
        this.quota = quota;
        this.health = new DatabaseHealth(id, environment.fatal(), this::stop);
        this.sessions = new OpenSessions(environment.threads(), health);
        this.queue = new ApplyQueue(environment.threads(), dispatched, health);
        this.file = new OnDemandDatabase(
                path,
                id,
                environment,
                quota,
                health,
                sessions::isEmpty,
                beforeOpen,
                () -> sessions.expireIdle(BLOCKING_IDLE_NANOS));
        this.closer = new DatabaseCloser(file, queue, sessions, health);
        this.changes = new TableChanges(environment.threads());
        this.applier = new CommitGroupApplier(file, queue, staged, health, environment.applySpace(), changes);
    }

    /** Creates the instance that replaces this one after {@link #closeForReplacement}. */
    SqlDatabase successor(DispatchedIndex dispatched) {
        return new SqlDatabase(file.path(), id, dispatched, environment, quota, beforeOpen, staged);
    }

    /** Returns whether the database is closed, for example because it was dropped or the member is stopping. */
    public boolean isClosed() {
        return file.isClosed();
    }

    /** Returns the cluster-wide database id. The id of a dropped database is never reused. */
    @Override
    public long id() {
        return id;
    }

    /** Reads from the database file which log entry it last applied. Must be called before the database is used. */
    void loadPosition() throws IOException {
        if (file.loadPosition()) {
            long sequence = position().sequence();
            changes.publish(position().appliedIndex(), Set.of());
            staged.ended(sequence);
            staged.applied(sequence); // delete staged chunks of groups that a snapshot already includes
        }
    }

    public TableChanges changes() {
        return changes;
    }

    public RestoredReplica restored() {
        return file.restored();
    }

    OnDemandDatabase file() {
        return file;
    }

    /** Opens the file if necessary, and keeps it open until {@link #release} is called. */
    public OpenDatabase acquire() {
        return file.acquire();
    }

    public void release() {
        file.release();
    }

    /**
     * Opens a session for the JDBC driver.
     *
     * @param barrier awaited before each linearizable read; it should call {@link #awaitApplied} with the read index
     * @param elected whether this member is the leader; if so, a write waits until the database has applied all earlier
     *     entries
     * @param timer schedules statement timeouts and idle checks; its tasks never block
     */
    public Session open(ReadBarrier barrier, BooleanSupplier elected, ScheduledExecutorService timer)
            throws SessionException {
        return open(barrier, elected, timer, WritePermit.UNCONDITIONAL);
    }

    /** Opens a session whose writes are subject to {@code permit}. */
    public Session open(
            ReadBarrier barrier, BooleanSupplier elected, ScheduledExecutorService timer, WritePermit permit)
            throws SessionException {
        OpenDatabase taken;
        try {
            taken = acquire();
        } catch (StorageException e) {
            throw new SessionException(
                    Condition.UNREACHABLE, "this member cannot open the database: " + e.getMessage());
        }
        try {
            return LocalSession.open(
                    limited ->
                            session(taken, limited, elected).under(permit).recordingDates(environment.recordsDates()),
                    barrier,
                    timer,
                    sessions,
                    changes);
        } finally {
            release();
        }
    }

    /**
     * Opens an SQL session without the JDBC layer.
     *
     * @param barrier awaited before a read takes its snapshot; it should call {@link #awaitApplied} with the read index
     */
    TransactionRunner session(ReadBarrier barrier) {
        OpenDatabase taken = acquire();
        try {
            return session(taken, barrier, () -> false);
        } finally {
            release();
        }
    }

    private TransactionRunner session(OpenDatabase parts, ReadBarrier barrier, BooleanSupplier elected) {
        BooleanSupplier aboutToLead = () -> !isClosed() && !needsSnapshot() && !isPaused() && elected.getAsBoolean();
        ReadBarrier healthChecking = new HealthCheckingBarrier(
                health,
                barrier,
                () -> {
                    file.awaitVerified();
                    awaitApplied(servingFrom);
                },
                () -> {
                    restored().awaitVote();
                    file.awaitLeading(aboutToLead, environment.outcomeNanosMax());
                });
        return new TransactionRunner(
                parts.readers(), parts.leader(), healthChecking, environment.millis(), environment.seeds());
    }

    OpenSessions sessions() {
        return sessions;
    }

    /**
     * Returns the last commit group and log entry that this database has applied; see
     * {@link OnDemandDatabase#position}.
     */
    CommitGroupPosition position() {
        return file.position();
    }

    /** Makes reads wait until the entries up to {@code index} are applied. */
    void serveFrom(long index) {
        servingFrom = index;
    }

    /**
     * Queues a check that this database has applied at least {@code groupCount} commit groups by the time it reaches
     * log index {@code index}. If not, the missing ones are no longer in the log, and the database is marked as needing
     * a snapshot.
     */
    void requireCommitGroupCount(long groupCount, long index) {
        queue.add(index, 0, () -> {
            long applied = position().sequence();
            if (applied < groupCount) {
                health.markIncomplete("has applied only " + applied + " of " + groupCount + " commit groups (batches of"
                        + " transactions)");
            }
        });
    }

    /**
     * Waits until this database has applied the entries up to {@code index}, which the member must already have
     * reached.
     *
     * @throws SqlFailure if the wait times out, or this member cannot serve the database
     */
    public void awaitApplied(long index) throws SqlFailure {
        try {
            queue.await(index, APPLY_WAIT_NANOS + environment.outcomeNanosMax());
        } finally {
            health.requireHealthy(); // also explains a stopped queue
        }
    }

    /**
     * Waits until this database has applied or discarded every multi-entry commit group whose first log entry is at or
     * before {@code index}. A snapshot for that index must include such a group, because its receiver does not get the
     * group's earlier entries.
     */
    public void awaitWholeGroups(long index) throws SqlFailure {
        for (long reached = queue.appliedIndex(); staged.firstIndex() <= index; reached = queue.appliedIndex()) {
            queue.await(reached + 1, APPLY_WAIT_NANOS);
        }
    }

    /**
     * Queues a committed log entry to be applied. Blocks only if the apply queue is full.
     *
     * @param bytes the approximate heap size of the entry
     */
    void apply(SqlEntry entry, long bytes, long index, long term) {
        applier.add(entry, bytes, index, term);
    }

    /**
     * Notes that the Raft log has reached {@code term}, so that incomplete commit groups of earlier terms can be
     * discarded.
     */
    void termBegan(long term) {
        staged.termBegan(term);
    }

    /**
     * Returns the buffer of commit groups that this database has received from the log but not applied. After a repair
     * or pause, they are handed to the new {@code SqlDatabase} instance for the same file.
     */
    UnappliedCommitGroups unapplied() {
        return applier.unapplied();
    }

    /**
     * Returns whether this replica is corrupt, incomplete or diverged. It then serves no client until a snapshot
     * replaces it.
     */
    public boolean needsSnapshot() {
        return health.needsSnapshot();
    }

    /**
     * Returns whether applying is paused, by a full disk, an error or a hung statement. Only a leader with a hung
     * statement still serves reads.
     */
    public boolean isPaused() {
        return health.isOutOfSpace() || health.isSuspended() || file.hasHungWriter() || file.isPinnedByHungReader();
    }

    /** Returns whether a query has ignored its cancellation. The database still serves other clients. */
    public boolean hasHungReader() {
        return health.hasHungReader();
    }

    /** Returns whether a hung statement keeps this database's file from being reopened. */
    public boolean isBlockedByStatement() {
        return file.hasHungWriter()
                || file.isPinnedByHungReader()
                || !released().isDone();
    }

    /**
     * Returns whether a paused database should be reopened: the disk has more free space, or the delay after an error
     * has passed.
     */
    public boolean isResumeDue() {
        return !isBlockedByStatement() && (health.isSuspended() ? health.isRetryDue() : applier.hasSpaceToResume());
    }

    /**
     * Returns whether every commit group that arrived while this database was out of service is still buffered. If some
     * were discarded, recovery needs a snapshot or a replay of the log.
     */
    public boolean hasAllUnapplied() {
        return unapplied().discardedIndex() == 0;
    }

    /** Returns the path at which the database file is kept if it was found corrupt. */
    public Path quarantineFile() {
        return OpenDatabase.quarantinePath(file.path());
    }

    /** Returns a lower bound of the number of applied commit groups. */
    public long commitGroupCount() {
        return position().sequence();
    }

    /** Reports that the file is corrupt, so that it needs a snapshot from another member. */
    public void markCorrupt(CorruptDatabaseException corruption) {
        health.accept(corruption);
    }

    /**
     * Reports that this member is the leader in {@code term}. Writes are accepted once the entries queued so far are
     * applied.
     */
    void leadershipGained(long term) {
        queue.addAfterDispatched(() -> file.lead(term));
    }

    void leadershipLost() {
        queue.addAfterDispatched(file::follow);
    }

    /**
     * Waits until the entries up to {@code index} are applied, or applying has stopped. Returns false if the deadline
     * {@code endNanos} passes first.
     */
    boolean awaitDone(long index, long endNanos) {
        return queue.awaitDone(index, endNanos);
    }

    /** Returns the log index up to which all entries are applied. */
    long appliedIndex() {
        return queue.appliedIndex();
    }

    /**
     * Makes all applied changes durable. May be called from any thread, concurrently with writes.
     *
     * @return the log index up to which this database no longer needs the log
     */
    long persist() throws IOException {
        long done = Math.min(queue.appliedIndex(), staged.firstIndex() - 1);
        boolean synced = file.persist();
        if (health.needsSnapshot()) {
            return Long.MAX_VALUE;
        }
        return synced ? done : 0;
    }

    /** Writes a consistent copy to {@code target}, which must not exist. Does not block writes. */
    public void copyTo(Path target) throws IOException {
        OpenDatabase copied = acquire();
        try {
            copied.replica().copyTo(target);
        } finally {
            release();
        }
    }

    /**
     * Exports the database, without internal tables, as an ordinary SQLite file at {@code target}, which must not
     * exist. Does not block writes.
     */
    public void exportTo(Path target) throws IOException {
        copyTo(target);
        boolean done = false;
        try {
            LargeStack.run(() -> PlainFile.convert(target));
            done = true;
        } finally {
            if (!done) {
                Files.deleteIfExists(target);
            }
        }
    }

    /**
     * Returns the total size of the database file and its WAL, or 0 if there is no file. May be called from any thread.
     */
    public long bytes() {
        return file.bytes();
    }

    /**
     * Returns the size that the file has once all committed pages are checkpointed. Does no I/O; may be called from any
     * thread.
     */
    @Override
    public long committedBytes() {
        return file.committedBytes();
    }

    @Override
    public long retainedWalBytes() {
        return file.retainedWalBytes();
    }

    /** Queues a checkpoint if the last one was blocked or disk space is low. May be called from any thread. */
    void retryCheckpoint() {
        if (file.isCheckpointOverdue() && queue.isIdle()) {
            queue.addAfterDispatched(file::checkpoint);
        }
    }

    /**
     * Queues the verification of the next pages. The future has true if the pass has ended, and never completes if the
     * database stops applying.
     */
    CompletableFuture<Boolean> scrub(PageScrub pass, long bytesMax) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        queue.addAfterDispatched(() -> ended.complete(file.scrub(pass, bytesMax)));
        return ended;
    }

    /** Stops blocking the Raft apply thread on a full apply queue, because the member is shutting down. */
    void beginShutdown() {
        queue.beginShutdown();
    }

    /** Stops applying entries after the current one. */
    void stop() {
        queue.stop();
    }

    /** Closes the database after a disk error, without writing to its file again. */
    void abandon() {
        end(/* mayWrite= */ false);
        applier.discardAll();
    }

    /** Ends all sessions and closes the database. Its file may be replaced after this method returns. */
    @Override
    public void close() {
        closeForReplacement();
        applier.discardAll();
    }

    /**
     * Closes the database so that it can be repaired or reopened as a new {@code SqlDatabase} instance. Unapplied and
     * newly arriving commit groups are still buffered, for that new instance.
     */
    void closeForReplacement() {
        end(/* mayWrite= */ true);
    }

    private void end(boolean mayWrite) {
        try {
            closer.close(mayWrite);
        } finally {
            changes.close();
        }
    }

    /** Returns a future that is incomplete while a hung statement keeps the file of this closed database open. */
    CompletableFuture<Boolean> released() {
        return closer.released();
    }

    /** Shortens the time for which the closing of this database waits for its statements. */
    void shortenGrace(long nanos) {
        closer.shortenGrace(nanos);
    }
}
