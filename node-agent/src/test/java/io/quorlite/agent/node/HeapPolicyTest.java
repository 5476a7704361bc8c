package io.quorlite.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the policy against a model of the serial collector of JDK 25, which grows the old generation instead of
 * collecting it. Sizes are in MiB.
 */
class HeapPolicyTest {
    private static final long MIB = 1 << 20;
    private static final long YOUNG_BUSY = 200;
    private static final long YOUNG_QUIET = 1;
    private static final HeapPolicy.Sample FIRST = new HeapPolicy.Sample(0, 15 * MIB, 15 * MIB, 20 * MIB, 0);

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private HeapPolicy policy = new HeapPolicy(0, 976 * MIB, PAUSE_NANOS_MAX, FIRST);
    private long committedMin;
    private long cached;
    private int drops;
    private long live = 15 * MIB;
    private long left = live;
    private long used = live;
    private long committed = 20 * MIB;
    private long most;
    private long pauseMillis = 80;
    private long seconds;
    private int collections;

    private void pass(int samples, long allocatedEach, double promotedEach) {
        for (int i = 0; i < samples; i++) {
            used += (long) (promotedEach * MIB);
            committed = Math.max(committed, used);
            most = Math.max(most, committed / MIB);
            long nanos = TimeUnit.SECONDS.toNanos(++seconds);
            boolean collect =
                    policy.shouldCollect(new HeapPolicy.Sample(nanos, left, used, committed, allocatedEach * MIB));
            if (policy.shouldDropCaches()) {
                drops++;
                live -= cached;
                cached = 0;
            }
            if (collect) {
                collections++;
                left = live;
                used = live;
                committed = Math.max(committedMin, live * 100 / (100 - policy.freePercent()));
                policy.collected(TimeUnit.MILLISECONDS.toNanos(pauseMillis), live);
            }
        }
    }

    private void fillCaches(long mib) {
        cached = mib * MIB;
        live += cached;
        used += cached;
    }

    @Test
    void returnsCachesOnceWithinTwoMinutesAfterLoadAlthoughLightLoadContinues() {
        for (long allocatedEach : new long[] {5, 20, YOUNG_BUSY}) { // a small device never counts as busy
            drops = 0;
            fillCaches(32);
            pass(45, allocatedEach, 0);
            assertThat(drops).as("during load").isZero();

            pass(100, YOUNG_QUIET, 0);
            assertThat(committed / MIB).as("after %d MiB/s", allocatedEach).isEqualTo(15);

            collections = 0;
            pass(86_400, YOUNG_QUIET, 0);
            assertThat(drops).isOne();
            assertThat(collections).isZero();
        }
    }

    @Test
    void keepsCachesUnderSteadyLoadAndOnIdleNode() {
        pass(3_600, YOUNG_QUIET, 0);
        pass(3_600, 0, 0);
        pass(3_600, 10, 0);

        assertThat(drops).isZero();
    }

    @Test
    void returnsNoHeapIfPauseCouldCauseElection() {
        live = 400 * MIB;
        left = live;
        used = live;
        committed = 900 * MIB;

        pass(45, YOUNG_BUSY, 0);
        pass(3_600, 0, 0);

        assertThat(collections).isZero();
        assertThat(drops).as("native memory is returned without a pause").isOne();
    }

    @Test
    void returnsLargeHeapIfMeasuredPauseIsShort() {
        live = 400 * MIB;
        pauseMillis = 600;
        pass(45, YOUNG_BUSY, 10);

        pass(120, 0, 0);

        assertThat(committed / MIB).isEqualTo(400);
    }

    @Test
    void doesNotTryToShrinkBelowInitialHeap() {
        committedMin = 464 * MIB;
        committed = committedMin;
        policy = new HeapPolicy(committedMin, 976 * MIB, PAUSE_NANOS_MAX, FIRST);

        pass(3_600, YOUNG_QUIET, 0.025);

        assertThat(collections).isZero();
    }

    @Test
    void neverCollectsOnIdleNode() {
        pass(86_400, 0, 0);

        assertThat(collections).isZero();
    }

    @Test
    void keepsHeapSmallDuringDayOfLightLoad() {
        pass(86_400, YOUNG_QUIET, 0.025);

        assertThat(most).isLessThanOrEqualTo(24);
        assertThat(collections).as("one for each 8 MiB").isBetween(260, 270);
    }

    @Test
    void growsHeapUnderLoadAndShrinksItAfterwards() {
        pass(1, YOUNG_BUSY, 0);
        assertThat(committed / MIB).isBetween(75L, 85L);

        pass(600, YOUNG_BUSY, 1);
        assertThat(most).isLessThanOrEqualTo(85);

        pass(3, 0, 0);
        assertThat(committed / MIB).isLessThanOrEqualTo(24);
    }

    /** The JVM collects when a large range response has filled the old generation, and finds the response live. */
    @Test
    void reclaimsResponseThatSurvivedJvmCollection() {
        left = 86 * MIB;
        used = 120 * MIB;
        committed = 200 * MIB;

        pass(61, 0, 0);

        assertThat(committed / MIB).isLessThanOrEqualTo(24);
    }

    @Test
    void reclaimsResponseThatSurvivedRequestedCollection() {
        live = 86 * MIB;
        pass(1, 0, 100);
        live = 15 * MIB;

        pass(61, 0, 0);

        assertThat(committed / MIB).isLessThanOrEqualTo(24);
    }

    @Test
    void confirmsLastingGrowthWithOneMoreCollection() {
        live = 86 * MIB;
        pass(1, 0, 100);

        pass(86_400, 0, 0);

        assertThat(collections).isEqualTo(2);
    }

    @Test
    void keepsLargeHeapUnderIntermittentLoad() {
        bursts(60, 8);
        assertThat(collections)
                .as("grow and shrink for the first burst, then grow again")
                .isEqualTo(3);

        pass(60, 0, 0);
        assertThat(committed / MIB).isLessThanOrEqualTo(24);

        pass(60, 0, 0);
        bursts(1, 3);
        assertThat(committed / MIB).as("after a single burst").isLessThanOrEqualTo(24);
    }

    @Test
    void collectsAtMostTwiceAMinuteForAnyBurstInterval() {
        for (int gap = 1; gap <= 180; gap++) {
            collections = 0;
            long start = seconds;

            bursts(100, gap);

            assertThat(collections).as("with gaps of %d s", gap).isLessThanOrEqualTo((int)
                    (2 * (seconds - start) / 60));
        }
    }

    private void bursts(int count, int gapSeconds) {
        for (int burst = 0; burst < count; burst++) {
            pass(2, YOUNG_BUSY, 0);
            pass(gapSeconds, 0, 0);
        }
    }

    @Test
    void limitsPausesOfLargeHeapToTwoPercent() {
        live = 400 * MIB;
        left = live;
        used = live;
        pauseMillis = 2_000;

        pass(1_000, YOUNG_BUSY, 20);

        assertThat(collections).isBetween(9, 10);
    }

    @Test
    void doesNotCollectToGrowHeapAtItsMaximum() {
        policy = new HeapPolicy(0, 30 * MIB, PAUSE_NANOS_MAX, FIRST);

        pass(600, YOUNG_BUSY, 0);

        assertThat(collections).isZero();
    }

    /** Large requests go to the old generation without passing through the young one. */
    @Test
    void limitsGarbageAllocatedDirectlyInOldGeneration() {
        pass(600, 0, 5);

        assertThat(most).isLessThanOrEqualTo(85);
    }
}
