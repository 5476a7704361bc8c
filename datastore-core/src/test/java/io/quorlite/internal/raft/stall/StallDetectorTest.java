package io.quorlite.internal.raft.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.internal.membership.roles.Responsiveness;
import io.quorlite.internal.raft.stall.StallDetector.ApplySample;
import io.quorlite.internal.raft.stall.StallDetector.LogSample;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Each sample is a function of the elapsed milliseconds, and a busy log grows by one entry per millisecond. */
class StallDetectorTest {
    private static final LongFunction<LogSample> IDLE_LOG = now -> new LogSample(9, 9, 9, 0, false);
    private static final LongFunction<ApplySample> IDLE_APPLY = now -> new ApplySample(9, 9, 0, false, true);
    private static final LongFunction<ApplySample> BLOCKED_APPLY = now -> new ApplySample(9, 8, 0, false, true);

    /** Returns the kinds of stall that are reported within two minutes. */
    private static Set<Kind> stalls(boolean leads, LongFunction<LogSample> log, LongFunction<ApplySample> apply) {
        StallDetector detector = new StallDetector(Path.of("raft"));
        Set<Kind> found = EnumSet.noneOf(Kind.class);
        for (long now = 0; now < 120_000; now += StallClock.TICK_MILLIS) {
            detector.observe(log.apply(now), apply.apply(now), leads, true).forEach(each -> found.add(each.kind()));
        }
        return found;
    }

    @Test
    void quickWritesStallIfTheyFallBehindTheQuorum() {
        assertThat(stalls(true, now -> new LogSample(now, now * 9 / 10, now, 0, false), IDLE_APPLY))
                .containsExactly(Kind.DISK_STALLED);
        assertThat(stalls(true, now -> new LogSample(now, now - 1_500, now, 0, false), IDLE_APPLY))
                .isEmpty();
    }

    @Test
    void backlogThatTheQuorumSharesStallsOnlyAtTheRequestTimeout() {
        assertThat(stalls(true, now -> new LogSample(now, now - 4_000, now - 4_000, 0, false), IDLE_APPLY))
                .isEmpty();
        assertThat(stalls(true, now -> new LogSample(now, now - 6_000, now - 6_000, 0, false), IDLE_APPLY))
                .containsExactly(Kind.DISK_STALLED);
    }

    @Test
    void applyBacklogStallsLeaderButNotFollower() {
        LongFunction<ApplySample> lagging = now -> new ApplySample(now, now / 2, 0, false, true);

        assertThat(stalls(true, IDLE_LOG, lagging)).containsExactly(Kind.APPLY_STALLED);
        assertThat(stalls(false, IDLE_LOG, lagging)).isEmpty();
    }

    @Test
    void memberIsStuckIfThreadIsBlockedWhileTheDiskResponds() {
        assertThat(stalls(false, IDLE_LOG, BLOCKED_APPLY)).contains(Kind.STUCK);
        assertThat(stalls(false, now -> new LogSample(9, 9, 9, 0, true), IDLE_APPLY))
                .contains(Kind.STUCK);
    }

    @Test
    void memberIsNotStuckWhileItIdlesComputesRestoresOrWaitsForItsDisk() {
        assertThat(stalls(true, IDLE_LOG, IDLE_APPLY)).isEmpty();
        assertThat(stalls(true, IDLE_LOG, now -> new ApplySample(9, 8, 1, false, false)))
                .containsExactly(Kind.APPLY_STALLED);
        assertThat(stalls(true, IDLE_LOG, now -> new ApplySample(9, 8, 1, true, true)))
                .isEmpty();
        assertThat(stalls(true, now -> new LogSample(9, 9, 9, now, true), BLOCKED_APPLY))
                .containsExactly(Kind.DISK_STALLED, Kind.APPLY_STALLED);
    }

    @Test
    void followerReportsTheBacklogThatWouldStallALeader() {
        StallDetector detector = new StallDetector(Path.of("raft"));
        for (long now = 0; now < 20_000; now += StallClock.TICK_MILLIS) {
            detector.observe(IDLE_LOG.apply(now), new ApplySample(now, now / 2, 0, false, true), false, true);
        }

        assertThat(detector.responsiveness()).isEqualTo(Responsiveness.BACKLOGGED);
    }
}
