package io.quorlite.sql;

import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.jdbc.session.SqlTokens;
import io.quorlite.sqlite.StorageException;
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
final class LeaderTransactions {
    private static final Set<String> FREEING = Set.of("DELETE", "DROP", "VACUUM", "PRAGMA");

    private final SqlReplica replica;
    private final WriteScheduler scheduler;
    private final LongSupplier millis;
    private final Supplier<@Nullable WriteRejection> refusal;
    private final Consumer<Throwable> failures;

    /**
     * Creates the transaction runner of one database.
     *
     * @param millis supplies the wall-clock time in milliseconds
     * @param refusal supplies the reason why writes are currently rejected, or null if they are accepted
     * @param failures called with an error that leaves this replica unable to write
     */
    LeaderTransactions(
            SqlReplica replica,
            WriteScheduler scheduler,
            LongSupplier millis,
            Supplier<@Nullable WriteRejection> refusal,
            Consumer<Throwable> failures) {
        this.replica = replica;
        this.scheduler = scheduler;
        this.millis = millis;
        this.refusal = refusal;
        this.failures = failures;
    }

    /**
     * Creates a transaction that does not hold the write lock yet.
     *
     * @param withoutKeys whether foreign keys are not enforced in it
     */
    ScheduledTransaction newTransaction(TransactionTranscript transcript, boolean withoutKeys) {
        ScheduledTransaction turn = new ScheduledTransaction(transcript, scheduler.newCondition());
        turn.foreignKeysOff = withoutKeys;
        turn.exclusive = withoutKeys;
        return turn;
    }

    /** Acquires the write lock now. Otherwise the first statement acquires it. */
    void begin(ScheduledTransaction turn) throws SqlFailure {
        withWriteLock(turn, null, transaction -> true);
    }

    /**
     * Acquires the write lock and runs a statement once for each parameter set.
     *
     * @throws SqlFailure if an execution fails; the earlier executions keep their effects. A conflict ends the
     *     transaction.
     */
    List<SqlResult> execute(ScheduledTransaction turn, String sql, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        try {
            return withWriteLock(turn, sql, transaction -> run(turn, transaction, sql, parameterSets, results));
        } catch (SqlFailure failure) {
            if (turn.ended) {
                // wait before reporting: a constraint error may be caused by earlier transactions that are not
                // committed yet
                awaitEnd(turn);
            }
            throw failure;
        }
    }

    /** Describes a statement's parameters and columns, using the schema as the transaction sees it. */
    Description describe(ScheduledTransaction turn, String sql) throws SqlFailure {
        return withWriteLock(turn, sql, transaction -> transaction.describe(sql));
    }

