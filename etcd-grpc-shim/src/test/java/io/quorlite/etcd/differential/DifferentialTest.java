package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.ShareOfTries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;

/**
 * Sends random sequences of calls and watches to Quorlite and to a real etcd, and compares all responses and events. A
 * failure prints the sequence's steps; add its seed to {@link KnownDifferencesTest}.
 */
@AddLifecycleHook(DifferentialTest.SkipWithoutEtcd.class)
@AddLifecycleHook(ShareOfTries.class)
@RealTime
@SafetyVerdict
@Full
class DifferentialTest {
    private static final int SEQUENCES = 2_000;
    private static final int STEPS = 30;

    /** One sequence in this many writes a key twice in one transaction and compacts at that revision. */
    private static final int WRITTEN_TWICE_EVERY = 4;

    /** One sequence in this many includes locks, elections and alarms. */
    private static final int LOCKS_EVERY = 4;

    /** One sequence in this many ends with requests at the boundary of a compaction. */
    private static final int BOUNDARY_EVERY = 8;

    /** One sequence in this many ends with an import. */
    private static final int IMPORT_EVERY = 16;

    private static final int TRIES = 20;

    /** The number of sequences in one try. */
    private static final int BATCH = SEQUENCES / TRIES;

    /**
     * The number of server pairs that run in parallel. Sequences mostly wait, because etcd syncs lagging watches only
     * every 100 ms.
     */
    private static final int PAIRS = 5;

    private static final int ETCDS_GONE_MAX = 3;
    private static final AtomicInteger etcdsGone = new AtomicInteger();

    private static Path folder;
    private static final BlockingQueue<Pair> idle = new ArrayBlockingQueue<>(PAIRS);
    private static final ExecutorService threads = Executors.newFixedThreadPool(PAIRS);

    @BeforeContainer
    static void start() throws Exception {
        if (RealEtcd.binDirectory().isPresent()) {
            folder = Files.createTempDirectory("quorlite-differential");
            for (int i = 0; i < PAIRS; i++) {
                idle.add(new Pair(folder.resolve("pair-" + i)));
            }
        }
    }

    @AfterContainer
    static void stop() throws IOException, InterruptedException {
        threads.shutdownNow();
        // After a failure, some sequences are still running and must return their pair first.
        assertThat(threads.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        if (folder != null) {
            idle.forEach(Pair::close);
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Property(tries = TRIES, shrinking = ShrinkingMode.OFF)
    void responsesAndWatchEventsMatchEtcd(@ForAll("seeds") long first) throws Exception {
        List<Future<String>> differences = new ArrayList<>();
        for (int i = 0; i < BATCH; i++) {
            long seed = first + i;
            differences.add(threads.submit(() -> difference(seed)));
        }
        for (int i = 0; i < BATCH; i++) {
            assertThat(differences.get(i).get()).as("seed " + (first + i)).isEmpty();
        }
    }

    /**
     * Runs one seed, and returns the difference or an empty string. An exception, such as from a closed watch, counts
     * as a difference.
     */
    private static String difference(long seed) throws Exception {
        Pair pair = idle.take();
        try {
            String difference = compare(pair, seed);
            if (difference.isEmpty() || !pair.etcdHasEnded()) {
                return difference;
            }
            // etcd has exited: log that and retry with a new pair, a limited number of times.
            int gone = etcdsGone.incrementAndGet();
            if (gone > ETCDS_GONE_MAX) {
                return difference;
            }
            System.err.println("a new pair, as " + pair.etcdEnding());
            pair.close();
            pair = new Pair(folder.resolve("pair-after-" + gone));
            return compare(pair, seed);
        } finally {
            idle.add(pair);
        }
    }

    private static String compare(Pair pair, long seed) throws InterruptedException {
        try {
            return pair.difference(sequence(seed));
        } catch (RuntimeException | AssertionError e) {
            return String.valueOf(e);
        }
    }

    private static List<Step> sequence(long seed) {
        Random random = new Random(seed);
        Steps steps = new Steps(random);
        List<Step> sequence =
                Stream.generate(steps::next).limit(STEPS).collect(Collectors.toCollection(ArrayList::new));
        if (random.nextInt(WRITTEN_TWICE_EVERY) == 0) { // generated last, so that a seed's other steps do not change
            sequence.addAll(random.nextInt(STEPS), new WrittenTwice(random).steps());
        }
        Random turns = new Random(seed + 1);
        if (turns.nextInt(LOCKS_EVERY) == 0) {
            sequence.addAll(turns.nextInt(STEPS), new LockAndElectionSteps(turns).steps());
            sequence.addAll(new OperatorSteps(turns).steps());
        }
        Random boundary = new Random(random.nextLong());
        if (boundary.nextInt(BOUNDARY_EVERY) == 0) {
            sequence.addAll(new BoundarySteps(boundary).steps());
        }
        if (boundary.nextInt(IMPORT_EVERY) == 0) {
            sequence.addAll(new ImportSteps(boundary).steps());
        }
        return sequence;
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    /** A jqwik hook that skips the class if etcd is not installed. */
    static final class SkipWithoutEtcd implements SkipExecutionHook {
        @Override
        public SkipResult shouldBeSkipped(LifecycleContext context) {
            return RealEtcd.binDirectory().isPresent() ? SkipResult.doNotSkip() : SkipResult.skip(RealEtcd.MISSING);
        }
    }
}
