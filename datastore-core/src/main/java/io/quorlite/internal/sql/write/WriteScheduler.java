package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.WriterDeadline;
import io.quorlite.internal.sql.write.ScheduledTransaction.Call;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The write lock of an SQL database. It makes threads wait, and runs the effects of {@link WriteState}. On every
 * member, applying a log entry takes priority over clients.
 *
 * <p>Thread-safe. Each change of state runs as a whole under one internal lock, and only schedules work that may block.
 * The same thread then runs that work as an {@link Effect}, without the lock. Clients' own threads run their
 * statements, and the waiting threads check the time limits, so there is no timer thread.
 */
public final class WriteScheduler {
    /**
     * The interval at which a waiting thread checks the long timeouts (those of several seconds), such as the idle and
     * lock timeouts.
     */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final WritableReplica replica;
    private final long outcomeNanosMax;
    private final LongSupplier nanoClock;
    private final ReentrantLock lock = new ReentrantLock();
    private final WriteState state;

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
        this.nanoClock = nanoClock;
        this.state = new WriteState(replica, log, failures, nanoClock, lock, this::update);
    }

    /**
     * Runs a state change under the scheduler's lock. Then runs, without the lock, all blocking work ({@code Effect}s)
     * that results from the change.
     */
    private void update(Runnable change) {
        for (Runnable next = change; ; ) {
            Effect effect;
            lock.lock();
            try {
                next.run();
                effect = state.nextEffect();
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

    /** Creates a transaction that does not hold the write lock yet. */
    ScheduledTransaction newTransaction(TransactionTranscript transcript, ScheduledTransaction.Settings settings) {
        return new ScheduledTransaction(transcript, settings, lock.newCondition());
    }

    /** Returns the open commit group. Only the current user of the write connection may call this. */
    OpenCommitGroup openGroup() {
        return state.openGroup();
    }

    /** Returns the number of transactions that are queued for the write lock. */
    int waiting() {
        return locked(state::waiting);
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
                    state.request(scheduled, call);
                }
                failure = state.reasonToStopWaiting(scheduled, sinceNanos);
                if (failure != null) {
                    state.stopWaiting(scheduled, failure);
                } else if (state.tryEnter(scheduled)) {
                    return;
                }
                effect = state.nextEffect();
                if (effect == null && failure == null) {
                    scheduled.wakeUp.awaitNanos(POLL_NANOS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = SqlFailure.conflict("interrupted while waiting for the write lock; retry the transaction");
                state.stopWaiting(scheduled, failure);
                effect = state.nextEffect();
            } finally {
                lock.unlock();
            }
            finish(effect);
        }
        throw failure;
    }

    private void finish(@Nullable Effect effect) {
        if (effect != null) {
            update(effect.run());
        }
    }

    /**
     * Ends the caller's use of the write connection. An open transaction keeps the write lock.
     *
     * @param failure the failure of the call, or null
     * @return the failure to report, or null if there is none. The kind {@code NEW_GROUP} means that the call must run
     *     again
     */
    @Nullable SqlFailure leave(ScheduledTransaction scheduled, @Nullable SqlFailure failure) {
        SqlFailure reported;
        Effect effect;
        lock.lock();
        try {
            reported = state.endCall(scheduled, failure);
            effect = state.nextEffect();
        } finally {
            lock.unlock();
        }
        finish(effect);
        return reported;
    }

    /**
     * Discards the open commit group after an error that leaves its state unknown. Call it instead of {@link #leave}.
     */
    void discardGroup(ScheduledTransaction scheduled, SqlFailure reason) {
        update(() -> state.discardGroup(scheduled, reason));
    }

    /**
     * Permanently rejects writes after an error of a client's call, and returns the failure for that client. Call it
     * instead of {@link #leave}.
     */
    SqlFailure fail(Throwable cause) {
        update(() -> state.releaseBrokenConnection(cause));
        return WriteState.brokenFailure();
    }

    /** Returns the deadline of the statement on the write connection. Takes no lock. */
    public WriterDeadline deadline() {
        return replica.writer().deadline();
    }

    /** Records that the running statement hangs, so that its client is not invited to retry it at the next leader. */
    public void markHung() {
        lock.lock();
        try {
            state.markHung();
        } finally {
            lock.unlock();
        }
    }

    /** Cancels the transaction's running or queued statement, if any. May be called from any thread. */
    void cancel(ScheduledTransaction scheduled) {
        lock.lock();
        try {
            state.cancel(scheduled);
        } finally {
            lock.unlock();
        }
    }

    /** Aborts a transaction that has no call in progress, unless it is over already. */
    void abandon(ScheduledTransaction scheduled, SqlFailure reason) {
        update(() -> state.rollBack(scheduled, reason));
    }

    /**
     * Ends a transaction that its client rolls back, if the transaction is outside the commit group. Does nothing if
     * the transaction has read changes that then failed to commit, because only a replay can show whether that
     * mattered.
     */
    void endOutsideGroup(ScheduledTransaction scheduled) {
        update(() -> state.endOutsideGroup(scheduled));
    }

    /**
     * Records that a read barrier has passed. Returns false if another leader has written since the transaction's
     * latest call.
     */
    boolean confirm(ScheduledTransaction scheduled) {
        return locked(() -> state.confirm(scheduled));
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
        if (locked(scheduled::awaitsOutcome)) {
            update(() -> state.stopAwaitingOutcome(scheduled));
            throw SqlFailure.unknown();
        }
        SqlFailure failure = scheduled.failure(); // the outcome no longer changes, so reading it needs no lock
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Waits for a signal or for the next time limit. Returns false if the outcome is known, or the wait has timed out.
     */
    private boolean awaitOnce(ScheduledTransaction scheduled, long sinceNanos) throws InterruptedException {
        Effect effect;
        lock.lock();
        try {
            if (!scheduled.awaitsOutcome() || state.stalledNanos(sinceNanos) >= outcomeNanosMax) {
                return false;
            }
            scheduled.wakeUp.awaitNanos(state.groupPollNanos(scheduled, POLL_NANOS));
            if (!scheduled.awaitsOutcome()) {
                return false;
            }
            state.evictSlowStatement();
            effect = state.nextEffect();
        } finally {
            lock.unlock();
        }
        finish(effect);
        return true;
    }

    /**
     * Reports that a chunk other than the last of its commit group is committed. If the group is this member's,
     * proposes its next chunk.
     */
    public void chunkCommitted(PageChunk chunk) {
        update(() -> state.chunkCommitted(chunk));
    }

    /** Starts accepting writes in {@code newTerm}. All earlier entries must have been applied. */
    public void open(long newTerm) {
        update(() -> state.lead(newTerm));
    }

    /**
     * Stops accepting writes after leadership is lost. Transactions that are already proposed still wait for their
     * outcome.
     */
    public void close() {
        update(() -> state.stop(SqlFailure.leaderChanged()));
    }

    /**
     * Stops accepting writes because the database is closing. Transactions that are already proposed get an unknown
     * outcome.
     */
    public void retire() {
        update(state::retire);
    }

    /** Returns whether a client's call is using the write connection. After {@link #retire}, such a call hangs. */
    public boolean isUsedByClient() {
        return locked(state::isUsedByClient);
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
            own = state.beginApplying(last);
        } finally {
            lock.unlock();
        }
        useConnection(() -> {
            SqliteError commitError = replica.applyCommitted(last, earlierChunks, index, term);
            if (own != null) {
                update(() -> state.applied(own.group().size(), commitError));
            }
            if (replica.isCheckpointDue()) {
                replica.checkpoint();
            }
        });
    }

    /** Checkpoints the WAL, unless a commit group is open. Must be called by the thread that applies the log. */
    public void checkpointIfIdle() {
        if (locked(state::beginCheckpoint)) { // if busy, checkpoint at the group's commit or this method's next call
            useConnection(replica::checkpoint);
        }
    }

    /** Runs internal work for which the write connection has been taken, and then releases the connection. */
    private void useConnection(Runnable work) {
        try {
            LargeStack.run(work::run);
        } catch (RuntimeException | Error e) {
            update(() -> state.releaseBrokenConnection(null));
            throw e;
        }
        update(state::releaseConnection);
    }
}
