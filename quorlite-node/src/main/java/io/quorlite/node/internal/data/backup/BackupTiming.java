package io.quorlite.node.internal.data.backup;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member should start the cluster's next scheduled backup. Followers have priority over the leader. The
 * follower that took the last backup goes first, so that the backups stay on one host. If it does not start the backup,
 * another member takes over some minutes later. Pure.
 */
final class BackupTiming {
    /**
     * The upper limit of the startup delay: the time after a node starts before it may take a backup. The startup delay
     * also staggers the members: each lower {@link Priority} level waits an additional half of it.
     */
    private static final Duration STARTUP_DELAY_MAX = Duration.ofMinutes(10);

    /**
     * The backup interval divided by this number gives the startup delay, before which a newly started node takes no
     * backup: ten minutes for a twelve-hour interval.
     */
    private static final int STARTUP_DELAY_DIVISOR = 72;

    /**
     * The minimum delay between the backup start times of successive {@link Priority} levels. It gives the preferred
     * member time to start the backup first, even if the backup interval is short.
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
     * The time elapsed since the events that determine when the next backup is due, by this member's monotonic clock. A
     * component is null if its event has not occurred.
     *
     * @param start since this node started
     * @param success since the cluster's last successful backup
     * @param failure since the last failed attempt
     * @param othersStart since another member started a backup that it has not finished
     */
    record Elapsed(
            Duration start,
            @Nullable Duration success,
            @Nullable Duration failure,
            @Nullable Duration othersStart) {}

    /**
     * Returns the priority of member {@code self} for taking the next scheduled backup.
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
    static Duration timeUntilDue(Duration every, Elapsed times, int failures, Priority priority) {
        Duration startupDelay = min(STARTUP_DELAY_MAX, every.dividedBy(STARTUP_DELAY_DIVISOR));
        Duration left = startupDelay.minus(times.start());
        left = atLeastRemaining(left, times.success(), every);
        left = atLeastRemaining(left, times.failure(), retryBackoff(every, failures));
        Duration claimTimeout = every.dividedBy(CLAIM_TIMEOUT_DIVISOR);
        left = atLeastRemaining(
                left,
                times.othersStart(),
                claimTimeout.compareTo(CLAIM_TIMEOUT_MIN) < 0 ? CLAIM_TIMEOUT_MIN : claimTimeout);
        Duration failoverDelay = startupDelay.dividedBy(2);
        return left.plus((failoverDelay.compareTo(FAILOVER_DELAY_MIN) < 0 ? FAILOVER_DELAY_MIN : failoverDelay)
                .multipliedBy(priority.ordinal()));
    }

    /**
     * Returns the delay before a failed backup is retried. For a twelve-hour backup interval, the delay starts at one
     * minute and doubles with each failure, up to one hour.
     */
    static Duration retryBackoff(Duration every, int failures) {
        Duration first = every.dividedBy(10L * STARTUP_DELAY_DIVISOR);
        Duration longest = min(RETRY_MAX, every);
        return min(longest, first.multipliedBy(1L << Math.min(DOUBLINGS_MAX, Math.max(0, failures - 1))));
    }

    private static Duration atLeastRemaining(Duration left, @Nullable Duration since, Duration wait) {
        Duration other = since == null ? left : wait.minus(since);
        return other.compareTo(left) > 0 ? other : left;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * Measures the age of an event in the replicated {@link BackupState}, such as the last successful backup, with the
     * local monotonic clock. An event that appears while this member runs is dated to the moment when it is first seen.
     * Only an event that is already present at the first call is dated by the wall clock of the member that recorded
     * it. Not thread-safe.
     */
    static final class AgeTracker {
        private boolean initialized;
        private @Nullable Object seen;
        private long atNanos;

        /**
         * Returns the age of the event {@code what}, or null if {@code what} is null.
         *
         * @param what the recorded event, such as the last successful backup. It counts as a new event if it differs
         *     from the value passed in the previous call.
         * @param wroteMillis the time of the event, by the wall clock of the member that recorded it
         */
        @Nullable Duration age(@Nullable Object what, long wroteMillis, long nowMillis, long nowNanos) {
            if (!initialized || !Objects.equals(seen, what)) {
                long ageMillis = initialized ? 0 : Math.max(0, nowMillis - wroteMillis);
                atNanos = nowNanos - Duration.ofMillis(ageMillis).toNanos();
                seen = what;
                initialized = true;
            }
            return what == null ? null : Duration.ofNanos(nowNanos - atNanos);
        }
    }
}
