package io.quorlite.internal.membership.roles;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Leader;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Keeps the leader preference from flapping. A voter must be fit without interruption for a while before it receives leadership, and that
 * time doubles with each recent transfer to the voter. The history of transfers outlasts this member's terms, because a flapping voter
 * loses leadership again. Time is passed in. Not thread-safe.
 */
public final class HandoverDamper {
    /**
     * How long a voter must be continuously fit to lead before leadership is first transferred to it. A leader that is
     * an arbiter skips this wait, unless that voter has recently transferred leadership to the arbiter.
     */
    static final long SETTLE_MILLIS = 10_000;

    static final long SETTLE_MILLIS_MAX = 600_000;

    /** The wait before an arbiter's second transfer to the same voter. */
    static final long ARBITER_SETTLE_MILLIS = 1_000;

    static final long ARBITER_SETTLE_MILLIS_MAX = 30_000;

    /**
     * Past leadership transfers to a voter stop lengthening its backoff after this multiple of the maximum backoff has
     * passed since the last one.
     */
    private static final int MEMORY_FACTOR = 3;

    private static final int DOUBLINGS_MAX = 10;

    private record Transfers(int count, long lastMillis) {}

    private final TreeMap<Long, Long> fitSinceMillis = new TreeMap<>();
    private final TreeMap<Long, Transfers> transfers = new TreeMap<>();
    private long domainVersion;
    private long term;
    private long overriddenTerm = -1; // the term in which an operator last set the leader domain

    /**
     * Notes the leader's term and the version of the leader domain. Call it periodically, also on a follower. After setting the leader
     * domain, an operator expects a transfer, so a new version cancels the backoff and an earlier manual transfer.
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
     * Returns copies of the other voters' reports, in which {@code willing} is true only for a voter that has been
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
            damped.add(new Report(each.memberId(), each.prompt(), each.lastIndex(), each.rank(), settled, yielded));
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

    /** Records the start of a transfer, whether or not it succeeds. */
    public void transferring(long memberId, long nowMillis) {
        Transfers earlier = transfers.get(memberId);
        transfers.put(memberId, new Transfers(earlier == null ? 1 : earlier.count() + 1, nowMillis));
        fitSinceMillis.remove(memberId);
    }
}
