package io.quorlite.internal.integrity;

import java.util.Collection;

/**
 * Decides whose results count if members got different results for the same SQL statements. The results of a majority
 * of voters win. Without a majority the leader's results win, because the client received those. Does no I/O.
 */
public final class ResultVote {
    private ResultVote() {}

    /**
     * The decision whose data is kept if this member and the leader got different results for the same SQL statements.
     */
    public enum Verdict {
        /** The vote is undecided, because too few voters have reported the hash of their SQL results. */
        OPEN,
        /**
         * The leader's SQL results prevail over this member's, because a majority agrees with them or no majority
         * exists. This member must install the leader's snapshot.
         */
        LEADERS,
        /**
         * This member's SQL results prevail over the leader's, because a majority of voters agrees with them. The
         * member keeps its data and continues.
         */
        OWN
    }

    /**
     * Decides whether this member's or the leader's SQL results count, after their hashes differed.
     *
     * @param own the hash of this member's results; 0 if it has none
     * @param leaderHash the hash of the leader's results
     * @param reportedHashes the result hashes that voters have reported so far, including this member's if it is a voter
     * @param voters the total number of voters
     */
    public static Verdict of(long own, long leaderHash, Collection<Long> reportedHashes, int voters) {
        if (own != 0 && isMajority(own, reportedHashes, voters)) {
            return Verdict.OWN;
        }
        return isMajority(leaderHash, reportedHashes, voters) || reportedHashes.size() >= voters
                ? Verdict.LEADERS
                : Verdict.OPEN;
    }

    /** Returns whether a majority of the voters agrees on a result hash other than the leader's. */
    public static boolean isOutvoted(long leaderHash, Collection<Long> reportedHashes, int voters) {
        return reportedHashes.stream()
                .anyMatch(hash -> hash != leaderHash && hash != 0 && isMajority(hash, reportedHashes, voters));
    }

    private static boolean isMajority(long hash, Collection<Long> reportedHashes, int voters) {
        return 2 * reportedHashes.stream().filter(each -> each == hash).count() > voters;
    }
}
