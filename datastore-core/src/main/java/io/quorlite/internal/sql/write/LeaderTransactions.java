package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.CommitReceipt;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.common.SpaceLedger.Use;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.sql.statement.FileLimit;
import io.quorlite.internal.sql.statement.ImportCheck;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.write.ScheduledTransaction.Call;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients' transactions on the leader, from their first write on. Thread-safe, but each
 * {@link ScheduledTransaction} must be used by one thread at a time.
 */
public final class LeaderTransactions {
    private static final Set<String> FREEING = Set.of("DELETE", "DROP", "VACUUM", "PRAGMA");
    private static final SqlResult NO_ROWS = new SqlResult(null, 0, 0);

    /**
     * The fraction of the available disk space that a statement reserves at first. It is small, so that many databases
     * can write at once. A statement that needs more is rolled back, and runs again with {@link #RETRY_SHARE}.
     */
    private static final double FIRST_SHARE = 1.0 / 32;

    private static final double RETRY_SHARE = 7.0 / 8;

    /** The fraction for a statement that has only one attempt, because its transaction cannot be replayed. */
    private static final double ONLY_SHARE = 1.0 / 2;

    /** The bytes that each execution of a statement is assumed to add beyond its parameters. */
    private static final long ROW_OVERHEAD_BYTES = 64;

    /**
     * The available disk space below which a deletion gets a commit group of its own. A group with other writes could
     * be rejected as a whole.
     */
    private static final long OWN_GROUP_BELOW_BYTES = 64 << 20;

