package io.quorlite.internal.integrity;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of the data hashes that members have reported to the leader, which finds members whose data has
 * diverged. The package description gives the rules. Immutable.
 *
 * @param leader the leader's member id
 * @param reported the reported hashes by member id, including the leader's; a report stays valid when the member
 *     applies more entries
 * @param voters the ids of all voters, whether or not they have reported
 */
public record HashComparison(long leader, SortedMap<Long, Hashes> reported, Set<Long> voters) {
    /**
     * The minimum number of voters whose hashes must agree to prove that another member has diverged. One member
     * against another proves nothing, even if it is the only voter.
     */
    private static final int WITNESSES_MIN = 2;

    public HashComparison {
        reported = Collections.unmodifiableSortedMap(new TreeMap<>(reported));
        voters = Set.copyOf(voters);
    }

    /**
     * Returns whether the members' hashes confirm the leader's data, show a divergence that cannot be repaired from the
     * leader, or are inconclusive.
     */
    public HashVerdict verdict() {
        if (!undecided().isEmpty() || diverged().containsKey(leader)) {
            return HashVerdict.DIFFERENT;
        }
        return isMajority(agreeingVoters(leader, 0)) ? HashVerdict.SOUND : HashVerdict.UNKNOWN;
    }

    /**
     * Returns whether the members' hashes confirm the leader's data, allowing for corrupt members. A member that
     * started with a corrupt database reports a hash for only one log index, for which the leader may have no hash. A
     * majority may then never be seen to agree. The leader's data is therefore also confirmed if every voter either
     * agrees with the leader or is corrupt.
     *
     * @param corrupt the members that have reported their own database as corrupt
     */
    public HashVerdict verdict(Set<Long> corrupt) {
        HashVerdict byMajority = verdict();
        Hashes own = reported.get(leader);
        if (byMajority != HashVerdict.UNKNOWN || own == null || corrupt.contains(leader)) {
            return byMajority;
        }
        boolean noBetterData = voters.stream().allMatch(voter -> {
            Hashes hashes = reported.get(voter);
            return hashes != null && (corrupt.contains(voter) || own.equalUpTo(hashes) >= 0);
        });
        return noBetterData ? HashVerdict.SOUND : HashVerdict.UNKNOWN;
    }

    /**
     * Returns the members that are proven to have diverged, each with the first log index at which that is known. The
     * proof is that a majority of voters agree on another hash at that index. Only voters whose data was verified
     * earlier count; see {@link #witnesses}.
     */
    public SortedMap<Long, Long> diverged() {
        SortedMap<Long, Long> diverged = new TreeMap<>();
        reported.forEach((one, hashes) -> reported.values().forEach(others -> {
            long index = hashes.differentFrom(others);
            if (index >= 0 && isProof(witnesses(one, others, index))) {
                diverged.merge(one, index, Math::min);
            }
        }));
        return diverged;
    }

    /**
     * Counts the witnesses against {@code member} that agree with the hashes {@code data} at least up to the log index
     * {@code index}. A witness is a voter that once had the same stored content as all voters and {@code member}, and
     * has since applied every log entry itself instead of installing a snapshot.
     */
    private long witnesses(long member, @Nullable Hashes data, long index) {
        return voters.stream()
                .map(reported::get)
                .filter(voter -> voter != null && data != null && voter.equalUpTo(data) >= index)
                .filter(voter -> voter.comparedWith().containsAll(voters)
                        && voter.comparedWith().contains(member))
                .count();
    }

    /**
     * Returns the members that are suspected, but not proven, to have diverged, each with the first log index at which
     * a difference is known. If two members differ, the suspect is the one that fewer voters agree with. In a tie both
     * are suspects, except that the leader never is. The result is only a hint for operators.
     */
    public SortedMap<Long, Long> undecided() {
        SortedMap<Long, Hashes> undecided = new TreeMap<>(reported);
        undecided.keySet().removeAll(diverged().keySet());
        SortedMap<Long, Long> different = new TreeMap<>();
        undecided.forEach((one, hashes) -> undecided.tailMap(one + 1).forEach((other, others) -> {
            long index = hashes.differentFrom(others);
            if (index >= 0) {
                long more = agreeingVoters(one, index) - agreeingVoters(other, index);
                if (more < 0 || (more == 0 && one != leader)) {
                    different.merge(one, index, Math::min);
                }
                if (more > 0 || (more == 0 && other != leader)) {
                    different.merge(other, index, Math::min);
                }
            }
        }));
        return different;
    }

    /**
     * Returns whether a divergence that was seen at the log index {@code index} is resolved. Two conditions must hold.
     * First, every member that still differs is proven wrong. Second, at or after that index, the leader agrees either
     * with all voters or with a majority whose data was verified earlier (see {@link #witnesses}).
     */
    public boolean isSettledBeyond(long index) {
        return undecided().isEmpty()
                && (agreeingVoters(leader, index) == voters.size()
                        || isProof(witnesses(leader, reported.get(leader), index)));
    }

    /**
     * Returns the largest set of members that had equal hashes of their stored content at one log index. The set must
     * include all voters; the result is empty if they match at no index. Older indexes are considered too, because they
     * may add a learner that lags or has since diverged.
     */
    public Set<Long> membersWithEqualContent() {
        Set<Long> most = Set.of();
        Hashes own = reported.get(leader);
        if (own != null) {
            for (long index : own.contents().descendingKeySet()) {
                Set<Long> same = reported.entrySet().stream()
                        .filter(member -> own.hasEqualContentAt(index, member.getValue()))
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
     * Returns whether the hashes of a majority of the voters agree with those of {@code member}, at least up to the log
     * index {@code index}.
     */
    public boolean isMajorityWith(long member, long index) {
        return isMajority(agreeingVoters(member, index));
    }

    /**
     * Counts the voters whose hashes agree with those of {@code member} at least up to the log index {@code index}. The
     * count includes the member itself if it is a voter.
     */
    public long agreeingVoters(long member, long index) {
        Hashes own = reported.get(member);
        return own == null
                ? 0
                : voters.stream()
                        .map(reported::get)
                        .filter(others -> others != null && own.equalUpTo(others) >= index)
                        .count();
    }

    private boolean isProof(long witnesses) {
        return witnesses >= WITNESSES_MIN && isMajority(witnesses);
    }

    private boolean isMajority(long members) {
        return members > voters.size() / 2;
    }
}
