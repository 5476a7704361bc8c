package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.state.AppliedClosure;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the leader's ReadIndex rounds, which confirm its leadership with a quorum. The caller starts a round only after
 * the previous round has completed. Thread-safe.
 *
 * <p>With up to three voters, one follower's response completes a quorum, so most rounds send a heartbeat only to the
 * follower that responded first last time. If that follower is late, the round is sent again to all voters.
 *
 * <p>This class adds two safeguards to SOFAJRaft. First, no round starts before the leader has applied its first entry
 * of the term; SOFAJRaft omits that check in a single-node cluster. Second, during a membership change the leader
 * commits an empty entry instead of running a round. The commit needs majorities of both the old and the new
 * configuration, whereas SOFAJRaft's round would contact only the new one.
 */
final class LeaderRounds {
    private static final int RETRY_MILLIS = 5;

    /** The time after which a follower's response is late, and the interval at which a round in flight is checked. */
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * One in this many ReadIndex rounds sends heartbeats to all voters instead of only the fastest follower, so that
     * the leader notices if another follower has become faster.
     */
    private static final int ROUNDS_PER_COMPARISON = 32;

    private static final long NO_FOLLOWER = 0;

    private final EngineNode engine;
    private final Leadership leadership;
    private final BooleanSupplier membersChanging;
    private final ScheduledExecutorService timer;
    private final Duration timeout;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile @Nullable Round current;
    private volatile long fastestFollower = NO_FOLLOWER;

    LeaderRounds(
            EngineNode engine,
            Leadership leadership,
            BooleanSupplier membersChanging,
            ScheduledExecutorService timer,
            Duration timeout) {
        this.engine = engine;
        this.leadership = leadership;
        this.membersChanging = membersChanging;
        this.timer = timer;
        this.timeout = timeout;
    }

    /** Starts a round, whose result is the read index. */
    CompletableFuture<Long> start() {
        if (rounds.incrementAndGet() % ROUNDS_PER_COMPARISON == 0) {
            fastestFollower = NO_FOLLOWER;
        }
        Round round = new Round();
        current = round;
        round.run();
        if (!round.result.isDone()) { // a single-node cluster completes immediately
            scheduleCheck();
        }
        return round.result;
    }

    /** Schedules one check for all rounds, because a deadline for each round would wake the timer thread each time. */
    private void scheduleCheck() {
        if (checkScheduled.compareAndSet(false, true)) {
            timer.schedule(this::checkCurrent, LATE_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private void checkCurrent() {
        checkScheduled.set(false);
        Round round = current;
        if (round != null && !round.result.isDone()) {
            scheduleCheck();
            round.check();
        }
    }

    /**
     * One ReadIndex round. A round fails if followers are lagging or still connecting. The round is then retried until
     * the timeout, as long as this member is the leader of the same term.
     */
    private final class Round implements Runnable {
        final CompletableFuture<Long> result = new CompletableFuture<>();
        private final long term = leadership.view().term();
        private final long startedNanos = System.nanoTime();
        private volatile boolean omitsVoter;

        @Override
        public void run() {
            Leadership.View view = leadership.view();
            omitsVoter = false;
            if (!view.leading() || view.term() != term) {
                fail(Kind.LEADER_CHANGED, "the leader of term " + term + " has lost its leadership");
            } else if (!view.ready()) {
                retry();
            } else if (membersChanging.getAsBoolean()) {
                engine.propose(new Task(ByteBuffer.allocate(0), new BarrierEntry(), term));
            } else {
                sendHeartbeats();
            }
        }

        private void sendHeartbeats() {
            List<Long> partners = engine.pairs().partners(term);
            if (partners.isEmpty()) {
                engine.confirmLeadership(this::succeed, this::retry);
                return;
            }
            long fastest = fastestFollower;
            List<Long> targets = partners.contains(fastest) ? List.of(fastest) : partners;
            omitsVoter = targets.size() < partners.size();
            AtomicInteger notFailed = new AtomicInteger(targets.size());
            for (long target : targets) {
                engine.pairs().confirmWith(target, term, index -> confirmedBy(target, index), () -> {
                    if (notFailed.decrementAndGet() == 0) {
                        fastestFollower = NO_FOLLOWER;
                        omitsVoter = false;
                        retry();
                    }
                });
            }
        }

        private void confirmedBy(long follower, long index) {
            if (!result.isDone()) {
                // If even the first response is late, all links are slow. The next round then goes to all voters,
                // because trying a single follower first would delay every round.
                fastestFollower = ageNanos() < LATE_NANOS ? follower : NO_FOLLOWER;
                succeed(index);
            }
        }

        void check() {
            if (ageNanos() >= timeout.toNanos()) {
                fail(Kind.TIMEOUT, "no quorum confirmed the leadership within " + timeout.toMillis() + " ms");
            } else if (omitsVoter && ageNanos() >= LATE_NANOS) {
                fastestFollower = NO_FOLLOWER;
                run();
            }
        }

        private long ageNanos() {
            return System.nanoTime() - startedNanos;
        }

        private void retry() {
            if (!result.isDone()) {
                timer.schedule(this, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void succeed(long index) {
            Leadership.View view = leadership.view();
            if (view.ready() && view.term() == term) {
                result.complete(index);
            } else {
                fail(Kind.LEADER_CHANGED, "the leader of term " + term + " has lost its leadership");
            }
        }

        private void fail(Kind kind, String message) {
            result.completeExceptionally(new ReplicationException(kind, message));
        }

        private final class BarrierEntry implements AppliedClosure {
            @Override
            public void applied(long index) {
                succeed(index);
            }

            @Override
            public void run(Status status) {
                if (status.getRaftError() == RaftError.ENODESHUTDOWN) {
                    fail(Kind.STOPPED, "the Raft node is stopping");
                } else {
                    retry(); // the entry is not known to be applied, so retry
                }
            }
        }
    }
}
