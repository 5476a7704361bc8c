package io.quorlite.internal.kv.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ApplyMetricsTest {
    private final ApplyMetrics counts = new ApplyMetrics(new OperationMetrics());

    @Test
    void countsReelectionAsLeaderChangeButNotDuplicateNotification() {
        counts.leaderChanged(7);
        counts.leaderChanged(7);
        counts.leaderChanged(0);
        assertThat(counts.leaderChanges()).isEqualTo(1);

        counts.leaderChanged(7);
        counts.leaderChanged(8);
        assertThat(counts.leaderChanges()).isEqualTo(3);
    }

    @Test
    void countsBatchesOver100MillisAsSlow() {
        counts.batchTook(TimeUnit.MILLISECONDS.toNanos(100));
        assertThat(counts.slow()).isZero();

        counts.batchTook(TimeUnit.MILLISECONDS.toNanos(101));
        assertThat(counts.slow()).isEqualTo(1);
    }
}
