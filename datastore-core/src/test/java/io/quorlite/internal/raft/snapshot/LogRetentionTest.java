package io.quorlite.internal.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final long RECORD = 7;

    private boolean needed = true;
    private boolean onlyAway;
    private boolean backupNeeds;
    private long free = Long.MAX_VALUE;
    private long now = -5;
    private final LogRetention hold = new LogRetention(
            (index, away) -> needed && (away || !onlyAway), index -> backupNeeds, () -> free, () -> now);

    private boolean holds(long entries, long bytes) {
        return hold.shouldRetain(RECORD, entries, bytes, false);
    }

    @Test
    void retainsEntriesThatMemberNeeds() {
        assertThat(holds(20_000, 100)).isTrue();
        needed = false;
        assertThat(holds(20_000, 100)).isFalse();
    }

    @Test
    void retainsEntriesForContinuousBackupWithinLowerLimits() {
        needed = false;
        backupNeeds = true;
        assertThat(holds(1, LogRetention.BACKUP_BYTES_MAX - 1)).isTrue();
        assertThat(holds(1, LogRetention.BACKUP_BYTES_MAX)).isFalse();
        assertThat(holds(LogRetention.ENTRIES_MAX, 1)).isFalse();
        free = 800;
        assertThat(holds(1, 100)).isTrue();
        assertThat(holds(1, 101)).isFalse();
    }

    @Test
    void countsDisconnectedMemberOnlyIfRequested() {
        onlyAway = true;
        assertThat(hold.shouldRetain(RECORD, 1, 1, true)).isTrue();
        assertThat(hold.shouldRetain(RECORD, 1, 1, false)).isFalse();
    }

    @Test
    void limitsRetentionByEntriesBytesAndFreeSpace() {
        assertThat(holds(LogRetention.ENTRIES_MAX - 1, 1)).isTrue();
        assertThat(holds(LogRetention.ENTRIES_MAX, 1)).isFalse();
        assertThat(holds(1, LogRetention.BYTES_MAX - 1)).isTrue();
        assertThat(holds(1, LogRetention.BYTES_MAX)).isFalse();
        free = 2_000;
        assertThat(holds(1, 2_000 / LogRetention.FREE_SHARE)).isTrue();
        assertThat(holds(1, 2_000 / LogRetention.FREE_SHARE + 1)).isFalse();
    }

    @Test
    void limitsRetentionTimePerSnapshotRecord() {
        assertThat(holds(1, 1)).isTrue();
        now += LogRetention.NANOS_MAX - 1;
        assertThat(holds(1, 1)).isTrue();
        now++;
        assertThat(holds(1, 1)).isFalse();
        assertThat(hold.shouldRetain(RECORD + 1, 1, 1, false))
                .as("the next record")
                .isTrue();
    }
}
