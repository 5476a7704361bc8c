package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of an SQL database's write lock. On the leader, clients' transactions get the lock in arrival order. On
 * every member, applying a log entry takes priority.
 *
 * <p>Transactions that finish while others are queued form a <i>commit group</i>, which is replicated as a unit.
 * The group is proposed when the queue is empty, when the group is large, or when many transactions have joined it
 * without changing anything. {@link CommitDelay} may keep the group open briefly for busy clients. No client writes until the group's outcome is known. A transaction that may have seen the
 * group's changes is not acknowledged before then either.
 *
 * <p>A transaction is <i>preempted</i> if it holds the write lock while its client is idle and other transactions are
 * queued. It is rolled back, and its statements are replayed on the client's next call. A transaction is also preempted
 * if it delays finished transactions in the same commit group; it then runs first in the next group. The waiting
 * threads do the preempting, so there is no timer thread.
 *
 * <p>Thread-safe. Clients' own threads run their statements; see {@link LeaderTransactions}. The internal lock guards
 * only the scheduling state, and is not held while statements run.
 */
public final class WriteScheduler {
    /**
     * The longest time for which a finished transaction waits for other transactions to finish and share its log entry
     * (group commit).
     */
    static final long GROUP_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LOCK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final WritableReplica replica;
    private final long outcomeNanosMax;
    private final Consumer<Throwable> failures;

    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<ScheduledTransaction> waiting = new ArrayDeque<>();
    private final CommitWaiters finished = new CommitWaiters();
    private final CommitDelay delay;
    // holds the write lock; while a commit group is replicating, the transaction that gets the lock next
    private @Nullable ScheduledTransaction holder;
    private final WriterUse use;
    private final GroupProposals proposals;
    private long lastForeignSequence; // sequence number of the last group from another leader
    private @Nullable SqlFailure closed = SqlFailure.leaderChanged();
    // if not null, the permanent failure with which writes are rejected; open() does not clear it
    private @Nullable SqlFailure broken;
    private volatile long groupWaitNanos = GROUP_WAIT_NANOS;

    /**
     * Creates a scheduler that rejects writes until {@link #open}.
     *
     * @param outcomeNanosMax how long a client waits for replication before the outcome is reported as unknown
     * @param failures called with an error that leaves this replica unable to write
     */
    public WriteScheduler(
            WritableReplica replica, CommitGroupLog log, long outcomeNanosMax, Consumer<Throwable> failures) {
        this(replica, log, outcomeNanosMax, failures, new CommitDelay(System::nanoTime));
    }

    WriteScheduler(
            WritableReplica replica,
            CommitGroupLog log,
            long outcomeNanosMax,
            Consumer<Throwable> failures,
            CommitDelay delay) {
        this.replica = replica;
        this.delay = delay;
        this.outcomeNanosMax = outcomeNanosMax;
        this.failures = failures;
        this.use = new WriterUse(replica, lock, this::failed);
        this.proposals = new GroupProposals(replica, log, lock, use, finished, this::failed, this::scheduleNext);
    }

    /**
     * Replaces {@link #GROUP_WAIT_NANOS}, so that a test can decide when a commit group
     * closes.
     */
    void setGroupWait(long nanos) {
        groupWaitNanos = nanos;
    }

    private void failed(Throwable cause) {
        broken();
        failures.accept(cause);
    }

