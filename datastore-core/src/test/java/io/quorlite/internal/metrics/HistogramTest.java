package io.quorlite.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HistogramTest {
    @Test
    void bucketBoundsAreInclusive() {
        Histogram histogram = Histogram.doubling(10, 3);

        for (long nanos : new long[] {0, 10, 11, 20, 40, 41, 1_000}) {
            histogram.add(nanos);
        }

        assertThat(histogram.boundsNanos()).containsExactly(10L, 20L, 40L);
        assertThat(new long[] {histogram.count(0), histogram.count(1), histogram.count(2), histogram.count(3)})
                .containsExactly(2, 2, 1, 2);
        assertThat(histogram.sumNanos()).isEqualTo(1_122);
        assertThat(histogram.total()).isEqualTo(7);
    }

    @Test
    void rejectsBoundsThatDoNotIncrease() {
        assertThatThrownBy(() -> Histogram.of(5, 5)).isInstanceOf(IllegalArgumentException.class);
    }
}
