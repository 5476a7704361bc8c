package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the delay on a simulated clock. */
class CommitDelayTest {
    private static final long REPLICATION_NANOS = 5_000_000;
    private static final int GROUPS = 20_000;

    private final Random random = new Random(Seeds.first());
    private long now;
    private final CommitDelay delay = new CommitDelay(() -> this.now);

    /** Reports a group that was applied at time 0. */
    private void applied(int size, int queued) {
        now = -REPLICATION_NANOS;
        delay.sealed();
        now = 0;
        delay.applied(size, queued);
    }

    @Test
    void neverDelaysLoneWriter() {
        applied(1, 0);

        assertThat(delay.holdsOpen(1)).isFalse();
    }

    @Test
    void waitsForWritersOfPreviousGroupAndQueue() {
        applied(3, 2);

        assertThat(delay.holdsOpen(4)).isTrue();
        assertThat(delay.holdsOpen(5)).isFalse();
    }

    @Test
    void endsAfterOneReplicationTimeWithoutCalls() {
        applied(3, 0);
        now = 100;
        delay.callEnded();

        now += REPLICATION_NANOS - 1;
        assertThat(delay.holdsOpen(1)).isTrue();
        now++;
        assertThat(delay.holdsOpen(1)).isFalse();
    }

    @Test
    void callsDoNotExtendDelayBeyondLimit() {
        applied(3, 0);
        now = CommitDelay.NANOS_MAX - 1;
        delay.callEnded();

        assertThat(delay.remainingNanos()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16, 128})
    @Full
    void busyClientsShareOneGroup(int clients) {
        assertThat(closedLoop(clients, false)).as("without the delay").isGreaterThan(1.7 * REPLICATION_NANOS);
        assertThat(closedLoop(clients, true)).isLessThan(1.1 * REPLICATION_NANOS);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.5, 1, 4, 30})
    void independentArrivalsAreHardlyDelayed(double perReplication) {
        double without = openLoop(perReplication, false);

        assertThat(openLoop(perReplication, true)).isLessThan(1.05 * without);
    }

    @Test
    void resumesAfterIndependentArrivals() {
        openLoop(4, true);

        assertThat(closedLoop(16, true)).isLessThan(1.15 * REPLICATION_NANOS);
    }

    /** Returns the mean latency of clients that each send the next transaction shortly after the previous commit. */
    private double closedLoop(int clients, boolean delays) {
        LongSupplier pause = () -> 1 + random.nextLong(REPLICATION_NANOS / 20);
        PriorityQueue<Long> arrivals = new PriorityQueue<>();
        for (int i = 0; i < clients; i++) {
            arrivals.add(pause.getAsLong());
        }
        return meanLatency(arrivals, delays, applied -> arrivals.add(applied + pause.getAsLong()));
    }

    /** Returns the mean latency of transactions that arrive as a Poisson process. */
    private double openLoop(double perReplication, boolean delays) {
        Random gaps = new Random(Seeds.first());
        PriorityQueue<Long> arrivals = new PriorityQueue<>();
        long time = 0;
        for (int i = 0; i < GROUPS * Math.max(1, perReplication); i++) {
            time += (long) (gaps.nextExponential() * REPLICATION_NANOS / perReplication);
            arrivals.add(time);
        }
        return meanLatency(arrivals, delays, applied -> {});
    }

    /**
     * Schedules transactions that take no time to run, and returns their mean latency.
     *
     * @param committed called for each transaction with the time of its commit
     */
    private double meanLatency(PriorityQueue<Long> arrivals, boolean delays, LongConsumer committed) {
        delay.cancel();
        LongSummaryStatistics latencies = new LongSummaryStatistics();
        List<Long> group = new ArrayList<>();
        for (int i = 0; i < GROUPS && !arrivals.isEmpty(); i++) {
            if (group.isEmpty()) {
                now = arrivals.element();
                group.add(arrivals.remove());
            }
            delay.callEnded();
            while (delays && delay.holdsOpen(group.size())) {
                now += delay.remainingNanos();
                if (!arrivals.isEmpty() && arrivals.element() <= now) {
                    now = arrivals.element();
                    group.add(arrivals.remove());
                    delay.callEnded();
                }
            }
            delay.sealed();
            now += REPLICATION_NANOS;
            int size = group.size();
            for (long arrived : group) {
                latencies.accept(now - arrived);
                committed.accept(now);
            }
            group.clear();
            while (!arrivals.isEmpty() && arrivals.element() <= now) {
                group.add(arrivals.remove());
            }
            delay.applied(size, group.size());
        }
        return latencies.getAverage();
    }
}
