package io.quorlite.internal.raft;

import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverDamper;
import io.quorlite.internal.membership.roles.HandoverPlanner;
import io.quorlite.internal.membership.roles.HandoverPlanner.Cause;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.membership.LeadershipTransfers;
import io.quorlite.internal.raft.stall.VoterConditions;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a healthy leader transfer leadership to a voter that ranks higher: voters in the leader domain rank highest,
 * and arbiters lowest. The leader queries the other voters, {@link HandoverPlanner} decides, and SOFAJRaft makes an
 * ordinary transfer. Elections are unrestricted, because an arbiter must win if only it has the newest entries.
 * Thread-safe.
 */
final class PreferenceHandover {
    private static final Logger LOG = LoggerFactory.getLogger(PreferenceHandover.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long a leader that was asked to transfer leadership waits for the other voters to report whether they are fit
     * to lead. The timeout is short, because a closing member has only one second for the whole transfer.
     */
    private static final Duration LEAVING_TIMEOUT = Duration.ofMillis(300);

    private final Supplier<Candidacy> candidacy;
    private final VoterConditions voters;
    private final EngineNode engine;
    private final Leadership leadership;
    private final FollowerProgress progress;
    private final LeadershipTransfers transfers;
    private final Executor thread;
    private final HandoverDamper damper = new HandoverDamper(); // guarded by itself

    private long previousLastIndex; // used only by the ticking thread
    private long olderLastIndex;
    private volatile long recentLastIndex; // the end of the log two ticks ago
    private volatile boolean busy;

    /** @param thread the executor that starts leadership transfers, because starting one takes SOFAJRaft's lock */
    PreferenceHandover(
            Supplier<Candidacy> candidacy,
            VoterConditions voters,
            EngineNode engine,
            Leadership leadership,
            FollowerProgress progress,
            LeadershipTransfers transfers,
            Executor thread) {
        this.candidacy = candidacy;
        this.voters = voters;
        this.engine = engine;
        this.leadership = leadership;
        this.progress = progress;
        this.transfers = transfers;
        this.thread = thread;
    }

    /**
     * Looks for a voter to transfer leadership to, if this member is the leader but another voter is preferred as the
     * leader. Call it periodically, on one thread. Does not block.
     */
    void tick() {
        recentLastIndex = olderLastIndex;
        olderLastIndex = previousLastIndex;
        previousLastIndex = engine.lastIndex();
        Candidacy own = candidacy.get();
        Leadership.View view = leadership.view();
        synchronized (damper) {
            damper.observe(view.term(), own.domainVersion());
        }
        if (own.outranked() && view.ready() && !busy) {
            busy = true;
            Leader self = leader(Cause.OUTRANKED);
            var unused = voters.query(QUERY_TIMEOUT)
                    .thenComposeAsync(reports -> handOver(self, view.term(), matched(reports)), thread)
                    .whenComplete((done, failure) -> {
                        busy = false;
                        if (failure != null) {
                            LOG.info(
                                    "the transfer to a preferred leader failed, and is retried later: {}",
                                    failure.getMessage());
                        }
                    });
        }
    }

    private CompletableFuture<Void> handOver(Leader self, long term, List<Report> reports) {
        if (leadership.view().term() != term || !candidacy.get().outranked()) {
            return CompletableFuture.completedFuture(null);
        }
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        OptionalLong successor;
        synchronized (damper) {
            successor = successor(self, damper.damp(self, reports, nowMillis));
            successor.ifPresent(id -> damper.transferring(id, nowMillis));
        }
        if (successor.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info(
                "{} is {}, and transfers the leadership of term {} to {}",
                MemberIds.text(self.memberId()),
                self.rank() == Rank.ARBITER ? "an arbiter" : "outside the leader domain",
                term,
                MemberIds.text(successor.getAsLong()));
        return transfers.transfer(successor.getAsLong());
    }

    /**
     * Transfers leadership to the most preferred voter that is fit to lead. If no voter is fit, chooses the most
     * up-to-date voter.
     */
    CompletableFuture<Void> leave() {
        if (!candidacy.get().ranked() || !leadership.view().ready()) {
            return transfers.transfer(0);
        }
        Leader self = leader(Cause.LEAVING);
        return voters.query(LEAVING_TIMEOUT)
                .thenComposeAsync(
                        reports -> transfers.transfer(
                                successor(self, matched(reports)).orElse(0)),
                        thread);
    }

    /**
     * Returns this leader's state for the planner. Under load every follower lacks some entries, so a follower counts
     * as lagging only if it lacks a committed entry that was already in the log two ticks ago.
     */
    private Leader leader(Cause cause) {
        long goalIndex = Math.max(1, Math.min(recentLastIndex, engine.committedIndex()));
        return new Leader(
                voters.transport().config().memberId(), cause, candidacy.get().rank(), goalIndex);
    }

    /**
     * Replaces the last log index that each voter reported with this leader's match index for that voter, because a
     * former leader's log may end with entries that must be truncated.
     */
    private List<Report> matched(List<Report> reports) {
        return reports.stream()
                .map(each ->
                        each.withLastIndex(progress.alive(each.memberId()) ? progress.matchIndex(each.memberId()) : 0))
                .toList();
    }

    private OptionalLong successor(Leader self, List<Report> reports) {
        return HandoverPlanner.successor(self, voters.membership().newestVoters(), reports);
    }
}
