package io.quorlite.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchSimulationTest {
    private static final int SEEDS = 2_000;
    private static final int STEPS = 150;

    @Test
    void keepsWatchGuaranteesInRandomInterleavings() {
        for (long seed : Seeds.take(SEEDS)) {
            keepsWatchGuaranteesWithSeed(seed);
        }
    }

    /** Add seeds that have failed here, as regression tests. */
    @ParameterizedTest
    @ValueSource(longs = {0})
    void keepsWatchGuaranteesWithSeed(long seed) {
        List<String> breaches = new WatchSimulation(seed).run(STEPS);

        assertThat(breaches).as("seed %d", seed).isEmpty();
    }
}
