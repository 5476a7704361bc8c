package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.legacy.StatementRecorder;
import io.quorlite.internal.sql.statement.ImportCheck;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StackGuard;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.internal.LargeStack;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients' transactions on the leader, from their first write on. Thread-safe, but each {@link ScheduledTransaction} must be used
 * by one thread at a time.
 */
public final class LeaderTransactions {
    private static final Set<String> FREEING = Set.of("DELETE", "DROP", "VACUUM", "PRAGMA");

    private final WritableReplica replica;
    private final WriteScheduler scheduler;
    private final LongSupplier millis;
    private final Supplier<@Nullable WriteRejection> writeRejection;
    private final Consumer<Throwable> failures;

    /**
     * Creates the transaction runner of one database.
     *
     * @param millis supplies the wall-clock time in milliseconds
     * @param writeRejection supplies the reason why writes are currently rejected, or null if they are accepted
     * @param failures called with an error that leaves this replica unable to write
     */
    public LeaderTransactions(
            WritableReplica replica,
            WriteScheduler scheduler,
            LongSupplier millis,
            Supplier<@Nullable WriteRejection> writeRejection,
            Consumer<Throwable> failures) {
        this.replica = replica;
        this.scheduler = scheduler;
        this.millis = millis;
        this.writeRejection = writeRejection;
        this.failures = failures;
    }

    /**
     * Creates a transaction that does not hold the write lock yet.
     *
     * @param foreignKeysOff whether foreign keys are not enforced in it
     */
    public ScheduledTransaction newTransaction(TransactionTranscript transcript, boolean foreignKeysOff) {
        ScheduledTransaction scheduled = new ScheduledTransaction(transcript, scheduler.newCondition());
        scheduled.foreignKeysOff = foreignKeysOff;
        scheduled.exclusive = foreignKeysOff;
        return scheduled;
    }

    /** Acquires the write lock now. Otherwise the first statement acquires it. */
    public void begin(ScheduledTransaction scheduled) throws SqlFailure {
        withWriteLock(scheduled, null, transaction -> true);
    }

    /**
     * Acquires the write lock and runs a statement once for each parameter set.
     *
     * @throws SqlFailure if an execution fails; the earlier executions keep their effects. A conflict ends the
     *     transaction.
     */
    public List<SqlResult> execute(ScheduledTransaction scheduled, String sql, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        try {
            return withWriteLock(
                    scheduled, sql, transaction -> run(scheduled, transaction, sql, parameterSets, results));
        } catch (SqlFailure failure) {
            if (scheduled.ended && failure.kind() == SqlFailure.Kind.CANCELLED) {
                // A cancellation does not depend on the data, so it needs no read index. A timeout would cancel the
                // wait for that index too, and be reported as a conflict.
                awaitOutcome(scheduled);
            } else if (scheduled.ended) {
                // wait before reporting: a constraint error may be caused by earlier transactions that are not
                // committed yet
                awaitEnd(scheduled);
            }
            throw failure;
        }
    }

    /** Describes a statement's parameters and columns, using the schema as the transaction sees it. */
    public Description describe(ScheduledTransaction scheduled, String sql) throws SqlFailure {
        return withWriteLock(scheduled, sql, transaction -> transaction.describe(sql));
    }

