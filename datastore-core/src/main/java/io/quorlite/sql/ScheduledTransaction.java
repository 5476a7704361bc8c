package io.quorlite.sql;

import io.quorlite.command.SqlStatement.SessionState;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling state of a client's transaction that holds or waits for the write lock. One thread at a time runs it;
 * the fields that other threads read are guarded by the lock of {@link WriteScheduler}.
 */
final class ScheduledTransaction {
    /** How long a client may be idle in its transaction while other transactions wait, before it is preempted. */
    static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The idle limit for a transaction whose client has seen an inserted rowid, which a replay after other inserts
     * would change, or whose client recently had a conflict.
     */
    static final long LONG_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The idle limit after {@code BEGIN IMMEDIATE}, and the upper bound of all idle limits. */
    static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * After a call that takes longer than this, a client may be idle for {@link #COSTLY_IDLE_FACTOR} times the call's duration,
     * because a replay would be expensive.
     */
    static final long COSTLY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int COSTLY_IDLE_FACTOR = 10;

    /** The client pause above which it pays to preempt its transaction right after each call. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(150);

    /** A sequence number that no commit group has. */
    static final long NO_SEQUENCE = -1;

    final TransactionTranscript transcript;

    /** The sequence number of the last commit group visible to all reads so far, or {@link #NO_SEQUENCE}. */
    long readSequence = NO_SEQUENCE;

    /** Awaited before reporting the end of a transaction that has no log entry; null if stale reads are acceptable. */
    @Nullable ReadBarrier barrier;

    /** For a transaction that ended without a log entry, the sequence number of the last commit group before it. */
    long baseSequence = NO_SEQUENCE;

    /** Signalled when something that this transaction waits for may have changed. */
    final Condition wakeUp;

    /** Whether this transaction's waiting thread periodically checks if the lock holder should be preempted. */
    boolean watches;

    /**
     * The transaction on the write connection; null before it gets the write lock, while it is preempted, and after it
     * ends.
     */
    @Nullable LeaderTransaction transaction;

    /** The fate of the uncommitted transactions whose changes this one had seen when it was preempted. */
    enum Seen {
        /** They were committed, or there were none. */
        KEPT,
        UNDECIDED,
        LOST
    }

    Seen seen = Seen.KEPT;

    /** The reason why the transaction was aborted; null if it was not. */
    @Nullable SqlFailure abortReason;

    /** Whether the transaction needs a commit group of its own. */
    boolean exclusive;

    /** Whether foreign keys are not enforced in the transaction. */
    boolean foreignKeysOff;

    /** How long the client may be idle before waiting transactions preempt this one. */
    long idleLimitNanos = IDLE_NANOS;

    /** Whether the current call is the last, so that the transaction ends even if the call fails. */
    boolean endsWithFailure;

    /** Whether the current call is a commit or rollback, whose wait for the write lock cannot be cancelled. */
    boolean ending;

    /** Whether the client has cancelled the statement that is running or waiting for the write lock. */
    boolean cancelled;

    /**
     * Whether the statement was interrupted so that the commit group can be proposed. It reruns afterwards, unnoticed
     * by the client.
     */
    boolean preempted;

    /** Whether the client or a constraint has ended the transaction. */
    boolean ended;

    /** Whether the transaction ended with changes to replicate. */
    boolean hasChanges;

    /** Whether the outcome of the ended transaction is known. */
    boolean settled;

    /** The failure from replication or from the commit; null if there was none. */
    @Nullable SqlFailure commitFailure;

    private ClientHistory history = new ClientHistory();
    private long idleSinceNanos; // 0 until the first call completes
    private long replayNanos;
    private SessionState memory;

    ScheduledTransaction(TransactionTranscript transcript, Condition wakeUp) {
        this.transcript = transcript;
        this.wakeUp = wakeUp;
        this.memory = transcript.memory();
    }

    /** Links this transaction to its client's history. Must be called before the first statement. */
    void follow(ClientHistory former) {
        history = former;
        if (former.nextIsContended()) {
            allowIdle(LONG_IDLE_NANOS);
        }
    }

    /** Records the start of a client call, and how long the client was idle before it. */
    void called() {
        if (idleSinceNanos != 0) {
            history.pauseNanos = idleNanos();
        }
    }

    /** Records a failure that is reported to the client. */
    void failed(SqlFailure failure) {
        if (failure.kind() == SqlFailure.Kind.CONFLICT) {
            history.recordConflict();
        }
    }

    /** Records the end of a call that took {@code nanos}, and starts the idle timer. */
    void worked(long nanos) {
        idleSinceNanos = System.nanoTime();
        replayNanos = Math.min(replayNanos + nanos, IDLE_NANOS_MAX);
        if (nanos > COSTLY_NANOS) {
            allowIdle(Math.min(COSTLY_IDLE_FACTOR * nanos, IDLE_NANOS_MAX));
        }
    }

    /** Raises the idle limit to at least {@code nanos}. */
    void allowIdle(long nanos) {
        idleLimitNanos = Math.max(idleLimitNanos, nanos);
    }

    long idleNanos() {
        return System.nanoTime() - idleSinceNanos;
    }

    /**
     * Returns whether the transaction has been idle long enough to be preempted. The limit is at least the time that a
     * replay would take.
     */
    boolean isIdleTooLong() {
        return idleNanos() >= Math.max(idleLimitNanos, replayNanos);
    }

    /**
     * Returns whether to preempt the transaction right after a call, because its client's last pause was longer than a
     * replay would take.
     */
    boolean isSlow() {
        return idleLimitNanos == IDLE_NANOS
                && history.pauseNanos > Math.max(SHORT_PAUSE_NANOS, replayNanos)
                && transcript.isComplete();
    }

    /** Returns the values of {@code last_insert_rowid()} and {@code changes()} for the session's next transaction. */
    SessionState memory() {
        return transaction == null ? memory : transaction.memory();
    }

    /** Detaches the transaction from the open commit group. */
    void leaveGroup() {
        memory = memory();
        transaction = null;
        replayNanos = 0;
    }
}
