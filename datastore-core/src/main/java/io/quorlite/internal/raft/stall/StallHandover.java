package io.quorlite.internal.raft.stall;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Impairment.Kind;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader with a stalled disk or apply thread give up its leadership. The leader queries the other voters, and
 * {@link HandoverPlanner} decides. Thread-safe.
 *
 * <p>SOFAJRaft's own leadership transfer does not work here: it is rejected during a configuration change, and it ends
 * with a write of the vote file under the node's lock, which would block the peer event loop. So the leader stops sending
 * heartbeats, tells its successor to start an election, and rejects all Raft requests until its disk responds again.
 * Meanwhile SOFAJRaft steps down for lack of a quorum, which needs no write.
 */
public final class StallHandover {
    private static final Logger LOG = LoggerFactory.getLogger(StallHandover.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The time that a resigning leader waits before it tells its successor to start an election, so that the leader's
     * last entries reach the voters and their logs no longer change.
     */
    private static final long SETTLE_MILLIS = 100;

    private final StallMonitor monitor;
    private final EngineNode engine;
    private final Leadership leadership;
    private final Membership membership;
    private final PeerTransport transport;
    private final LongSupplier term;
    private final ScheduledExecutorService thread;
    private boolean querying; // used only by the monitor's thread
    private volatile boolean fenced;

    /**
     * Creates the handover.
     *
     * @param term supplies the member's stored term without blocking
     * @param thread the thread that calls {@link #tick}
     */
    public StallHandover(
            StallMonitor monitor,
            EngineNode engine,
            Leadership leadership,
            Membership membership,
            PeerTransport transport,
            LongSupplier term,
            ScheduledExecutorService thread) {
        this.monitor = monitor;
        this.engine = engine;
        this.leadership = leadership;
        this.membership = membership;
        this.transport = transport;
        this.term = term;
        this.thread = thread;
    }

    /**
     * Returns whether this member's recent log writes and applies all finished quickly, and it is not rejecting Raft
     * requests (fenced) after giving up leadership because of a stall.
     */
    public boolean isPrompt() {
        return monitor.isPrompt() && !fenced;
    }

    /** Returns whether this member must reject SOFAJRaft's requests. */
    public boolean isFenced() {
        return fenced;
    }

    /** Returns whether this member may be a candidate. A member that cannot apply entries cannot lead. */
    public boolean mayStand() {
        return !fenced && !monitor.has(Kind.APPLY_STALLED);
    }

    /** Starts a handover or ends the fencing, as needed. Call it after each observation of the monitor. */
    public void tick() {
        if (fenced) {
            fenced = engine.leadsNow() || monitor.isWriting();
        } else if (!querying && isStalledLeader()) {
            querying = true;
            long queriedTerm = term.getAsLong();
            var unused = new VoterConditions(transport, membership)
                    .query(QUERY_TIMEOUT)
                    .thenAcceptAsync(
                            reports -> {
                                querying = false;
                                handOver(queriedTerm, reports);
                            },
                            thread);
        }
    }

    private boolean isStalledLeader() {
        return engine.leadsNow() && (monitor.has(Kind.DISK_STALLED) || monitor.has(Kind.APPLY_STALLED));
    }

    private void handOver(long leaderTerm, List<Report> reports) {
        Leader self = new Leader(transport.config().memberId(), Cause.STALLED, Rank.ORDINARY, 0);
        OptionalLong successor = HandoverPlanner.successor(self, membership.newestVoters(), reports);
        if (successor.isEmpty() || !isStalledLeader() || term.getAsLong() != leaderTerm) {
            return;
        }
        fenced = true;
        leadership.resign(leaderTerm);
        var unused = thread.schedule(
                () -> engine.requestElection(transport, successor.getAsLong(), leaderTerm),
                SETTLE_MILLIS,
                TimeUnit.MILLISECONDS);
        LOG.warn(
                "{} is stalled, and transfers the leadership of term {} to {}",
                MemberIds.text(transport.config().memberId()),
                leaderTerm,
                MemberIds.text(successor.getAsLong()));
    }
}
