package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.HeapBudget;
import java.time.Duration;

/**
 * The limits of a {@link SessionHost}, the server for remote SQL sessions. They apply to all its clients together.
 *
 * @param sessionsMax the maximum number of open sessions; a call that would open another is rejected
 * @param bytesMax the memory for running calls and undelivered responses; above this limit, new statements are
 *     rejected, but commits, rollbacks and fetches are accepted
 * @param idle the time without messages after which a session is closed and its transaction rolled back
 */
public record HostLimits(int sessionsMax, long bytesMax, Duration idle) {
    private static final int SESSIONS_MAX = 1_000;

    /**
     * The heap budgeted for each remote SQL session. The session limit is derived by dividing the maximum heap by this
     * value. Sessions need a limit because each may occupy a thread while it runs a call.
     */
    private static final int SESSION_BYTES = 512 << 10;

    private static final int SESSIONS_MIN = 32;

    /** Returns limits derived from this JVM's maximum heap. Requests and responses may use an eighth of the heap. */
    public static HostLimits ofThisProcess() {
        long heap = HeapBudget.bytes();
        long sessions = Math.max(SESSIONS_MIN, Math.min(SESSIONS_MAX, heap / SESSION_BYTES));
        return new HostLimits((int) sessions, heap / 8, Duration.ofMinutes(5));
    }
}
