package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.write.ScheduledTransaction.Call;
import io.quorlite.internal.sql.write.ScheduledTransaction.Interruption;
import io.quorlite.internal.sql.write.WriteQueue.Step;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write lock of an SQL database. It makes threads wait, and carries out the decisions of {@link WriteQueue}. On
 * every member, applying a log entry takes priority over clients.
 *
 * <p>Thread-safe. Each change of state runs as a whole under one internal lock, and only schedules work that may block.
 * The same thread then runs that work as an {@link Effect}, without the lock. Clients' own threads run their statements,
 * and the waiting threads check the time limits, so there is no timer thread.
 */
public final class WriteScheduler {
    /** The interval at which a waiting thread checks the time limits that are measured in seconds. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long a transaction waits for the write lock while the replication of the previous group makes no progress. */
    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final WritableReplica replica;
    private final long outcomeNanosMax;
    private final Consumer<Throwable> failures;
    private final LongSupplier nanoClock;

    private final ReentrantLock lock = new ReentrantLock();
    private final WriteQueue queue;
    private final CommitWaiters waiters = new CommitWaiters();
    private final WriterUse use;
    private final GroupProposals proposals;
    private long lastForeignSequence; // the sequence number of the last group from another leader
    private @Nullable SqlFailure closed = SqlFailure.leaderChanged();
    private @Nullable SqlFailure broken; // a permanent reason to reject writes, which open() does not clear
    private @Nullable Throwable unreported; // an error that is yet to be passed to failures

    /**
     * Creates a scheduler that rejects writes until {@link #open}.
     *
     * @param outcomeNanosMax how long a client waits for replication before the outcome is reported as unknown
     * @param failures called with an error that leaves this replica unable to write
     * @param nanoClock a monotonic clock
     */
    public WriteScheduler(
            WritableReplica replica,
            CommitGroupLog log,
            long outcomeNanosMax,
            Consumer<Throwable> failures,
            LongSupplier nanoClock) {
        this.replica = replica;
        this.outcomeNanosMax = outcomeNanosMax;
        this.failures = failures;
        this.nanoClock = nanoClock;
        this.queue = new WriteQueue(nanoClock);
        this.use = new WriterUse(replica, lock, this::breakDown);
        this.proposals = new GroupProposals(replica, log, use, waiters, nanoClock, this::update, this::breakDown);
    }

    /** Runs a change under the lock, and then all effects that become due. */
    private void update(Runnable change) {
        for (Runnable next = change; ; ) {
            Effect effect;
            lock.lock();
            try {
                next.run();
                effect = nextEffect();
            } finally {
                lock.unlock();
            }
            if (effect == null) {
                return;
            }
            next = effect.run();
        }
    }

    /** Returns a value that is computed under the lock. The computation must schedule no work. */
    <T> T locked(Supplier<T> computation) {
        lock.lock();
        try {
            return computation.get();
        } finally {
            lock.unlock();
        }
    }

    /** Carries out the queue's next step, and returns the work that is due; null if there is none. */
    private @Nullable Effect nextEffect() {
        Throwable cause = unreported;
        Effect effect = use.takeRollback();
        if (effect == null && cause != null) {
            unreported = null;
            return () -> {
                failures.accept(cause);
                return () -> {};
            };
        }
        if (effect == null) {
            take(nextStep());
            effect = use.takeRollback();
        }
        return effect != null ? effect : proposals.takeEffect();
    }

    private Step nextStep() {
        if (closed != null || !use.isFree() || proposals.isPending()) {
            return Step.WAIT;
        }
        OpenCommitGroup group = replica.openGroup();
        return group == null ? queue.next(false, 0, false) : queue.next(true, group.size(), group.isFull());
    }

    private void take(Step step) {
        switch (step) {
            case WAIT -> {}
            case GRANT -> Objects.requireNonNull(queue.grantee()).wakeUp.signal();
            case EVICT -> evict(Objects.requireNonNull(queue.holder()));
            case PREEMPT -> {
                ScheduledTransaction idle = Objects.requireNonNull(queue.holder());
                queue.release(idle);
                evict(idle);
                if (use.isFree()) { // the transaction was outside the group, so no rollback leads to the next step
                    take(nextStep());
                }
            }
            case SEAL -> {
                queue.groupSealed();
                proposals.seal();
            }
            case DISCARD -> use.scheduleRollback(replica::undo);
        }
    }

    /** Rolls a transaction back in SQLite, if it is in the open commit group. */
    private void evict(ScheduledTransaction scheduled) {
        if (scheduled.execution() != null) {
            OpenCommitGroup group = openGroup();
            if (group.size() > 0) {
                waiters.add(scheduled);
            }
            scheduled.leaveGroup();
            use.scheduleRollback(group::abandon);
        }
    }

