package io.quorlite.internal.raft.leadership;

import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.raft.jraft.ElectionBackoff;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;

/**
 * One leadership transfer (Raft dissertation, section 3.10). The leader only pauses its proposals, and remains the
 * leader until it sees a later term. A transfer that times out therefore leaves nothing to restore, and leadership
 * never ends and resumes within one term. Confined to the watchdog thread.
 */
final class LeadershipTransfer {
    /**
     * The election timeouts after which a transfer gives up on a target that is still catching up, or on an election.
     */
    private static final int LONG_TIMEOUTS = 20;

    private enum Stage {
        /** Writes continue until the target responds and has the entries from before the transfer. */
        CATCH_UP,
        /** Open transactions may finish, and new ones wait for the next leader. */
        FINISH,
        /** Proposals are paused until the target has all entries. */
        DRAIN,
        /** The target has been told to start an election. */
        CAMPAIGN,
        /** This member has stepped down, and waits for the next leader. */
        ELECTION
    }

    final long target;
    final Cause cause;

    private final long term;

    private final LeaderParts parts;
    private final Runnable fence;
    private final long electionNanos;
    private final long goalIndex;
    private Stage stage = Stage.CATCH_UP;
    private long stageNanos = System.nanoTime();
    private long progressNanos = stageNanos;
    private long matchIndex;
    private int electionRequests;

    /** @param fence makes this member reject SOFAJRaft's requests */
    LeadershipTransfer(LeaderParts parts, long target, long term, Cause cause, Runnable fence) {
        this.parts = parts;
        this.target = target;
        this.term = term;
        this.cause = cause;
        this.fence = fence;
        this.electionNanos = parts.config().electionTimeout().toNanos();
        this.goalIndex = parts.engine().lastIndex();
    }

    /**
     * Takes the next step that is due, and returns whether the transfer has succeeded. The caller must resume the
     * proposals and transactions after the transfer has ended in any way.
     */
    boolean advance() throws ReplicationException {
        if (stage != Stage.ELECTION && !parts.leadsIn(term)) {
            parts.leadership().resign(term);
            parts.engine().pauseProposals(false);
            enter(Stage.ELECTION);
        }
        long matched = parts.progress().matchIndex(target);
        if (matched > matchIndex) {
            matchIndex = matched;
            progressNanos = System.nanoTime();
        }
        if (stage == Stage.CATCH_UP) {
            catchUp();
        }
        if (stage == Stage.FINISH && (cause.isStall() || parts.transactions().drain())) {
            parts.engine().pauseProposals(true);
            enter(Stage.DRAIN);
        }
        if (stage == Stage.DRAIN) {
            drain();
        }
        if (stage == Stage.CAMPAIGN) {
            campaign();
        }
        // A stalled member learns of the next leader only after its stall.
        return stage == Stage.ELECTION && (cause.isStall() || hasNewLeader());
    }

    private void catchUp() throws ReplicationException {
        boolean responds = parts.progress().respondedSince(target, System.nanoTime() - electionNanos);
        // The next leader finishes an interrupted membership change, so a slow change does not block the transfer.
        boolean settled = !parts.membersChanging().getAsBoolean() || hasLasted(1);
        if (cause == Cause.DISK_STALLED || (responds && settled && matchIndex >= goalIndex)) {
            enter(Stage.FINISH);
        } else if (!parts.transport().isReachable(target) || (lacksProgress() && !responds)) {
            throw failure(Kind.MEMBERSHIP, "it is not responding");
        } else if (lacksProgress() || hasLasted(LONG_TIMEOUTS)) {
            throw lagging();
        }
    }

    private void drain() throws ReplicationException {
        boolean drained =
                !parts.engine().isProposing() && matchIndex >= parts.engine().lastIndex();
        if (!drained && !hasLasted(ElectionBackoff.UNRESPONSIVE_TIMEOUTS)) {
            return;
        }
        if (cause == Cause.DISK_STALLED) {
            // A later term would make SOFAJRaft write the vote file under the node's lock, which would block the peer
            // event loop. Without heartbeats, SOFAJRaft steps down for lack of a quorum, which needs no write.
            fence.run();
            parts.leadership().resign(term);
        } else if (!drained) {
            throw lagging();
        }
        enter(Stage.CAMPAIGN);
    }

    private void campaign() throws ReplicationException {
        if (hasLasted(cause == Cause.DISK_STALLED ? LONG_TIMEOUTS : ElectionBackoff.UNRESPONSIVE_TIMEOUTS)) {
            throw failure(Kind.TIMEOUT, "it has not started an election; check its disk");
        }
        if (hasLasted(electionRequests)) { // the target ignores a duplicate, because the request names the term
            electionRequests++;
            parts.engine().requestElection(parts.transport(), target, term);
        }
    }

    private boolean hasNewLeader() throws ReplicationException {
        Leadership.View view = parts.leadership().view();
        if (view.leading()) {
            throw failure(Kind.TIMEOUT, "the previous leader was elected again; retry");
        }
        boolean elected = view.leaderId() != 0 && view.term() > term;
        if (!elected && hasLasted(1) && !parts.membership().hasConnectedQuorum()) {
            throw failure(Kind.TIMEOUT, "no quorum of voters is connected; check the voters");
        }
        if (!elected && hasLasted(LONG_TIMEOUTS)) {
            throw failure(Kind.TIMEOUT, "no leader has been elected yet; check the voters");
        }
        return elected;
    }

    private void enter(Stage next) {
        stage = next;
        stageNanos = System.nanoTime();
    }

    private boolean hasLasted(int electionTimeouts) {
        return System.nanoTime() - stageNanos >= electionTimeouts * electionNanos;
    }

    private boolean lacksProgress() {
        return System.nanoTime() - progressNanos >= ElectionBackoff.UNRESPONSIVE_TIMEOUTS * electionNanos;
    }

    private ReplicationException lagging() {
        return failure(
                Kind.TIMEOUT,
                "its log has only reached index " + matchIndex + " of "
                        + parts.engine().lastIndex() + "; check its disk and its link");
    }

    private ReplicationException failure(Kind kind, String reason) {
        return new ReplicationException(
                kind, "cannot transfer leadership to member " + MemberIds.text(target) + ": " + reason);
    }
}
