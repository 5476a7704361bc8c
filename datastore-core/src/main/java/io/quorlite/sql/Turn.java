package io.quorlite.sql;

import io.quorlite.command.SqlStatement.Memory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling state of a client's transaction that holds or waits for the write lock. One thread at a time runs it;
 * the fields that other threads read are guarded by the lock of {@link WriterTurns}.
 */
final class Turn {
    /** How long a client may be idle in its transaction while other transactions wait, before it is preempted. */
    static final long THINKING_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The idle limit for a transaction whose client has seen an inserted rowid, which a replay after other inserts
     * would change, or whose client recently had a conflict.
     */
    static final long THINKING_LONGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The idle limit after {@code BEGIN IMMEDIATE}, and the upper bound of all idle limits. */
    static final long THINKING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * After a call that takes longer than this, a client may be idle for {@link #WORTH} times the call's duration,
     * because a replay would be expensive.
     */
    static final long COSTLY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int WORTH = 10;

    /** The client pause above which it pays to preempt its transaction right after each call. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(150);

    /** A sequence number that no commit group has. */
    static final long NOWHERE = -1;

    final Transcript transcript;

    /** The sequence number of the last commit group visible to all reads so far, or {@link #NOWHERE}. */
    long readSequence = NOWHERE;

    /** Awaited before reporting the end of a transaction that has no log entry; null if stale reads are acceptable. */
    @Nullable ReadBarrier barrier;

    /** For a transaction that ended without a log entry, the sequence number of the last commit group before it. */
    long restsOn = NOWHERE;

    /** Signalled when something that this transaction waits for may have changed. */
    final Condition news;

    /** Whether this transaction's waiting thread periodically checks if the lock holder should be preempted. */
    boolean watches;

    /**
     * The transaction on the write connection; null before it gets the write lock, while it is preempted, and after it
     * ends.
     */
    @Nullable OwnTransaction transaction;

    /** The fate of the uncommitted transactions whose changes this one had seen when it was preempted. */
    enum Seen {
        /** They were committed, or there were none. */
        KEPT,
        UNDECIDED,
        LOST
    }

    Seen seen = Seen.KEPT;

    /** The reason why the transaction was aborted; null if it was not. */
    @Nullable SqlFailure lost;

    /** Whether the transaction needs a commit group of its own. */
    boolean alone;

    /** Whether foreign keys are not enforced in the transaction. */
    boolean withoutKeys;

    /** How long the client may be idle before waiting transactions preempt this one. */
    long thinkingNanosMax = THINKING_NANOS;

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
    boolean givesWay;

    /** Whether the client or a constraint has ended the transaction. */
    boolean ended;

    /** Whether the transaction ended with changes to replicate. */
    boolean kept;

    /** Whether the outcome of the ended transaction is known. */
    boolean settled;

    /** The failure from replication or from the commit; null if there was none. */
    @Nullable SqlFailure refused;

    private ClientPace pace = new ClientPace();
    private long idleSinceNanos; // 0 until the first call completes
    private long repeatNanos;
    private Memory memory;

    Turn(Transcript transcript, Condition news) {
        this.transcript = transcript;
        this.news = news;
        this.memory = transcript.memory();
    }

    /** Links this transaction to its client's history. Must be called before the first statement. */
    void follow(ClientPace former) {
        pace = former;
        if (former.nextIsCareful()) {
            mayThink(THINKING_LONGER_NANOS);
        }
    }

    /** Records the start of a client call, and how long the client was idle before it. */
    void called() {
        if (idleSinceNanos != 0) {
            pace.pauseNanos = idleNanos();
        }
    }

    /** Records a failure that is reported to the client. */
    void failed(SqlFailure failure) {
        if (failure.kind() == SqlFailure.Kind.CONFLICT) {
            pace.metConflict();
        }
    }

    /** Records the end of a call that took {@code nanos}, and starts the idle timer. */
    void worked(long nanos) {
        idleSinceNanos = System.nanoTime();
        repeatNanos = Math.min(repeatNanos + nanos, THINKING_NANOS_MAX);
        if (nanos > COSTLY_NANOS) {
            mayThink(Math.min(WORTH * nanos, THINKING_NANOS_MAX));
        }
    }

    /** Raises the idle limit to at least {@code nanos}. */
    void mayThink(long nanos) {
        thinkingNanosMax = Math.max(thinkingNanosMax, nanos);
    }

    long idleNanos() {
        return System.nanoTime() - idleSinceNanos;
    }

    /**
     * Returns whether the transaction has been idle long enough to be preempted. The limit is at least the time that a
     * replay would take.
     */
    boolean thinksTooLong() {
        return idleNanos() >= Math.max(thinkingNanosMax, repeatNanos);
    }

    /**
     * Returns whether to preempt the transaction right after a call, because its client's last pause was longer than a
     * replay would take.
     */
    boolean isSlow() {
        return thinkingNanosMax == THINKING_NANOS
                && pace.pauseNanos > Math.max(SHORT_PAUSE_NANOS, repeatNanos)
                && transcript.isWhole();
    }

    /** Returns the values of {@code last_insert_rowid()} and {@code changes()} for the session's next transaction. */
    Memory memory() {
        return transaction == null ? memory : transaction.memory();
    }

    /** Detaches the transaction from the open commit group. */
    void leaveRound() {
        memory = memory();
        transaction = null;
        repeatNanos = 0;
    }
}