    private final WritableReplica replica;
    private final WriteScheduler scheduler;
    private final WriteCalls calls;
    private final ResponseGate gate;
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
        this.calls = new WriteCalls(replica, scheduler, millis);
        this.gate = new ResponseGate(scheduler);
        this.millis = millis;
        this.writeRejection = writeRejection;
        this.failures = failures;
    }

    /** Creates a transaction that does not hold the write lock yet. */
    public ScheduledTransaction newTransaction(
            TransactionTranscript transcript, ScheduledTransaction.Settings settings) {
        return scheduler.newTransaction(transcript, settings);
    }

    /**
     * Acquires the write lock for the transaction. Without this call, the transaction's first statement acquires the
     * lock.
     */
    public void begin(ScheduledTransaction scheduled) throws SqlFailure {
        calls.run(scheduled, Call.STATEMENT, null, transaction -> true);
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
        if (gated(scheduled, sql, transaction -> run(scheduled, transaction, sql, parameterSets, results))) {
            gate.requireLatestState(scheduled);
        }
        return results;
    }

    /** Describes a statement's parameters and columns, using the schema as the transaction sees it. */
    public Description describe(ScheduledTransaction scheduled, String sql) throws SqlFailure {
        return gated(scheduled, sql, transaction -> {
            try {
                return transaction.describe(sql);
            } catch (SqlFailure failure) {
                throw scheduler.openGroup().size() > 0 ? ResponseGate.withheld(failure) : failure;
            }
        });
    }

    /**
     * Runs a call inside a transaction. Before reporting a statement's error, checks that the statement did not run on
     * a deposed leader's stale data.
     */
    private <T> T gated(ScheduledTransaction scheduled, String sql, WriteCalls.LockedOperation<T> operation)
            throws SqlFailure {
        try {
            return calls.run(scheduled, Call.STATEMENT, sql, operation);
        } catch (SqlFailure failure) {
            if (failure.kind() == SqlFailure.Kind.STATEMENT) {
                gate.requireLatestState(scheduled);
            }
            throw failure;
        }
    }

    /** Runs a statement once for each parameter set, and commits the transaction if all executions succeed. */
    public List<SqlResult> executeAndCommit(
            ScheduledTransaction scheduled, String sql, List<List<SqlValue>> parameterSets) throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        Optional<SqlFailure> error = calls.run(scheduled, Call.LAST_STATEMENT, sql, transaction -> {
            SqlFailure failure = null;
            try {
                run(scheduled, transaction, sql, parameterSets, results);
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.STATEMENT) {
                    throw e;
                }
                failure = e;
            }
            // As in SQLite, a single statement that fails halfway (OR FAIL) keeps its rows. A batch is atomic.
            end(
                    scheduled,
                    transaction,
                    failure == null || parameterSets.size() == 1,
                    failure == null && results.size() == 1 ? results.get(0) : null);
            return Optional.ofNullable(failure);
        });
        gate.awaitEnd(scheduled);
        if (error.isPresent()) {
            throw error.get();
        }
        return results;
    }

    /**
     * Commits a client's transaction, and waits until the Raft log entry that contains it is committed.
     *
     * @throws SqlFailure on a conflict (the transaction was rolled back), an unknown outcome, or a violated deferred
     *     constraint
     */
    public void commit(ScheduledTransaction scheduled) throws SqlFailure {
        end(scheduled, true);
        gate.awaitEnd(scheduled);
    }

    /**
     * Rolls back a client's transaction.
     *
     * @throws SqlFailure a conflict, if the transaction's results so far were based on uncommitted or stale data
     */
    public void rollback(ScheduledTransaction scheduled) throws SqlFailure {
        if (isOver(scheduled)) {
            return;
        }
        scheduler.endOutsideGroup(scheduled);
        if (scheduler.locked(scheduled::isOpen)) {
            end(scheduled, false);
        }
        gate.awaitEnd(scheduled);
    }

    /**
     * Returns whether the transaction ended without a commit or rollback by its client, for example because of a
     * constraint.
     */
    public boolean isOver(ScheduledTransaction scheduled) {
        return scheduler.locked(scheduled::isAborted);
    }

    /** Rolls the transaction back without waiting and without reporting an error, unless it is over already. */
    public void abandon(ScheduledTransaction scheduled) {
        scheduler.abandon(scheduled, SqlFailure.conflict("the transaction was aborted and rolled back"));
    }

    /** Cancels the transaction's running or waiting statement, if any. May be called from any thread. */
    public void cancel(ScheduledTransaction scheduled) {
        scheduler.cancel(scheduled);
    }

    /** Commits (if {@code keep}) or rolls back the transaction locally, without waiting for replication. */
    void end(ScheduledTransaction scheduled, boolean keep) throws SqlFailure {
        try {
            calls.run(scheduled, keep ? Call.COMMIT : Call.ROLLBACK, null, transaction -> {
                end(scheduled, transaction, keep, NO_ROWS);
                return keep;
            });
        } catch (SqlFailure failure) {
            throw ResponseGate.cancellationToConflict(failure);
        }
    }

    /**
     * Runs a statement for each parameter set that has no element in {@code results} yet.
     *
     * @param results the results so far, to which this method appends; not empty if the batch was interrupted and the
     *     transaction has been replayed up to that point
     * @return whether a result {@linkplain ResponseGate#revealsData reveals data}
     */
    private boolean run(
            ScheduledTransaction scheduled,
            LeaderTransaction transaction,
            String sql,
            List<List<SqlValue>> parameterSets,
            List<SqlResult> results)
            throws SqlFailure, SQLException {
        StatementTraits traits = traits(transaction, sql);
        boolean writes = traits != null
                && (traits.role() == StatementTraits.Role.WRITE || traits.role() == StatementTraits.Role.VACUUM);
        if (writes && scheduled.settings.readOnly()) {
            throw SqlFailure.readOnly();
        }
        boolean mayGrow = writes && !isFreeing(sql);
        requireWriteAllowed(writes, mayGrow);
        scheduled.mayGrow |= mayGrow;
        SpaceLedger ledger = replica.groupSpace().ledger();
        if (writes && !scheduled.mayGrow && ledger.available(Use.GROWTH) < OWN_GROUP_BELOW_BYTES) {
            scheduler.openGroup().makeExclusive();
        }
        if (traits != null && traits.role() == StatementTraits.Role.VACUUM && mayRebuildFile(scheduled)) {
            scheduled.mayGrow = true;
            transaction.vacuum(replica.temporaryFile());
            results.add(new SqlResult(null, 0, transaction.sessionState().lastRowid()));
            return false;
        }
        if (traits != null && (traits.changesConnection() || traits.editsSchema())) {
            dedicateConnection(scheduled);
        }
        // Do not reveal the uncommitted changes of earlier transactions in the group. A transaction's last call needs
        // no such guard, because its response waits for the outcome of the whole commit group.
        StatementExecutor executor = scheduler.openGroup().size() > 0 && !scheduled.isInLastCall()
                ? ResponseGate.afterUncommitted(transaction)
                : transaction;
        long bytes = 0;
        for (List<SqlValue> parameters : parameterSets.subList(results.size(), parameterSets.size())) {
            bytes += bytes(sql, parameters) + ROW_OVERHEAD_BYTES;
        }
        FileLimit limit = replica.writer().fileLimit();
        double share = scheduled.transcript.staysReplayable(bytes) ? FIRST_SHARE : ONLY_SHARE;
        while (true) {
            try {
                if (mayGrow) {
                    limit.setForClient(Use.GROWTH, share, bytes, writeRejection);
                } else if (writes) {
                    limit.setForClient(ledger.cleanupUse(), share, bytes, () -> null);
                }
                for (List<SqlValue> parameters : parameterSets.subList(results.size(), parameterSets.size())) {
                    if (scheduled.transcript.bytes() + bytes(sql, parameters) > OpenCommitGroup.BYTES_MAX) {
                        scheduler.openGroup().makeExclusive(); // the transaction may become too large to replay
                    }
                    results.add(scheduled.transcript.executeAndRecord(executor, sql, parameters, millis.getAsLong()));
                }
                return traits != null && results.stream().anyMatch(result -> ResponseGate.revealsData(traits, result));
            } catch (SqlFailure e) {
                if (share != FIRST_SHARE || !limit.exceededReservation(e) || transaction.isRolledBack()) {
                    WriteRejection ended = limit.rejection(e);
                    throw ended == null ? e : ended.failure();
                }
                share = RETRY_SHARE;
            } finally {
                limit.endClient();
            }
        }
    }

    private static long bytes(String sql, List<SqlValue> parameters) {
        long bytes = 3L * sql.length(); // at most 3 UTF-8 bytes per char
        for (SqlValue parameter : parameters) {
            bytes += parameter.bytes();
        }
        return bytes;
    }

    /**
     * Returns whether a {@code VACUUM} can rebuild the file. Otherwise, as inside a transaction or on a nearly full
     * disk, it only releases free pages. If it can, reserves the commit group and the disk space.
     */
    private boolean mayRebuildFile(ScheduledTransaction scheduled) throws SqlFailure {
        if (!scheduled.isInLastCall()
                || scheduled.transcript.bytes() > 0
                || !scheduler.openGroup().hasPageFormat()
                || writeRejection.get() != null) {
            return false;
        }
        scheduler.openGroup().makeExclusive();
        return replica.groupSpace().tryReserve(replica.rebuildBytes());
    }

    /**
     * Returns whether {@code sql} is a {@code VACUUM} for whose rebuild the disk has no space. The caller should then
     * call {@link #releaseFreePages} first.
     */
    public boolean mustVacuumInSteps(String sql) {
        return SqlTokens.first(sql, 1).stream().anyMatch("VACUUM"::equalsIgnoreCase)
                && replica.groupSpace().ledger().available(Use.GROWTH) < replica.rebuildBytes();
    }

    /**
     * Returns some free pages to the file system, in a transaction of their own, and waits until it is committed. A
     * single transaction for all free pages would need their size again in the WAL.
     *
     * @param seed a random number that identifies the commit group
     * @param keptPagesMax the number of free pages up to which nothing is released
     * @param started receives the transaction before it runs, so that another thread can {@link #cancel} it
     * @return whether the number of free pages has decreased
     */
    public boolean releaseFreePages(long seed, long keptPagesMax, Consumer<ScheduledTransaction> started)
            throws SqlFailure {
        long before = replica.freePages();
        if (before <= keptPagesMax) {
            return false;
        }
        String sql =
                StatementTraits.INCREMENTAL_VACUUM + "(" + replica.groupSpace().releasablePages(before) + ")";
        ScheduledTransaction step = newInternalTransaction(seed);
        started.accept(step);
        var unusedResults = executeAndCommit(step, sql, List.of(List.of()));
        return replica.freePages() < before;
    }

    /** Returns the timeout of a statement that writes. */
    public long statementNanosMax() {
        return replica.statementNanosMax();
    }

    private ScheduledTransaction newInternalTransaction(long seed) {
        return newTransaction(
                new TransactionTranscript(seed, new SessionState(0, 0)),
                new ScheduledTransaction.Settings(
                        new DedicatedConnection(), () -> {}, ScheduledTransaction.NO_SEQUENCE, false, false, false));
    }

    /**
     * Reserves the write connection for the transaction's session alone, because the next statement creates connection
     * state, such as a TEMP table or a changed setting.
     */
    private void dedicateConnection(ScheduledTransaction scheduled) throws SqlFailure, SQLException {
        OpenCommitGroup group = scheduler.openGroup();
        if (scheduled.settings.connection().isOpen()) {
            return;
        }
        group.makeExclusive();
        replica.connections().dedicate(scheduled.settings.connection());
        scheduled.transcript.forgoReplay();
    }

    /**
     * Returns the path at which to stage the upload with the given unique number. A leftover file there is deleted at
     * the next start.
     */
    public Path uploadFile(long number) {
        return replica.uploadFile(number);
    }

    /**
     * Throws if {@link #importFile} would currently reject any file of {@code bytes} bytes. Does not wait for the write
     * lock.
     */
    public void requireImportPossible(long bytes) throws SqlFailure {
        requireWriteAllowed(true, true);
        replica.requireImportPossible(bytes);
    }

    /** Reserves the disk space for the next {@code bytes} bytes of an upload. Does not wait for the write lock. */
    public SpaceLedger.Reservation reserveUpload(long bytes) throws SqlFailure {
        SpaceLedger ledger = replica.groupSpace().ledger();
        SpaceLedger.Reservation reservation = ledger.newReservation();
        if (!reservation.resize(Use.GROWTH, bytes)) {
            throw ledger.rejection(Use.GROWTH).failure();
        }
        return reservation;
    }

    /** Returns a check for files that are to be passed to {@link #importFile}. */
    public ImportCheck newImportCheck() {
        return new ImportCheck(replica.extensions(), replica.groupSpace().ledger());
    }

    /**
     * Replaces the database with a copy of a database file, and waits until the change is committed.
     *
     * @param file a verified database with the same page size and text encoding. The caller may delete it after this
     *     method returns
     * @param overwrite whether to accept a database that is not empty
     */
    public void importFile(ScheduledTransaction scheduled, Path file, boolean overwrite) throws SqlFailure {
        calls.run(
                scheduled,
                Call.LAST_STATEMENT,
                "VACUUM", // not executed; this SQL only makes the call run on a large stack
                transaction -> {
                    scheduler.openGroup().makeExclusive();
                    requireWriteAllowed(true, true);
                    scheduled.mayGrow = true;
                    transaction.replaceDatabase(replica.openImport(file, overwrite));
                    end(scheduled, transaction, true, NO_ROWS);
                    return true;
                });
        gate.awaitEnd(scheduled);
    }

    /**
     * Replicates a transaction without statements, which converts a database of an earlier format, and waits until it
     * is committed.
     *
     * @param seed a random number that identifies the commit group
     */
    public void commitEmpty(long seed) throws SqlFailure {
        ScheduledTransaction scheduled = newInternalTransaction(seed);
        LargeStack.run(() -> calls.run(scheduled, Call.LAST_STATEMENT, null, transaction -> {
            scheduler.openGroup().makeExclusive();
            requireWriteAllowed(true, false);
            transaction.markChanged();
            end(scheduled, transaction, true, NO_ROWS);
            return true;
        }));
        gate.awaitEnd(scheduled);
    }

    /** Closes a session's own write connection, if it has one. The session must have no open transaction. */
    public void release(DedicatedConnection connection) {
        try {
            replica.connections().release(connection);
        } catch (SQLException e) {
            failures.accept(StorageException.of("closing a write connection", e));
        }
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

    /**
     * Ends a transaction. {@code result} belongs to the statement that ends it, and is null if that has no single
     * result.
     */
    private void end(
            ScheduledTransaction scheduled, LeaderTransaction transaction, boolean keep, @Nullable SqlResult result)
            throws SQLException, SqlFailure {
        boolean commits = keep && !transaction.isRolledBack();
        if (commits) {
            transaction.flush();
            scheduler.openGroup().finish();
            if (scheduled.mayGrow && transaction.hasChanged()) {
                replica.groupSpace().markGrowing();
            }
            scheduled.commitsIn(scheduler.openGroup());
            long callId = scheduled.permit().callId();
            if (callId != 0 && transaction.hasChanged()) {
                // A recovered response would hide that the session has lost its TEMP objects or settings.
                boolean hasState = scheduled.settings.connection().isOpen();
                CommitReceipt receipt = result == null || result.rows() != null || hasState
                        ? new CommitReceipt(callId, false, 0, 0)
                        : new CommitReceipt(callId, true, result.changes(), result.lastRowid());
                scheduler.openGroup().addReceipt(receipt);
            }
        } else {
            scheduler.openGroup().abandon();
        }
        scheduled.finish(commits && transaction.hasChanged());
    }
}
