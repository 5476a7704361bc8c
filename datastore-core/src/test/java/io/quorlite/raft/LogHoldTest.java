package io.quorlite.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogHoldTest {
    private static final long RECORD = 7;

    private boolean needed = true;
    private boolean onlyAway;
    private long free = Long.MAX_VALUE;
    private long now = -5;
    private final LogHold hold = new LogHold((index, away) -> needed && (away || !onlyAway), () -> free, () -> now);

    private boolean holds(long entries, long bytes) {
        return hold.holds(RECORD, entries, bytes, false);
    }

    @Test
    void retainsEntriesThatMemberNeeds() {
        assertThat(holds(20_000, 100)).isTrue();
        needed = false;
        assertThat(holds(20_000, 100)).isFalse();
    }

    @Test
    void countsDisconnectedMemberOnlyIfRequested() {
        onlyAway = true;
        assertThat(hold.holds(RECORD, 1, 1, true)).isTrue();
        assertThat(hold.holds(RECORD, 1, 1, false)).isFalse();
    }

    @Test
    void limitsRetentionByEntriesBytesAndFreeSpace() {
        assertThat(holds(LogHold.ENTRIES_MAX - 1, 1)).isTrue();
        assertThat(holds(LogHold.ENTRIES_MAX, 1)).isFalse();
        assertThat(holds(1, LogHold.BYTES_MAX - 1)).isTrue();
        assertThat(holds(1, LogHold.BYTES_MAX)).isFalse();
        free = 2_000;
        assertThat(holds(1, 2_000 / LogHold.FREE_SHARE)).isTrue();
        assertThat(holds(1, 2_000 / LogHold.FREE_SHARE + 1)).isFalse();
    }

    @Test
    void limitsRetentionTimePerSnapshotRecord() {
        assertThat(holds(1, 1)).isTrue();
        now += LogHold.NANOS_MAX - 1;
        assertThat(holds(1, 1)).isTrue();
        now++;
        assertThat(holds(1, 1)).isFalse();
        assertThat(hold.holds(RECORD + 1, 1, 1, false)).as("the next record").isTrue();
    }
}
