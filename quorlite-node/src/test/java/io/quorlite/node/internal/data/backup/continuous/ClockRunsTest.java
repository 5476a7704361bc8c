package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.backup.changes.ClockBreak;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each history has a base backup at minute 0, and ends with the entry 40 at minute 100. It is now minute 200. */
class ClockRunsTest {
    private static long minute(long minute) {
        return Instant.parse("2027-01-05T00:00:00Z").plusSeconds(60 * minute).toEpochMilli();
    }

    private static ClockBreak restart(long index, long before, long after) {
        return new ClockBreak(index, minute(before), minute(after), false);
    }

    private static String entriesAt(long minute, ClockBreak... breaks) {
        List<ClockRuns.Run> runs = ClockRuns.of(
                1, new ChainLink(0, 1, minute(0), 1), List.of(breaks), new ChainLink(31, 40, minute(100), 9));
        ClockRuns.Run run = ClockRuns.at(runs, minute(minute), minute(200));
        return run.firstIndex() + "-" + Math.min(40, run.lastIndex());
    }

    @Test
    void timeInPauseBetweenTwoLeadersUsesBothRuns() {
        assertThat(entriesAt(30, restart(10, 20, 50))).isEqualTo("0-40");
        assertThat(entriesAt(150, restart(10, 20, 50))).isEqualTo("10-40");
    }

    @ParameterizedTest
    @ValueSource(longs = {50_000, -50_000})
    void wrongClockSpoilsOnlyTheTimeInWhichItWasUsed(long wrong) {
        ClockBreak[] glitch = {restart(10, 20, wrong), restart(20, wrong + 1, 50)};

        assertThat(entriesAt(10, glitch)).isEqualTo("0-9");
        assertThat(entriesAt(60, glitch)).isEqualTo("20-40");
        assertThat(entriesAt(150, glitch)).isEqualTo("20-40");
        assertThatThrownBy(() -> entriesAt(30, glitch))
                .hasMessageContaining("the cluster's clock jumped from 2027-01-05 00:20:00 UTC");
    }

    @Test
    void refusesTimeThatOccurredTwiceOrWasSkipped() {
        assertThatThrownBy(() -> entriesAt(45, restart(10, 50, 40))).hasMessageContaining("two states");
        assertThatThrownBy(() -> entriesAt(30, new ClockBreak(10, minute(20), minute(50), true)))
                .hasMessageContaining("jumped");
        assertThatThrownBy(() -> entriesAt(130, restart(10, 120, 90))).hasMessageContaining("jumped");
    }
}
