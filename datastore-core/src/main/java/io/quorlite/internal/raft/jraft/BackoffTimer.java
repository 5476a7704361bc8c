package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.util.timer.Timeout;
import io.quorlite.sofajraft.util.timer.Timer;
import io.quorlite.sofajraft.util.timer.TimerTask;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A SOFAJRaft election or vote timer whose timeouts are extended by the member's {@link ElectionBackoff}. An extended
 * timeout is waited out in steps of the normal timeout, and the backoff is checked again after each step, so that it
 * ends as soon as a leader is found. Thread-safe.
 */
final class BackoffTimer implements Timer {
    private final Timer timer;
    private final ElectionBackoff backoff;
    private final boolean waitsForLeader;

    /**
     * Wraps {@code timer} so that its timeouts follow {@code backoff}.
     *
     * @param waitsForLeader true for the election timer, which can be expired early; false for the vote timer
     */
    BackoffTimer(Timer timer, ElectionBackoff backoff, boolean waitsForLeader) {
        this.timer = timer;
        this.backoff = backoff;
        this.waitsForLeader = waitsForLeader;
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        BackoffTimeout timeout = new BackoffTimeout(task, delay, unit);
        if (waitsForLeader) {
            backoff.electionTimeoutStarted(timeout::expire);
        }
        return timeout;
    }

    @Override
    public Set<Timeout> stop() {
        return timer.stop();
    }

    private final class BackoffTimeout implements Timeout, TimerTask {
        private enum State {
            PENDING,
            EXPIRED,
            CANCELLED
        }

        private final TimerTask task;
        private final long delay;
        private final TimeUnit unit;
        // the number of unextended timeouts that have elapsed; this and the following fields are guarded by this
        private long passed;
        private boolean expiredEarly;
        private State state = State.PENDING;
        private Timeout current;

        BackoffTimeout(TimerTask task, long delay, TimeUnit unit) {
            this.task = task;
            this.delay = delay;
            this.unit = unit;
            synchronized (this) { // the timer's thread could otherwise run before current is set
                this.current = timer.newTimeout(this, delay, unit);
            }
        }

        /** Makes the timeout expire now, on the timer's thread. */
        synchronized void expire() {
            if (state == State.PENDING && current.cancel()) {
                expiredEarly = true;
                current = timer.newTimeout(this, 0, unit);
            }
        }

        @Override
        public void run(Timeout passedNow) throws Exception {
            synchronized (this) {
                if (state != State.PENDING) {
                    return;
                }
                passed++;
                boolean early = !expiredEarly && passed * delay < backoff.withBackoff(delay);
                if (early || (waitsForLeader && !backoff.mayStand())) {
                    current = timer.newTimeout(this, delay, unit);
                    return;
                }
                state = State.EXPIRED;
            }
            backoff.timedOut();
            task.run(this);
        }

        @Override
        public synchronized boolean cancel() {
            if (state != State.PENDING) {
                return false;
            }
            state = State.CANCELLED;
            current.cancel(); // if this fails, the task is running and will see CANCELLED
            return true;
        }

        @Override
        public Timer timer() {
            return BackoffTimer.this;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public synchronized boolean isExpired() {
            return state == State.EXPIRED;
        }

        @Override
        public synchronized boolean isCancelled() {
            return state == State.CANCELLED;
        }
    }
}
