package io.quorlite.internal.membership.roles;

import static io.quorlite.internal.membership.roles.Candidacy.Rank.ARBITER;
import static io.quorlite.internal.membership.roles.Candidacy.Rank.ORDINARY;
import static io.quorlite.internal.membership.roles.Candidacy.Rank.PREFERRED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** In every case, member 1 is the leader, and a log that ends before index 7 is lagging. */
class HandoverPlannerTest {
    private static final List<Long> THREE = List.of(1L, 2L, 3L);
    private static final List<Long> FIVE = List.of(1L, 2L, 3L, 4L, 5L);

    private static OptionalLong stalled(List<List<Long>> configurations, Report... reports) {
        return HandoverPlanner.successor(new Leader(1, Cause.STALLED, ORDINARY, 0), configurations, List.of(reports));
    }

    private static OptionalLong successor(Cause cause, Rank rank, List<Long> voters, Report... reports) {
        return HandoverPlanner.successor(new Leader(1, cause, rank, 7), List.of(voters), List.of(reports));
    }

    private static Report report(long id, boolean prompt, long lastIndex) {
        return new Report(id, prompt, lastIndex, ORDINARY, false, false);
    }

    private static Report fit(long id, Rank rank, long lastIndex) {
        return new Report(id, true, lastIndex, rank, true, false);
    }

    @Test
    void stalledLeaderChoosesMostUpToDatePromptVoter() {
        assertThat(stalled(
                        List.of(FIVE), report(2, true, 7), report(3, true, 8), report(4, false, 9), report(5, true, 7)))
                .hasValue(3);
    }

    @Test
    void stalledLeaderKeepsLeadershipWithoutPromptQuorum() {
        assertThat(stalled(List.of(THREE), report(2, true, 7), report(3, false, 7)))
                .isEmpty();
        assertThat(stalled(List.of(List.of(1L, 2L)), report(2, true, 7))).isEmpty();
        assertThat(stalled(List.of(List.of(1L)))).isEmpty();
    }

    @Test
    void jointConfigurationNeedsBothQuorumsAndAVoterOfBoth() {
        List<List<Long>> joint = List.of(List.of(1L, 2L, 3L, 4L), THREE);

        assertThat(stalled(joint, report(2, true, 7), report(3, true, 7))).isEmpty();
        assertThat(stalled(joint, report(2, true, 7), report(3, true, 7), report(4, true, 8)))
                .hasValue(2);
    }

    @Test
    void stalledLeaderChoosesArbiterOnlyIfItsLogIsLonger() {
        assertThat(stalled(List.of(THREE), fit(2, ARBITER, 8), fit(3, ORDINARY, 8)))
                .hasValue(3);
        assertThat(stalled(List.of(THREE), fit(2, ARBITER, 9), fit(3, ORDINARY, 8)))
                .hasValue(2);
    }

    @Test
    void leavingLeaderChoosesArbiterOnlyIfNoOtherVoterIsFit() {
        assertThat(successor(Cause.LEAVING, ORDINARY, THREE, fit(2, ARBITER, 9), fit(3, ORDINARY, 7)))
                .hasValue(3);
        assertThat(successor(Cause.LEAVING, ORDINARY, THREE, fit(2, ARBITER, 9), fit(3, ORDINARY, 6)))
                .hasValue(2);
    }

    @Test
    void outrankedLeaderChoosesHighestRankAndNeverAnEqualOne() {
        assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, fit(2, ORDINARY, 9), fit(3, PREFERRED, 7)))
                .hasValue(3);
        assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, fit(2, ORDINARY, 7), Report.missing(3)))
                .hasValue(2);
        assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, fit(2, ARBITER, 9), Report.missing(3)))
                .isEmpty();
        assertThat(successor(Cause.OUTRANKED, ORDINARY, THREE, fit(2, ORDINARY, 9), fit(3, ARBITER, 9)))
                .isEmpty();
    }

    @Test
    void outrankedLeaderSkipsStalledLaggingAndUnwillingVoters() {
        for (Report unfit : List.of(
                new Report(2, false, 9, PREFERRED, true, false),
                fit(2, PREFERRED, 6),
                new Report(2, true, 9, PREFERRED, false, false))) {
            assertThat(successor(Cause.OUTRANKED, ORDINARY, THREE, unfit, fit(3, ORDINARY, 9)))
                    .isEmpty();
            assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, unfit, fit(3, ORDINARY, 9)))
                    .hasValue(3);
        }
    }

    @Test
    void outrankedLeaderStaysWithoutPromptQuorumOrDuringMembershipChange() {
        assertThat(successor(Cause.OUTRANKED, ARBITER, FIVE, fit(2, ORDINARY, 9), report(3, false, 9)))
                .isEmpty();
        assertThat(HandoverPlanner.successor(
                        new Leader(1, Cause.OUTRANKED, ARBITER, 7),
                        List.of(List.of(1L, 2L, 3L, 4L), THREE),
                        List.of(fit(2, ORDINARY, 9), fit(3, ORDINARY, 9), fit(4, ORDINARY, 9))))
                .isEmpty();
    }

    @Test
    void transferOutOfLeaderDomainStaysInEffectExceptOnAnArbiter() {
        Report yielded = new Report(2, true, 9, PREFERRED, false, true);

        assertThat(successor(Cause.OUTRANKED, ORDINARY, THREE, yielded, fit(3, PREFERRED, 9)))
                .isEmpty();
        assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, yielded, fit(3, ORDINARY, 9)))
                .hasValue(3);
        assertThat(successor(
                        Cause.OUTRANKED,
                        ORDINARY,
                        THREE,
                        new Report(2, true, 9, ARBITER, true, true),
                        fit(3, PREFERRED, 9)))
                .hasValue(3);
    }
}
