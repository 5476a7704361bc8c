package io.quorlite.internal.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A model check of divergence detection. One member's data becomes wrong once, the fault shows only when the data is
 * used, and snapshots are sent between members. A member with correct data must never be judged diverged, however many
 * others share the fault.
 */
class OutvotedTest {
    private static final int LENGTH = 4;
    private static final int WALKS = 500;
    private static final int WALK_LENGTH = 40;

    /** The number of steps at the start of the step list that random walks choose most often. */
    private static final int COMMON = 3;

    /** A model of a member's database and the hashes that it reports. */
    private record Data(boolean wrong, long hash, Hashes hashes) {
        static final Data EMPTY = new Data(false, 0, new Hashes(new TreeMap<>(), new TreeMap<>(), Set.of()));

        Data apply(long index, boolean used) {
            long next = 31 * hash + index + (used && wrong ? 1_000 : 0);
            TreeMap<Long, Long> byIndex = new TreeMap<>(hashes.byIndex());
            TreeMap<Long, Long> contents = new TreeMap<>(hashes.contents());
            byIndex.put(index, next);
            contents.put(index, wrong ? -index : index);
            return new Data(wrong, next, new Hashes(byIndex, contents, hashes.comparedWith()));
        }

        Data opened(long index) {
            TreeMap<Long, Long> byIndex = new TreeMap<>();
            byIndex.put(index, hash);
            return new Data(wrong, hash, new Hashes(byIndex, new TreeMap<>(), Set.of()));
        }

        /** Records a content comparison in the same way as {@link HashTrail}. */
        Data comparedWith(Set<Long> members) {
            return hashes.comparedWith().containsAll(members)
                    ? this
                    : new Data(wrong, hash, new Hashes(hashes.byIndex(), hashes.contents(), members));
        }
    }

    /** Members 1 to n, of which the last ones may be learners, and the reports that the leader has received. */
    private static final class Cluster {
        final TreeMap<Long, Data> members = new TreeMap<>();
        final TreeMap<Long, Hashes> reports = new TreeMap<>();
        final Set<Long> learners = new TreeSet<>();
        long leader = 1;
        long index = 1;
        boolean failed;
        int outvoted; // how often a member was told that it had diverged
        Data right = Data.EMPTY.apply(1, true); // the data of a member that applied the whole log without a fault

        Cluster(int voters) {
            this(voters, 0);
        }

        Cluster(int voters, int others) {
            for (long id = 1; id <= voters + others; id++) {
                members.put(id, right);
                if (id > voters) {
                    learners.add(id);
                }
            }
        }

        Cluster(Cluster other) {
            members.putAll(other.members);
            reports.putAll(other.reports);
            learners.addAll(other.learners);
            leader = other.leader;
            index = other.index;
            outvoted = other.outvoted;
            failed = other.failed;
            right = other.right;
        }

        Data member(long id) {
            return Objects.requireNonNull(members.get(id));
        }

        void write(boolean used) {
            index++;
            members.replaceAll((id, data) -> data.apply(index, used));
            right = right.apply(index, used);
        }

        void fail(long id) {
            if (!failed) {
                failed = true;
                members.computeIfPresent(id, (same, data) -> new Data(true, data.hash(), data.hashes()));
            }
        }

        void copy(long from, long to) {
            members.put(to, member(from).opened(index));
        }

        void reopen(long id) {
            members.put(id, member(id).opened(index));
        }

        /**
         * Simulates a member's periodic report to the leader, which responds whether the member has diverged. Other
         * members' reports may be stale.
         */
        void report(long id) {
            reports.put(id, member(id).hashes());
            if (comparison().diverged().containsKey(id)) {
                assertThat(member(id).wrong()).as("the data of %d is wrong", id).isTrue();
                outvoted++;
            }
            Set<Long> same = comparison().membersWithEqualContent();
            if (same.contains(id)) {
                members.put(id, member(id).comparedWith(same));
            }
        }

        void reportAll() {
            for (int round = 0; round < 2; round++) {
                List.copyOf(members.keySet()).forEach(this::report);
            }
        }

        HashComparison comparison() {
            reports.put(leader, member(leader).hashes());
            return new HashComparison(leader, reports, voters());
        }

