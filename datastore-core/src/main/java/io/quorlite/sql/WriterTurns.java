package io.quorlite.sql;

import io.quorlite.command.SqlRound;
import io.quorlite.sql.SqlReplica.Met;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler of a database's write lock. On the leader, clients get the lock in arrival order. On every member,
 * applying a log entry takes priority.
 *
 * <p>Transactions that finish while others are queued form a commit group. The group is proposed when the queue is
 * empty, when the group is large, or when many transactions have joined it without changing anything. No client writes
 * until its outcome is known. A transaction that may have seen the group's changes is not acknowledged before then
 * either.
 *
 * <p>A transaction is preempted if it holds the write lock while its client is idle and other transactions are queued.
 * It is rolled back, and its statements are replayed on the client's next call. A transaction is also preempted if it
 * delays finished transactions in the same commit group; it then runs first in the next group. The waiting threads do
 * the preempting, so there is no timer thread.
 *
 * <p>Thread-safe. Clients' own threads run their statements; see {@link LeaderTransactions}. The internal lock guards
 * only the scheduling state, and is not held while statements run.
 */
final class WriterTurns {
    /** How long a finished transaction waits for further transactions to join its commit group. */
    static final long GROUP_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final SqlReplica replica;
    private final RoundLog log;
    private final long outcomeNanosMax;
    private final Consumer<Throwable> failures;

    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
    private final UntoldTurns finished = new UntoldTurns();
    private @Nullable Turn holder; // while a group is replicating: the transaction that resumes first
    private final WriterUse use;
    private @Nullable SqlRound sealed; // the group whose outcome is pending
    private @Nullable SqlRound leaving; // the sealed group, until it is proposed
    private long others; // sequence number of the last group from another leader
    private long term; // the current or last term in which this member was the leader
    private @Nullable SqlFailure closed = SqlFailure.notLeading();
    private @Nullable SqlFailure broken; // like closed, but permanent
    private volatile long groupWaitNanos = GROUP_WAIT_NANOS;

    /**
     * Creates a scheduler that rejects writes until {@link #open}.
     *
     * @param outcomeNanosMax how long a client waits for replication before the outcome is reported as unknown
     * @param failures called with an error that leaves this replica unable to write
     */
    WriterTurns(SqlReplica replica, RoundLog log, long outcomeNanosMax, Consumer<Throwable> failures) {
        this.replica = replica;
        this.log = log;
        this.outcomeNanosMax = outcomeNanosMax;
        this.failures = failures;
        this.use = new WriterUse(replica.writer(), lock, this::failed);
    }

    /** Replaces {@link #GROUP_WAIT_NANOS}, so that a test can decide when a commit group closes. */
    void setGroupWait(long nanos) {
        groupWaitNanos = nanos;
    }

    private void failed(Throwable cause) {
        broken();
        failures.accept(cause);
    }

