package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.sofajraft.util.timer.Timeout;
import io.quorlite.sofajraft.util.timer.Timer;
import io.quorlite.sofajraft.util.timer.TimerTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BackoffTimerTest {
    private final ElectionBackoff patience = new ElectionBackoff(() -> true);
    private final ManualTimer hand = new ManualTimer();
    private final BackoffTimer timer = new BackoffTimer(hand, patience, true);
    private int ran;

    private Timeout start() {
        return timer.newTimeout(timeout -> ran++, 500, TimeUnit.MILLISECONDS);
    }

    /** Fires base timeouts until the task runs, and returns their number. */
    private int baseTimeoutsUntilExpiry() throws Exception {
        int before = ran;
        int passed = 0;
        while (ran == before) {
            hand.pass();
            passed++;
        }
        return passed;
    }

    @Test
    void eachTimeoutWithoutLeaderIsTwiceAsLong() throws Exception {
        List<Integer> lengths = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            start();
            lengths.add(baseTimeoutsUntilExpiry());
        }
        assertThat(lengths).containsExactly(1, 2, 4, 8, 8);
    }

    @Test
    void newLeaderEndsExtendedTimeoutAtNextBaseTimeout() throws Exception {
        for (int i = 0; i < 3; i++) {
            start();
            baseTimeoutsUntilExpiry();
        }
        start();
        hand.pass();
        patience.leader(true);
        assertThat(baseTimeoutsUntilExpiry()).isEqualTo(1);
    }

    @Test
    void electNowExpiresExtendedTimeoutImmediately() throws Exception {
        for (int i = 0; i < 3; i++) {
            start();
            baseTimeoutsUntilExpiry();
        }
        Timeout stretched = start();
        patience.electNow();
        hand.pass();
        assertThat(stretched.isExpired()).isTrue();
        assertThat(ran).isEqualTo(4);
    }

    @Test
    void electionTimeoutDoesNotExpireWhileMemberMayNotStand() throws Exception {
        AtomicBoolean may = new AtomicBoolean();
        BackoffTimer elections = new BackoffTimer(hand, new ElectionBackoff(() -> true, may::get), true);
        Timeout election = elections.newTimeout(timeout -> ran++, 500, TimeUnit.MILLISECONDS);
        for (int i = 0; i < 100; i++) {
            hand.pass();
        }
        assertThat(ran).isZero();
        assertThat(election.isExpired()).isFalse();
        may.set(true);
        assertThat(baseTimeoutsUntilExpiry()).isEqualTo(1);
    }

    @Test
    void canBeCancelledWhileExtendedButNotAfterExpiry() throws Exception {
        start();
        baseTimeoutsUntilExpiry();
        Timeout stretched = start();
        hand.pass();
        assertThat(stretched.cancel()).isTrue();
        assertThat(stretched.isCancelled()).isTrue();
        assertThat(hand.pending()).isFalse();
        Timeout expired = start();
        baseTimeoutsUntilExpiry();
        assertThat(expired.cancel()).isFalse();
        assertThat(expired.isExpired()).isTrue();
        assertThat(ran).isEqualTo(2);
    }

    /** A manual timer with one pending timeout, which the test fires. */
    private static final class ManualTimer implements Timer {
        private @Nullable TimerTask pending;

        boolean pending() {
            return pending != null;
        }

        void pass() throws Exception {
            TimerTask due = pending;
            pending = null;
            if (due == null) {
                throw new AssertionError("nothing is to come");
            }
            due.run(new HandTimeout(due));
        }

        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            pending = task;
            return new HandTimeout(task);
        }

        @Override
        public Set<Timeout> stop() {
            return Set.of();
        }

        private final class HandTimeout implements Timeout {
            private final TimerTask task;

            HandTimeout(TimerTask task) {
                this.task = task;
            }

            @Override
            public Timer timer() {
                return ManualTimer.this;
            }

            @Override
            public TimerTask task() {
                return task;
            }

            @Override
            public boolean isExpired() {
                return pending != task;
            }

            @Override
            public boolean isCancelled() {
                return false;
            }

            @Override
            public boolean cancel() {
                pending = null;
                return true;
            }
        }
    }
}
