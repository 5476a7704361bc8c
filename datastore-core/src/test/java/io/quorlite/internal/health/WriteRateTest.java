package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteRateTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    @Test
    void admitsOneSecondOfWritesAtOnceAndThenSpacesThem() {
        long now = Long.MAX_VALUE - MILLI; // the clock may wrap around
        WriteRate rate = new WriteRate(10, now - 100 * SECOND);
        for (int i = 0; i < 10; i++) {
            assertThat(rate.waitNanos(now)).isZero();
            rate.charge(now);
        }

        assertThat(rate.waitNanos(now)).isEqualTo(100 * MILLI);
        assertThat(rate.waitNanos(now + 100 * MILLI)).isZero();
    }

    @Test
    void replayedLogCostsNothingAndABacklogAtMostFiveSeconds() {
        WriteRate rate = new WriteRate(10, 0);
        for (int i = 0; i < 1_000; i++) {
            rate.chargeForeign(1);
        }
        assertThat(rate.waitNanos(1)).isZero();

        rate.charge(1);
        for (int i = 0; i < 1_000; i++) {
            rate.chargeForeign(1);
        }
        assertThat(rate.waitNanos(1)).isEqualTo(5 * SECOND);
    }

    /** Each member is offered ten times the rate for ten minutes, and a write takes 5 ms to reach the other members. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void floodedMembersShareTheRate(int size) {
        record Applied(long at, WriteRate origin) {}
        List<WriteRate> members =
                Stream.generate(() -> new WriteRate(20, 0)).limit(size).toList();
        PriorityQueue<Applied> log = new PriorityQueue<>(Comparator.comparingLong(Applied::at));
        long admitted = 0;
        for (long now = 0; now < 600 * SECOND; now += 5 * MILLI) {
            while (!log.isEmpty() && log.element().at() <= now) {
                WriteRate origin = log.remove().origin();
                for (WriteRate member : members) {
                    if (member != origin) {
                        member.chargeForeign(now);
                    }
                }
            }
            for (WriteRate member : members) {
                long wait = member.waitNanos(now);
                if (wait <= SECOND) {
                    member.charge(now);
                    log.add(new Applied(now + wait + 5 * MILLI, member));
                    admitted++;
                }
            }
        }

        assertThat(admitted).isBetween(600L * 20, 600L * 20 + size * 2 * 20 + size);
    }
}
