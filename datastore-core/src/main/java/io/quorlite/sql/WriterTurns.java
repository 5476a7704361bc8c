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
 * Who has a database's writer: on the leader one client after the other, in the order in which they came, and on every member the
 * log before them all.
 *
 * <p>What clients finish while others wait for their turn makes a round. It leaves when nobody waits, when it is large, or when many
 * came and left nothing in it; then nobody writes until the log has decided. Nobody hears the end of a transaction that may have seen
 * such a round before that.
 *
 * <p>Who has the turn, thinks and keeps others waiting is undone, and repeated when it goes on; so is, right behind the round, who
 * keeps those waiting who have ended in it. Those who wait see to that themselves; there is no timer.
 *
 * <p>Thread-safe. Clients' own threads run their statements, see {@link LeaderTransactions}. The lock guards who uses the writer,
 * not the use.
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
    private @Nullable Turn holder; // while the log decides: who goes on then
    private final WriterUse use;
    private @Nullable SqlRound sealed; // the log decides about it
    private @Nullable SqlRound leaving; // the same as long as it was not proposed
    private long others; // the last round that another leader made
    private long term; // in which this member leads, or led last
    private @Nullable SqlFailure closed = SqlFailure.notLeading();
    private @Nullable SqlFailure broken; // the same for good
    private volatile long groupWaitNanos = GROUP_WAIT_NANOS;

    /**
     * @param outcomeNanosMax how long a client waits for the log before its outcome is unknown
     * @param failures hears of an error after which nobody can write here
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

    /** Whether the transaction is over though its client has not ended it. */
    boolean isLost(Turn turn) {
        lock.lock();
        try {
            return turn.lost != null;
        } finally {
            lock.unlock();
        }
    }

    /** Whether another leader has changed what the transaction rested on when it ended. */
    boolean isOutdated(Turn turn) {
        lock.lock();
        try {
            return others > turn.restsOn;
        } finally {
            lock.unlock();
        }
    }

    /** How many transactions wait for their turn. */
    int waiting() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /** News for who waits in this line. */
    Condition news() {
        return lock.newCondition();
    }

    /** Ends the statement that the transaction runs or waits for, if it does. Any thread. */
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

    /** The round that is open, for who uses the writer. */
    OwnRound round() {
        OwnRound round = replica.own();
        if (round == null) {
            throw new IllegalStateException("no round is open");
        }
        return round;
    }

    /**
     * Waits for the turn; from then on the caller uses the writer, until it {@link #leave}s.
     *
     * @throws SqlFailure a conflict: the transaction is over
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
            turn.lost = SqlFailure.conflict("interrupted while others wrote");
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
                    turn.lost = SqlFailure.conflict("others wrote for ten seconds; repeat the transaction");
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

    /** Who is first in the line looks after the one who has the turn; it may not know yet that it is. */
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

    /** Waits for news; who watches looks meanwhile after those who have the turn and only think. */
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

    /** Ends a transaction whose client does not come again, nor run anything now. */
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
     * Ends a transaction that was undone while its client paused, and that keeps nothing: there is nothing to be done. Returns
     * false where it has to run again, as its client may have been told what is not true.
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
                turn.worked(0); // from now on it waits for the others' round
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
                turn.seen = Turn.Seen.KEPT; // all that it was told holds on this state
            }
            turn.leaveRound(); // first: it is undone without the lock, and another thread may come to give it up, too
            use.undo(round()::abandon);
        }
    }

    /**
     * The writer is not used any more; the turn goes on where the transaction does. Returns what the client is to hear of, null
     * for nothing.
     */
    @Nullable SqlFailure leave(Turn turn, long begunNanos, @Nullable SqlFailure failure) {
        lock.lock();
        try {
            use.end();
            if (turn.lost != null) { // taken away meanwhile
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
                turn.refused = closed; // which may have come while it was undone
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

    /** A transaction goes on after most failures, but not after all. */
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

    /** The writer is free, or may be: the next one's turn comes, or the round goes to the log. */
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

    /** Proposes what was sealed, without the lock, which the caller has once. */
    private void send() {
        SqlRound round = leaving;
        if (round != null) {
            leaving = null;
            long madeIn = term;
            lock.unlock();
            try {
                log.propose(round, madeIn, () -> lose(round));
            } catch (RuntimeException | Error e) {
                failed(e); // the log may have it or not, and nobody would ever say so
            } finally {
                lock.lock();
            }
        }
    }

    /** Waits until the log has decided about what the transaction did, or may have seen. */
    void awaitOutcome(Turn turn) throws SqlFailure {
        lock.lock();
        try {
            long deadline = System.nanoTime() + outcomeNanosMax;
            for (long left = outcomeNanosMax; !turn.settled; left = deadline - System.nanoTime()) {
                if (left <= 0) {
                    throw SqlFailure.unknown();
                }
                boolean watches = sealed == null && finished.isFirst(turn); // for all of the round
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

    /** The round has waited long enough for whoever has the turn. */
    private void leaveNow() {
        Turn slow = use.client();
        if (slow != null) {
            slow.givesWay = true;
            use.interrupt();
        } else if (use.isFree()) {
            leaveBehind(holder);
        }
    }

    /** The round leaves without that transaction, which stays the next one to go on. */
    private void leaveBehind(@Nullable Turn next) {
        if (next != null) {
            abandon(next);
        }
        if (closed == null && use.isFree()) { // else the log has come first
            seal();
            send();
        }
    }

    /** It is certain that the log will never have that round. */
    private void lose(SqlRound round) {
        locked(() -> {
            if (sealed == round && use.isFree()) { // else another's round has taken its place already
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

    /** This member leads in {@code newTerm}, and has applied all that came before. */
    void open(long newTerm) {
        locked(() -> {
            boolean old = sealed != null && term != newTerm;
            term = newTerm;
            closed = broken;
            if (old) {
                giveUp(); // the log has nothing of an earlier term any more that has not come by now
            }
        });
    }

    /** This member leads no more. About what the log has already, it still decides. */
    void close() {
        locked(() -> end(SqlFailure.notLeading()));
    }

    /** Nobody writes here any more, and nobody here hears what the log decides. */
    void retire() {
        locked(() -> {
            end(SqlFailure.closedHere());
            sealed = null; // whoever says that it is lost comes too late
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

    /** Does what a committed round says. Called for each in the log's order, by one thread. */
    Met meet(SqlRound round, long index, long term) throws DivergedException {
        lock.lock();
        try {
            if (!replica.follows(round)) {
                return Met.STALE;
            }
            if (sealed != null && sealed.isSame(round)) { // the replica forgets one that is lost without the lock
                use.begin(null); // as it was made here, nobody has to give way
            } else {
                loseHolder(SqlFailure.conflict("another leader's transaction came first; repeat this one"));
                finished.settle(SqlFailure.notLeading()); // whatever becomes of that round here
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

    /** Whoever has the turn, or would have it next, does not any more. */
    private void loseHolder(SqlFailure reason) {
        if (holder != null) {
            holder.lost = reason;
            holder = null;
        }
    }

    /** Nobody knows what the database is now. Returns what clients are told. */
    SqlFailure broken() {
        lock.lock();
        try {
            SqlFailure reason = new SqlFailure(SqlFailure.Kind.UNAVAILABLE, "this member cannot write its database");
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
