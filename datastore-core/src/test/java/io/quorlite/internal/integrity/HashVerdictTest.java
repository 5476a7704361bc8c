package io.quorlite.internal.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the comparison of members' hashes. Member 1 is the leader. */
class HashVerdictTest {
    private static final Set<Long> TWO = Set.of(1L, 2L);
    private static final Set<Long> THREE = Set.of(1L, 2L, 3L);

    private final TreeMap<Long, Hashes> told = new TreeMap<>();

    /**
     * Reports the hashes of {@code member} after it has applied all entries up to {@code index}, diverging from
     * {@code wrongFrom} onward.
     */
    private void applied(long member, long index, long wrongFrom) {
        HashTrail trail = new HashTrail();
        for (long i = 1; i <= index; i++) {
            trail.add(i, i < wrongFrom ? i * 31 : i * 31 + member, HashTrail.NO_CONTENT);
        }
        told.put(member, trail.hashes());
    }

    private HashComparison of(Set<Long> voters) {
        return new HashComparison(1, told, voters);
    }

    private HashVerdict verdict(Set<Long> voters) {
        return of(voters).verdict();
    }

    @Test
    void identifiesDifferingMemberEvenIfItLags() {
        applied(1, 5_000, Long.MAX_VALUE);
        applied(2, 4_990, Long.MAX_VALUE);
        applied(3, 3_000, 900);

        assertThat(of(THREE).undecided()).containsOnlyKeys(3L);
        assertThat(of(THREE).undecided().get(3L)).isBetween(900L, 1_024L);

        applied(3, 3_000, Long.MAX_VALUE);
        assertThat(of(THREE).undecided()).isEmpty();
        assertThat(verdict(THREE)).isEqualTo(HashVerdict.SOUND);
    }

    @Test
    void identifiesLeaderIfOnlyItDiffers() {
        applied(1, 100, 90);
        applied(2, 100, Long.MAX_VALUE);
        assertThat(of(THREE).undecided()).as("nobody knows yet").containsExactly(Map.entry(2L, 90L));

        applied(3, 100, Long.MAX_VALUE);
        assertThat(of(THREE).undecided()).containsExactly(Map.entry(1L, 90L));
        assertThat(of(THREE).isMajorityWith(2, 90)).isTrue();
    }

    /**
     * The third member was offline and then installed the leader's snapshot, so its agreement with the leader proves
     * nothing.
     */
    @Test
    void memberWithLeadersSnapshotDoesNotConfirmLeader() {
        applied(1, 100, 90);
        applied(2, 100, Long.MAX_VALUE);
        HashTrail copied = new HashTrail();
        copied.restart(100, 100 * 31 + 1);
        told.put(3L, copied.hashes());

        assertThat(verdict(THREE)).isEqualTo(HashVerdict.DIFFERENT);
    }

    @Test
    void learnerIsComparedButDoesNotCountTowardMajority() {
        applied(1, 100, Long.MAX_VALUE);
        applied(4, 100, Long.MAX_VALUE);
        assertThat(verdict(TWO)).isEqualTo(HashVerdict.UNKNOWN);

        applied(2, 100, Long.MAX_VALUE);
        assertThat(verdict(TWO)).isEqualTo(HashVerdict.SOUND);

        applied(4, 100, 90);
        assertThat(of(TWO).undecided()).containsOnlyKeys(4L);
    }

    @Test
    void verdictIsUnknownUntilMajorityHasReported() {
        applied(1, 100, Long.MAX_VALUE);

        assertThat(verdict(THREE)).isEqualTo(HashVerdict.UNKNOWN);
        assertThat(verdict(Set.of(1L))).isEqualTo(HashVerdict.SOUND);
    }

    /** Old indexes drop out of the trail, and agreement before the divergence does not show that it is resolved. */
    @Test
    void divergenceIsSettledWhenAllVotersAgreeBeyondIt() {
        applied(1, 5_000, Long.MAX_VALUE);
        applied(2, 5_000, Long.MAX_VALUE);
        assertThat(of(THREE).isSettledBeyond(4_000)).as("one has told nothing").isFalse();

        applied(3, 3_000, Long.MAX_VALUE);
        assertThat(of(THREE).isSettledBeyond(4_000)).isFalse();

        applied(3, 5_000, Long.MAX_VALUE);
        assertThat(of(THREE).isSettledBeyond(4_000)).isTrue();

        applied(4, 5_000, 4_500);
        assertThat(of(THREE).isSettledBeyond(4_000)).isFalse();
    }

    @Test
    void membersFindCommonIndexDespiteLargeLag() {
        for (long lag : new long[] {0, 31, 32, 1_000, 33_000, 900_000}) {
            applied(1, 1_000_000, Long.MAX_VALUE);
            applied(2, 1_000_000 - lag, Long.MAX_VALUE);

            assertThat(verdict(TWO)).as("lag %d", lag).isEqualTo(HashVerdict.SOUND);
        }
    }

