package io.quorlite.internal.membership.roles;

import static io.quorlite.internal.membership.roles.Candidacy.Rank.ARBITER;
import static io.quorlite.internal.membership.roles.Candidacy.Rank.ORDINARY;
import static io.quorlite.internal.membership.roles.Candidacy.Rank.PREFERRED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.testing.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In every case, member 1 is the leader, and a log that ends before index 7 is lagging. */
class HandoverPlannerTest {
    private static final List<Long> THREE = List.of(1L, 2L, 3L);
    private static final List<Long> FIVE = List.of(1L, 2L, 3L, 4L, 5L);

    private static OptionalLong stalled(List<List<Long>> configurations, Report... reports) {
        return HandoverPlanner.successor(
                new Leader(fit(1, ORDINARY, 9), Cause.DISK_STALLED, 0, 0, false), configurations, List.of(reports));
    }

    private static OptionalLong successor(Cause cause, Rank rank, List<Long> voters, Report... reports) {
        return HandoverPlanner.successor(
                new Leader(fit(1, rank, 9), cause, 7, 0, false), List.of(voters), List.of(reports));
    }

    private static Report report(long id, boolean prompt, long lastIndex) {
        return new Report(
                id,
                prompt ? Responsiveness.PROMPT : Responsiveness.SLOW,
                lastIndex,
                ORDINARY,
                Fitness.RELUCTANT,
                false);
    }

    private static Report fit(long id, Rank rank, long lastIndex) {
        return new Report(id, Responsiveness.PROMPT, lastIndex, rank, Fitness.FIT, false);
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
        assertThat(successor(Cause.REQUESTED, ORDINARY, THREE, fit(2, ARBITER, 9), fit(3, ORDINARY, 7)))
                .hasValue(3);
        assertThat(successor(Cause.REQUESTED, ORDINARY, THREE, fit(2, ARBITER, 9), fit(3, ORDINARY, 6)))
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
                new Report(2, Responsiveness.SLOW, 9, PREFERRED, Fitness.FIT, false),
                fit(2, PREFERRED, 6),
                new Report(2, Responsiveness.PROMPT, 9, PREFERRED, Fitness.RELUCTANT, false))) {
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
                        new Leader(fit(1, ARBITER, 9), Cause.OUTRANKED, 7, 0, false),
                        List.of(List.of(1L, 2L, 3L, 4L), THREE),
                        List.of(fit(2, ORDINARY, 9), fit(3, ORDINARY, 9), fit(4, ORDINARY, 9))))
                .isEmpty();
    }

    @Test
    void transferOutOfLeaderDomainStaysInEffectExceptOnAnArbiter() {
        Report yielded = new Report(2, Responsiveness.PROMPT, 9, PREFERRED, Fitness.RELUCTANT, true);

        assertThat(successor(Cause.OUTRANKED, ORDINARY, THREE, yielded, fit(3, PREFERRED, 9)))
                .isEmpty();
        assertThat(successor(Cause.OUTRANKED, ARBITER, THREE, yielded, fit(3, ORDINARY, 9)))
                .hasValue(3);
        assertThat(successor(
                        Cause.OUTRANKED,
                        ORDINARY,
                        THREE,
                        new Report(2, Responsiveness.PROMPT, 9, ARBITER, Fitness.FIT, true),
                        fit(3, PREFERRED, 9)))
                .hasValue(3);
    }

    @Test
    void leaderWithStalledApplyThreadCountsItselfForTheQuorum() {
        assertThat(successor(Cause.APPLY_STALLED, ORDINARY, THREE, fit(2, ORDINARY, 9), Report.missing(3)))
                .hasValue(2);
    }

    @Test
    void leaderAcceptsSlowVotersAfterLongStall() {
        Leader leader =
                new Leader(fit(1, ORDINARY, 9), Cause.DISK_STALLED, 7, HandoverPlanner.LONG_STALL_MILLIS, false);

        assertThat(HandoverPlanner.successor(leader, List.of(THREE), List.of(report(2, false, 9), report(3, false, 9))))
                .hasValue(2);
    }

    /** Otherwise two members that each lack a different database could alternate, and skip the third. */
    @Test
    void votersThatAllNeedSnapshotsLeadInTurn() {
        List<Report> all = THREE.stream()
                .map(id -> fit(id, ORDINARY, 7 + id).withFitness(Fitness.REPAIRING))
                .toList();

        assertThat(all).extracting(leader -> next(leader, all, true).orElse(0)).containsExactly(2L, 3L, 1L);
        assertThat(next(all.get(0), List.of(all.get(0), Report.missing(2), all.get(2)), true))
                .hasValue(3);
        assertThat(next(all.get(0), all, false)).isEmpty();
    }

    @Test
    void leadershipSettlesOnWorkingVoterForAnyConditions() {
        for (long seed : Seeds.take(20_000)) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Report> all = (random.nextBoolean() ? THREE : FIVE)
                    .stream()
                            .map(id -> new Report(
                                    id,
                                    Responsiveness.values()[random.nextInt(1, 4)],
                                    9,
                                    Rank.values()[random.nextInt(3)],
                                    Fitness.values()[random.nextInt(1, 7)],
                                    false))
                            .toList();
            Report leader = all.get(0);
            Set<Report> led = new HashSet<>();
            for (OptionalLong next = OptionalLong.of(1); next.isPresent(); next = next(leader, all, false)) {
                leader = all.get((int) next.getAsLong() - 1);
                assertThat(led.add(leader))
                        .as("no cycle with seed %d: %s", seed, all)
                        .isTrue();
            }
            if (all.stream().filter(each -> each.isFit(7)).count() > all.size() / 2) {
                assertThat(leader.fitness()).isGreaterThan(Fitness.LEAVING);
                assertThat(leader.responsiveness()).isGreaterThan(Responsiveness.STALLED);
            }
        }
    }

    private static OptionalLong next(Report leader, List<Report> all, boolean mayRotate) {
        Cause cause = HandoverPlanner.cause(
                leader.responsiveness() == Responsiveness.STALLED,
                false,
                new Candidacy(leader.rank(), leader.fitness(), true, 0));
        return HandoverPlanner.successor(
                new Leader(leader, Objects.requireNonNull(cause), 7, HandoverPlanner.LONG_STALL_MILLIS, mayRotate),
                List.of(all.stream().map(Report::memberId).toList()),
                all.stream().filter(each -> !each.equals(leader)).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "BACKLOG, 5000, PROMPT, true",
        "BACKLOG, 5000, SLOW, false",
        "BACKLOG, 10000, SLOW, true",
        "BACKLOG, 60000, BACKLOGGED, false",
        "APPLY_STALLED, 5000, SLOW, true",
        "APPLY_STALLED, 5000, BACKLOGGED, true"
    })
    void onlyLeaderWithBacklogNeedsClearlyFasterVoter(
            Cause cause, long millis, Responsiveness voter, boolean transfers) {
        Leader leader = new Leader(fit(1, ORDINARY, 9), cause, 7, millis, false);
        List<Report> reports = List.of(new Report(2, voter, 9, ORDINARY, Fitness.FIT, false));

        assertThat(HandoverPlanner.successor(leader, List.of(THREE), reports).isPresent())
                .isEqualTo(transfers);
    }
}
