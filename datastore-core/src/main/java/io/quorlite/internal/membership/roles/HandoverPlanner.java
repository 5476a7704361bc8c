package io.quorlite.internal.membership.roles;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** Decides whether a stalled leader gives up its leadership, and to which voter. Pure. */
public final class HandoverPlanner {
    private HandoverPlanner() {}

    /**
     * The condition that another voter has reported to the stalled leader.
     *
     * @param prompt whether the voter's recent log writes and applies all finished quickly
     * @param lastIndex the last index in the voter's log
     */
    public record Report(long memberId, boolean prompt, long lastIndex) {}

    /**
     * Returns the most up-to-date prompt voter, provided that the prompt voters form a quorum without the leader.
     * Otherwise the cluster would be no faster with another leader, or could elect none, so the result is empty. In
     * particular, leadership does not circulate if all disks are slow.
     *
     * @param configurations the voters, including the leader: one list, or the new and the old voters during a
     *     membership change
     * @param reports the reports of the other voters that responded
     */
    public static OptionalLong successor(List<List<Long>> configurations, List<Report> reports) {
        List<Report> prompt = reports.stream().filter(Report::prompt).toList();
        for (List<Long> voters : configurations) {
            if (prompt.stream().filter(each -> voters.contains(each.memberId())).count() <= voters.size() / 2) {
                return OptionalLong.empty();
            }
        }
        return prompt.stream()
                .filter(each -> configurations.stream().allMatch(voters -> voters.contains(each.memberId())))
                .sorted(Comparator.comparingLong(Report::lastIndex).reversed().thenComparingLong(Report::memberId))
                .mapToLong(Report::memberId)
                .findFirst();
    }
}