    /** Members report every five seconds, and thousands of entries may be applied in between. */
    @Test
    void comparesContentOfMembersThatReportAtDifferentIndexes() {
        long[] places = {1_000_000, 971_234, 985_432};
        for (int member = 1; member <= 3; member++) {
            HashTrail trail = new HashTrail();
            for (long i = 1; i <= places[member - 1]; i++) {
                trail.add(i, i * 31, i * 37);
            }
            told.put((long) member, trail.hashes());
        }

        assertThat(of(THREE).membersWithEqualContent()).containsExactlyInAnyOrderElementsOf(THREE);
        assertThat(of(Set.of(1L, 2L, 3L, 4L)).membersWithEqualContent())
                .as("one voter has told nothing")
                .isEmpty();
    }

    /** By the third comparison the learner has been diverged for some time. */
    @Test
    void divergedLearnerMatchesAtEarlierIndex() {
        for (long member : new long[] {1, 2, 4}) {
            HashTrail trail = new HashTrail();
            for (long i = 1; i <= 5_000; i++) {
                trail.add(i, member == 4 && i > 4_100 ? i * 32 : i * 31, i * 37);
            }
            told.put(member, trail.hashes());
        }

        assertThat(of(TWO).membersWithEqualContent()).containsExactlyInAnyOrder(1L, 2L, 4L);
    }

    @Test
    void restartDiscardsEarlierHashesAndComparisons() {
        HashTrail trail = new HashTrail();
        trail.add(32, 1, 11);
        trail.add(1024, 2, 12);
        trail.compared(trail.generation(), THREE);
        trail.restart(700, 5);

        assertThat(trail.hashes().byIndex()).containsOnlyKeys(700L);
        assertThat(trail.hashes().contents()).isEmpty();
        assertThat(trail.hashes().comparedWith()).isEmpty();
    }

    /** The indexes at which all members matched can leave the trail before a diverged learner has been notified. */
    @Test
    void comparisonOfSubsetDoesNotReplaceRecordedSet() {
        HashTrail trail = new HashTrail();
        trail.compared(trail.generation(), THREE);

        trail.compared(trail.generation(), TWO);
        assertThat(trail.hashes().comparedWith()).isEqualTo(THREE);

        trail.compared(trail.generation(), Set.of(1L, 2L, 4L));
        assertThat(trail.hashes().comparedWith()).containsExactlyInAnyOrder(1L, 2L, 4L);
    }

    @Test
    void ignoresResultsForEarlierGeneration() {
        HashTrail trail = new HashTrail();
        long before = trail.generation();
        trail.restart(700, 5);

        trail.compared(before, THREE);
        assertThat(trail.markDiverged(before)).isFalse();

        assertThat(trail.hashes().comparedWith()).isEmpty();
        assertThat(trail.hashes().byIndex()).containsOnlyKeys(700L);
        assertThat(trail.markDiverged(trail.generation())).isTrue();
        assertThat(trail.markDiverged(trail.generation())).as("once").isFalse();
        assertThat(trail.hashes().byIndex()).isEmpty();
    }

    @Test
    void hashesRoundTripThroughEncoding() {
        HashTrail trail = new HashTrail();
        trail.add(1, 7, 17);
        trail.add(2, 8, HashTrail.NO_CONTENT);
        trail.compared(trail.generation(), THREE);
        ByteBuffer encoded = ByteBuffer.allocate(trail.hashes().length());

        trail.hashes().encode(encoded);

        assertThat(encoded.remaining()).isZero();
        assertThat(Hashes.decode(encoded.flip())).isEqualTo(trail.hashes());
    }

    @Test
    void theLeaderIsSoundIfEveryVoterThatCannotBeComparedIsCorrupt() {
        applied(1, 100, Long.MAX_VALUE);
        HashTrail atStart = new HashTrail();
        atStart.restart(45, 45 * 31);
        told.put(2L, atStart.hashes());
        assertThat(of(THREE).verdict(Set.of(2L, 3L))).as("member 3 is down").isEqualTo(HashVerdict.UNKNOWN);

        told.put(3L, atStart.hashes());
        assertThat(of(THREE).verdict(Set.of(2L)))
                .as("member 3 may have better data")
                .isEqualTo(HashVerdict.UNKNOWN);
        assertThat(of(THREE).verdict(Set.of(2L, 3L))).isEqualTo(HashVerdict.SOUND);

        applied(3, 100, 90);
        assertThat(of(THREE).verdict(Set.of(2L, 3L))).isEqualTo(HashVerdict.DIFFERENT);
    }
}
