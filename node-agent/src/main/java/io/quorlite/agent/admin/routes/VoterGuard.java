package io.quorlite.agent.admin.routes;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.datastore.ClusterMembers;
import io.quorlite.replication.Member;
import io.quorlite.roles.QuorumGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks on the leader that the quorum survives a command that removes, demotes, stops or revokes a voter. This class
 * polls {@code ClusterMembers.refusal}, which makes the decision, and converts its result to an error for operators.
 * Blocking and thread-safe.
 */
final class VoterGuard {
    /** The time after which a voter that does not respond counts as down. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** The maximum age of a voter's last response to the leader for that voter to count as alive. */
    private static final Duration RESPONSE_AGE_MAX = Duration.ofSeconds(1);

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
     * Throws unless a quorum remains after the action on {@code target}. A voter counts as alive only if it responds to
     * the leader after this call starts, because it may just have been stopped. The method therefore polls until its
     * timeout before it refuses.
     *
     * @param forced whether the operator accepts losing the quorum; an action on the last voter is refused regardless
     * @throws AgentException if the action is unsafe; the message names a safe alternative
     */
    void require(QuorumGuard.Action action, Member target, boolean forced) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            Duration since = Duration.ofNanos(System.nanoTime() - startNanos);
            Optional<AgentException> refusal =
                    refusal(action, target, forced, since.compareTo(RESPONSE_AGE_MAX) < 0 ? since : RESPONSE_AGE_MAX);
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
