package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.internal.metrics.Histogram;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitSpeedTest {
    private static final long MILLISECOND = 1_000_000;

    private final Histogram syncs = Histogram.doubling(MILLISECOND, 10);
    private final CommitSpeed speed = new CommitSpeed(syncs);

    private void sync(int count, long nanos) {
        for (int i = 0; i < count; i++) {
            syncs.add(nanos);
        }
    }

    private static PeerCounts peer(boolean connected, long... roundTripsNanos) {
        Histogram roundTrips = Histogram.doubling(MILLISECOND / 10, 10);
        for (long nanos : roundTripsNanos) {
            roundTrips.add(nanos);
        }
        return new PeerCounts(2, connected, 0, 0, 0, roundTrips);
    }

    @Test
    void followsRecentSyncs() {
        assertThat(speed.isQuick(List.of())).isFalse();

        sync(1_000, MILLISECOND / 4);
        sync(2_000, 8 * MILLISECOND); // a busy CPU
        assertThat(speed.isQuick(List.of())).isTrue();

        sync(CommitSpeed.SYNCS_MIN - 1, 2 * MILLISECOND);
        assertThat(speed.isQuick(List.of())).isTrue();
        sync(1, 2 * MILLISECOND);
        assertThat(speed.isQuick(List.of())).isFalse();
    }

    @Test
    void distantConnectedPeerMakesCommitsSlow() {
        sync(CommitSpeed.SYNCS_MIN, MILLISECOND / 4);
        PeerCounts near = peer(true, MILLISECOND / 5, 20 * MILLISECOND);

        assertThat(speed.isQuick(List.of(near, peer(false)))).isTrue();
        assertThat(speed.isQuick(List.of(near, peer(true, 4 * MILLISECOND)))).isFalse();
    }
}
