package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.data.backup.continuous.UploadState.Base;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UploadTimingTest {
    private static final long GIB = 1L << 30;

    private final UploadTiming timing = new UploadTiming(Duration.ofSeconds(5), Duration.ofDays(7));

    private boolean isDue(long baseBytes, long segments, long bytes, Duration age) {
        return timing.isBaseDue(new Base(1, 0, 0, baseBytes, segments, bytes), age.toMillis());
    }

    @Test
    void takesBaseBackupOnceReplayCostsMoreThanLoading() {
        Duration hour = Duration.ofHours(1);
        assertThat(timing.isBaseDue(null, 0)).isTrue();
        assertThat(isDue(GIB, 1, GIB / 2, hour)).isFalse();
        assertThat(isDue(GIB, 1, GIB, hour)).isTrue();
        assertThat(isDue(GIB, GIB / UploadTiming.SEGMENT_COST_BYTES, 0, hour)).isTrue();
        assertThat(isDue(1_000, 10, 100_000, hour)).isFalse();
    }

    @Test
    void takesBaseBackupAtMostEveryTenMinutesAndDailyIfDataChanges() {
        assertThat(isDue(1, 100, GIB, Duration.ofMinutes(9))).isFalse();
        assertThat(isDue(GIB, 1, 1, Duration.ofDays(1))).isTrue();
        assertThat(isDue(GIB, 0, 0, Duration.ofDays(100))).isFalse();
    }

    @Test
    void takeoverAmongThreeMembersTakesAtMostNineSeconds() {
        assertThat(timing.takeover(0, true))
                .isGreaterThan(timing.interval().plus(timing.heartbeat().dividedBy(2)));
        assertThat(timing.takeover(2, true)).isEqualTo(Duration.ofSeconds(9));
        assertThat(timing.takeover(0, false)).isGreaterThan(timing.takeover(6, true));
    }
}