        Set<Long> voters() {
            Set<Long> voters = new TreeSet<>(members.keySet());
            voters.removeAll(learners);
            return voters;
        }
    }

    private interface Step {
        void take(Cluster cluster);
    }

    private record Named(String name, Step step) {}

    private static List<Named> steps(int size) {
        List<Named> steps = new ArrayList<>();
        steps.add(new Named("write", cluster -> cluster.write(true)));
        steps.add(new Named("write elsewhere", cluster -> cluster.write(false)));
        steps.add(new Named("all tell", Cluster::reportAll));
        for (long id = 1; id <= size; id++) {
            long one = id;
            steps.add(new Named("fault in " + one, cluster -> cluster.fail(one)));
            steps.add(new Named(one + " is opened again", cluster -> cluster.reopen(one)));
            steps.add(new Named(one + " tells", cluster -> cluster.report(one)));
            LongStream.rangeClosed(1, size)
                    .filter(other -> other != one)
                    .forEach(
                            other -> steps.add(new Named(one + " gets the data of " + other, c -> c.copy(other, one))));
        }
        return steps;
    }

    private static void take(Named step, Cluster cluster, List<String> story) {
        story.add(step.name());
        try {
            step.step().take(cluster);
        } catch (AssertionError e) {
            throw new AssertionError(String.join("; ", story), e);
        }
    }

    @Test
    void correctMemberIsNeverOutvotedInShortRunsWithThreeVoters() {
        Cluster begun = new Cluster(3);
        begun.reportAll();
        assertThat(tell(begun, steps(3), new ArrayList<>())).isGreaterThan(100_000);
    }

    @Test
    void correctMemberIsNeverOutvotedInShortRunsWithTwoVotersAndLearner() {
        Cluster begun = new Cluster(2, 1);
        begun.reportAll();
        assertThat(tell(begun, steps(3), new ArrayList<>())).isGreaterThan(100_000);
    }

    private static long tell(Cluster before, List<Named> steps, List<String> story) {
        if (story.size() == LENGTH) {
            return 1;
        }
        long stories = 0;
        for (Named step : steps) {
            Cluster cluster = new Cluster(before);
            take(step, cluster, story);
            stories += tell(cluster, steps, story);
            story.remove(story.size() - 1);
        }
        return stories;
    }

    /**
     * Uses one to five members. Leadership changes, members join by log replay or snapshot, and members are promoted
     * and demoted.
     */
    @Test
    @Full
    void correctMemberIsNeverOutvotedInLongRandomRuns() {
        int found = 0;
        for (int seed = 0; seed < WALKS; seed++) {
            Random random = new Random(seed);
            int voters = 1 + random.nextInt(5);
            Cluster cluster = new Cluster(voters, random.nextInt(6 - voters));
            List<String> story = new ArrayList<>(List.of("seed " + seed));
            for (int i = 0; i < WALK_LENGTH; i++) {
                List<Named> steps = steps(cluster.members.size());
                steps.add(new Named("another leads", c -> c.leader = any(c.voters(), random)));
                steps.add(new Named("one gets a vote", c -> c.learners.remove(any(c.members.keySet(), random))));
                steps.add(new Named("one loses its vote", c -> {
                    long one = any(c.voters(), random);
                    if (one != c.leader) {
                        c.learners.add(one);
                    }
                }));
                if (cluster.members.size() < 5) {
                    long next = cluster.members.size() + 1;
                    steps.add(new Named("one joins with the log", c -> c.members.put(next, c.right.opened(c.index))));
                    steps.add(new Named("one joins with a copy", c -> c.copy(c.leader, next)));
                }
                take(steps.get(random.nextInt(random.nextBoolean() ? COMMON : steps.size())), cluster, story);
            }
            found += cluster.outvoted;
        }
        assertThat(found).as("times that somebody was outvoted").isGreaterThan(100);
    }

    private static long any(Set<Long> ids, Random random) {
        return List.copyOf(ids).get(random.nextInt(ids.size()));
    }

