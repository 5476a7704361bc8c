package io.quorlite.integrity;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of the hashes that members have reported to the leader. The package description gives the rules.
 * Immutable.
 *
 * @param leader the leader's member id
 * @param told the reported hashes by member id, including the leader's; a report stays valid when the member applies
 *     more entries
 * @param voters the ids of all voters, whether or not they have reported
 */
public record HashComparison(long leader, SortedMap<Long, Hashes> told, Set<Long> voters) {
    /** At least two witnesses are required: one member against another proves nothing, even if it is the only voter. */
    private static final int WITNESSES_MIN = 2;

    public HashComparison {
        told = Collections.unmodifiableSortedMap(new TreeMap<>(told));
        voters = Set.copyOf(voters);
    }

    /** Returns the verdict on the leader's data. */
    public HashVerdict verdict() {
        if (!undecided().isEmpty() || diverged().containsKey(leader)) {
            return HashVerdict.DIFFERENT;
        }
        return isMajority(agreeingVoters(leader, 0)) ? HashVerdict.SOUND : HashVerdict.UNKNOWN;
    }

    /**
     * Returns the verdict on the leader's data if some members are corrupt. A member that is corrupt at its start knows one hash only, which
     * the leader may no longer have. If every voter either agrees with the leader or is corrupt, no voter has better data than the leader.
     *
     * @param corrupt the members that have reported their own database as corrupt
     */
    public HashVerdict verdict(Set<Long> corrupt) {
        HashVerdict byMajority = verdict();
        Hashes own = told.get(leader);
        if (byMajority != HashVerdict.UNKNOWN || own == null || corrupt.contains(leader)) {
            return byMajority;
        }
        boolean noBetterData = voters.stream().allMatch(voter -> {
            Hashes hashes = told.get(voter);
            return hashes != null && (corrupt.contains(voter) || own.equalUpTo(hashes) >= 0);
        });
        return noBetterData ? HashVerdict.SOUND : HashVerdict.UNKNOWN;
    }

    /**
     * Returns the members that are proven to have diverged, each with the first log index at which that is known. The
     * proof is a majority of voters that are {@link #witnesses} and have another hash at that index.
     */
    public SortedMap<Long, Long> diverged() {
        SortedMap<Long, Long> outvoted = new TreeMap<>();
        told.forEach((one, hashes) -> told.values().forEach(others -> {
            long place = hashes.differentFrom(others);
            if (place >= 0 && isProof(witnesses(one, others, place))) {
                outvoted.merge(one, place, Math::min);
            }
        }));
        return outvoted;
    }

    /**
     * Counts the witnesses against {@code member} that agree with {@code data} at least up to the log index
     * {@code place}. A witness is a voter that has applied the log independently since a content comparison that
     * included all voters and {@code member}.
     */
    private long witnesses(long member, @Nullable Hashes data, long place) {
        return voters.stream()
                .map(told::get)
                .filter(voter -> voter != null && data != null && voter.equalUpTo(data) >= place)
                .filter(voter -> voter.comparedWith().containsAll(voters)
                        && voter.comparedWith().contains(member))
                .count();
    }

    /**
     * Returns the members that differ from another member without proof of which one is wrong, each with the first log
     * index at which the difference is known. Of two such members it lists the one that fewer voters agree with; in a
     * tie it lists each that is not the leader. The result is a hint for operators, not a proof.
     */
    public SortedMap<Long, Long> undecided() {
        SortedMap<Long, Hashes> undecided = new TreeMap<>(told);
        undecided.keySet().removeAll(diverged().keySet());
        SortedMap<Long, Long> different = new TreeMap<>();
        undecided.forEach((one, hashes) -> undecided.tailMap(one + 1).forEach((other, others) -> {
            long place = hashes.differentFrom(others);
            if (place >= 0) {
                long more = agreeingVoters(one, place) - agreeingVoters(other, place);
                if (more < 0 || (more == 0 && one != leader)) {
                    different.merge(one, place, Math::min);
                }
                if (more > 0 || (more == 0 && other != leader)) {
                    different.merge(other, place, Math::min);
                }
            }
        }));
        return different;
    }

    /**
     * Returns whether a divergence at the log index {@code place} is resolved: no undecided difference remains, and at
     * or after that index the leader agrees with all voters or with a majority of witnesses.
     */
    public boolean isSettledBeyond(long place) {
        return undecided().isEmpty()
                && (agreeingVoters(leader, place) == voters.size()
                        || isProof(witnesses(leader, told.get(leader), place)));
    }

    /**
     * Returns the largest set of members, including all voters, whose content hashes match at one log index, or an
     * empty set if there is no such index. Older indexes are considered too, because a lagging or since diverged
     * learner may match there.
     */
    public Set<Long> membersWithEqualContent() {
        Set<Long> most = Set.of();
        Hashes own = told.get(leader);
        if (own != null) {
            for (long place : own.contents().descendingKeySet()) {
                Set<Long> same = told.entrySet().stream()
                        .filter(member -> own.hasEqualContentAt(place, member.getValue()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toUnmodifiableSet());
                if (same.size() > most.size() && same.containsAll(voters)) {
                    most = same;
                }
            }
        }
        return most;
    }

    /**
     * Returns whether a majority of the voters agrees with {@code member} at least up to the log index {@code place}.
     */
    public boolean isMajorityWith(long member, long place) {
        return isMajority(agreeingVoters(member, place));
    }

    /**
     * Counts the voters that agree with {@code member} at least up to the log index {@code place}, including the member
     * itself.
     */
    public long agreeingVoters(long member, long place) {
        Hashes own = told.get(member);
        return own == null
                ? 0
                : voters.stream()
                        .map(told::get)
                        .filter(others -> others != null && own.equalUpTo(others) >= place)
                        .count();
    }

    private boolean isProof(long witnesses) {
        return witnesses >= WITNESSES_MIN && isMajority(witnesses);
    }

    private boolean isMajority(long members) {
        return members > voters.size() / 2;
    }
}
