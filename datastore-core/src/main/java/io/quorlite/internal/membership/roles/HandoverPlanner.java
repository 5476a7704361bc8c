package io.quorlite.internal.membership.roles;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a leader gives up its leadership, and to which voter. No other class decides that. Pure. */
public final class HandoverPlanner {
    /** The age of a leader's stall from which even slow voters are the better choice. */
    static final long LONG_STALL_MILLIS = 5_000;

    /** The same age for a backlog: twice a slow voter's largest backlog, so that equal members do not take turns. */
    static final long LONG_BACKLOG_MILLIS = 10_000;

    private HandoverPlanner() {}

    /** The reason why a leader looks for a successor. */
    public enum Cause {
        DISK_STALLED,
        /** The apply thread hangs. */
        APPLY_STALLED,
        /** The apply thread works, but has fallen behind. The load may do the same to a successor. */
        BACKLOG,
        /** The leader was asked to transfer leadership. */
        REQUESTED,
        /** The leader's {@link Fitness} does not let it remain the leader. */
        UNFIT,
        /** The leader is healthy, but another voter is preferred as the leader. */
        OUTRANKED;

        public boolean isStall() {
            return this == DISK_STALLED || this == APPLY_STALLED || this == BACKLOG;
        }
    }

    /**
     * The leader that looks for a successor.
     *
     * @param goalIndex a voter whose log ends before this index is lagging
     * @param stalledMillis the age of the leader's stall, or 0
     * @param mayRotate whether the leader may transfer leadership to a voter that needs a snapshot too
     */
    public record Leader(Report self, Cause cause, long goalIndex, long stalledMillis, boolean mayRotate) {
        Rank rank() {
            return self.rank();
        }
    }

    /**
     * The condition that a voter has reported.
     *
     * @param lastIndex the last index in the voter's log, or 0 if it is unknown
     * @param yielded whether the voter has recently transferred leadership to this leader on request
     */
    public record Report(
            long memberId, Responsiveness responsiveness, long lastIndex, Rank rank, Fitness fitness, boolean yielded) {
        /** Returns the report of a voter that did not respond. */
        public static Report missing(long memberId) {
            return new Report(memberId, Responsiveness.UNKNOWN, 0, Rank.ORDINARY, Fitness.RELUCTANT, false);
        }

        public Report withLastIndex(long index) {
            return new Report(memberId, responsiveness, index, rank, fitness, yielded);
        }

        public Report withFitness(Fitness other) {
            return new Report(memberId, responsiveness, lastIndex, rank, other, yielded);
        }

        /** Returns whether a working leader can transfer leadership to the voter without a noticeable pause. */
        boolean isFit(long goalIndex) {
            return responsiveness == Responsiveness.PROMPT && fitness == Fitness.FIT && lastIndex >= goalIndex;
        }
    }

    /**
     * Returns the most urgent reason for a leader to look for a successor without a request, or null if it has none.
     */
    public static @Nullable Cause cause(boolean diskStalled, boolean applyStalled, Candidacy own) {
        if (diskStalled || applyStalled) {
            return diskStalled ? Cause.DISK_STALLED : Cause.APPLY_STALLED;
        }
        if (Fitness.RELUCTANT.isAbove(own.fitness())) {
            return Cause.UNFIT;
        }
        return own.outranked() ? Cause.OUTRANKED : null;
    }

    /**
     * Returns the voter that takes over, or empty if the leader stays. Apart from requests and the rotation among
     * voters that need snapshots, the successor is strictly better than the leader, so leadership does not circulate.
     *
     * @param configurations the voters, including the leader: one list, or the new and the old voters during a
     *     membership change
     * @param reports the reports of the other voters
     */
    public static OptionalLong successor(Leader leader, List<List<Long>> configurations, List<Report> reports) {
        Predicate<Report> acceptable = switch (leader.cause()) {
            case DISK_STALLED, APPLY_STALLED, BACKLOG -> afterStall(leader, configurations, reports);
            case REQUESTED -> each -> each.responsiveness() != Responsiveness.UNKNOWN || each.lastIndex() > 0;
            case UNFIT -> fitter(leader);
            case OUTRANKED -> higherRanked(leader, configurations, reports);
        };
        return reports.stream()
                .filter(each -> configurations.stream().allMatch(voters -> voters.contains(each.memberId())))
                .filter(each -> each.fitness() != Fitness.INELIGIBLE)
                .filter(acceptable)
                .sorted(order(leader))
                .mapToLong(Report::memberId)
                .findFirst();
    }

