package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private boolean reachesMajority = true;
    private final ElectionBackoff patience = new ElectionBackoff(() -> reachesMajority);

    private void timeouts(int count) {
        for (int i = 0; i < count; i++) {
            patience.timedOut();
        }
    }

    @Test
    void eachTimeoutWithoutLeaderDoublesBackoffUpToLimit() {
        assertThat(patience.withBackoff(500)).isEqualTo(500);
        timeouts(1);
        assertThat(patience.withBackoff(500)).isEqualTo(1_000);
        timeouts(1);
        assertThat(patience.withBackoff(500)).isEqualTo(2_000);
        timeouts(9);
        assertThat(patience.withBackoff(500)).isEqualTo(4_000);
    }

    @Test
    void knownLeaderResetsBackoff() {
        timeouts(3);
        patience.leader(true);
        assertThat(patience.withBackoff(500)).isEqualTo(500);
        timeouts(3); // a follower's election timer expires regularly even with a leader
        assertThat(patience.withBackoff(500)).isEqualTo(500);
        patience.leader(false);
        timeouts(1);
        assertThat(patience.withBackoff(500)).isEqualTo(1_000);
    }

    @Test
    void waitsFourTimeoutsForSilentLeaderAndNoneForDeadLeader() {
        assertThat(patience.effectiveElectionMillis(500))
                .as("what the engine makes its timers of")
                .isEqualTo(500);
        patience.started();
        assertThat(patience.effectiveElectionMillis(500))
                .as("a first leader is elected at once")
                .isEqualTo(500);
        patience.leader(true);
        assertThat(patience.effectiveElectionMillis(500)).isEqualTo(2_000);

        patience.leaderGone(true);
        assertThat(patience.effectiveElectionMillis(500)).isZero();

        patience.leader(true); // a new leader
        assertThat(patience.effectiveElectionMillis(500)).isEqualTo(2_000);
    }

    @Test
    void resetsBackoffIfNoQuorumIsConnected() {
        timeouts(2);
        reachesMajority = false;
        timeouts(1);
        assertThat(patience.withBackoff(500)).isEqualTo(500);
    }
}