    /** Creates a transaction that does not hold the write lock yet. */
    ScheduledTransaction newTransaction(TransactionTranscript transcript, ScheduledTransaction.Settings settings) {
        return new ScheduledTransaction(transcript, settings, lock.newCondition());
    }

    /** Returns the open commit group. Only the current user of the write connection may call this. */
    OpenCommitGroup openGroup() {
        return Objects.requireNonNull(replica.openGroup(), "no commit group is open");
    }

    /** Returns the number of transactions that are queued for the write lock. */
    int waiting() {
        return locked(() -> queue.waiting().size());
    }

    /**
     * Waits for the write lock. The caller may then use the write connection until it calls {@link #leave}.
     *
     * @throws SqlFailure if the transaction was aborted, or the wait was cancelled
     */
    void enter(ScheduledTransaction scheduled, Call call) throws SqlFailure {
        long sinceNanos = nanoClock.getAsLong();
        SqlFailure failure = null;
        for (boolean first = true; failure == null; first = false) {
            Effect effect;
            lock.lock();
            try {
                if (first) {
                    scheduled.beginCall(call);
                    queue.request(scheduled);
                }
                failure = reasonToStopWaiting(scheduled, sinceNanos);
                if (failure != null) {
                    stopWaiting(scheduled, failure);
                } else if (mayEnter(scheduled)) {
                    queue.granted();
                    use.begin(scheduled);
                    return;
                }
                effect = nextEffect();
                if (effect == null && failure == null && !mayEnter(scheduled)) {
                    scheduled.wakeUp.awaitNanos(POLL_NANOS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = SqlFailure.conflict("interrupted while waiting for the write lock; retry the transaction");
                stopWaiting(scheduled, failure);
                effect = nextEffect();
            } finally {
                lock.unlock();
            }
            finish(effect);
        }
        throw failure;
    }

    private boolean mayEnter(ScheduledTransaction scheduled) {
        return queue.grantee() == scheduled && nextStep() == Step.GRANT;
    }

    private void finish(@Nullable Effect effect) {
        if (effect != null) {
            update(effect.run());
        }
    }

    private @Nullable SqlFailure reasonToStopWaiting(ScheduledTransaction scheduled, long sinceNanos) {
        if (scheduled.isAborted()) {
            return scheduled.failure();
        }
        if (closed != null) {
            return closed;
        }
        if (scheduled.isCancelled()) {
            return SqlFailure.cancelled();
        }
        if (proposals.isPending()) {
            return Math.min(nanoClock.getAsLong() - sinceNanos, proposals.stalledNanos()) < STALL_NANOS_MAX
                    ? null
                    : SqlFailure.conflict("timed out waiting for the write lock, because replication has made no"
                            + " progress for 10 s; retry the transaction");
        }
        return queue.hasTimedOut(scheduled, sinceNanos)
                ? SqlFailure.conflict("timed out waiting for the write lock, because another transaction has held it"
                        + " for 60 s; retry the transaction")
                : null;
    }

    private void stopWaiting(ScheduledTransaction scheduled, SqlFailure failure) {
        queue.withdraw(scheduled);
        scheduled.takeInterruption();
        if (failure.kind() != SqlFailure.Kind.CANCELLED || scheduled.isInLastCall()) {
            rollBack(scheduled, failure);
        }
    }

    /** Aborts a transaction that is not using the write connection. */
    private void rollBack(ScheduledTransaction scheduled, SqlFailure reason) {
        if (queue.holder() == scheduled) {
            queue.release(scheduled);
            evict(scheduled);
        }
        scheduled.abort(reason);
    }

    /**
     * Ends the caller's use of the write connection. An open transaction keeps the write lock.
     *
     * @param failure the failure of the call, or null
     * @return the failure to report, or null if there is none. The kind {@code ALONE} means that the call must run again
     */
    @Nullable SqlFailure leave(ScheduledTransaction scheduled, @Nullable SqlFailure failure) {
        SqlFailure reported;
        Effect effect;
        lock.lock();
        try {
            use.end();
            reported = scheduled.isAborted() ? scheduled.failure() : endCall(scheduled, failure);
            effect = nextEffect();
        } finally {
            lock.unlock();
        }
        finish(effect);
        return reported;
    }

    private @Nullable SqlFailure endCall(ScheduledTransaction scheduled, @Nullable SqlFailure failure) {
        OpenCommitGroup group = openGroup();
        group.addExecutionTime(queue.callEnded(group.size()));
        scheduled.ranOn(replica.position().sequence());
        boolean wasEvicted = scheduled.takeInterruption() == Interruption.EVICTED;
        if (failure == null) {
            if (scheduled.isFinished()) {
                queue.release(scheduled);
                if (group.size() > 0) {
                    waiters.add(scheduled);
                }
                scheduled.end();
            }
            return null;
        }
        if (failure.kind() == SqlFailure.Kind.ALONE || wasEvicted && failure.kind() == SqlFailure.Kind.CANCELLED) {
            evict(scheduled);
            return SqlFailure.newGroup();
        }
        LeaderTransaction execution = scheduled.execution();
        if (execution != null && execution.isRolledBack()) {
            rollBack(scheduled, SqlFailure.ended());
        } else if (failure.endsTransaction() || scheduled.isInLastCall()) {
            rollBack(scheduled, failure);
        }
        return failure;
    }

    /** Discards the open commit group after an error that leaves its state unknown. Call it instead of {@link #leave}. */
    void discardGroup(ScheduledTransaction scheduled, SqlFailure reason) {
        update(() -> {
            scheduled.leaveGroup();
            failOpenGroup(reason);
            use.scheduleRollback(replica::undo);
        });
    }

    /** Permanently rejects writes after an error of a client's call, and returns the failure for that client. Call it instead of {@link #leave}. */
    SqlFailure fail(Throwable cause) {
        update(() -> {
            use.end();
            breakDown(cause);
        });
        return locked(() -> Objects.requireNonNull(broken));
    }

    /** Cancels the transaction's running or queued statement, if any. May be called from any thread. */
    void cancel(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            boolean waits = queue.holder() == scheduled
                    ? queue.isHolderCalling()
                    : queue.waiting().contains(scheduled);
            if (use.client() == scheduled) {
                scheduled.interrupt(Interruption.CANCELLED);
                use.interrupt();
            } else if (waits && !scheduled.isEnding()) {
                scheduled.interrupt(Interruption.CANCELLED);
                scheduled.wakeUp.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Aborts a transaction that has no call in progress, unless it is over already. */
    void abandon(ScheduledTransaction scheduled, SqlFailure reason) {
        update(() -> rollBack(scheduled, reason));
    }

    /**
     * Ends a transaction that its client rolls back, if the transaction is outside the commit group. Does nothing if the
     * transaction has read changes that then failed to commit, because only a replay can show whether that mattered.
     */
    void endOutsideGroup(ScheduledTransaction scheduled) {
        update(() -> {
            if (scheduled.isOpen() && scheduled.execution() == null && !scheduled.hasReadLostChanges()) {
                queue.release(scheduled);
                scheduled.end();
            }
        });
    }

    /**
     * Records that a read barrier has passed after the transaction's latest call.
     *
     * @throws SqlFailure a conflict, if another leader has changed the database since that call
     */
    void confirm(ScheduledTransaction scheduled) throws SqlFailure {
        lock.lock();
        try {
            if (scheduled.hasMissed(lastForeignSequence)) {
                throw SqlFailure.leaderChanged();
            }
            scheduled.confirm();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the outcome of the commit group that contains an ended transaction, or on which it depends.
     *
     * @throws SqlFailure that group's failure, or an unknown outcome if replication makes no progress
     */
    void awaitOutcome(ScheduledTransaction scheduled) throws SqlFailure {
        long sinceNanos = nanoClock.getAsLong();
        try {
            while (awaitOnce(scheduled, sinceNanos)) {}
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lock.lock();
        try {
            if (!scheduled.awaitsOutcome()) {
                SqlFailure failure = scheduled.failure();
                if (failure != null) {
                    throw failure;
                }
                return;
            }
            waiters.remove(scheduled);
        } finally {
            lock.unlock();
        }
        update(queue::expireGroup); // no thread may be left to seal the group
        throw SqlFailure.unknown();
    }

    /** Waits for a signal or for the next time limit. Returns false if the outcome is known, or the wait has timed out. */
    private boolean awaitOnce(ScheduledTransaction scheduled, long sinceNanos) throws InterruptedException {
        Effect effect;
        lock.lock();
        try {
            long waitedNanos = nanoClock.getAsLong() - sinceNanos;
            boolean sealed = proposals.isPending();
            if (!scheduled.awaitsOutcome()
                    || (sealed ? Math.min(waitedNanos, proposals.stalledNanos()) : waitedNanos) >= outcomeNanosMax) {
                return false;
            }
            boolean sealsGroup = !sealed && waiters.isFirst(scheduled);
            scheduled.wakeUp.awaitNanos(sealsGroup ? queue.groupPollNanos() : POLL_NANOS);
            if (!scheduled.awaitsOutcome()) {
                return false;
            }
            ScheduledTransaction running = use.client();
            if (running != null && queue.isGroupOverdue()) {
                running.interrupt(Interruption.EVICTED);
                use.interrupt();
            }
            effect = nextEffect();
        } finally {
            lock.unlock();
        }
        finish(effect);
        return true;
    }

    /** Reports that a chunk other than the last of its commit group is committed. If the group is this member's, proposes its next chunk. */
    public void chunkCommitted(PageChunk chunk) {
        update(() -> {
            if (closed == null && use.isFree()) {
                proposals.chunkCommitted(chunk);
            }
        });
    }

    /** Starts accepting writes in {@code newTerm}. All earlier entries must have been applied. */
    public void open(long newTerm) {
        update(() -> {
            closed = broken;
            proposals.lead(newTerm);
        });
    }

    /** Stops accepting writes after leadership is lost. Transactions that are already proposed still wait for their outcome. */
    public void close() {
        update(() -> stop(SqlFailure.leaderChanged()));
    }

    /** Stops accepting writes because the database is closing. Transactions that are already proposed get an unknown outcome. */
    public void retire() {
        update(() -> {
            stop(SqlFailure.databaseClosed());
            proposals.forget(); // ignore a later report that the group is lost
            waiters.settle(SqlFailure.unknown());
            proposals.scheduleAbandonment();
        });
    }

    private void stop(SqlFailure reason) {
        reject(reason);
        if (!proposals.mayCommit()) {
            proposals.abandon();
            failOpenGroup(reason);
            use.takeOver();
            use.scheduleRollback(replica::undo);
        }
        try {
            replica.connections().loseAll();
        } catch (SQLException e) {
            breakDown(StorageException.of("closing a write connection", e));
        }
    }

    /** Permanently rejects writes, because the database's state is unknown. */
    private void breakDown(@Nullable Throwable cause) {
        SqlFailure reason = new SqlFailure(
                SqlFailure.Kind.UNAVAILABLE,
                "this member cannot write to the database after an internal or storage error");
        broken = reason;
        unreported = unreported != null ? unreported : cause;
        reject(reason);
        failOpenGroup(proposals.mayCommit() ? SqlFailure.unknown() : reason);
    }

    private void reject(SqlFailure reason) {
        closed = reason;
        abortHolder(reason);
        queue.waiting().forEach(scheduled -> scheduled.wakeUp.signal());
    }

    /** Fails the holder, and the transactions that depend on the current commit group. The caller rolls the group back. */
    private void failOpenGroup(SqlFailure reason) {
        abortHolder(reason);
        waiters.settle(reason);
        queue.groupDiscarded();
    }

    private void abortHolder(SqlFailure reason) {
        ScheduledTransaction holder = queue.holder();
        if (holder != null) {
            queue.release(holder);
            holder.abort(reason);
            holder.wakeUp.signal();
        }
    }

    /**
     * Applies a commit group whose last log entry is committed, and notifies the waiting clients. Does nothing if the
     * database already has a group with that sequence number. Must be called by one thread, in log order.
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
                use.begin(null);
            } else {
                // Fail the clients now: their group cannot commit, even if applying the winner fails.
                failOpenGroup(SqlFailure.conflict(
                        "the leader changed, and another leader's transaction committed first; retry the transaction"));
                lastForeignSequence = last.sequence();
                proposals.forget();
                use.takeOver();
            }
        } finally {
            lock.unlock();
        }
        useConnection(() -> {
            SqliteError commitError = replica.applyCommitted(last, earlierChunks, index, term);
            if (own != null) {
                update(() -> applied(own.group().size(), commitError));
            }
            if (replica.isCheckpointDue()) {
                replica.checkpoint();
            }
        });
    }

    /** @param commitError the error with which SQLite rejected the commit of this member's group, or null */
    private void applied(int size, @Nullable SqliteError commitError) {
        queue.groupApplied(size);
        proposals.forget();
        if (commitError == null) {
            waiters.settle(null);
        } else if (size == 1) {
            waiters.settle(commitError.failure());
        } else { // the transaction at fault is unknown
            waiters.settle(SqlFailure.conflict("the transaction's commit group (batch of transactions) could not"
                    + " commit (" + commitError.message() + "); retry it"));
        }
    }

    /** Checkpoints the WAL, unless a commit group is open. Must be called by the thread that applies the log. */
    public void checkpointIfIdle() {
        lock.lock();
        try {
            if (!use.isFree() || replica.openGroup() != null || broken != null) {
                return; // the group's commit or the next call checkpoints instead
            }
            use.begin(null);
        } finally {
            lock.unlock();
        }
        useConnection(replica::checkpoint);
    }

    /** Runs internal work for which the write connection has been taken, and then releases the connection. */
    private void useConnection(Runnable work) {
        try {
            LargeStack.run(work::run);
        } catch (RuntimeException | Error e) {
            update(() -> {
                use.end();
                breakDown(null); // the caller reports the error
            });
            throw e;
        }
        update(use::end);
    }
}