    /** Accepts the faster voters, if they can elect a leader. A leader whose disk works still votes and appends. */
    private static Predicate<Report> afterStall(Leader leader, List<List<Long>> configurations, List<Report> reports) {
        boolean hangs = leader.cause() != Cause.BACKLOG;
        boolean isLong = leader.stalledMillis() >= (hangs ? LONG_STALL_MILLIS : LONG_BACKLOG_MILLIS);
        Responsiveness slowest = hangs ? Responsiveness.BACKLOGGED : Responsiveness.SLOW;
        Responsiveness least = isLong ? slowest : Responsiveness.PROMPT;
        boolean electable = hasQuorum(isLong ? Responsiveness.BACKLOGGED : least, leader, configurations, reports);
        return each -> electable && each.responsiveness().isAtLeast(least);
    }

    /** Accepts fitter voters. A slower voter might stall and return the leadership, so only a repair justifies one. */
    private static Predicate<Report> fitter(Leader leader) {
        Fitness own = leader.self().fitness();
        boolean rotates = own.needsSnapshot() && leader.mayRotate();
        return each -> each.responsiveness().isAtLeast(Responsiveness.BACKLOGGED)
                && (own.needsSnapshot()
                        || each.responsiveness().isAtLeast(leader.self().responsiveness()))
                && (each.fitness().isAbove(own) || (rotates && each.fitness() == own));
    }

    /** Accepts fit voters of a higher rank, unless one has yielded to this leader and this leader is no arbiter. */
    private static Predicate<Report> higherRanked(
            Leader leader, List<List<Long>> configurations, List<Report> reports) {
        boolean chosen = leader.rank() != Rank.ARBITER
                && reports.stream()
                        .anyMatch(each -> each.yielded() && each.rank().isAbove(leader.rank()));
        boolean moves = !chosen
                && configurations.size() == 1
                && hasQuorum(Responsiveness.PROMPT, leader, configurations, reports);
        return each -> moves && each.isFit(leader.goalIndex()) && each.rank().isAbove(leader.rank());
    }

    private static boolean hasQuorum(
            Responsiveness least, Leader leader, List<List<Long>> configurations, List<Report> reports) {
        List<Long> working = Stream.concat(
                        reports.stream().filter(each -> each.responsiveness().isAtLeast(least)),
                        leader.cause() == Cause.DISK_STALLED ? Stream.empty() : Stream.of(leader.self()))
                .map(Report::memberId)
                .toList();
        return configurations.stream()
                .allMatch(voters -> working.stream().filter(voters::contains).count() > voters.size() / 2);
    }

    /**
     * Orders the successors, best first. Equal voters follow in ID order after the leader, so that each gets a turn.
     */
    private static Comparator<Report> order(Leader leader) {
        Comparator<Report> merit = Comparator.comparing(
                        (Report each) -> each.responsiveness().isAtLeast(Responsiveness.BACKLOGGED))
                .thenComparing(Report::fitness);
        if (leader.cause() == Cause.DISK_STALLED) {
            // The leader may be unable to read its log, and then only the most up-to-date voter is sure to win.
            merit = Comparator.comparingLong(Report::lastIndex)
                    .thenComparing(merit)
                    .thenComparing(Report::rank);
        } else if (leader.cause() != Cause.UNFIT || !leader.self().fitness().needsSnapshot()) {
            merit = merit.thenComparing(each -> each.lastIndex() >= leader.goalIndex())
                    .thenComparing(Report::responsiveness)
                    .thenComparing(Report::rank)
                    .thenComparingLong(Report::lastIndex);
        }
        return merit.reversed()
                .thenComparing(each -> each.memberId() < leader.self().memberId())
                .thenComparingLong(Report::memberId);
    }
}
