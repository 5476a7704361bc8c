package io.quorlite.internal.membership.roles;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.RoleMember;
import io.quorlite.roles.RoleTargets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RolePlannerTest {
    private static final RoleTargets THREE_AND_ONE = new RoleTargets(3, 1);
    private static final RoleTargets FIVE = new RoleTargets(5, 0);

    /** Returns all steps of the plan as {@code id role} strings. Fails if the plan does not terminate. */
    private static List<String> plan(RoleTargets targets, List<RoleMember> members) {
        List<String> steps = new ArrayList<>();
        List<RoleMember> now = members;
        for (int i = 0; i < 40; i++) {
            Optional<RoleChange> change = RolePlanner.next(now, targets);
            if (change.isEmpty()) {
                return steps;
            }
            steps.add(change.get().memberId() + " " + change.get().role());
            now = RoleMembers.after(now, change.get());
        }
        throw new AssertionError("no rest: " + steps);
    }

    private static List<String> plan(RoleTargets targets, String... members) {
        return plan(targets, RoleMembers.of(members));
    }

    private static List<String> planWithRank(long id, Candidacy.Rank rank, String... members) {
        return plan(
                new RoleTargets(3, 0),
                RolePlanner.withPreference(
                        RoleMembers.of(members), each -> each == id ? rank : Candidacy.Rank.ORDINARY));
    }

    @Test
    void arbiterReplacesAnOrdinaryVoterUnlessAnOperatorDemotedIt() {
        assertThat(planWithRank(4, Candidacy.Rank.ARBITER, "1 voter leader", "2 voter", "3 voter", "4 spare"))
                .containsExactly("4 VOTER", "3 SPARE");
        assertThat(planWithRank(
                        4, Candidacy.Rank.ARBITER, "1 voter leader", "2 voter", "3 voter", "4 spare wish=spare"))
                .isEmpty();
    }

    @Test
    void leaderDomainGetsAVoterEvenIfVotersAreSpreadEvenly() {
        assertThat(planWithRank(
                        4,
                        Candidacy.Rank.PREFERRED,
                        "1 voter leader zone=a",
                        "2 voter zone=b",
                        "3 voter zone=c",
                        "4 spare zone=d"))
                .containsExactly("4 VOTER", "3 SPARE");
    }

    @Test
    void leavesASingleMemberAlone() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader")).isEmpty();
    }

    @Test
    void assignsRolesToJoiningMembersOnceCaughtUp() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 spare joining lagging"))
                .isEmpty();
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 spare joining")).containsExactly("2 VOTER");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 spare joining"))
                .containsExactly("3 VOTER");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 voter", "4 spare joining"))
                .containsExactly("4 STANDBY");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 voter", "4 standby", "5 spare joining"))
                .containsExactly("5 SPARE"); // same role; only the joining state is cleared
    }

    @Test
    void avoidsFourVoters() {
        assertThat(plan(FIVE, "1 voter leader", "2 voter", "3 voter", "4 spare"))
                .isEmpty();
        assertThat(plan(FIVE, "1 voter leader", "2 voter", "3 voter", "4 spare", "5 spare"))
                .containsExactly("4 VOTER", "5 VOTER");
        assertThat(plan(FIVE, "1 voter leader", "2 voter", "3 voter", "4 voter"))
                .containsExactly("4 SPARE");
    }

    @Test
    void promotesReplacementBeforeDemotingOfflineVoter() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 voter", "4 standby", "5 spare"))
                .containsExactly("4 VOTER", "2 SPARE", "5 STANDBY");
    }

    @Test
    void prefersStandbyToSpareAndLowerWeightToHigher() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 spare", "4 standby weight=9"))
                .containsExactly("4 VOTER", "3 STANDBY");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 spare weight=2", "4 spare weight=1"))
                .containsExactly("4 VOTER", "3 STANDBY");
    }

    @Test
    void keepsOfflineVoterWithoutReplacement() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 voter"))
                .isEmpty();
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 voter", "4 spare lagging"))
                .isEmpty();
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 voter", "4 spare wish=spare"))
                .isEmpty();
        assertThat(plan(FIVE, "1 voter leader", "2 voter", "3 voter", "4 voter offline", "5 voter offline"))
                .isEmpty();
    }

    @Test
    void returningFormerVoterBecomesStandbyOnlyIfOneIsNeeded() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 spare", "3 voter", "4 voter", "5 spare offline"))
                .containsExactly("2 STANDBY");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 spare", "3 voter", "4 voter", "5 standby"))
                .isEmpty();
    }

    @Test
    void changesNothingWithoutHealthyQuorum() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 spare"))
                .isEmpty();
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter offline", "3 voter lagging", "4 standby"))
                .isEmpty();
    }

    @Test
    void doesNotDemoteLaggingVoter() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter lagging", "3 voter", "4 standby"))
                .isEmpty();
    }

    @Test
    void spreadsVotersOverFailureDomains() {
        assertThat(plan(
                        new RoleTargets(3, 0),
                        "1 voter leader zone=a",
                        "2 voter zone=a",
                        "3 spare zone=a",
                        "4 spare zone=b weight=5"))
                .containsExactly("4 VOTER");
        assertThat(plan(
                        new RoleTargets(3, 0),
                        "1 voter leader zone=a",
                        "2 voter zone=a",
                        "3 voter zone=a",
                        "4 spare zone=b",
                        "5 spare zone=c"))
                .containsExactly("4 VOTER", "3 SPARE", "5 VOTER", "2 SPARE");
        assertThat(plan(
                        new RoleTargets(3, 0),
                        "1 voter leader zone=a",
                        "2 voter zone=a",
                        "3 voter zone=b",
                        "4 spare zone=b"))
                .isEmpty();
    }

    @Test
    void respectsPinnedRoles() {
        assertThat(plan(new RoleTargets(3, 0), "1 voter leader", "2 voter", "3 voter", "4 spare wish=voter"))
                .containsExactly("4 VOTER", "3 SPARE");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter wish=spare", "3 voter", "4 standby"))
                .containsExactly("4 VOTER", "2 SPARE");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter", "3 voter", "4 standby wish=spare", "5 spare"))
                .containsExactly("4 SPARE", "5 STANDBY");
        assertThat(plan(
                        new RoleTargets(3, 0),
                        "1 voter leader",
                        "2 voter wish=voter",
                        "3 voter wish=voter",
                        "4 spare wish=voter"))
                .containsExactly("4 VOTER"); // four voters, because three are pinned and the fourth is the leader
    }

    @Test
    void demotesDrainingVoterIfQuorumAllows() {
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter draining", "3 voter", "4 standby"))
                .containsExactly("4 VOTER", "2 SPARE");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter draining", "3 voter"))
                .containsExactly("2 SPARE");
        assertThat(plan(THREE_AND_ONE, "1 voter leader", "2 voter draining", "3 voter offline"))
                .isEmpty();
    }

    @Test
    void neverExceedsSevenVoters() {
        RoleTargets seven = new RoleTargets(7, 0);
        assertThat(plan(
                        seven,
                        "1 voter leader",
                        "2 voter",
                        "3 voter",
                        "4 voter",
                        "5 voter",
                        "6 voter",
                        "7 voter offline",
                        "8 spare"))
                .containsExactly("7 SPARE", "8 VOTER");
    }

    @Test
    void resultIsIndependentOfMemberOrder() {
        List<RoleMember> members =
                RoleMembers.of("1 voter leader", "2 voter offline", "3 voter", "4 spare", "5 spare", "6 spare");
        RoleChange change = RolePlanner.next(members, THREE_AND_ONE).orElseThrow();
        for (int i = 0; i < members.size(); i++) {
            List<RoleMember> turned = new ArrayList<>(members);
            Collections.rotate(turned, i);
            assertThat(RolePlanner.next(turned, THREE_AND_ONE)).contains(change);
        }
    }

    @Test
    void drainingSoleVoterTransfersLeadershipBeforeDemotion() {
        List<RoleMember> members = RoleMembers.of("1 voter leader draining", "2 spare");
        RoleChange first = RolePlanner.next(members, THREE_AND_ONE).orElseThrow();
        assertThat(first.memberId()).isEqualTo(2);

        List<RoleMember> two = RoleMembers.after(members, first);
        assertThat(RolePlanner.next(two, THREE_AND_ONE)).isEmpty();

        assertThat(plan(THREE_AND_ONE, RoleMembers.ledBy(two, 2))).containsExactly("1 SPARE");
    }
}
