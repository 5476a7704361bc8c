package io.quorlite.node.internal.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.replication.MemberProgress;
import org.junit.jupiter.api.Test;

class JoinProgressTest {
    private static final long MINUTE = 60_000;

    private final JoinProgress progress = new JoinProgress();

    @Test
    void snapshotTransferAdvancesUntilOnlyHeartbeatsAreSent() {
        MemberProgress copying = new MemberProgress(2, 0, 0, true);
        for (int minute = 0; minute <= 60; minute++) {
            progress.observe(copying, 100, minute * JoinProgress.BYTES_MIN, minute * MINUTE);
        }
        assertThat(progress.isAdvancing(61 * MINUTE)).isTrue();

        progress.observe(copying, 100, 60 * JoinProgress.BYTES_MIN + 100_000, 62 * MINUTE);
        assertThat(progress.isAdvancing(62 * MINUTE)).isFalse();
    }

    @Test
    void catchUpAdvancesOnlyWhileTheLagShrinks() {
        progress.observe(new MemberProgress(2, 10, 0, false), 100, 0, 0);
        assertThat(progress.isAdvancing(0)).isFalse();

        progress.observe(new MemberProgress(2, 50, 0, false), 110, 1 << 20, MINUTE);
        assertThat(progress.isAdvancing(2 * MINUTE)).isTrue();

        progress.observe(new MemberProgress(2, 90, 0, false), 500, 9 << 20, 3 * MINUTE);
        assertThat(progress.isAdvancing(3 * MINUTE)).isFalse();
    }
}
