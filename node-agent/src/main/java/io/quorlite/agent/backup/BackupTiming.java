package io.quorlite.agent.backup;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member should start the cluster's next scheduled backup. Followers have priority over the leader.
 * Among them, the member that took the last backup goes first, so that the backups stay on one host; the other members
 * take over some minutes later. Pure.
 */
final class BackupTiming {
    /**
     * The upper limit of the step, which is the delay after a node starts. Members of successive priorities are half a
     * step apart.
     */
    private static final Duration STEP_MAX = Duration.ofMinutes(10);

    /** The number of steps per backup interval: a twelve-hour interval gives a ten-minute step. */
    private static final int STEPS = 72;

    /**
     * The minimum delay between priorities, so that the preferred member has time to start even if the interval is
     * short.
     */
    private static final Duration FAILOVER_DELAY_MIN = Duration.ofSeconds(3);

    private static final int CLAIM_TIMEOUT_DIVISOR = 6;
    private static final Duration CLAIM_TIMEOUT_MIN = Duration.ofMinutes(1);

    private static final Duration RETRY_MAX = Duration.ofHours(1);
    private static final int DOUBLINGS_MAX = 10;

    private BackupTiming() {}

    /** A member's priority for taking the next backup. */
    enum Priority {
        FIRST,
        NEXT,
        LAST
    }

    /**
     * The time elapsed since several events, by this member's monotonic clock. A component is null if its event has not
     * occurred.
     *
     * @param start since this node started
     * @param othersStart since another member started a backup that it has not finished
     */
    record Elapsed(
            Duration start,
            @Nullable Duration success,
            @Nullable Duration failure,
            @Nullable Duration othersStart) {}

    /**
     * Returns the priority of member {@code self}.
     *
     * @param members the IDs of all members
     */
    static Priority priority(String self, String leader, List<String> members, BackupState state) {
        if (members.size() == 1) {
            return Priority.FIRST;
        }
        if (self.equals(leader)) {
            return Priority.LAST;
        }
        String failed = state.failure() == null ? "" : state.failure().member();
        String last = state.last() == null ? "" : state.last().member();
        boolean isOneFirst = !last.equals(leader) && !last.equals(failed) && members.contains(last);
        return (isOneFirst ? self.equals(last) : !self.equals(failed)) ? Priority.FIRST : Priority.NEXT;
    }

    /**
     * Returns the time until this member should start a backup; zero or negative means now.
     *
     * @param failures the number of consecutive failed attempts
     */
    static Duration timeUntilDue(Duration every, Elapsed times, int failures, Priority place) {
        Duration step = min(STEP_MAX, every.dividedBy(STEPS));
        Duration left = step.minus(times.start());
        left = most(left, times.success(), every);
        left = most(left, times.failure(), retryBackoff(every, failures));
        Duration lost = every.dividedBy(CLAIM_TIMEOUT_DIVISOR);
        left = most(left, times.othersStart(), lost.compareTo(CLAIM_TIMEOUT_MIN) < 0 ? CLAIM_TIMEOUT_MIN : lost);
        Duration standIn = step.dividedBy(2);
        return left.plus((standIn.compareTo(FAILOVER_DELAY_MIN) < 0 ? FAILOVER_DELAY_MIN : standIn)
                .multipliedBy(place.ordinal()));
    }

    /**
     * Returns the retry backoff. For a twelve-hour interval it starts at one minute and doubles with each failure, up
     * to one hour.
     */
    static Duration retryBackoff(Duration every, int failures) {
        Duration first = every.dividedBy(10L * STEPS);
        Duration longest = min(RETRY_MAX, every);
        return min(longest, first.multipliedBy(1L << Math.min(DOUBLINGS_MAX, Math.max(0, failures - 1))));
    }

    private static Duration most(Duration left, @Nullable Duration since, Duration wait) {
        Duration other = since == null ? left : wait.minus(since);
        return other.compareTo(left) > 0 ? other : left;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * Tracks the age of an event in a replicated record by the local monotonic clock. A change observed while this
     * member runs counts as having happened at that moment. Only the first observation relies on the writer's wall
     * clock. Not thread-safe.
     */
    static final class AgeTracker {
        private boolean looked;
        private @Nullable Object seen;
        private long atNanos;

        /**
         * Returns the age of the event, or null if {@code what} is null.
         *
         * @param what the event; a value that is not equal to the previous one is a new event
         * @param wroteMillis the time of the event, by the writer's wall clock
         */
        @Nullable Duration age(@Nullable Object what, long wroteMillis, long nowMillis, long nowNanos) {
            if (!looked || !Objects.equals(seen, what)) {
                long ageMillis = looked ? 0 : Math.max(0, nowMillis - wroteMillis);
                atNanos = nowNanos - Duration.ofMillis(ageMillis).toNanos();
                seen = what;
                looked = true;
            }
            return what == null ? null : Duration.ofNanos(nowNanos - atNanos);
        }
    }
}
