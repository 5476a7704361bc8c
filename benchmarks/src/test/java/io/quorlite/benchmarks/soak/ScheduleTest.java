package io.quorlite.benchmarks.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.soak.Schedule.Step;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    @Test
    void oneHourRunHasRollingRestartAndKill() {
        Schedule hour = new Schedule(3600);

        assertThat(hour.steps(3))
                .containsExactly(
                        new Step(600, 0, false),
                        new Step(600, 1, false),
                        new Step(600, 2, false),
                        new Step(1200, 0, true));
        assertThat(hour.compactionSeconds()).isEqualTo(300);
        assertThat(hour.sampleSeconds()).isEqualTo(5);
    }

    @Test
    void shortRunCompressesSchedule() {
        assertThat(new Schedule(180).steps(3)).extracting(Step::atSeconds).containsExactly(30.0, 30.0, 30.0, 60.0);
    }

    @Test
    void killsNextNodeHourlyAndRestartsAllEveryThirdHour() {
        assertThat(new Schedule(8 * 3600).steps(3))
                .filteredOn(Step::kill)
                .extracting(Step::node)
                .containsExactly(0, 1, 2, 0, 1, 2, 0, 1);
        assertThat(new Schedule(8 * 3600).steps(3))
                .filteredOn(step -> !step.kill())
                .hasSize(9);
    }
}
