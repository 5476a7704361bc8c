package io.quorlite.benchmarks.headline;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.headline.StorageLoad.Phase;
import io.quorlite.benchmarks.headline.StorageLoad.PhaseResult;
import io.quorlite.benchmarks.rows.Repetition;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeadlineStepTest {
    private static final PhaseResult RESULT = new PhaseResult(1_000, 3, 10, 1.5, 9, 20);

    @Test
    void reportsThroughputOfClosedLoop() {
        HeadlineStep step = new HeadlineStep("row", new Phase("update", 64, 10, 0));

        assertThat(step.sample(RESULT, 2_000_000, 300 << 20)).isEqualTo(new Repetition(100, 1.5, 9, 2_000, 300, 3));
    }

    @Test
    void reportsCpuTimeAtFixedRate() {
        HeadlineStep step = new HeadlineStep("row", new Phase("update", 4, 10, 100));

        assertThat(step.sample(RESULT, 2_000_000, 300 << 20)).isEqualTo(new Repetition(200, 1.5, 9, 2_000, 300, 3));
    }

    @Test
    void stepsStartAtTheTimesInTheirNames() {
        Map<String, Double> starts = new HashMap<>();
        double seconds = 0;
        for (HeadlineStep step : HeadlineStep.SCHEDULE) {
            starts.put(String.valueOf(step.row()), seconds);
            seconds += step.phase().seconds();
        }

        assertThat(starts)
                .containsEntry("updates, 64 clients, first 20 s", 0.0)
                .containsEntry("updates, 64 clients, seconds 20 to 50", 20.0)
                .containsEntry("updates, 64 clients, after 90 s", 90.0);
    }
}
