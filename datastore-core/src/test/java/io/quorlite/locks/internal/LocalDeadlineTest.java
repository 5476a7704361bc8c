package io.quorlite.locks.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.lease.LeaseTable;
import org.junit.jupiter.api.Test;

class LocalDeadlineTest {
    private static final long SECOND = 1_000_000_000;

    /** The monotonic clock has an arbitrary origin, so it overflows during these tests. */
    private static final long START = Long.MAX_VALUE - 10 * SECOND;

    private long now = START;
    private final LocalDeadline deadline = new LocalDeadline(10, START, () -> now);

    @Test
    void passesBeforeTheTtl() {
        assertThat(deadline.remainingNanos()).isEqualTo(9 * SECOND);
    }

    @Test
    void countsFromTheSendingOfARenewal() {
        now = START + 8 * SECOND;
        deadline.renewed(START + 2 * SECOND);

        assertThat(deadline.remainingNanos()).isEqualTo(3 * SECOND);
    }

    @Test
    void ignoresAnOvertakenRenewal() {
        now = START + 5 * SECOND;
        deadline.renewed(START + 4 * SECOND);
        deadline.renewed(START + 2 * SECOND);

        assertThat(deadline.remainingNanos()).isEqualTo(8 * SECOND);
    }

    @Test
    void ignoresAResponseAfterTheDeadline() {
        now = START + 9 * SECOND;
        deadline.renewed(START + 8 * SECOND);

        assertThat(deadline.remainingNanos()).isZero();
    }

    @Test
    void supportsTheLongestTtl() {
        assertThat(new LocalDeadline(LeaseTable.TTL_SECONDS_MAX, now, () -> now).remainingNanos())
                .isPositive();
    }
}
