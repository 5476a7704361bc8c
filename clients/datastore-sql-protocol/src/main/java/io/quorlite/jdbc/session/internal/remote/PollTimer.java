package io.quorlite.jdbc.session.internal.remote;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The timer that limits how long the polls of one remote SQL session wait for a response. Scheduling a timeout wakes
 * the JDK's timer thread, and nearly every call ends long before its timeout. So the session's polls share one alarm,
 * which stays scheduled after a call ends. If the alarm fires before the deadline of the poll that is waiting then, it
 * is scheduled again for the remaining time. Thread-safe.
 */
final class PollTimer {
    /** The result of a poll whose wait time expired before the response was ready. Compared by identity. */
    static final byte[] EXPIRED = new byte[0];

    private final LongSupplier nanoClock;
    private final LongFunction<CompletableFuture<Boolean>> alarms;

    // guarded by this:
    private @Nullable CompletableFuture<byte[]> waiting;
    private long deadlineNanos;
    private @Nullable CompletableFuture<Boolean> alarm;
    private long alarmNanos;

    PollTimer() {
        this(
                System::nanoTime,
                nanos -> new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS));
    }

    /**
     * Creates a timer with the given source of time.
     *
     * @param alarms returns a future that completes after the given number of nanoseconds, unless it is cancelled
     */
    PollTimer(LongSupplier nanoClock, LongFunction<CompletableFuture<Boolean>> alarms) {
        this.nanoClock = nanoClock;
        this.alarms = alarms;
    }

    /** Returns a future that completes with {@code response}, or with {@link #EXPIRED} after {@code waitMillis}. */
    CompletableFuture<byte[]> await(CompletableFuture<byte[]> response, int waitMillis) {
        if (response.isDone()) {
            return response;
        }
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(1, waitMillis));
        CompletableFuture<byte[]> poll = response.copy();
        synchronized (this) {
            if (waiting != null && !waiting.isDone()) {
                // Another poll is still waiting, so schedule a separate timeout for this poll. The cost is acceptable,
                // because polls overlap only after a lost message.
                CompletableFuture<Boolean> own = alarms.apply(waitNanos);
                var unusedExpiry = own.thenRun(() -> poll.complete(EXPIRED));
                var unusedCancel = poll.thenRun(() -> own.cancel(false));
                return poll;
            }
            waiting = poll;
            deadlineNanos = nanoClock.getAsLong() + waitNanos;
        }
        var unused = poll.thenRun(() -> forget(poll));
        check();
        return poll;
    }

    /** Drops the reference to a completed poll, which would keep its response in memory. */
    private synchronized void forget(CompletableFuture<byte[]> poll) {
        if (poll.equals(waiting)) {
            waiting = null;
        }
    }

    /** Expires the waiting poll if its deadline has passed, and otherwise ensures that an alarm fires by then. */
    private void check() {
        CompletableFuture<byte[]> poll;
        CompletableFuture<Boolean> scheduled = null;
        synchronized (this) {
            poll = waiting;
            if (poll == null) {
                return;
            }
            long remainingNanos = deadlineNanos - nanoClock.getAsLong();
            if (remainingNanos > 0) {
                if (alarm != null && !alarm.isDone() && alarmNanos - deadlineNanos <= 0) {
                    return;
                }
                cancelAlarm();
                scheduled = alarms.apply(remainingNanos);
                alarm = scheduled;
                alarmNanos = deadlineNanos;
            }
        }
        // Both branches may run the poll's callbacks, so the lock must not be held.
        if (scheduled == null) {
            poll.complete(EXPIRED);
        } else {
            var unused = scheduled.thenRun(this::check);
        }
    }

    /** Cancels the alarm of a closed session, unless a poll is still waiting. */
    synchronized void release() {
        if (waiting == null) {
            cancelAlarm();
        }
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
    }
}
