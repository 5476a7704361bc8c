package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Operation;
import java.util.List;
import java.util.SortedMap;

/**
 * A check that leases expire neither early nor late. Unless revoked, a lease must last for its TTL after the last
 * acknowledged renewal was sent. It must expire within its TTL plus a tolerance after the last renewal that may have
 * arrived. Faults and elections restart that deadline.
 */
public final class LeaseBoundsChecker implements Checker {
    private final long boundNanos;
    private final boolean endsExpected;

    /**
     * Creates a checker.
     *
     * @param boundNanos how long a lease may outlive its TTL
     * @param endsExpected whether a history in which no lease ended is inconclusive
     */
    public LeaseBoundsChecker(long boundNanos, boolean endsExpected) {
        this.boundNanos = boundNanos;
        this.endsExpected = endsExpected;
    }

    @Override
    public String name() {
        return "lease-bounds";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        Replay replay = new Replay(history, new Findings("revisions")); // RevisionReplayChecker reports these findings
        SortedMap<Long, LeaseHistory> leases = LeaseHistory.in(history);
        checkExpiries(history, replay, leases, findings);
        LeaseDeadline deadline = new LeaseDeadline(history, boundNanos);
        for (LeaseHistory leaseHistory : leases.values()) {
            long dueNanos = deadline.dueNanos(leaseHistory);
            checkObservations(leaseHistory, dueNanos, findings);
            checkKeysGone(history, replay, leaseHistory, dueNanos, findings);
        }
        if (endsExpected && replay.leaseEnds().isEmpty()) {
            findings.undecided("no lease with attached keys expired or was revoked during the run");
        }
        return findings.verdict(leases.size() + " leases, of which "
                + replay.leaseEnds().size() + " expired or were revoked with attached keys");
    }

    private static void checkExpiries(
            History history, Replay replay, SortedMap<Long, LeaseHistory> leases, Findings findings) {
        replay.leaseEnds().forEach((revision, lease) -> {
            LeaseHistory leaseHistory = leases.get(lease);
            int shownAt = replay.log().firstReportedAt(revision);
            String end = "the keys of lease " + lease + " were deleted at revision " + revision;
            if (leaseHistory == null) {
                findings.add(end + ", but the lease was never granted");
                return;
            }
            long nanos = history.lines().get(shownAt).nanos();
            if (!leaseHistory.mayBeRevokedBefore(shownAt) && nanos < leaseHistory.earliestExpiryNanos(shownAt)) {
                findings.add(end + ", " + millis(leaseHistory.earliestExpiryNanos(shownAt) - nanos)
                        + " before the lease could expire (line " + (shownAt + 1) + ")");
            }
            leaseHistory.renewals().stream()
                    .filter(operation -> operation.isOk() && operation.callIndex() > shownAt)
                    .findFirst()
                    .ifPresent(operation -> findings.add(end + ", but the lease was renewed afterwards: " + operation));
        });
    }

    private static void checkObservations(LeaseHistory leaseHistory, long dueNanos, Findings findings) {
        for (Operation observation : leaseHistory.observations()) {
            boolean alive = LeaseHistory.seconds(observation) > 0;
            if (alive && observation.callNanos() > dueNanos) {
                findings.add("lease " + leaseHistory.id() + " still exists "
                        + millis(observation.callNanos() - dueNanos) + " after it should have expired: " + observation);
            } else if (!alive
                    && !leaseHistory.mayBeRevokedBefore(observation.returnIndex())
                    && observation.returnNanos() < leaseHistory.earliestExpiryNanos(observation.callIndex())) {
                findings.add("lease " + leaseHistory.id() + " expired "
                        + millis(leaseHistory.earliestExpiryNanos(observation.callIndex()) - observation.returnNanos())
                        + " too early: "
                        + observation);
            }
        }
    }

    /**
     * Checks that the lease's keys were deleted by its expiry deadline, {@code dueNanos}. It inspects the latest
     * revision that any client had observed by that time.
     */
    private static void checkKeysGone(
            History history, Replay replay, LeaseHistory leaseHistory, long dueNanos, Findings findings) {
        if (dueNanos >= history.endNanos()) {
            return; // the deadline is after the end of the run
        }
        long revision = Math.min(
                replay.time().seenBefore(lineAt(history.lines(), dueNanos)),
                replay.log().knownTo());
        if (revision < RevisionLog.FIRST) {
            return;
        }
        List<String> left = LeaseKeys.attached(replay.log().state(revision), leaseHistory.id());
        if (!left.isEmpty()) {
            findings.add("lease " + leaseHistory.id() + " should have expired at " + millis(dueNanos)
                    + ", but its keys " + left + " still exist at revision " + revision);
        }
    }

    /** Returns the index of the first history line that was recorded after {@code nanos}. */
    private static int lineAt(List<HistoryLine> lines, long nanos) {
        int low = 0;
        int high = lines.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (lines.get(middle).nanos() > nanos) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static String millis(long nanos) {
        return nanos / 1_000_000 + " ms";
    }
}