    /** Returns whether the transaction was aborted, as opposed to ended by its client. */
    boolean isLost(Turn turn) {
        lock.lock();
        try {
            return turn.lost != null;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether another leader's commit group was applied after the state on which the transaction ended. */
    boolean isOutdated(Turn turn) {
        lock.lock();
        try {
            return others > turn.restsOn;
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
    Condition news() {
        return lock.newCondition();
    }

    /** Cancels the transaction's running or queued statement, if any. May be called from any thread. */
    void cancel(Turn turn) {
        lock.lock();
        try {
            if (use.client() == turn) {
                turn.cancelled = true;
                use.interrupt();
            } else if (waiting.contains(turn) && !turn.ending) {
                turn.cancelled = true;
                turn.news.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the open commit group. Only the current user of the write connection may call this. */
    OwnRound round() {
        OwnRound round = replica.own();
        if (round == null) {
            throw new IllegalStateException("no commit group is open");
        }
        return round;
    }

    /**
     * Waits for the write lock. The caller may then use the write connection until it calls {@link #leave}.
     *
     * @throws SqlFailure if the transaction was aborted, or the wait was cancelled
     */
    void enter(Turn turn) throws SqlFailure {
        lock.lock();
        try {
            if (turn.lost == null && !(holder == turn && use.isFree() && sealed == null)) {
                awaitTurn(turn);
            }
            if (turn.lost != null) {
                throw turn.lost;
            }
            holder = turn;
            use.begin(turn);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            turn.lost = SqlFailure.conflict("interrupted while waiting for the write lock; retry the transaction");
            throw turn.lost;
        } finally {
            lock.unlock();
        }
    }

    private void awaitTurn(Turn turn) throws InterruptedException, SqlFailure {
        long deadline = System.nanoTime() + TURN_NANOS_MAX;
        if (holder == turn) {
            holder = null;
            waiting.addFirst(turn);
        } else {
            waiting.add(turn);
        }
        boolean come = false;
        try {
            while (!come) {
                long left = deadline - System.nanoTime();
                if (closed != null) {
                    turn.lost = closed;
                } else if (left <= 0) {
                    turn.lost = SqlFailure.conflict(
                            "timed out after 10 s waiting for the write lock; retry the transaction");
                }
                if (turn.lost != null || turn.cancelled) {
                    throw turn.lost != null ? turn.lost : SqlFailure.cancelled();
                }
                come = waiting.peek() == turn && isFreeFor(turn);
                if (!come) {
                    watch(turn, waiting.peek() == turn, left);
                }
            }
        } finally {
            waiting.remove(turn);
            turn.cancelled = false;
            if (!come) {
                passOn();
                send();
                wakeFirst();
            }
        }
    }

    /** Wakes the first queued transaction, unless it is already monitoring the lock holder for preemption. */
    private void haveWatched() {
        Turn first = waiting.peek();
        if (first != null && !first.watches) {
            first.news.signal();
        }
    }

    private void wakeFirst() {
        Turn first = waiting.peek();
        if (first != null) {
            first.news.signal();
        }
    }

    private boolean isFreeFor(Turn turn) {
        if (!isFree()) {
            return false;
        }
        OwnRound round = replica.own();
        return round == null || round.size() == 0 || !turn.alone && !round.isAlone();
    }

    private boolean isFree() {
        return holder == null && use.isFree() && sealed == null;
    }

    /**
     * Waits for a signal. If {@code watches} is set, wakes early and preempts a lock holder that has been idle too
     * long.
     */
    private void watch(Turn turn, boolean watches, long nanosMax) throws InterruptedException {
        turn.watches = watches;
        try {
            turn.news.awaitNanos(watches ? Math.min(nanosMax, Turn.THINKING_NANOS) : nanosMax);
        } finally {
            turn.watches = false;
        }
        Turn thinker = holder;
        if (watches && thinker != null && use.isFree() && sealed == null && thinker.thinksTooLong()) {
            holder = null;
            abandon(thinker);
            passOn();
            send();
        }
    }

    /** Aborts a transaction that has no call in progress and whose client will not call again. */
    void abandon(Turn turn, SqlFailure reason) {
        locked(() -> {
            if (holder == turn) {
                holder = null;
                abandon(turn);
                passOn();
                send();
            }
            turn.lost = reason;
        });
    }

    /**
     * Rolls back a transaction that is already preempted, which needs no work on the write connection. Returns false if
     * it is not preempted, or if it must be replayed because its client may have seen changes that were then lost.
     */
    boolean endUndone(Turn turn) {
        lock.lock();
        try {
            if (turn.transaction != null || turn.seen == Turn.Seen.LOST) {
                return false;
            }
            turn.ended = true;
            turn.settled = turn.seen == Turn.Seen.KEPT;
            if (!turn.settled) {
                turn.worked(0); // from now on it waits for the commit group that it saw
                finished.add(turn);
            }
            if (holder == turn) {
                holder = null;
                passOn();
                send();
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void abandon(Turn turn) {
        if (turn.transaction != null) {
            if (round().size() > 0) {
                finished.saw(turn);
            } else {
                turn.seen = Turn.Seen.KEPT; // it has seen only committed data
            }
            turn.leaveRound(); // first, because the undo releases the lock and another thread might abandon it too
            use.undo(round()::abandon);
        }
    }

    /**
     * Ends the caller's use of the write connection. An open transaction keeps the write lock unless it is preempted.
     * Returns the failure to report to the client, or null if there is none.
     */
    @Nullable SqlFailure leave(Turn turn, long begunNanos, @Nullable SqlFailure failure) {
        lock.lock();
        try {
            use.end();
            if (turn.lost != null) { // aborted meanwhile
                return turn.lost;
            }
            boolean gaveWay = turn.givesWay && !turn.cancelled;
            turn.givesWay = false;
            turn.cancelled = false;
            long workNanos = System.nanoTime() - begunNanos;
            turn.worked(workNanos);
            round().worked(workNanos);
            if (gaveWay && failure != null && failure.kind() == SqlFailure.Kind.CANCELLED) {
                leaveBehind(turn);
                return null;
            }
            if (failure != null) {
                fail(turn, failure);
            }
            if (turn.ended) {
                turn.refused = closed; // the scheduler may have closed during the undo
                turn.settled = closed != null || round().size() == 0;
                turn.restsOn = round().size() == 0 ? replica.position().sequence() : Turn.NOWHERE;
                if (!turn.settled) {
                    finished.add(turn);
                }
            } else if (failure == null && turn.isSlow() && (!waiting.isEmpty() || round().size() > 0)) {
                abandon(turn);
            }
            if (turn.transaction == null) {
                holder = null;
                passOn();
                send();
            } else {
                haveWatched();
            }
            return failure;
        } finally {
            lock.unlock();
        }
    }

    /** Replaces {@link #leave} if the state of the open commit group is unknown: rolls the group back, and fails all its transactions. */
    void abort(Turn turn, SqlFailure reason) {
        locked(() -> {
            turn.leaveRound();
            turn.lost = reason;
            loseHolder(reason);
            finished.settle(reason);
            use.undo(replica::undo);
            passOn();
            send();
        });
    }

    /** Handles a failed call, and rolls the transaction back if the failure requires it. */
    private void fail(Turn turn, SqlFailure failure) {
        boolean isOver = turn.transaction != null && turn.transaction.isOver();
        if (failure.kind() == SqlFailure.Kind.ALONE) {
            turn.alone = true;
            abandon(turn);
        } else if (failure.kind() == SqlFailure.Kind.CONFLICT || isOver || turn.endsWithFailure) {
            abandon(turn);
            turn.lost = isOver ? SqlFailure.ended() : failure;
            turn.ended = isOver;
        }
    }

    /** If the write connection is free, wakes the next queued transaction or seals the commit group. */
    private void passOn() {
        if (closed != null || !isFree()) {
            return;
        }
        OwnRound round = replica.own();
        if (round != null && round.size() == 0 && (waiting.isEmpty() || round.isFull())) {
            use.undo(replica::undo);
            round = null;
        }
        Turn next = waiting.peek();
        if (round != null && round.size() > 0 && (next == null || next.alone || round.isFull())) {
            seal();
        } else {
            wakeFirst();
        }
    }

    private void seal() {
        sealed = replica.seal();
        leaving = sealed;
    }

    /**
     * Proposes the sealed commit group, if it has not been proposed yet. The caller must hold the lock exactly once; it
     * is released during the proposal.
     */
    private void send() {
        SqlRound round = leaving;
        if (round != null) {
            leaving = null;
            long madeIn = term;
            lock.unlock();
            try {
                log.propose(round, madeIn, () -> lose(round));
            } catch (RuntimeException | Error e) {
                failed(e); // the outcome is unknown, and would never be reported
            } finally {
                lock.lock();
            }
        }
    }

    /** Waits for the outcome of the commit group that contains the transaction, or whose changes it may have seen. */
    void awaitOutcome(Turn turn) throws SqlFailure {
        lock.lock();
        try {
            long deadline = System.nanoTime() + outcomeNanosMax;
            for (long left = outcomeNanosMax; !turn.settled; left = deadline - System.nanoTime()) {
                if (left <= 0) {
                    throw SqlFailure.unknown();
                }
                boolean watches = sealed == null && finished.isFirst(turn); // on behalf of the whole group
                watch(turn, watches, left);
                if (watches && sealed == null && !turn.settled && turn.idleNanos() >= groupWaitNanos) {
                    leaveNow();
                }
            }
            if (turn.refused != null) {
                throw turn.refused;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.unknown();
        } finally {
            if (!turn.settled) {
                finished.remove(turn);
            }
            lock.unlock();
        }
    }

    /** Preempts the lock holder, because the commit group has waited long enough for it. */
    private void leaveNow() {
        Turn slow = use.client();
        if (slow != null) {
            slow.givesWay = true;
            use.interrupt();
        } else if (use.isFree()) {
            leaveBehind(holder);
        }
    }

    /**
     * Proposes the commit group without the transaction {@code next}, which is preempted and resumes first afterwards.
     */
    private void leaveBehind(@Nullable Turn next) {
        if (next != null) {
            abandon(next);
        }
        if (closed == null && use.isFree()) { // otherwise a log entry or a close has intervened
            seal();
            send();
        }
    }

    /** Discards a proposed commit group that is certain never to be committed. */
    private void lose(SqlRound round) {
        locked(() -> {
            if (sealed == round && use.isFree()) { // otherwise another leader's group has already replaced it
                giveUp();
                passOn();
                send();
            }
        });
    }

    private void giveUp() {
        sealed = null;
        use.undo(replica::undo);
        finished.settle(SqlFailure.notLeading());
    }

    /** Starts accepting writes in {@code newTerm}. All earlier entries must have been applied. */
    void open(long newTerm) {
        locked(() -> {
            boolean old = sealed != null && term != newTerm;
            term = newTerm;
            closed = broken;
            if (old) {
                giveUp(); // a group from an earlier term that has not arrived by now never will
            }
        });
    }

    /**
     * Stops accepting writes after leadership is lost. A group that is already proposed still waits for its outcome.
     */
    void close() {
        locked(() -> end(SqlFailure.notLeading()));
    }

    /**
     * Stops accepting writes because the database is closing. Clients that wait for a proposed group get an unknown
     * outcome.
     */
    void retire() {
        locked(() -> {
            end(SqlFailure.closedHere());
            sealed = null; // ignore a later report that the group is lost
            finished.settle(SqlFailure.unknown());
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
        loseHolder(reason);
        if (sealed == null) {
            use.takeOver();
            use.undo(replica::undo);
            finished.settle(reason);
        }
        waiting.forEach(turn -> turn.news.signal());
    }

    /**
     * Applies a committed commit group and notifies the waiting clients. Must be called by one thread, in log order.
     */
    Met meet(SqlRound round, long index, long term) throws DivergedException {
        lock.lock();
        try {
            if (!replica.follows(round)) {
                return Met.STALE;
            }
            if (sealed != null && sealed.isSame(round)) { // use our field: the replica clears its own without the lock
                use.begin(null); // our own group, so no transaction has to be aborted
            } else {
                loseHolder(SqlFailure.conflict(
                        "the leader changed, and another leader's transaction committed first; retry the transaction"));
                // certain to have failed, even if applying the other group fails
                finished.settle(SqlFailure.notLeading());
                sealed = null;
                use.takeOver();
            }
        } finally {
            lock.unlock();
        }
        Met met;
        try {
            met = replica.meet(round, index, term);
        } catch (RuntimeException | Error | DivergedException e) {
            broken();
            throw e;
        }
        lock.lock();
        try {
            SqliteError refused = replica.refused();
            SqlFailure failure = refused == null ? null : commitFailure(round, refused);
            finished.settle(met == Met.OWN ? failure : SqlFailure.notLeading());
            sealed = null;
            others = met == Met.OTHER ? round.sequence() : others;
            use.end();
            passOn();
            send();
        } finally {
            lock.unlock();
        }
        return met;
    }

    /** Returns the error for the clients of a group that could not commit. In a group of several, the transaction at fault is unknown. */
    private static SqlFailure commitFailure(SqlRound round, SqliteError error) {
        return round.transactions().size() == 1
                ? error.failure()
                : SqlFailure.conflict(
                        "the transaction's commit group could not commit (" + error.message() + "); retry it");
    }

    /** Aborts the transaction that holds the write lock or is due to resume first. */
    private void loseHolder(SqlFailure reason) {
        if (holder != null) {
            holder.lost = reason;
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
            loseHolder(reason);
            use.end();
            finished.settle(sealed == null ? reason : SqlFailure.unknown());
            waiting.forEach(turn -> turn.news.signal());
            return reason;
        } finally {
            lock.unlock();
        }
    }
}
