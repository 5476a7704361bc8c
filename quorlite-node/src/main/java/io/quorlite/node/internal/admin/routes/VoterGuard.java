package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import java.util.Optional;

/**
 * Checks with the leader that the quorum survives a command that removes, demotes, stops or revokes a voter. Blocks.
 */
record VoterGuard(MemberStore store) {
    /**
     * Throws unless a quorum remains after the action on {@code target}.
     *
     * @param forced whether the operator accepts losing the quorum; an action on the last voter is refused regardless
     * @throws AgentException if the action is unsafe; the message names a safe alternative
     */
    void require(QuorumGuard.Action action, Member target, boolean forced) throws InterruptedException {
        boolean last = store.members().stream().allMatch(member -> member.learner() || member.id() == target.id());
        if (forced && !last) {
            return;
        }
        Optional<String> refusal =
                DatastoreWaits.awaitResult(store.memberOrders().refusal(action, target.id()), "checking the quorum");
        if (refusal.isPresent()) {
            throw new AgentException(ErrorKind.REFUSED_UNSAFE, "QUORUM", Advice.stored(refusal.get()), "");
        }
    }
}
