package io.quorlite.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import org.junit.jupiter.api.Test;

class StartupMessageTest {
    private static final SnapshotProgress NONE = new SnapshotProgress(0, 0);

    @Test
    void blamesTheQuorumOnlyIfNoLeaderIsKnown() {
        assertThat(StartupMessage.of("n4", false, 3, new SnapshotProgress(1, 2)))
                .isEqualTo("node n4 is waiting for a leader: the cluster has 3 members, and a quorum must be running");
        assertThat(StartupMessage.of("n4", false, 0, NONE))
                .isEqualTo("node n4 is waiting for the cluster's leader to contact it");
        assertThat(StartupMessage.of("n4", true, 3, NONE)).isEqualTo("node n4 is catching up with the leader");
    }

    @Test
    void reportsTheProgressOfASnapshot() {
        assertThat(StartupMessage.of("n4", true, 0, new SnapshotProgress(100, 300)))
                .isEqualTo("node n4 is receiving a snapshot: 100 B of 300 B");
        assertThat(StartupMessage.of("n4", true, 0, new SnapshotProgress(300, 300)))
                .isEqualTo("node n4 is verifying a snapshot of 300 B");
    }
}
