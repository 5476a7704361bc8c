package io.quorlite.internal.membership.roles;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Keeps automatic leadership transfers to preferred voters from flapping. A voter must be continuously fit to lead for
 * a waiting time before it receives leadership, and that time doubles with each recent transfer to the voter. Past
 * transfers are remembered across Raft terms, because a flapping voter loses leadership again. The caller supplies the
 * current time. Not thread-safe.
 */
public final class HandoverDamper {
    /**
     * How long a voter must be continuously fit to lead before leadership is first transferred to it. A leader that is
     * an arbiter skips this wait, unless that voter has recently transferred leadership to the arbiter.
     */
    static final long SETTLE_MILLIS = 10_000;

    static final long SETTLE_MILLIS_MAX = 600_000;

    /**
     * How long a voter must be continuously fit to lead before an arbiter transfers leadership to it for the second
     * time.
     */
    static final long ARBITER_SETTLE_MILLIS = 1_000;

    static final long ARBITER_SETTLE_MILLIS_MAX = 30_000;

    /**
     * Determines when past leadership transfers to a voter are forgotten, which resets its backoff: after this factor
     * times the maximum backoff has passed without another transfer to that voter.
     */
    private static final int MEMORY_FACTOR = 3;

    /** The least time between this member's first two transfers for an apply backlog. */
    static final long BACKLOG_MILLIS = 60_000;

    private static final int DOUBLINGS_MAX = 10;

    private record Transfers(int count, long lastMillis) {}

    private final TreeMap<Long, Long> fitSinceMillis = new TreeMap<>();
    private final TreeMap<Long, Transfers> transfers = new TreeMap<>();
    private Transfers forBacklog = new Transfers(0, 0);
    private long domainVersion;
    private long term;
    private long overriddenTerm = -1; // the last term in which the leader's failure domain was set

    /**
     * Records the current Raft term and the version of the leader domain setting (the failure domain in which the
     * leader should be). Call it periodically, also on a follower. After setting the leader domain, an operator expects
     * a transfer, so a new version resets the backoff, and an earlier manual leadership transfer no longer blocks
     * automatic transfers in this term.
     */
    public void observe(long currentTerm, long currentDomainVersion) {
        if (currentTerm != term) {
            term = currentTerm;
            fitSinceMillis.clear();
        }
        if (currentDomainVersion != domainVersion) {
            domainVersion = currentDomainVersion;
            overriddenTerm = term;
            fitSinceMillis.clear();
            transfers.clear();
        }
    }

    /**
     * Returns copies of the other voters' reports, in which a voter is {@link Fitness#FIT} only if it has been
     * continuously fit to lead for its required waiting time.
     */
    public List<Report> damp(Leader leader, List<Report> reports, long nowMillis) {
        long longest = leader.rank() == Rank.ARBITER ? ARBITER_SETTLE_MILLIS_MAX : SETTLE_MILLIS_MAX;
        transfers.values().removeIf(each -> nowMillis - each.lastMillis() > MEMORY_FACTOR * longest);
        List<Long> fit = reports.stream()
                .filter(each -> each.isFit(leader.goalIndex()))
                .map(Report::memberId)
                .toList();
        fitSinceMillis.keySet().retainAll(fit);
        List<Report> damped = new ArrayList<>();
        for (Report each : reports) {
            boolean settled = fit.contains(each.memberId())
                    && nowMillis - fitSinceMillis.computeIfAbsent(each.memberId(), id -> nowMillis)
                            >= Math.min(longest, settleMillis(leader, each));
            boolean yielded = each.yielded() && term != overriddenTerm;
            damped.add(new Report(
                    each.memberId(),
                    each.responsiveness(),
                    each.lastIndex(),
                    each.rank(),
                    settled ? Fitness.FIT : Fitness.RELUCTANT,
                    yielded));
        }
        return damped;
    }

    private long settleMillis(Leader leader, Report voter) {
        Transfers earlier = transfers.get(voter.memberId());
        int count = earlier == null ? 0 : Math.min(earlier.count(), DOUBLINGS_MAX);
        if (leader.rank() != Rank.ARBITER || voter.yielded()) {
            return SETTLE_MILLIS << count;
        }
        return count == 0 ? 0 : ARBITER_SETTLE_MILLIS << (count - 1);
    }

    /** Records the start of a leadership transfer to {@code memberId}, whether or not the transfer succeeds. */
    public void transferring(long memberId, long nowMillis) {
        Transfers earlier = transfers.get(memberId);
        transfers.put(memberId, new Transfers(earlier == null ? 1 : earlier.count() + 1, nowMillis));
        fitSinceMillis.remove(memberId);
    }

    /**
     * Returns whether this member may give up leadership for an apply backlog now. A backlog that follows the
     * leadership comes from the load, so the time between such transfers doubles.
     */
    public boolean allowsTransferForBacklog(long nowMillis) {
        int count = recentForBacklog(nowMillis);
        return count == 0
                || nowMillis - forBacklog.lastMillis() >= Math.min(SETTLE_MILLIS_MAX, BACKLOG_MILLIS << (count - 1));
    }

    /** Records that a transfer for a backlog has succeeded. */
    public void transferredForBacklog(long nowMillis) {
        forBacklog = new Transfers(recentForBacklog(nowMillis) + 1, nowMillis);
    }

    private int recentForBacklog(long nowMillis) {
        return nowMillis - forBacklog.lastMillis() > MEMORY_FACTOR * SETTLE_MILLIS_MAX
                ? 0
                : Math.min(forBacklog.count(), DOUBLINGS_MAX);
    }
}
