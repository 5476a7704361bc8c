package io.quorlite.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicTasksTest {
    private final PeriodicTasks tasks = new PeriodicTasks(Runnable::run);

    @Test
    void runsEachTaskAtItsOwnPeriod() {
        List<String> done = new ArrayList<>();
        tasks.every(100, () -> done.add("often"));
        tasks.every(300, () -> done.add("seldom"));

        for (int tick = 0; tick < 6; tick++) {
            tasks.tick();
        }

        assertThat(done).containsExactly("often", "often", "often", "seldom", "often", "often", "often", "seldom");
    }

    @Test
    void rejectsPeriodThatIsNotMultipleOfTick() {
        assertThatThrownBy(() -> tasks.every(150, () -> {})).isInstanceOf(IllegalArgumentException.class);
    }
}
