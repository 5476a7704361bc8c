package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TransferMeterTest {
    private static final long MB = 1_000_000;

    private final TransferMeter meter = new TransferMeter();

    private String observe(long millis, long bytes, long totalBytes) {
        meter.observe(bytes, totalBytes, TimeUnit.MILLISECONDS.toNanos(millis));
        return meter.figures();
    }

    @Test
    void estimatesAfterOneSecondAndIgnoresBytesOfAnEarlierAttempt() {
        assertThat(observe(0, 50 * MB, 90 * MB)).isEqualTo("50.0 MB / 90.0 MB");
        assertThat(observe(500, 51 * MB, 90 * MB)).isEqualTo("51.0 MB / 90.0 MB");
        assertThat(observe(5_000, 60 * MB, 90 * MB)).isEqualTo("60.0 MB / 90.0 MB  2.0 MB/s  ETA 15 s");
        assertThat(meter.bar(false)).isEqualTo("[############------]");
        assertThat(meter.percent()).isEqualTo("66 %");
    }

    @Test
    void rateFollowsALinkThatSlowsDown() {
        for (int second = 0; second <= 60; second++) {
            observe(second * 1_000L, second * 100 * MB, 8_000 * MB);
        }
        for (int second = 1; second <= 20; second++) {
            observe((60 + second) * 1_000L, (6_000 + second) * MB, 8_000 * MB);
        }
        assertThat(meter.figures()).isEqualTo("6.0 GB / 8.0 GB  1.0 MB/s  ETA 33 min");
    }

    @Test
    void rateIsSteadyBetweenChunks() {
        observe(0, MB, 9 * MB);
        String afterChunk = observe(10_000, 2 * MB, 9 * MB);
        assertThat(observe(19_000, 2 * MB, 9 * MB)).isEqualTo(afterChunk).endsWith("100 kB/s  ETA 70 s");
    }

    @Test
    void reportsAStallInsteadOfAnOldEstimate() {
        observe(0, MB, 9 * MB);
        observe(1_000, 2 * MB, 9 * MB);
        assertThat(observe(26_000, 2 * MB, 9 * MB)).isEqualTo("2.0 MB / 9.0 MB  stalled for 25 s");
        observe(30_000, 3 * MB, 9 * MB);
        assertThat(observe(31_000, 4 * MB, 9 * MB)).endsWith("1.0 MB/s  ETA 5 s");
    }

    @Test
    void restartedTransferGetsANewEstimate() {
        observe(0, MB, 9 * MB);
        observe(1_000, 8 * MB, 9 * MB);
        assertThat(observe(2_000, 2 * MB, 9 * MB)).isEqualTo("2.0 MB / 9.0 MB");
        assertThat(observe(3_000, 3 * MB, 9 * MB)).endsWith("1.0 MB/s  ETA 6 s");
        assertThat(observe(4_000, 4 * MB, 12 * MB)).isEqualTo("4.0 MB / 12.0 MB");
    }

    @Test
    void barIsFullOnlyIfTheTransferIsComplete() {
        observe(0, 9 * MB - 1, 9 * MB);
        assertThat(meter.bar(true)).endsWith("█░]");
        observe(0, 0, 0);
        assertThat(meter.bar(true)).doesNotContain("░");
    }
}
