package io.quorlite.agent.admin;

import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.datastore.ClusterMembers;
import io.quorlite.replication.Member;
import io.quorlite.roles.QuorumGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks on the leader that the quorum survives a command that removes, demotes, stops or revokes a voter. The decision
 * is made by the quorum guard of {@code ClusterMembers}. Blocking and thread-safe.
 */
final class VoterGuard {
    /** The time after which a voter that does not respond counts as down. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** How long a response proves that a voter is alive, even while other voters are still awaited. */
    private static final Duration FRESH = Duration.ofSeconds(1);

    private static final long POLL_MILLIS = 50;

    private final ClusterMembers members;
    private final Duration timeout;

    VoterGuard(ClusterMembers members) {
        this(members, TIMEOUT);
    }

    VoterGuard(ClusterMembers members, Duration timeout) {
        this.members = members;
        this.timeout = timeout;
    }

    /**
     * Checks that the action is safe. Only voters that respond after this call starts count, because a voter may just
     * have been stopped, so the method polls for a while before it refuses.
     *
     * @param forced whether the operator accepts losing the quorum; the last voter is protected regardless
     * @throws AgentException if the action is unsafe; the message names a safe alternative
     */
    void require(QuorumGuard.Action action, Member target, boolean forced) throws InterruptedException {
        long asked = System.nanoTime();
        while (true) {
            Duration since = Duration.ofNanos(System.nanoTime() - asked);
            Optional<AgentException> refusal =
                    refusal(action, target, forced, since.compareTo(FRESH) < 0 ? since : FRESH);
            if (refusal.isEmpty()) {
                return;
            }
            if (since.compareTo(timeout) > 0) {
                throw refusal.get();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private Optional<AgentException> refusal(
            QuorumGuard.Action action, Member target, boolean forced, Duration heardWithin) {
        boolean last =
                members.all().stream().filter(member -> !member.learner()).allMatch(voter -> voter.id() == target.id());
        return members.refusal(action, target.id(), heardWithin)
                .filter(text -> !forced || last)
                .map(text -> new AgentException(ExitCode.REFUSED_UNSAFE, "QUORUM", text, ""));
    }
}
