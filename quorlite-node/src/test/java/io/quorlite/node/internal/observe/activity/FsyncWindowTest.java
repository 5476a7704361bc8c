package io.quorlite.node.internal.observe.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.metrics.Histogram;
import org.junit.jupiter.api.Test;

class FsyncWindowTest {
    private static final long MILLI = 1_000_000;

    private final FsyncWindow window = new FsyncWindow();
    private final Histogram syncs = Histogram.doubling(MILLI, 14);

    @Test
    void countsSlowFsyncsForTenMinutes() {
        syncs.add(128 * MILLI);
        syncs.add(129 * MILLI);
        syncs.add(60_000 * MILLI);
        assertThat(window.add(syncs)).isEqualTo(new Fsyncs(2, 3, 2, 128));

        for (int step = 2; step < ActivityLog.SAMPLES_MAX; step++) {
            window.add(syncs);
        }
        syncs.add(MILLI);
        assertThat(window.add(syncs)).isEqualTo(new Fsyncs(600, 4, 2, 128));
        assertThat(window.add(syncs)).isEqualTo(new Fsyncs(600, 1, 0, 128));
    }

    @Test
    void continuesAfterTheLogWasReopened() {
        syncs.add(MILLI);
        syncs.add(500 * MILLI);
        window.add(syncs);

        Histogram reopened = Histogram.doubling(MILLI, 14);
        reopened.add(MILLI);
        assertThat(window.add(reopened)).isEqualTo(new Fsyncs(4, 3, 1, 128));
    }
}