    /** Runs a statement once for each parameter set, and commits the transaction if all executions succeed. */
    public List<SqlResult> executeAndCommit(
            ScheduledTransaction scheduled, String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        scheduled.lastCall = true;
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        BatchOutcome ran = withWriteLock(scheduled, sql, transaction -> {
            BatchOutcome done;
            try {
                done = new BatchOutcome(run(scheduled, transaction, sql, parameterSets, results), null);
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.STATEMENT) {
                    throw e;
                }
                done = new BatchOutcome(List.of(), e);
            }
            // As in SQLite, a single statement that fails halfway (OR FAIL) keeps its rows. A batch is atomic.
            end(scheduled, transaction, done.failure == null || parameterSets.size() == 1);
            return done;
        });
        awaitEnd(scheduled);
        if (ran.failure != null) {
            throw ran.failure;
        }
        return ran.results;
    }

    /**
     * Commits a client's transaction, and waits until the Raft log entry that contains it is committed.
     *
     * @throws SqlFailure on a conflict (the transaction was rolled back), an unknown outcome, or a violated deferred
     *     constraint
     */
    public void commit(ScheduledTransaction scheduled) throws SqlFailure {
        end(scheduled, true);
        awaitEnd(scheduled);
    }

    /**
     * Rolls back a client's transaction.
     *
     * @throws SqlFailure a conflict, if the transaction read uncommitted changes of earlier transactions, and those
     *     then failed to commit
     */
    public void rollback(ScheduledTransaction scheduled) throws SqlFailure {
        if (scheduler.isAborted(scheduled)) {
            return;
        }
        if (!scheduler.endPreempted(scheduled)) {
            end(scheduled, false);
        }
        awaitOutcome(scheduled);
    }

    /**
     * Returns whether the transaction ended without a commit or rollback by its client, for example because of a
     * constraint.
     */
    public boolean isOver(ScheduledTransaction scheduled) {
        return scheduler.isAborted(scheduled);
    }

    /** Rolls the transaction back without waiting and without reporting an error. */
    public void abandon(ScheduledTransaction scheduled) {
        scheduler.abandon(scheduled, SqlFailure.conflict("the transaction was aborted and rolled back"));
    }

    /** Cancels the transaction's running or waiting statement, if any. May be called from any thread. */
    public void cancel(ScheduledTransaction scheduled) {
        scheduler.cancel(scheduled);
    }

    private void awaitEnd(ScheduledTransaction scheduled) throws SqlFailure {
        awaitOutcome(scheduled);
        requireLatestState(scheduled);
    }

    /**
     * Checks that a transaction that ended without writing a log entry did not read stale data. No quorum has confirmed
     * that this member was still the leader, so this waits for a read index, and throws a conflict if another leader
     * has changed the database.
     */
    private void requireLatestState(ScheduledTransaction scheduled) throws SqlFailure {
        ReadBarrier barrier = scheduled.barrier;
        if (barrier != null && scheduled.baseSequence != ScheduledTransaction.NO_SEQUENCE) {
            try {
                barrier.await();
            } catch (SqlFailure failure) {
                throw cancellationToConflict(failure);
            }
            if (scheduler.isOutdated(scheduled)) {
                throw SqlFailure.leaderChanged();
            }
        }
    }

    /**
     * Waits until the commit group (transactions that share one log entry) in which this transaction ran has committed
     * or failed. If this transaction changed nothing, an unknown outcome is reported as a conflict, because a retry is
     * safe.
     */
    private void awaitOutcome(ScheduledTransaction scheduled) throws SqlFailure {
        try {
            scheduler.awaitOutcome(scheduled);
        } catch (SqlFailure failure) {
            throw scheduled.hasChanges || failure.kind() != SqlFailure.Kind.OUTCOME_UNKNOWN
                    ? failure
                    : SqlFailure.conflict(
                            "replication was not confirmed, so the transaction may have read uncommitted data; it"
                                    + " changed nothing and is safe to retry");
        }
    }

    /** Commits (if {@code keep}) or rolls back the transaction locally, without waiting for replication. */
    void end(ScheduledTransaction scheduled, boolean keep) throws SqlFailure {
        scheduled.lastCall = true; // the transaction is over even if this call fails
        scheduled.ending = true;
        try {
            withWriteLock(scheduled, null, transaction -> {
                end(scheduled, transaction, keep);
                return keep;
            });
        } catch (SqlFailure failure) {
            throw cancellationToConflict(failure);
        }
    }

    /**
     * Converts a cancellation during commit or rollback into a conflict. The transaction has been rolled back, whereas
     * CANCELLED would tell the client that it is still open.
     */
    private static SqlFailure cancellationToConflict(SqlFailure failure) {
        return failure.kind() == SqlFailure.Kind.CANCELLED
                ? SqlFailure.conflict(
                        "the commit or rollback was cancelled, and the transaction was rolled back; retry the transaction")
                : failure;
    }

    /**
     * Runs a statement for each parameter set that has no element in {@code results} yet.
     *
     * @param results the results so far, to which this method appends; not empty if the batch was interrupted and the
     *     transaction has been replayed up to that point
     */
    private List<SqlResult> run(
            ScheduledTransaction scheduled,
            LeaderTransaction transaction,
            String sql,
            List<List<SqlValue>> parameterSets,
            List<SqlResult> results)
            throws SqlFailure, SQLException {
        StatementTraits traits = traits(transaction, sql);
        boolean writes = traits != null
                && (traits.role() == StatementTraits.Role.WRITE || traits.role() == StatementTraits.Role.VACUUM);
        if (writes && scheduled.readOnly) {
            throw SqlFailure.readOnly();
        }
        boolean mayGrow = writes && !isFreeing(sql);
        requireWriteAllowed(writes, mayGrow);
        if (traits != null && traits.role() == StatementTraits.Role.VACUUM && mayRebuildFile(scheduled)) {
            scheduler.openGroup().makeExclusive();
            transaction.vacuum(replica.temporaryFile());
            return List.of(new SqlResult(null, 0, transaction.sessionState().lastRowid()));
        }
        if (traits != null && (traits.changesConnection() || traits.editsSchema())) {
            dedicateConnection(scheduled);
        }
        SqlWriter writer = replica.writer();
        // check for free space during the statement too, since one statement can fill the disk
        writer.setGrowing(mayGrow ? writeRejection : null);
        try {
            for (List<SqlValue> parameters : parameterSets.subList(results.size(), parameterSets.size())) {
                if (scheduled.transcript.bytes() + bytes(sql, parameters) > OpenCommitGroup.BYTES_MAX) {
                    scheduler.openGroup().makeExclusive(); // it may become too large to replay
                }
                SqlResult result =
                        scheduled.transcript.executeAndRecord(transaction, sql, parameters, millis.getAsLong());
                results.add(result);
                if (traits != null && revealsRowid(traits, result, scheduled.transcript.returnsRowids())) {
                    scheduled.allowIdle(ScheduledTransaction.LONG_IDLE_NANOS);
                }
            }
            return results;
        } catch (SqlFailure e) {
            WriteRejection ended = writer.refusal(e);
            throw ended == null ? e : ended.failure();
        } finally {
            writer.setGrowing(null);
        }
    }

    private static long bytes(String sql, List<SqlValue> parameters) {
        long bytes = 3L * sql.length(); // at most 3 UTF-8 bytes per char
        for (SqlValue parameter : parameters) {
            bytes += parameter.bytes();
        }
        return bytes;
    }

    /** Returns whether a {@code VACUUM} can rebuild the file. Otherwise, as inside a transaction or on a nearly full disk, it only releases free pages. */
    private boolean mayRebuildFile(ScheduledTransaction scheduled) {
        return scheduled.lastCall
                && scheduled.transcript.bytes() == 0
                && scheduler.openGroup().format() == GroupFormat.CHANGED_PAGES
                && writeRejection.get() == null
                && replica.hasSpaceToRebuild();
    }

    /** Gives the write connection to the transaction's session, because the next statement leaves state in that connection. */
    private void dedicateConnection(ScheduledTransaction scheduled) throws SqlFailure, SQLException {
        OpenCommitGroup group = scheduler.openGroup();
        if (scheduled.connection.isOpen() || group.format() == GroupFormat.STATEMENTS) {
            return; // in that format, the statement is rejected when it runs
        }
        group.makeExclusive();
        replica.connections().dedicate(scheduled.connection);
        scheduled.transcript.forgoReplay();
    }

    /** Returns the path at which to stage the upload with the given unique number. A leftover file there is deleted at the next start. */
    public Path uploadFile(long number) {
        return replica.uploadFile(number);
    }

    /** Throws if {@link #importFile} would currently reject any file of {@code bytes} bytes. Does not wait for the write lock. */
    public void requireImportPossible(long bytes) throws SqlFailure {
        requireWriteAllowed(true, true);
        replica.requireImportPossible(bytes);
    }

    /** Returns a check for files that are to be passed to {@link #importFile}. */
    public ImportCheck newImportCheck() {
        return new ImportCheck(replica.extensions());
    }

    /**
     * Replaces the database with a copy of a database file, and waits until the change is committed.
     *
     * @param file a verified database with the same page size and text encoding. The caller may delete it after this method returns
     * @param overwrite whether to accept a database that is not empty
     */
    public void importFile(ScheduledTransaction scheduled, Path file, boolean overwrite) throws SqlFailure {
        scheduled.exclusive = true;
        scheduled.lastCall = true;
        withWriteLock(
                scheduled,
                "VACUUM",
                transaction -> { // names a statement that needs a large stack
                    requireWriteAllowed(true, true);
                    if (scheduler.openGroup().format() == GroupFormat.STATEMENTS) {
                        throw StatementRecorder.unsupported("importing pages");
                    }
                    transaction.replaceDatabase(replica.openImport(file, overwrite));
                    end(scheduled, transaction, true);
                    return true;
                });
        awaitEnd(scheduled);
    }

    /** Closes a session's own write connection, if it has one. The session must have no open transaction. */
    public void release(DedicatedConnection connection) {
        try {
            replica.connections().release(connection);
        } catch (SQLException e) {
            failures.accept(StorageException.of("closing a write connection", e));
        }
    }

    /**
     * Returns whether a statement's result shows the client a newly inserted rowid. Preempting such a transaction is
     * likely to cause a conflict, because its replay gets a different rowid if other transactions insert first.
     */
    private static boolean revealsRowid(StatementTraits traits, SqlResult result, boolean rowids) {
        boolean inserted = result.changes() > 0 && traits.rowid() != StatementTraits.Rowid.STAYS;
        return result.rows() == null ? inserted && rowids : inserted || traits.readsSessionState();
    }

    /** Throws if the write is currently rejected. Statements that free space are accepted even on a full disk. */
    private void requireWriteAllowed(boolean writes, boolean mayGrow) throws SqlFailure {
        WriteRejection now = writeRejection.get();
        if (now != null && writes && (now.rejectsAllWrites() || mayGrow)) {
            throw now.failure();
        }
    }

    private static @Nullable StatementTraits traits(LeaderTransaction transaction, String sql) {
        try {
            return transaction.traits(sql);
        } catch (SqlFailure e) {
            return null; // the error is reported when the statement runs
        }
    }

    private static boolean isFreeing(String sql) {
        return SqlTokens.first(sql, 1).stream().anyMatch(verb -> FREEING.contains(verb.toUpperCase(Locale.ROOT)));
    }

    private void end(ScheduledTransaction scheduled, LeaderTransaction transaction, boolean keep)
            throws SQLException, SqlFailure {
        if (keep && !transaction.isRolledBack()) {
            transaction.flush();
            scheduled.hasChanges = transaction.hasChanged();
            scheduler.openGroup().finish();
        } else {
            scheduler.openGroup().abandon();
        }
        scheduled.leaveGroup();
        scheduled.ended = true;
    }

    private record BatchOutcome(
            List<SqlResult> results, @Nullable SqlFailure failure) {}

    /** An operation that runs while the write lock is held. */
    private interface LockedOperation<T> {
        T run(LeaderTransaction transaction) throws SqlFailure, SQLException;
    }

    /**
     * Acquires the database's write lock for a transaction, and runs {@code operation}. If the transaction was rolled
     * back to let others run (preempted), its earlier statements are replayed first.
     *
     * @param sql the client's statement that {@code operation} prepares or runs; null if there is none
     */
    private <T> T withWriteLock(ScheduledTransaction scheduled, @Nullable String sql, LockedOperation<T> operation)
            throws SqlFailure {
        scheduled.callStarted();
        while (true) {
            scheduler.enter(scheduled);
            long begunNanos = System.nanoTime();
            T result = null;
            SqlFailure failure = null;
            try {
                result = fitsThisStack(scheduled, sql)
                        ? runHere(scheduled, operation)
                        : runOnLargeStack(scheduled, operation);
            } catch (SqlFailure e) {
                failure = e;
            } catch (SQLException e) {
                throw abort(scheduled, e);
            } catch (OpenCommitGroup.ReplayException e) {
                throw abort(scheduled, e.reason());
            } catch (RuntimeException | Error e) {
                // Catch Error too, such as OutOfMemoryError: the write connection's state is unknown, and nothing else
                // would release the write lock.
                throw broken(e);
            }
            SqlFailure reported = scheduler.leave(scheduled, begunNanos, failure);
            if (reported == null && result != null) {
                return result;
            }
            if (reported != null && reported.kind() != SqlFailure.Kind.ALONE) {
                scheduled.failed(reported);
                throw reported;
            }
        }
    }

    private boolean fitsThisStack(ScheduledTransaction scheduled, @Nullable String sql) throws SQLException {
        if (LargeStack.isCurrent()) {
            return true;
        }
        if (scheduled.connection.isOpen()) {
            return false;
        }
        StackGuard stack = replica.writer().stack();
        if (!stack.isCurrent() && replica.openGroup() == null) {
            stack.refresh();
        }
        LeaderTransaction open = scheduled.transaction;
        return stack.isCurrent()
                && (sql == null || stack.isShallow(sql))
                && (open == null ? scheduled.transcript.allMatch(stack::isShallow) : !open.hasWrittenVirtualTable());
    }

    private <T> T runHere(ScheduledTransaction scheduled, LockedOperation<T> operation)
            throws SqlFailure, SQLException {
        LeaderTransaction open = scheduled.transaction;
        if (open == null) {
            return operation.run(beginInGroup(scheduled));
        }
        replica.writer().limits().setAccount(scheduled.transcript.account());
        return operation.run(open);
    }

    private <T> T runOnLargeStack(ScheduledTransaction scheduled, LockedOperation<T> operation)
            throws SqlFailure, SQLException {
        try {
            return LargeStack.call(() -> runHere(scheduled, operation));
        } catch (SqlFailure | SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            // cannot happen; LargeStack.Task can declare only one exception type
            throw new IllegalStateException("unexpected checked exception", e);
        }
    }

    /**
     * Handles an SQLite error outside a client's statement, and returns the failure for the client. Rolls back all
     * transactions of the open commit group (a batch of SQL transactions); after an I/O error or corruption, reports
     * the replica as failed instead.
     */
    private SqlFailure abort(ScheduledTransaction scheduled, SQLException cause) {
        SqliteError error = SqliteError.of(cause);
        if (error.isStorageFailure()
                && !(error.isCorrupt() && scheduled.connection.isOpen())) { // the session may have edited the schema
            return broken(StorageException.of("using the write connection", cause));
        }
        SqlFailure failure = SqlFailure.conflict(
                "the transaction was rolled back with its commit group, the batch of transactions that share its log"
                        + " entry (" + error.message() + "); retry it");
        scheduler.abort(scheduled, failure);
        return failure;
    }

    private SqlFailure broken(Throwable cause) {
        SqlFailure reported = scheduler.broken();
        failures.accept(cause);
        return reported;
    }

    /**
     * Begins the transaction in the open commit group (a batch of SQL transactions), starting a group if necessary, and
     * replays its earlier statements.
     */
    private LeaderTransaction beginInGroup(ScheduledTransaction scheduled) throws SqlFailure, SQLException {
        OpenCommitGroup group = replica.openGroup();
        if (group != null
                && (group.isForeignKeysOff() != scheduled.foreignKeysOff
                        || group.size() == 0 && (scheduled.exclusive || group.isExclusive()))) {
            replica.undo(); // safe: this commit group has no finished transaction to lose
            group = null;
        }
        if (group == null) {
            group = replica.begin(millis.getAsLong(), scheduled.foreignKeysOff, scheduled.connection);
        }
        if (scheduled.connection.isLost()) {
            throw SqlFailure.connectionStateLost();
        }
        replica.writer().limits().setAccount(scheduled.transcript.account());
        if (scheduled.exclusive) {
            group.makeExclusive();
        }
        TransactionTranscript transcript = scheduled.transcript;
        LeaderTransaction transaction = group.begin(transcript);
        if (group.size() > 0 || replica.position().sequence() != scheduled.readSequence) {
            // Other transactions have written since this one read, so replay its statements to check that the results
            // are unchanged.
            try {
                transaction.validate();
            } catch (SqlFailure e) {
                group.abandon(); // a partial replay must not stay in the group
                throw e;
            }
        }
        if (scheduled.connection.isOpen()) {
            transcript.forgoReplay(); // a rollback does not restore settings
        }
        scheduled.transaction = transaction;
        scheduled.readSequence = ScheduledTransaction.NO_SEQUENCE;
        return transaction;
    }
}