    /** Returns whether the transaction was aborted, as opposed to ended by its client. */
    boolean isAborted(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            return scheduled.abortReason != null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether a transaction that wrote nothing may have read stale data. That is the case if another leader's
     * commit group has been applied since the database version that the transaction read.
     */
    boolean isOutdated(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            return lastForeignSequence > scheduled.baseSequence;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of transactions queued for the write lock. */
    int waiting() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /** Creates the condition on which a transaction waits. */
    Condition newCondition() {
        return lock.newCondition();
    }

    /** Cancels the transaction's running or queued statement, if any. May be called from any thread. */
    void cancel(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            if (use.client() == scheduled) {
                scheduled.cancelled = true;
                use.interrupt();
            } else if (waiting.contains(scheduled) && !scheduled.ending) {
                scheduled.cancelled = true;
                scheduled.wakeUp.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the open commit group. Only the current user of the write connection may
     * call this.
     */
    OpenCommitGroup openGroup() {
        OpenCommitGroup group = replica.openGroup();
        if (group == null) {
            throw new IllegalStateException("no commit group is open");
        }
        return group;
    }

    /**
     * Waits for the write lock. The caller may then use the write connection until it calls {@link #leave}.
     *
     * @throws SqlFailure if the transaction was aborted, or the wait was cancelled
     */
    void enter(ScheduledTransaction scheduled) throws SqlFailure {
        lock.lock();
        try {
            if (scheduled.abortReason == null && !(holder == scheduled && use.isFree() && !proposals.isPending())) {
                awaitWriteLock(scheduled);
            }
            if (scheduled.abortReason != null) {
                throw scheduled.abortReason;
            }
            holder = scheduled;
            use.begin(scheduled);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            scheduled.abortReason =
                    SqlFailure.conflict("interrupted while waiting for the write lock; retry the transaction");
            throw scheduled.abortReason;
        } finally {
            lock.unlock();
        }
    }

    private void awaitWriteLock(ScheduledTransaction scheduled) throws InterruptedException, SqlFailure {
        long deadline = System.nanoTime() + LOCK_TIMEOUT_NANOS;
        if (holder == scheduled) {
            holder = null;
            waiting.addFirst(scheduled);
        } else {
            waiting.add(scheduled);
        }
        boolean acquired = false;
        try {
            while (!acquired) {
                long left = deadline - System.nanoTime();
                if (closed != null) {
                    scheduled.abortReason = closed;
                } else if (left <= 0) {
                    scheduled.abortReason = SqlFailure.conflict(
                            "timed out after 10 s waiting for the write lock; retry the transaction");
                }
                if (scheduled.abortReason != null || scheduled.cancelled) {
                    throw scheduled.abortReason != null ? scheduled.abortReason : SqlFailure.cancelled();
                }
                acquired = waiting.peek() == scheduled && isFreeFor(scheduled);
                if (!acquired) {
                    awaitSignal(scheduled, waiting.peek() == scheduled, left);
                }
            }
        } finally {
            waiting.remove(scheduled);
            scheduled.cancelled = false;
            if (!acquired) {
                advance();
                wakeFirst();
            }
        }
    }

    /**
     * Wakes the first transaction in the queue for the write lock, so that its thread starts checking whether the lock
     * holder is idle for too long. Does nothing if that thread is already checking.
     */
    private void ensureMonitored() {
        ScheduledTransaction first = waiting.peek();
        if (first != null && !first.monitorsLockHolder) {
            first.wakeUp.signal();
        }
    }

    private void wakeFirst() {
        ScheduledTransaction first = waiting.peek();
        if (first != null) {
            first.wakeUp.signal();
        }
    }

    private boolean isFreeFor(ScheduledTransaction scheduled) {
        if (!isFree()) {
            return false;
        }
        OpenCommitGroup group = replica.openGroup();
        return group == null || group.size() == 0 || !scheduled.exclusive && !group.isExclusive();
    }

    private boolean isFree() {
        return holder == null && use.isFree() && !proposals.isPending();
    }

    /**
     * Blocks the thread of {@code scheduled} until it is signalled, for at most {@code nanosMax}.
     *
     * @param monitorsHolder whether this thread also monitors the holder of the write lock: it then wakes early, and
     *     rolls the holder back if that client has been idle too long
     */
    private void awaitSignal(ScheduledTransaction scheduled, boolean monitorsHolder, long nanosMax)
            throws InterruptedException {
        scheduled.monitorsLockHolder = monitorsHolder;
        try {
            scheduled.wakeUp.awaitNanos(
                    monitorsHolder ? Math.min(nanosMax, ScheduledTransaction.IDLE_NANOS) : nanosMax);
        } finally {
            scheduled.monitorsLockHolder = false;
        }
        ScheduledTransaction idleHolder = holder;
        if (monitorsHolder
                && idleHolder != null
                && use.isFree()
                && !proposals.isPending()
                && idleHolder.isIdleTooLong()) {
            holder = null;
            abandon(idleHolder);
            advance();
        }
    }

    /** Aborts a transaction that has no call in progress and whose client will not call again. */
    void abandon(ScheduledTransaction scheduled, SqlFailure reason) {
        locked(() -> {
            if (holder == scheduled) {
                holder = null;
                abandon(scheduled);
                advance();
            }
            scheduled.abortReason = reason;
        });
    }

    /**
     * Handles a client's rollback of a preempted transaction: one that was already rolled back in SQLite to let others
     * run. Returns false, and does nothing, if the transaction is not preempted, or if it may have read changes that
     * then failed to commit. The caller must then replay the transaction and end it in the usual way.
     */
    boolean endPreempted(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            if (scheduled.transaction != null || scheduled.seen == ScheduledTransaction.Seen.LOST) {
                return false;
            }
            scheduled.ended = true;
            scheduled.settled = scheduled.seen == ScheduledTransaction.Seen.KEPT;
            if (!scheduled.settled) {
                // restart the idle timer, which now measures the wait for the commit group whose changes it read
                scheduled.callEnded(0);
                finished.add(scheduled);
            }
            if (holder == scheduled) {
                holder = null;
                advance();
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void abandon(ScheduledTransaction scheduled) {
        if (scheduled.transaction != null) {
            if (openGroup().size() > 0) {
                finished.addPreempted(scheduled);
            } else {
                scheduled.seen = ScheduledTransaction.Seen.KEPT; // it has seen only committed data
            }
            // do this first: undo() releases the lock, and another thread could then roll the transaction back again
            scheduled.leaveGroup();
            use.undo(openGroup()::abandon);
        }
    }

    /**
     * Ends the caller's use of the write connection. An open transaction keeps the write lock unless it is preempted.
     * Returns the failure to report to the client, or null if there is none.
     */
    @Nullable SqlFailure leave(ScheduledTransaction scheduled, long begunNanos, @Nullable SqlFailure failure) {
        lock.lock();
        try {
            use.end();
            if (scheduled.abortReason != null) { // aborted meanwhile
                return scheduled.abortReason;
            }
            boolean wasPreempted = scheduled.preempted && !scheduled.cancelled;
            scheduled.preempted = false;
            scheduled.cancelled = false;
            long workNanos = System.nanoTime() - begunNanos;
            delay.callEnded();
            scheduled.callEnded(workNanos);
            openGroup().addExecutionTime(workNanos);
            if (wasPreempted && failure != null && failure.kind() == SqlFailure.Kind.CANCELLED) {
                proposeWithout(scheduled);
                return null;
            }
            if (failure != null) {
                fail(scheduled, failure);
            }
            if (scheduled.ended) {
                scheduled.commitFailure =
                        closed; // null unless writes were stopped while a rollback had released the lock
                scheduled.settled = closed != null || openGroup().size() == 0;
                scheduled.baseSequence =
                        openGroup().size() == 0 ? replica.position().sequence() : ScheduledTransaction.NO_SEQUENCE;
                if (!scheduled.settled) {
                    finished.add(scheduled);
                }
            } else if (failure == null
                    && scheduled.isSlow()
                    && (!waiting.isEmpty() || openGroup().size() > 0)) {
                abandon(scheduled);
            }
            if (scheduled.transaction == null) {
                holder = null;
                advance();
            } else {
                ensureMonitored();
            }
            return failure;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Rolls back the open commit group after an error that leaves its state unknown, and
     * fails all its transactions with {@code reason}. Call it instead of {@link #leave}.
     */
    void abort(ScheduledTransaction scheduled, SqlFailure reason) {
        locked(() -> {
            scheduled.leaveGroup();
            scheduled.abortReason = reason;
            abortHolder(reason);
            finished.settle(reason);
            use.undo(replica::undo);
            advance();
        });
    }

    /** Handles a failed call, and rolls the transaction back if the failure requires it. */
    private void fail(ScheduledTransaction scheduled, SqlFailure failure) {
        boolean isOver = scheduled.transaction != null && scheduled.transaction.isRolledBack();
        if (failure.kind() == SqlFailure.Kind.ALONE) {
            scheduled.exclusive = true;
            abandon(scheduled);
        } else if (failure.kind() == SqlFailure.Kind.CONFLICT || isOver || scheduled.lastCall) {
            abandon(scheduled);
            scheduled.abortReason = isOver ? SqlFailure.ended() : failure;
            scheduled.ended = isOver;
        }
    }

    /** Passes the write lock on, or seals and proposes the open commit group. May release the lock meanwhile. */
    private void advance() {
        scheduleNext();
        proposals.proposeDue();
    }

    /**
     * If the write connection is free, either wakes the next transaction that is waiting for the write lock, or closes
     * the open commit group so that it can be proposed.
     */
    private void scheduleNext() {
        if (closed != null || !isFree()) {
            return;
        }
        OpenCommitGroup group = replica.openGroup();
        if (group != null && group.size() == 0 && (waiting.isEmpty() || group.isFull())) {
            use.undo(replica::undo);
            group = null;
        }
        ScheduledTransaction next = waiting.peek();
        if (group == null || group.size() == 0 || next != null && !next.exclusive && !group.isFull()) {
            wakeFirst();
        } else if (next != null || group.isFull() || !delay.holdsOpen(group.size())) {
            seal();
        }
    }

    private void seal() {
        delay.sealed();
        proposals.seal();
    }

    /** Reports that a chunk other than the last of its commit group is committed. If the group is this member's, proposes its next chunk. */
    public void chunkCommitted(PageChunk chunk) {
        locked(() -> {
            if (closed == null && use.isFree()) {
                proposals.proposeAfter(chunk);
            }
        });
    }

    /** Returns the time until which a client waits for the sealed group's outcome. A large group keeps extending it as long as the group makes progress. */
    private long outcomeDeadline(long deadline) {
        if (!proposals.isPending()) {
            return deadline;
        }
        long extended = (use.isFree() ? proposals.progressNanos() : System.nanoTime()) + outcomeNanosMax;
        return extended - deadline > 0 ? extended : deadline;
    }

    /**
     * Waits until the commit group that contains the transaction, or whose uncommitted
     * changes it may have read, has committed or failed. Throws that group's failure, or an unknown outcome after a
     * timeout.
     */
    void awaitOutcome(ScheduledTransaction scheduled) throws SqlFailure {
        lock.lock();
        try {
            long deadline = System.nanoTime() + outcomeNanosMax;
            for (long left = outcomeNanosMax;
                    !scheduled.settled;
                    left = outcomeDeadline(deadline) - System.nanoTime()) {
                if (left <= 0) {
                    throw SqlFailure.unknown();
                }
                if (!proposals.isPending() && finished.isFirst(scheduled)) {
                    monitorOpenGroup(scheduled, left);
                } else {
                    awaitSignal(scheduled, false, left);
                }
            }
            if (scheduled.commitFailure != null) {
                throw scheduled.commitFailure;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.unknown();
        } finally {
            if (!scheduled.settled) {
                finished.remove(scheduled);
                delay.cancel(); // no thread may be left to end the delay
                advance();
            }
            lock.unlock();
        }
    }

    /** Waits once on behalf of the open commit group's first transaction, and then seals the group if it is due. */
    private void monitorOpenGroup(ScheduledTransaction first, long nanosMax) throws InterruptedException {
        long delayNanos = delay.remainingNanos();
        awaitSignal(first, true, delayNanos > 0 ? Math.min(delayNanos, nanosMax) : nanosMax);
        if (proposals.isPending() || first.settled) {
            return;
        }
        if (first.idleNanos() >= groupWaitNanos) {
            closeGroupNow();
        } else if (waiting.isEmpty()) {
            advance();
        }
    }

    /**
     * Closes the open commit group after its finished transactions have waited long
     * enough. A transaction that still holds the write lock is interrupted or rolled back, and is replayed in the next
     * group.
     */
    private void closeGroupNow() {
        ScheduledTransaction slow = use.client();
        if (slow != null) {
            slow.preempted = true;
            use.interrupt();
        } else if (use.isFree()) {
            proposeWithout(holder);
        }
    }

    /**
     * Proposes the open commit group without its unfinished transaction {@code next}, if
     * there is one. That transaction is rolled back, and is the first to run after the group has been replicated.
     */
    private void proposeWithout(@Nullable ScheduledTransaction next) {
        if (next != null) {
            abandon(next);
        }
        if (closed == null && use.isFree()) {
            // otherwise a log entry took the connection, or writes were stopped, during the rollback
            seal();
            proposals.proposeDue();
        }
    }

    /** Starts accepting writes in {@code newTerm}. All earlier entries must have been applied. */
    public void open(long newTerm) {
        locked(() -> {
            closed = broken;
            proposals.lead(newTerm);
        });
    }

    /**
     * Stops accepting writes after leadership is lost. Transactions that are already proposed to Raft still wait for
     * their outcome.
     */
    public void close() {
        locked(() -> end(SqlFailure.leaderChanged()));
    }

    /**
     * Stops accepting writes because the database is closing. Clients whose transactions are already proposed to Raft
     * get an unknown outcome.
     */
    public void retire() {
        locked(() -> {
            end(SqlFailure.databaseClosed());
            proposals.forget(); // ignore a later report that the group is lost
            finished.settle(SqlFailure.unknown());
            proposals.proposeAbandonment();
        });
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }

    private void end(SqlFailure reason) {
        closed = reason;
        abortHolder(reason);
        if (!proposals.mayCommit()) {
            proposals.abandon();
            use.takeOver();
            use.undo(replica::undo);
            finished.settle(reason);
        }
        try {
            replica.connections().loseAll();
        } catch (SQLException e) {
            failed(StorageException.of("closing a write connection", e));
        }
        waiting.forEach(scheduled -> scheduled.wakeUp.signal());
    }

    /**
     * Applies a commit group whose last log entry is committed, and notifies the waiting clients. Does nothing if the database already has a group with that sequence number.
     * Must be called by one thread, in log order.
     *
     * @param earlierChunks the pages of the group's earlier log entries
     */
    public void applyCommitted(SqlEntry last, Chunks earlierChunks, long index, long term) {
        SealedGroup own;
        lock.lock();
        try {
            if (!replica.follows(last)) {
                return;
            }
            own = proposals.awaiting(last);
            if (own != null) {
                use.begin(null); // no transaction has to be aborted
            } else {
                abortHolder(SqlFailure.conflict(
                        "the leader changed, and another leader's transaction committed first; retry the transaction"));
                // Fail the waiting clients now: another leader's commit group has won, so theirs cannot commit, even if
                // applying the winner fails.
                finished.settle(SqlFailure.leaderChanged());
                proposals.forget();
                use.takeOver();
            }
        } finally {
            lock.unlock();
        }
        useAndAdvance(() -> {
            SqliteError commitError = replica.applyCommitted(last, earlierChunks, index, term);
            locked(() -> applied(own, commitError, last.sequence()));
            if (replica.isCheckpointDue()) {
                replica.checkpoint();
            }
        });
    }

    /** Checkpoints the WAL, unless a commit group is open. Must be called by the thread that applies the log. */
    public void checkpointIfIdle() {
        lock.lock();
        try {
            if (!isFree() || replica.openGroup() != null || broken != null) {
                return; // the group's commit or the next call checkpoints instead
            }
            use.begin(null);
        } finally {
            lock.unlock();
        }
        useAndAdvance(replica::checkpoint);
    }

    /** Runs internal work for which the write connection has been taken, and then passes the write lock on. */
    private void useAndAdvance(Runnable work) {
        try {
            LargeStack.run(work::run);
        } catch (RuntimeException | Error e) {
            broken();
            throw e;
        }
        locked(() -> {
            use.end();
            advance();
        });
    }

    /** @param own the applied commit group if this member built it; otherwise null */
    private void applied(@Nullable SealedGroup own, @Nullable SqliteError commitError, long sequence) {
        if (own == null) {
            finished.settle(SqlFailure.leaderChanged());
            lastForeignSequence = sequence;
        } else {
            delay.applied(own.group().size(), waiting.size());
            finished.settle(commitError == null ? null : commitFailure(own.group(), commitError));
        }
        proposals.forget();
    }

    /**
     * Returns the error for the clients of a commit group whose SQLite COMMIT failed. If
     * the group has one transaction, that is SQLite's error. If it has several, it is a retryable conflict, because the
     * transaction at fault is unknown.
     */
    private static SqlFailure commitFailure(OpenCommitGroup group, SqliteError error) {
        return group.size() == 1
                ? error.failure()
                : SqlFailure.conflict("the transaction's commit group (batch of transactions) could not commit ("
                        + error.message() + "); retry it");
    }

    /**
     * Aborts the transaction that holds the write lock, or for which the lock is reserved while a commit group is replicating.
     */
    private void abortHolder(SqlFailure reason) {
        if (holder != null) {
            holder.abortReason = reason;
            holder = null;
        }
    }

    /**
     * Permanently rejects writes, because the database's state is unknown. Returns the failure to report to clients.
     */
    SqlFailure broken() {
        lock.lock();
        try {
            SqlFailure reason = new SqlFailure(
                    SqlFailure.Kind.UNAVAILABLE,
                    "this member cannot write to the database after an internal or storage error");
            broken = reason;
            closed = reason;
            abortHolder(reason);
            use.end();
            finished.settle(proposals.mayCommit() ? SqlFailure.unknown() : reason);
            waiting.forEach(scheduled -> scheduled.wakeUp.signal());
            return reason;
        } finally {
            lock.unlock();
        }
    }
}
