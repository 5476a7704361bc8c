package io.quorlite.agent.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JoiningNodeTest {
    private static final long SIZE = 8L << 30;

    @Test
    void stallLimitCoversVerificationOfCompleteSnapshotOnly() {
        assertThat(JoiningNode.stallLimit(new SnapshotProgress(0, 0))).hasMinutes(2);
        assertThat(JoiningNode.stallLimit(new SnapshotProgress(SIZE - 1, SIZE))).hasMinutes(2);
        assertThat(JoiningNode.stallLimit(new SnapshotProgress(SIZE, SIZE))).isGreaterThan(Duration.ofHours(1));
    }
}
