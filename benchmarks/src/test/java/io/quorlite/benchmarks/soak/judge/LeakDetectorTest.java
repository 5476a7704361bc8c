package io.quorlite.benchmarks.soak.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Restart;
import io.quorlite.benchmarks.soak.samples.SoakSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests leak detection on an hour of synthetic samples. */
class LeakDetectorTest {
    private static final double HOUR = 3600;
    private static final double PERIOD = 5;
    private static final int SEEDS = 200;

    /** A restart at the time at which a one-hour run has it. The node is evaluated from then on. */
    private static final Restart RESTART = new Restart(0, 600, 620, false);

    @ParameterizedTest
    @EnumSource(
            value = Quantity.class,
            names = {
                "RESIDENT",
                "ANONYMOUS",
                "HEAP",
                "DESCRIPTORS",
                "THREADS",
                "DATABASE",
                "LOG",
                "WRITE_P50",
                "READ_P99"
            })
    void constantSeriesIsNotLeak(Quantity quantity) {
        assertThat(rises(quantity, at -> 50)).isFalse();
    }

    @Test
    void randomNoiseIsNotLeak() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);

            boolean rises = rises(Quantity.RESIDENT, at -> 250 + 30 * random.nextGaussian());

            assertThat(rises).as("seed " + seed).isFalse();
        }
    }

    /** Simulates memory that is allocated and released over minutes, so that each value depends on the previous one. */
    @Test
    void autocorrelatedNoiseIsRarelyReportedAsLeak() {
        int risen = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            double[] away = {0};
            risen += rises(Quantity.RESIDENT, at -> 250 + (away[0] = 0.95 * away[0] + random.nextGaussian())) ? 1 : 0;
        }

        assertThat(risen).isLessThanOrEqualTo(SEEDS / 100);
    }

    @Test
    void compactionSawtoothIsNotLeak() {
        for (double period : new double[] {60, 300, 420, 700}) {
            boolean rises = rises(Quantity.DATABASE, at -> 60 + 30 * (at % period) / period);

            assertThat(rises).as("every " + period + " s").isFalse();
        }
    }

    @Test
    void detectsGrowthUnderCompactionSawtooth() {
        assertThat(rises(Quantity.DATABASE, at -> 60 + 30 * (at % 300) / 300 + 40 * at / HOUR))
                .isTrue();
    }

    @Test
    void detectsSlowMemoryLeak() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);

            boolean rises = rises(Quantity.RESIDENT, at -> 250 + 4 * random.nextGaussian() + 60 * at / HOUR);

            assertThat(rises).as("seed " + seed).isTrue();
        }
    }

    @Test
    void detectsOneLeakedDescriptorPerMinute() {
        assertThat(rises(Quantity.DESCRIPTORS, at -> 100 + Math.floor(at / 60))).isTrue();
    }

    @Test
    void singleStepIsNotLeak() {
        assertThat(rises(Quantity.RESIDENT, at -> at < RESTART.to() ? 200 : 260))
                .as("with a restart")
                .isFalse();
        for (double step = 700; step < HOUR; step += 100) {
            double when = step;
            assertThat(rises(Quantity.RESIDENT, at -> at < when ? 200 : 260))
                    .as("at " + when)
                    .isFalse();
        }
    }

    @Test
    void growthThatLevelsOffIsNotLeak() {
        assertThat(rises(Quantity.RESIDENT, at -> 250 - 100 * Math.exp(-Math.max(0, at - RESTART.to()) / 400)))
                .isFalse();
    }

    @Test
    void latencyGrowthCountsOnlyRelativeToControl() {
        DoubleUnaryOperator slower = at -> 5 + 10 * at / HOUR;

        assertThat(rises(Quantity.WRITE_P50, slower, at -> 1)).isTrue();
        assertThat(rises(Quantity.WRITE_P50, slower, at -> slower.applyAsDouble(at) / 5))
                .isFalse();
    }

    @Test
    void tooShortRunIsNotEvaluated() {
        Recording recording = recording(60, Quantity.RESIDENT, at -> at, at -> 1);

        assertThat(finding(recording, Quantity.RESIDENT).rise()).isEmpty();
    }

    private static boolean rises(Quantity quantity, DoubleUnaryOperator value) {
        return rises(quantity, value, at -> 1);
    }

    private static boolean rises(Quantity quantity, DoubleUnaryOperator value, DoubleUnaryOperator control) {
        return finding(recording(HOUR, quantity, value, control), quantity).rises();
    }

    private static LeakFinding finding(Recording recording, Quantity quantity) {
        return LeakDetector.findings(recording).stream()
                .filter(finding -> finding.quantity() == quantity)
                .findFirst()
                .orElseThrow();
    }

    private static Recording recording(
            double seconds, Quantity quantity, DoubleUnaryOperator value, DoubleUnaryOperator control) {
        List<SoakSample> samples = new ArrayList<>();
        for (double at = PERIOD; at <= seconds; at += PERIOD) {
            samples.add(new SoakSample(
                    at,
                    List.of(Map.of(quantity, value.applyAsDouble(at))),
                    Map.of(Quantity.CONTROL, control.applyAsDouble(at))));
        }
        return new Recording(List.of("n1"), samples, List.of(RESTART));
    }
}