    /**
     * A learner is notified only at the third comparison, when its content has not matched the others' for some time.
     */
    @Test
    void divergedLearnerIsOutvotedAndStaysOutvoted() {
        for (int voters = 2; voters <= 3; voters++) {
            Cluster cluster = new Cluster(voters, 2);
            cluster.reportAll();
            long wrong = voters + 1;
            cluster.fail(wrong);
            for (int look = 0; look < 3; look++) {
                cluster.write(true);
                cluster.reportAll();
            }

            assertThat(cluster.comparison().diverged()).containsOnlyKeys(wrong);
            assertThat(cluster.comparison().undecided()).isEmpty();
        }
    }

    /** No other voter can confirm which side is wrong. */
    @Test
    void singleVoterNeverOutvotesLearners() {
        Cluster cluster = new Cluster(1, 2);
        cluster.reportAll();
        cluster.fail(1);
        cluster.write(true);
        cluster.reportAll();

        assertThat(cluster.comparison().diverged()).isEmpty();
        assertThat(cluster.comparison().verdict()).isEqualTo(HashVerdict.DIFFERENT);
    }

    @Test
    void divergedMemberIsOutvotedIfAtLeastTwoOthersAgree() {
        for (int size = 1; size <= 5; size++) {
            for (long wrong = 1; wrong <= size; wrong++) {
                Cluster cluster = new Cluster(size);
                cluster.reportAll();
                cluster.fail(wrong);
                cluster.reopen(wrong); // a restart must not hide the fault
                cluster.write(true);
                cluster.reportAll();

                HashComparison now = cluster.comparison();
                assertThat(now.diverged().keySet())
                        .as("%d of %d", wrong, size)
                        .isEqualTo(size < 3 ? Set.of() : Set.of(wrong));
                assertThat(now.verdict())
                        .isEqualTo(size == 1 || (size > 2 && wrong != 1) ? HashVerdict.SOUND : HashVerdict.DIFFERENT);
            }
        }
    }

    @Test
    void memberThatInstalledWrongSnapshotIsNotWitness() {
        Cluster cluster = new Cluster(3);
        cluster.reportAll();
        cluster.fail(1);
        cluster.copy(1, 2);
        cluster.write(false);
        cluster.reportAll();
        cluster.write(true);
        cluster.reportAll();

        assertThat(cluster.comparison().diverged()).isEmpty();
        assertThat(cluster.comparison().verdict()).isEqualTo(HashVerdict.DIFFERENT);
    }

    @Test
    void twoAgainstTwoDecideNothing() {
        Cluster cluster = new Cluster(4);
        cluster.reportAll();
        cluster.fail(1);
        cluster.copy(1, 2);
        cluster.write(true);
        cluster.reportAll();

        assertThat(cluster.comparison().diverged()).isEmpty();
    }

    /**
     * A founding member with wrong data and a member that installed its snapshot have equal content. The third member
     * replays the log and is correct.
     */
    @Test
    void joiningMemberIsNotOutvotedByMembersComparedWithoutIt() {
        Cluster cluster = new Cluster(2);
        cluster.fail(1);
        cluster.copy(1, 2);
        cluster.write(false);
        cluster.reportAll();
        assertThat(cluster.member(2).hashes().comparedWith()).containsExactlyInAnyOrder(1L, 2L);

        cluster.members.put(3L, cluster.right.opened(cluster.index));
        cluster.write(true);
        cluster.reportAll();

        assertThat(cluster.comparison().diverged()).isEmpty();
        assertThat(cluster.comparison().verdict()).isEqualTo(HashVerdict.DIFFERENT);
    }

    /** After all members' content hashes have matched, it no longer matters which of them installed a snapshot. */
    @Test
    void memberIsWitnessAgainAfterSnapshotAndContentComparison() {
        Cluster cluster = new Cluster(3);
        cluster.copy(1, 2);
        cluster.copy(1, 3);
        cluster.write(false);
        cluster.reportAll();
        cluster.fail(1);
        cluster.write(true);
        cluster.reportAll();

        assertThat(cluster.comparison().diverged()).containsOnlyKeys(1L);
        assertThat(cluster.comparison().isSettledBeyond(cluster.index))
                .as("its own data is the wrong one")
                .isFalse();
        cluster.leader = 2;
        assertThat(cluster.comparison().isSettledBeyond(cluster.index)).isTrue();
    }
}
