package io.quorlite.internal.membership.roles;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Decides whether a leader gives up its leadership, and to which voter. Pure. */
public final class HandoverPlanner {
    /**
     * The order in which a stalled leader chooses its successor: by log length first. A stalled leader cannot send its
     * successor any more entries, and only the most up-to-date voter is sure to win the election.
     */
    private static final Comparator<Report> LONGEST_LOG = Comparator.comparingLong(Report::lastIndex)
            .thenComparing(Report::willing)
            .thenComparing(Report::rank);

    private static final Comparator<Report> HIGHEST_RANK =
            Comparator.comparing(Report::rank).thenComparingLong(Report::lastIndex);

    private HandoverPlanner() {}

    /** The reason why a leader looks for a successor. */
    public enum Cause {
        /** The leader's disk or apply thread is stalled. */
        STALLED,
        /** The leader was asked to transfer leadership to any other voter. */
        LEAVING,
        /** The leader is healthy, but another voter is preferred as the leader. */
        OUTRANKED
    }

    /**
     * The leader that looks for a successor.
     *
     * @param goalIndex a voter whose log ends before this index is lagging; unused for a stalled leader
     */
    public record Leader(long memberId, Cause cause, Rank rank, long goalIndex) {}

    /**
     * The condition that another voter has reported to the leader.
     *
     * @param prompt whether the voter's recent log writes and applies all finished quickly
     * @param lastIndex the last index in the voter's log
     * @param willing see {@link Candidacy#willing}
     * @param yielded whether the voter has recently transferred leadership to this leader, for example at an operator's request
     */
    public record Report(long memberId, boolean prompt, long lastIndex, Rank rank, boolean willing, boolean yielded) {
        /** Returns the report of a voter that did not respond. */
        public static Report missing(long memberId) {
            return new Report(memberId, false, 0, Rank.ORDINARY, false, false);
        }

        public Report withLastIndex(long index) {
            return new Report(memberId, prompt, index, rank, willing, yielded);
        }

        /** Returns whether a working leader can transfer leadership to the voter without a noticeable pause. */
        boolean isFit(long goalIndex) {
            return prompt && willing && lastIndex >= goalIndex;
        }
    }

    /**
     * Returns the voter that takes over, or empty if the leader stays. The successor is always a prompt voter: one
     * whose recent log writes and applies all finished quickly.
     *
     * <ul>
     *   <li>A stalled leader chooses the most up-to-date voter, provided that the prompt voters form a quorum without the leader. Otherwise the
     *       cluster would be no faster with another leader, or could elect none. In particular, leadership does not circulate if all disks are slow.
     *   <li>A leaving leader chooses the voter of the highest rank that is willing and not lagging.
     *   <li>An outranked leader does the same, but only among higher ranks, so these transfers cannot form a cycle. Unless it is an arbiter, it
     *       stays if a voter of a higher rank has yielded to it.
     * </ul>
     *
     * @param configurations the voters, including the leader: one list, or the new and the old voters during a membership change
     * @param reports the reports of the other voters
     */
    public static OptionalLong successor(Leader leader, List<List<Long>> configurations, List<Report> reports) {
        Stream<Report> candidates = reports.stream()
                .filter(each -> configurations.stream().allMatch(voters -> voters.contains(each.memberId())))
                .filter(each -> leader.cause() == Cause.STALLED ? each.prompt() : each.isFit(leader.goalIndex()));
        return switch (leader.cause()) {
            case STALLED ->
                hasPromptQuorum(leader, configurations, reports) ? best(candidates, LONGEST_LOG) : OptionalLong.empty();
            case LEAVING -> best(candidates, HIGHEST_RANK);
            case OUTRANKED ->
                configurations.size() == 1
                                && hasPromptQuorum(leader, configurations, reports)
                                && !isChosen(leader, reports)
                        ? best(candidates.filter(each -> each.rank().isAbove(leader.rank())), HIGHEST_RANK)
                        : OptionalLong.empty();
        };
    }

    private static boolean isChosen(Leader leader, List<Report> reports) {
        return leader.rank() != Rank.ARBITER
                && reports.stream()
                        .anyMatch(each -> each.yielded() && each.rank().isAbove(leader.rank()));
    }

    private static boolean hasPromptQuorum(Leader leader, List<List<Long>> configurations, List<Report> reports) {
        List<Long> prompt = Stream.concat(
                        reports.stream().filter(Report::prompt).map(Report::memberId),
                        leader.cause() == Cause.STALLED ? Stream.empty() : Stream.of(leader.memberId()))
                .toList();
        return configurations.stream()
                .allMatch(voters -> prompt.stream().filter(voters::contains).count() > voters.size() / 2);
    }

    private static OptionalLong best(Stream<Report> candidates, Comparator<Report> order) {
        return candidates
                .sorted(order.reversed().thenComparingLong(Report::memberId))
                .mapToLong(Report::memberId)
                .findFirst();
    }
}