    /** Runs a statement once for each parameter set, and commits the transaction if all executions succeed. */
    List<SqlResult> executeAndCommit(ScheduledTransaction turn, String sql, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        turn.endsWithFailure = true;
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        Ran ran = withWriteLock(turn, sql, transaction -> {
            Ran done;
            try {
                done = new Ran(run(turn, transaction, sql, parameterSets, results), null);
            } catch (SqlFailure e) {
                if (e.kind() != SqlFailure.Kind.STATEMENT) {
                    throw e;
                }
                done = new Ran(List.of(), e);
            }
            // As in SQLite, a single statement that fails halfway (OR FAIL) keeps its rows. A batch is atomic.
            end(turn, transaction, done.failure == null || parameterSets.size() == 1);
            return done;
        });
        awaitEnd(turn);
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
    void commit(ScheduledTransaction turn) throws SqlFailure {
        end(turn, true);
        awaitEnd(turn);
    }

    /**
     * Rolls back a client's transaction.
     *
     * @throws SqlFailure a conflict, if the transaction read uncommitted changes of earlier transactions, and those
     *     then failed to commit
     */
    void rollback(ScheduledTransaction turn) throws SqlFailure {
        if (scheduler.isAborted(turn)) {
            return;
        }
        if (!scheduler.endPreempted(turn)) {
            end(turn, false);
        }
        awaitOutcome(turn);
    }

    /**
     * Returns whether the transaction ended without a commit or rollback by its client, for example because of a
     * constraint.
     */
    boolean isOver(ScheduledTransaction turn) {
        return scheduler.isAborted(turn);
    }

    /** Rolls the transaction back without waiting and without reporting an error. */
    void abandon(ScheduledTransaction turn) {
        scheduler.abandon(turn, SqlFailure.conflict("the transaction was aborted and rolled back"));
    }

    /** Cancels the transaction's running or waiting statement, if any. May be called from any thread. */
    void cancel(ScheduledTransaction turn) {
        scheduler.cancel(turn);
    }

    private void awaitEnd(ScheduledTransaction turn) throws SqlFailure {
        awaitOutcome(turn);
        requireLatestState(turn);
    }

    /**
     * Checks that a transaction that ended without writing a log entry did not read stale data. No quorum has confirmed
     * that this member was still the leader, so this waits for a read index, and throws a conflict if another leader
     * has changed the database.
     */
    private void requireLatestState(ScheduledTransaction turn) throws SqlFailure {
        ReadBarrier barrier = turn.barrier;
        if (barrier != null && turn.baseSequence != ScheduledTransaction.NO_SEQUENCE) {
            try {
                barrier.await();
            } catch (SqlFailure failure) {
                throw cancellationToConflict(failure);
            }
            if (scheduler.isOutdated(turn)) {
                throw SqlFailure.leaderChanged();
            }
        }
    }

    /**
     * Waits until the commit group (transactions that share one log entry) in which this transaction ran has committed
     * or failed. If this transaction changed nothing, an unknown outcome is reported as a conflict, because a retry is
     * safe.
     */
    private void awaitOutcome(ScheduledTransaction turn) throws SqlFailure {
        try {
            scheduler.awaitOutcome(turn);
        } catch (SqlFailure failure) {
            throw turn.hasChanges || failure.kind() != SqlFailure.Kind.OUTCOME_UNKNOWN
                    ? failure
                    : SqlFailure.conflict(
                            "replication was not confirmed, so the transaction may have read uncommitted data; it"
                                    + " changed nothing and is safe to retry");
        }
    }

    /** Commits (if {@code keep}) or rolls back the transaction locally, without waiting for replication. */
    void end(ScheduledTransaction turn, boolean keep) throws SqlFailure {
        turn.endsWithFailure = true; // the transaction is over even if this call fails
        turn.ending = true;
        try {
            withWriteLock(turn, null, transaction -> {
                end(turn, transaction, keep);
                return keep;
            });
        } catch (SqlFailure failure) {
            throw cancellationToConflict(failure);
        }
    }

    /**
     * Converts a cancellation during commit or rollback into a conflict, because CANCELLED implies that the transaction
     * is still open.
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
            ScheduledTransaction turn,
            LeaderTransaction transaction,
            String sql,
            List<List<SqlValue>> parameterSets,
            List<SqlResult> results)
            throws SqlFailure {
        StatementTraits traits = traits(transaction, sql);
        boolean writes = traits != null && traits.role() == StatementTraits.Role.WRITE;
        boolean mayGrow = writes && !isFreeing(sql);
        requireWriteAllowed(writes, mayGrow);
        SqlWriter writer = replica.writer();
        // check for free space during the statement too, since one statement can fill the disk
        writer.setGrowing(mayGrow ? refusal : null);
        try {
            for (List<SqlValue> parameters : parameterSets.subList(results.size(), parameterSets.size())) {
                SqlResult result = turn.transcript.ask(transaction, sql, parameters, millis.getAsLong());
                results.add(result);
                if (traits != null && revealsRowid(traits, result, turn.transcript.returnsRowids())) {
                    turn.allowIdle(ScheduledTransaction.LONG_IDLE_NANOS);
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

    /**
     * Returns whether a statement's result shows the client a newly inserted rowid. Preempting such a transaction is
     * likely to cause a conflict, because its replay gets a different rowid if other transactions insert first.
     */
    private static boolean revealsRowid(StatementTraits traits, SqlResult result, boolean rowids) {
        boolean inserted = result.changes() > 0 && traits.rowid() != StatementTraits.Rowid.STAYS;
        return result.rows() == null ? inserted && rowids : inserted || traits.asksSession();
    }

    /** Throws if the write is currently rejected. Statements that free space are accepted even on a full disk. */
    private void requireWriteAllowed(boolean writes, boolean mayGrow) throws SqlFailure {
        WriteRejection now = refusal.get();
        if (now != null && writes && (now.whole() || mayGrow)) {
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

    private void end(ScheduledTransaction turn, LeaderTransaction transaction, boolean keep)
            throws SQLException, SqlFailure {
        if (keep && !transaction.isRolledBack()) {
            transaction.flush();
            turn.hasChanges = transaction.hasChanged();
            scheduler.openGroup().finish();
        } else {
            scheduler.openGroup().abandon();
        }
        turn.leaveGroup();
        turn.ended = true;
    }

    private record Ran(List<SqlResult> results, @Nullable SqlFailure failure) {}

    /** An operation that runs while the write lock is held. */
    private interface LockedOperation<T> {
        T run(LeaderTransaction transaction) throws SqlFailure, SQLException;
    }

    /**
     * Acquires the database's write lock for a transaction, and runs {@code use}. If the transaction was rolled back to
     * let others run (preempted), its earlier statements are replayed first.
     *
     * @param sql the client's statement that {@code use} prepares or runs; null if there is none
     */
    private <T> T withWriteLock(ScheduledTransaction turn, @Nullable String sql, LockedOperation<T> use)
            throws SqlFailure {
        turn.called();
        while (true) {
            scheduler.enter(turn);
            long begunNanos = System.nanoTime();
            T result = null;
            SqlFailure failure = null;
            try {
                result = fitsThisStack(turn, sql) ? runHere(turn, use) : runOnLargeStack(turn, use);
            } catch (SqlFailure e) {
                failure = e;
            } catch (SQLException e) {
                throw abort(turn, e);
            } catch (OpenCommitGroup.ReplayException e) {
                throw abort(turn, e.reason());
            } catch (RuntimeException | Error e) {
                // Catch Error too, such as OutOfMemoryError: the write connection's state is unknown, and nothing else
                // would release the write lock.
                throw broken(e);
            }
            SqlFailure told = scheduler.leave(turn, begunNanos, failure);
            if (told == null && result != null) {
                return result;
            }
            if (told != null && told.kind() != SqlFailure.Kind.ALONE) {
                turn.failed(told);
                throw told;
            }
        }
    }

    private boolean fitsThisStack(ScheduledTransaction turn, @Nullable String sql) throws SQLException {
        if (LargeStack.isCurrent()) {
            return true;
        }
        StackGuard stack = replica.writer().stack();
        if (!stack.isCurrent() && replica.openGroup() == null) {
            stack.refresh();
        }
        LeaderTransaction open = turn.transaction;
        return stack.isCurrent()
                && (sql == null || stack.isShallow(sql))
                && (open == null ? turn.transcript.allMatch(stack::isShallow) : !open.hasWrittenVirtualTable());
    }

    private <T> T runHere(ScheduledTransaction turn, LockedOperation<T> use) throws SqlFailure, SQLException {
        replica.writer().limits().setAccount(turn.transcript.account());
        return use.run(turn.transaction == null ? beginInGroup(turn) : turn.transaction);
    }

    private <T> T runOnLargeStack(ScheduledTransaction turn, LockedOperation<T> use) throws SqlFailure, SQLException {
        try {
            return LargeStack.call(() -> runHere(turn, use));
        } catch (SqlFailure | SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            // cannot happen; LargeStack.Task can declare only one exception type
            throw new IllegalStateException("unexpected checked exception", e);
        }
    }

    /**
     * Handles an SQLite error outside a client's statement, and returns the failure for the client. Rolls back all
     * transactions of the open commit group; after an I/O error or corruption, reports the replica as failed instead.
     */
    private SqlFailure abort(ScheduledTransaction turn, SQLException cause) {
        SqliteError error = SqliteError.of(cause);
        if (error.isStorageFailure()) {
            return broken(StorageException.of("using the write connection", cause));
        }
        SqlFailure failure = SqlFailure.conflict(
                "the transaction was rolled back with its commit group (" + error.message() + "); retry it");
        scheduler.abort(turn, failure);
        return failure;
    }

    private SqlFailure broken(Throwable cause) {
        SqlFailure told = scheduler.broken();
        failures.accept(cause);
        return told;
    }

    /**
     * Begins the transaction in the open commit group, starting a group if necessary, and replays its earlier
     * statements.
     */
    private LeaderTransaction beginInGroup(ScheduledTransaction turn) throws SqlFailure, SQLException {
        OpenCommitGroup round = replica.openGroup();
        if (round != null && round.isForeignKeysOff() != turn.foreignKeysOff) {
            replica.undo(); // safe: this commit group has no finished transaction to lose
            round = null;
        }
        if (round == null) {
            round = replica.begin(millis.getAsLong(), turn.foreignKeysOff);
        }
        if (turn.exclusive) {
            round.makeExclusive();
        }
        TransactionTranscript transcript = turn.transcript;
        LeaderTransaction transaction = round.begin(transcript.seed(), transcript.memory());
        if (round.size() > 0 || replica.position().sequence() != turn.readSequence) {
            // Other transactions have written since this one read, so replay its statements to check that the results
            // are unchanged.
            try {
                transcript.replay(transaction);
            } catch (SqlFailure e) {
                round.abandon(); // a partial replay must not stay in the group
                throw e;
            }
        }
        turn.transaction = transaction;
        turn.readSequence = ScheduledTransaction.NO_SEQUENCE;
        return transaction;
    }
}
