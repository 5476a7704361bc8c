package io.quorlite.internal.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.HistoryRetention;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CompactionPlanTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    @Test
    void retainsConfiguredDuration() {
        CompactionPlan plan = new CompactionPlan(new HistoryRetention(Duration.ofMinutes(30), 0));
        assertThat(plan.pollInterval()).isEqualTo(Duration.ofMinutes(3));

        for (int minute = 0; minute < 30; minute += 3) {
            assertThat(plan.due(minute * MINUTE, 100 + minute)).isZero();
        }
        assertThat(plan.due(30 * MINUTE, 200)).isEqualTo(100);
        assertThat(plan.due(33 * MINUTE, 201)).isEqualTo(103);
        // after missed polls, compact to the newest sample that is old enough
        assertThat(plan.due(50 * MINUTE, 202)).isEqualTo(118);
    }

    @Test
    void pollsTenTimesAnHourForLongRetention() {
        assertThat(new CompactionPlan(new HistoryRetention(Duration.ofDays(30), 0)).pollInterval())
                .isEqualTo(Duration.ofMinutes(6));
    }

    @Test
    void retainsConfiguredRevisionCount() {
        CompactionPlan plan = new CompactionPlan(new HistoryRetention(Duration.ZERO, 1_000));

        assertThat(plan.due(0, 1_500)).isEqualTo(500);
        assertThat(plan.due(0, 900)).isZero();
    }
}
