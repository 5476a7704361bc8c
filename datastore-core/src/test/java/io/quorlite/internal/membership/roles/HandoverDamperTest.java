package io.quorlite.internal.membership.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Member 1 is the leader, and member 2 has a higher rank. */
class HandoverDamperTest {
    private static final Report FIT = new Report(2, Responsiveness.PROMPT, 7, Rank.PREFERRED, Fitness.FIT, false);
    private static final Report YIELDED = new Report(2, Responsiveness.PROMPT, 7, Rank.PREFERRED, Fitness.FIT, true);

    private final HandoverDamper damper = new HandoverDamper();
    private long nowMillis;
    private long term;

    private Report damp(Rank leader, Report report) {
        return damper.damp(
                        new Leader(
                                new Report(1, Responsiveness.PROMPT, 7, leader, Fitness.FIT, false),
                                Cause.OUTRANKED,
                                7,
                                0,
                                false),
                        List.of(report),
                        nowMillis)
                .get(0);
    }

    /** Starts a new term, and returns the seconds until the leader transfers leadership. */
    private long secondsUntilTransfer(Rank leader, Report report) {
        damper.observe(++term, 0);
        long start = nowMillis;
        while (!damp(leader, report).isFit(7) && nowMillis - start < 3_600_000) {
            nowMillis += 1_000;
        }
        damper.transferring(2, nowMillis);
        return (nowMillis - start) / 1_000;
    }

    @Test
    void waitDoublesWithEachTransferAndIsForgottenLater() {
        assertThat(Stream.generate(() -> secondsUntilTransfer(Rank.ORDINARY, FIT))
                        .limit(8))
                .containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 600L, 600L);

        nowMillis += 1_801_000;
        assertThat(secondsUntilTransfer(Rank.ORDINARY, FIT)).isEqualTo(10);
    }

    @Test
    void arbiterTransfersAtOnceAndThenBacksOff() {
        assertThat(Stream.generate(() -> secondsUntilTransfer(Rank.ARBITER, FIT))
                        .limit(8))
                .containsExactly(0L, 1L, 2L, 4L, 8L, 16L, 30L, 30L);
    }

    @Test
    void arbiterWaitsBeforeItReturnsLeadershipToVoterThatYielded() {
        assertThat(secondsUntilTransfer(Rank.ARBITER, YIELDED)).isEqualTo(10);
    }

    @Test
    void voterThatIsUnfitEveryFewSecondsNeverSettles() {
        for (int second = 0; second < 100; second++) {
            nowMillis += 1_000;
            assertThat(damp(Rank.ORDINARY, second % 9 == 0 ? Report.missing(2) : FIT)
                            .isFit(7))
                    .isFalse();
        }
    }

    @Test
    void settingLeaderDomainCancelsManualTransferOfThatTermOnly() {
        damper.observe(1, 0);
        assertThat(damp(Rank.ORDINARY, YIELDED).yielded()).isTrue();
        damper.observe(1, 1);
        assertThat(damp(Rank.ORDINARY, YIELDED).yielded()).isFalse();
        damper.observe(2, 1);
        assertThat(damp(Rank.ORDINARY, YIELDED).yielded()).isTrue();
    }

    @Test
    void doublesTheTimeBetweenTransfersForABacklog() {
        HandoverDamper own = new HandoverDamper();

        for (long minute : new long[] {0, 1, 3, 7}) {
            long millis = minute * HandoverDamper.BACKLOG_MILLIS;
            assertThat(own.allowsTransferForBacklog(millis - 1)).isEqualTo(minute == 0);
            assertThat(own.allowsTransferForBacklog(millis)).isTrue();
            own.transferredForBacklog(millis);
        }
    }
}
