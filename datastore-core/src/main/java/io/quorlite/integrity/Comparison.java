package io.quorlite.integrity;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members' hashes, as their leader knows them, side by side. Immutable. The rules are the package's.
 *
 * @param leader its id
 * @param told what each has told, the leader among them; what was applied stays so
 * @param voters ids of all who vote, whether they have told anything or not
 */
public record Comparison(long leader, SortedMap<Long, Hashes> told, Set<Long> voters) {
    /** One against one says nothing, also where one is all who vote. */
    private static final int WITNESSES_MIN = 2;

    public Comparison {
        told = Collections.unmodifiableSortedMap(new TreeMap<>(told));
        voters = Set.copyOf(voters);
    }

    /** On the leader's data. */
    public Verdict verdict() {
        if (!different().isEmpty() || outvoted().containsKey(leader)) {
            return Verdict.DIFFERENT;
        }
        return isMajority(alike(leader, 0)) ? Verdict.SOUND : Verdict.UNKNOWN;
    }

    /**
     * Returns the verdict on the leader's data if some members are corrupt. A member that is corrupt at its start knows one hash only, which
     * the leader may no longer have. If every voter either agrees with the leader or is corrupt, no voter has better data than the leader.
     *
     * @param corrupt the members that have reported their own database as corrupt
     */
    public Verdict verdict(Set<Long> corrupt) {
        Verdict byMajority = verdict();
        Hashes own = told.get(leader);
        if (byMajority != Verdict.UNKNOWN || own == null || corrupt.contains(leader)) {
            return byMajority;
        }
        boolean noBetterData = voters.stream().allMatch(voter -> {
            Hashes hashes = told.get(voter);
            return hashes != null && (corrupt.contains(voter) || own.equalUpTo(hashes) >= 0);
        });
        return noBetterData ? Verdict.SOUND : Verdict.UNKNOWN;
    }

    /**
     * Who is wrong for certain, with the first place in the log where that is known: a majority of the voters has something
     * else there, and all of these are {@link #witnesses}.
     */
    public SortedMap<Long, Long> outvoted() {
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
     * How many voters have the same as {@code data} up to {@code place} at least, and did not get it from one another since
     * all voters and {@code member} had the same as a whole.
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
     * Who has applied something else than another, where nobody can say for certain which of them is wrong, with the first
     * place in the log where that is known: of two that differ the one that fewer voters agree with, or else the one that does
     * not lead. That is for people to look at, and proves nothing.
     */
    public SortedMap<Long, Long> different() {
        SortedMap<Long, Hashes> undecided = new TreeMap<>(told);
        undecided.keySet().removeAll(outvoted().keySet());
        SortedMap<Long, Long> different = new TreeMap<>();
        undecided.forEach((one, hashes) -> undecided.tailMap(one + 1).forEach((other, others) -> {
            long place = hashes.differentFrom(others);
            if (place >= 0) {
                long more = alike(one, place) - alike(other, place);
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
     * Whether a difference at {@code place} is over: nobody is left of whom it is not known who is wrong, and the leader has
     * the same beyond that as all voters, or as enough to outvote anybody.
     */
    public boolean isSettledBeyond(long place) {
        return different().isEmpty()
                && (alike(leader, place) == voters.size() || isProof(witnesses(leader, told.get(leader), place)));
    }

    /**
     * Who stores the same, all of it, at one place, every voter among them; nobody where there is no such place. Of several it is
     * the one with most members: a learner that lags, or went wrong since, had the same further back.
     */
    public Set<Long> same() {
        Set<Long> most = Set.of();
        Hashes own = told.get(leader);
        if (own != null) {
            for (long place : own.contents().descendingKeySet()) {
                Set<Long> same = told.entrySet().stream()
                        .filter(member -> own.isWholeAt(place, member.getValue()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toUnmodifiableSet());
                if (same.size() > most.size() && same.containsAll(voters)) {
                    most = same;
                }
            }
        }
        return most;
    }

    /** Whether a majority of the voters has the same as {@code member} up to {@code place} at least. */
    public boolean isMajorityWith(long member, long place) {
        return isMajority(alike(member, place));
    }

    /** How many voters have the same as {@code member} up to {@code place} at least, itself among them. */
    public long alike(long member, long place) {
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
