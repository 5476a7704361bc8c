package io.quorlite.roles;

import static io.quorlite.datastore.internal.QuorumGuard.Action.DEMOTE;
import static io.quorlite.datastore.internal.QuorumGuard.Action.REMOVE;
import static io.quorlite.datastore.internal.QuorumGuard.Action.SHUT_OUT;
import static io.quorlite.datastore.internal.QuorumGuard.Action.STOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.internal.membership.roles.RoleMembers;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuorumGuardTest {
    private static Optional<String> refusal(QuorumGuard.Action action, long member, String... members) {
        return QuorumGuard.refusal(action, member, RoleMembers.of(members), id -> "n" + id);
    }

    @Test
    void namesTheVoterToBringBack() {
        assertThat(refusal(REMOVE, 2, "1 voter leader", "2 voter", "3 voter offline"))
                .contains(
                        "Refused: removing n2 would leave 1 of the 2 healthy voters needed for a quorum. Bring n3 back online,"
                                + " or add a node first. To override: --force (may lose quorum).");
        assertThat(refusal(STOP, 1, "1 voter leader", "2 voter", "3 voter lagging"))
                .contains(
                        "Refused: stopping n1 would leave 1 of the 2 healthy voters needed for a quorum. Wait for n3 to catch up,"
                                + " or add a node first. To override: --force (may lose quorum).");
    }

    @Test
    void allowsActionsThatKeepQuorum() {
        assertThat(refusal(REMOVE, 3, "1 voter leader", "2 voter", "3 voter offline"))
                .isEmpty();
        assertThat(refusal(DEMOTE, 2, "1 voter leader", "2 voter", "3 voter")).isEmpty();
        assertThat(refusal(STOP, 2, "1 voter leader", "2 voter", "3 voter")).isEmpty();
        assertThat(refusal(REMOVE, 3, "1 voter leader", "2 voter", "3 spare")).isEmpty();
        assertThat(refusal(REMOVE, 2, "1 voter leader", "2 voter")).isEmpty();
        assertThat(refusal(STOP, 1, "1 voter leader")).isEmpty();
    }

    @Test
    void shutOutVoterStillCountsTowardQuorumSize() {
        assertThat(refusal(SHUT_OUT, 3, "1 voter leader", "2 voter offline", "3 voter"))
                .contains(
                        "Refused: revoking the certificates of n3 would leave 1 of the 2 healthy voters needed for a quorum. Bring n2 back online,"
                                + " or add a node first. To override: --force (may lose quorum).");
        assertThat(refusal(SHUT_OUT, 2, "1 voter leader", "2 voter"))
                .contains(
                        "Refused: revoking the certificates of n2 would leave 1 of the 2 healthy voters needed for a quorum."
                                + " Remove the node instead, which also rejects its connections:"
                                + " node-agent remove-node n2. To override: --force (may lose quorum).");
        assertThat(refusal(SHUT_OUT, 3, "1 voter leader", "2 voter", "3 voter")).isEmpty();
        assertThat(refusal(SHUT_OUT, 3, "1 voter leader", "2 voter", "3 voter offline"))
                .isEmpty();
        assertThat(refusal(SHUT_OUT, 4, "1 voter leader", "2 voter", "3 voter offline", "4 spare"))
                .isEmpty();
    }

    @Test
    void refusesToStopOneOfTwoVoters() {
        assertThat(refusal(STOP, 2, "1 voter leader", "2 voter"))
                .hasValueSatisfying(text -> assertThat(text)
                        .startsWith(
                                "Refused: stopping n2 would leave 1 of the 2 healthy voters needed for a quorum. "));
    }

    @Test
    void refusesToRemoveOnlyMemberOrDemoteOnlyVoter() {
        assertThat(refusal(REMOVE, 1, "1 voter leader"))
                .hasValueSatisfying(text -> assertThat(text).contains("the only copy of the data"));
        assertThat(refusal(DEMOTE, 1, "1 voter leader", "2 spare"))
                .hasValueSatisfying(text -> assertThat(text).contains("n1 is the only voter"));
    }

    @Test
    void refusesToDemoteOnlyMemberWithoutAdvisingToWipeIt() {
        assertThat(refusal(DEMOTE, 1, "1 voter leader"))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("n1 is the only member", "Add a node first")
                        .doesNotContain("delete", "reset"));
    }

    @Test
    void refusesMembershipChangeWithoutQuorum() {
        assertThat(refusal(REMOVE, 2, "1 voter leader", "2 voter offline", "3 spare"))
                .contains("Refused: the cluster has 1 of the 2 healthy voters needed for a quorum,"
                        + " so no membership change can be committed."
                        + " Bring n2 back online, or see: node-agent recover force-single");
    }
}
