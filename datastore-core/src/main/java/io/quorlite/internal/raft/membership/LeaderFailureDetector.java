package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.jraft.ElectionBackoff;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerListener;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Detects a dead leader process before the election timeout: both connections with the leader are lost, and it accepts
 * no new one. The voters then start pre-votes without waiting for the timeout. They start at staggered times, so that
 * the first collects its votes before the next starts.
 *
 * <p>A false detection cannot depose a leader, because members that still hear from it reject pre-votes. A host that
 * disappears without closing its connections is detected by the normal timeout. The transport delivers events one at a
 * time.
 */
public final class LeaderFailureDetector implements PeerListener {
    private static final Logger LOG = Loggers.getLogger(LeaderFailureDetector.class);

    /** The time allowed for reconnecting to a leader that is still alive. */
    private static final long RECONNECT_MILLIS = 40;

    private final long selfId;
    private final Leadership leadership;
    private final Membership membership;
    private final PeerTransport transport;
    private final ElectionBackoff backoff;
    private final ScheduledExecutorService timer;
    private final long staggerMillis;
    private long watchedTerm; // the term of the last leader whose connections were lost

    public LeaderFailureDetector(
            long selfId,
            Leadership leadership,
            Membership membership,
            PeerTransport transport,
            ElectionBackoff backoff,
            ScheduledExecutorService timer,
            Duration electionTimeout) {
        this.selfId = selfId;
        this.leadership = leadership;
        this.membership = membership;
        this.transport = transport;
        this.backoff = backoff;
        this.timer = timer;
        this.staggerMillis = electionTimeout.toMillis() / 4;
    }

    @Override
    public void disconnected(long memberId) {
        lost(memberId);
    }

    @Override
    public void inboundDisconnected(long memberId) {
        lost(memberId);
    }

    @Override
    public void connected(long memberId) {
        found(memberId);
    }

    @Override
    public void inboundConnected(long memberId) {
        found(memberId);
    }

    private void lost(long memberId) {
        Leadership.View view = leadership.view();
        if (view.leaderId() == memberId
                && memberId != selfId
                && isDisconnected(memberId)
                && view.term() != watchedTerm) {
            watchedTerm = view.term();
            after(RECONNECT_MILLIS, () -> gone(view));
        }
    }

    private void found(long memberId) {
        if (leadership.view().leaderId() == memberId) {
            watchedTerm = 0;
            backoff.leaderGone(false);
        }
    }

    private void gone(Leadership.View view) {
        if (isGone(view)) {
            LOG.info(
                    "the leader {} is unreachable: its connections closed and it accepts no new ones",
                    MemberIds.text(view.leaderId()));
            backoff.leaderGone(true);
            if (!isGone(view)) {
                backoff.leaderGone(false); // the leader reconnected or was replaced in the meantime
                return;
            }
            int rank = electionRank(view.leaderId());
            if (rank >= 0) {
                after(rank * staggerMillis, () -> {
                    if (isGone(view)) {
                        backoff.electNow();
                    }
                });
            }
        }
    }

    private boolean isGone(Leadership.View view) {
        return view.equals(leadership.view()) && isDisconnected(view.leaderId());
    }

    private boolean isDisconnected(long memberId) {
        return !transport.hasConnection(memberId);
    }

    /**
     * Returns this member's rank by ID among the voters other than the lost leader, which determines how long it waits
     * before starting an election. Returns -1 if it is not a voter.
     */
    private int electionRank(long leaderId) {
        List<Long> voters = membership.current().listPeers().stream()
                .map(PeerIds::memberId)
                .filter(id -> id != leaderId)
                .sorted()
                .toList();
        return voters.indexOf(selfId);
    }

    private void after(long millis, Runnable task) {
        try {
            var unused = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("this member is stopping", e);
        }
    }
}
