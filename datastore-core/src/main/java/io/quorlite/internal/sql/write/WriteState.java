package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.write.ScheduledTransaction.Call;
import io.quorlite.internal.sql.write.ScheduledTransaction.Interruption;
import io.quorlite.internal.sql.write.WriteQueue.Step;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of a database's write lock, and its transitions. A transition never rolls back or proposes; it schedules
 * that work, which {@link #nextEffect} returns. Guarded by the lock of {@link WriteScheduler}.
 */
final class WriteState {
    private static final Logger LOG = Loggers.getLogger(WriteState.class);

    /**
     * How long a transaction waits for the write lock while the replication of the previous group makes no progress.
     */
    private static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final WritableReplica replica;
    private final Consumer<Throwable> failures;
    private final LongSupplier nanoClock;
    private final WriteQueue queue;
    private final CommitWaiters waiters = new CommitWaiters();
    private final WriterUse use;
    private final GroupProposals proposals;
    private long lastForeignSequence; // the sequence number of the last group from another leader
    private @Nullable SqlFailure closed = SqlFailure.leaderChanged();
    private boolean broken; // whether writes are rejected permanently
    private @Nullable Throwable unreported; // an error that is yet to be passed to the failures callback

    /**
     * Creates the state of a database that rejects writes.
     *
     * @param updates runs a change under the scheduler's lock, and then the effects that are due
     */
    WriteState(
            WritableReplica replica,
            CommitGroupLog log,
            Consumer<Throwable> failures,
            LongSupplier nanoClock,
            ReentrantLock lock,
            Consumer<Runnable> updates) {
        this.replica = replica;
        this.failures = failures;
        this.nanoClock = nanoClock;
        this.queue = new WriteQueue(nanoClock);
        this.use = new WriterUse(replica, lock, this::breakDown);
        this.proposals = new GroupProposals(replica, log, use, waiters, nanoClock, updates, this::breakDown);
    }

    /**
     * Performs the next action that the write queue chooses. Returns the next task to run outside the scheduler's lock,
     * such as a rollback or a proposal; null if there is none.
     */
    @Nullable Effect nextEffect() {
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
                if (use.isFree()) { // it was outside the group, so no rollback was scheduled whose end would trigger
                    // the next step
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

    OpenCommitGroup openGroup() {
        return Objects.requireNonNull(replica.openGroup(), "no commit group is open");
    }

    int waiting() {
        return queue.waiting().size();
    }

    /** Queues a client's call for the write connection. */
    void request(ScheduledTransaction scheduled, Call call) {
        scheduled.beginCall(call);
        queue.request(scheduled);
    }

    /** Gives the write connection to a queued call if it is that call's turn, and returns whether it was. */
    boolean tryEnter(ScheduledTransaction scheduled) {
        if (queue.grantee() != scheduled || nextStep() != Step.GRANT) {
            return false;
        }
        queue.granted();
        use.begin(scheduled);
        return true;
    }

    /** Returns why a call that has been queued since {@code sinceNanos} must give up, or null if it may wait. */
    @Nullable SqlFailure reasonToStopWaiting(ScheduledTransaction scheduled, long sinceNanos) {
        if (scheduled.isAborted()) {
            return scheduled.failure();
        }
        if (closed != null) {
            return closed;
        }
        if (scheduled.isCancelled()) {
            return SqlFailure.cancelled();
        }
        if (queue.holder() != scheduled && !scheduled.permit().allowsLock(proposals.term())) {
            return SqlFailure.leaderChanged();
        }
        if (proposals.isPending()) {
            return Math.min(nanoClock.getAsLong() - sinceNanos, proposals.stalledNanos()) < STALL_NANOS_MAX
                    ? null
                    : SqlFailure.conflict("timed out waiting for the write lock, because replication has made no"
                            + " progress for 10 s; retry the transaction");
        }
        if (queue.reportsLongWait(scheduled, sinceNanos)) {
            LOG.warn(
                    "a write to {} has waited 3 s for the write lock, whose holder {}; keep transactions short, and mark readers as read-only",
                    replica.file(),
                    queue.isHolderCalling() ? "is running a statement" : "is idle in its transaction");
        }
        return queue.hasTimedOut(scheduled, sinceNanos)
                ? SqlFailure.conflict("timed out waiting for the write lock, because another transaction has held it"
                        + " for 60 s; retry the transaction")
                : null;
    }

    void stopWaiting(ScheduledTransaction scheduled, SqlFailure failure) {
        queue.withdraw(scheduled);
        scheduled.takeInterruption();
        if (failure.kind() != SqlFailure.Kind.CANCELLED || scheduled.isInLastCall()) {
            rollBack(scheduled, failure);
        }
    }

    /** Aborts a transaction that is not using the write connection, unless it is over already. */
    void rollBack(ScheduledTransaction scheduled, SqlFailure reason) {
        if (queue.holder() == scheduled) {
            queue.release(scheduled);
            evict(scheduled);
        }
        scheduled.abort(reason);
    }

    /** Implements {@link WriteScheduler#leave}. */
    @Nullable SqlFailure endCall(ScheduledTransaction scheduled, @Nullable SqlFailure failure) {
        boolean hung = use.clientHangs();
        use.end();
        if (scheduled.isAborted()) {
            return hung ? SqlFailure.suspect("the statement ignored its cancellation") : scheduled.failure();
        }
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
        if (failure.kind() == SqlFailure.Kind.NEW_GROUP || wasEvicted && failure.kind() == SqlFailure.Kind.CANCELLED) {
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

    void discardGroup(ScheduledTransaction scheduled, SqlFailure reason) {
        scheduled.leaveGroup();
        failOpenGroup(reason);
        use.scheduleRollback(replica::undo);
    }

    void cancel(ScheduledTransaction scheduled) {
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
    }

    void endOutsideGroup(ScheduledTransaction scheduled) {
        if (scheduled.isOpen() && scheduled.execution() == null && !scheduled.hasReadLostChanges()) {
            queue.release(scheduled);
            scheduled.end();
        }
    }

    boolean confirm(ScheduledTransaction scheduled) {
        if (scheduled.hasMissed(lastForeignSequence)) {
            return false;
        }
        scheduled.confirm();
        return true;
    }

    /**
     * Returns for how long a transaction that ended at {@code sinceNanos} has waited for its outcome without progress.
     */
    long stalledNanos(long sinceNanos) {
        long waitedNanos = nanoClock.getAsLong() - sinceNanos;
        return proposals.isPending() ? Math.min(waitedNanos, proposals.stalledNanos()) : waitedNanos;
    }

    /**
     * Returns the time after which an ended transaction's thread must check the open commit group, or {@code nanosMax}
     * if the group is already sealed or another waiting transaction's thread checks it.
     */
    long groupPollNanos(ScheduledTransaction scheduled, long nanosMax) {
        return !proposals.isPending() && waiters.isFirst(scheduled) ? queue.groupPollNanos() : nanosMax;
    }

    /** Interrupts the running statement if the finished transactions of its commit group have waited long enough. */
    void evictSlowStatement() {
        ScheduledTransaction running = use.client();
        if (running != null && queue.isGroupOverdue()) {
            running.interrupt(Interruption.EVICTED);
            use.interrupt();
        }
    }

    /** Forgets an ended transaction whose client no longer waits for the outcome. */
    void stopAwaitingOutcome(ScheduledTransaction scheduled) {
        waiters.remove(scheduled);
        queue.expireGroup(); // seal soon: there may be no other waiting thread to do it later
    }

    void chunkCommitted(PageChunk chunk) {
        if (closed == null && use.isFree()) {
            proposals.chunkCommitted(chunk);
        }
    }

    void lead(long term) {
        closed = broken ? brokenFailure() : null;
        proposals.lead(term);
    }

    void retire() {
        stop(SqlFailure.databaseClosed());
        proposals.forget(); // ignore any later report that the group's proposal failed
        waiters.settle(SqlFailure.unknown());
        proposals.scheduleAbandonment();
    }

    /**
     * Rejects writes, and rolls back all that is not proposed yet. Waits until the running statement has been
     * interrupted.
     */
    void stop(SqlFailure reason) {
        reject(reason);
        if (!proposals.mayCommit()) {
            proposals.abandon();
            failOpenGroup(reason);
            if (use.takeOver()) {
                use.scheduleRollback(replica::undo);
            }
        }
        try {
            replica.connections().loseAll();
        } catch (SQLException e) {
            breakDown(StorageException.of("closing a write connection", e));
        }
    }

    /** Permanently rejects writes, because the database's state is unknown. */
    private void breakDown(@Nullable Throwable cause) {
        SqlFailure reason = brokenFailure();
        broken = true;
        unreported = unreported != null ? unreported : cause;
        reject(reason);
        failOpenGroup(proposals.mayCommit() ? SqlFailure.unknown() : reason);
    }

    private void reject(SqlFailure reason) {
        closed = reason;
        abortHolder(reason);
        queue.waiting().forEach(scheduled -> scheduled.wakeUp.signal());
    }

    /**
     * Fails the transaction that holds the write lock, and the transactions that depend on the current commit group.
     * The caller rolls the group back.
     */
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

    static SqlFailure brokenFailure() {
        return new SqlFailure(
                SqlFailure.Kind.UNAVAILABLE,
                "this member cannot write to the database after an internal or storage error");
    }

    /**
     * Takes the write connection to apply a committed group. If the group is another leader's, aborts this member's
     * transactions, and waits until the running statement has been interrupted.
     *
     * @return the group if this member built it, and otherwise null
     */
    @Nullable SealedGroup beginApplying(SqlEntry last) {
        SealedGroup own = proposals.awaiting(last);
        if (own != null) {
            use.begin(null);
            return own;
        }
        // Fail the clients now: their group cannot commit, even if applying the other leader's group fails.
        failOpenGroup(SqlFailure.leaderChanged(", and another leader's transaction committed first"));
        lastForeignSequence = last.sequence();
        proposals.forget();
        if (!use.takeOver()) {
            throw new ApplyPostponedException(false);
        }
        return null;
    }

    /**
     * Reports the outcome of this member's group of {@code size} transactions.
     *
     * @param commitError the error with which SQLite rejected the commit, or null
     */
    void applied(int size, @Nullable SqliteError commitError) {
        queue.groupApplied(size);
        proposals.forget();
        if (commitError == null) {
            waiters.settle(null);
        } else if (size == 1) {
            waiters.settle(commitError.failure());
        } else { // any of the group's transactions may have caused the error
            waiters.settle(SqlFailure.conflict("the transaction's commit group (batch of transactions) could not"
                    + " commit (" + commitError.message() + "); retry it"));
        }
    }

    /**
     * Takes the write connection for a checkpoint, unless it is in use or has an open commit group. Returns whether it
     * was taken.
     */
    boolean beginCheckpoint() {
        boolean idle = use.isFree() && replica.openGroup() == null && !broken;
        if (idle) {
            use.begin(null);
        }
        return idle;
    }

    void markHung() {
        use.markHung();
    }

    boolean isUsedByClient() {
        return use.client() != null;
    }

    void releaseConnection() {
        use.end();
    }

    /**
     * Releases the write connection after an error, and permanently rejects writes.
     *
     * @param cause the error to report; null if the caller reports it
     */
    void releaseBrokenConnection(@Nullable Throwable cause) {
        use.end();
        breakDown(cause);
    }
}
