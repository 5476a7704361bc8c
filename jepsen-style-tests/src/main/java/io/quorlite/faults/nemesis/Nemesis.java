package io.quorlite.faults.nemesis;

import io.quorlite.faults.checkers.workloads.Availability;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.history.HistoryRecorder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Injects and heals faults on a seeded schedule, with quiet periods in between. Each kind of fault has its own thread,
 * so faults overlap, but the inject and heal actions are serialized.
 */
public final class Nemesis {
    private static final int QUIET_MILLIS_MIN = 1_000;
    private static final int QUIET_MILLIS_MAX = 4_000;

    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(10);

    private final FaultCluster cluster;
    private final HistoryRecorder history;
    private final Availability availability;
    private final Object actionLock = new Object();
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Exception failure;
    private int count;

    public Nemesis(
            FaultCluster cluster,
            HistoryRecorder history,
            Availability availability,
            List<FaultKind> kinds,
            long seed) {
        this.cluster = cluster;
        this.history = history;
        this.availability = availability;
        for (FaultKind kind : kinds) {
            Fault fault = kind.on(cluster);
            if (fault != null) {
                Random random = new Random(seed * 31 + kind.ordinal());
                threads.add(new Thread(() -> run(kind, fault, random), "nemesis-" + kind.argument()));
            }
        }
    }

    public void start() {
        threads.forEach(Thread::start);
    }

    /** Heals the active faults and stops the schedule. Returns the number of injected faults. */
    public int stop() throws InterruptedException, IOException {
        stopped.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure != null) {
            throw new IOException("injecting or healing a fault failed", failure);
        }
        return count;
    }

    private void run(FaultKind kind, Fault fault, Random random) {
        try {
            while (!sleepUnlessStopped(QUIET_MILLIS_MIN + random.nextInt(QUIET_MILLIS_MAX - QUIET_MILLIS_MIN))) {
                injectAndHeal(kind, fault, random);
            }
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            failure = new IOException(kind.argument(), e);
        }
    }

    private void injectAndHeal(FaultKind kind, Fault fault, Random random) throws IOException, InterruptedException {
        String target;
        synchronized (actionLock) {
            availability.changing();
            target = fault.begin(random);
            availability.impairs(kind.argument(), fault.impaired());
            availability.expectCatchUp(fault.catchUpLimit());
            history.faultBegan(kind.argument(), target);
            count++;
        }
        sleepUnlessStopped(fault.holdMillis(random));
        while (!availability.isDecided()) { // a short fault must not hide a long outage
            TimeUnit.MILLISECONDS.sleep(50);
        }
        synchronized (actionLock) {
            availability.healing();
            fault.end();
            availability.healed(kind.argument());
            history.faultEnded(kind.argument(), target);
        }
        // Usually wait for recovery, because an unavailable cluster tests nothing. Sometimes inject the next fault
        // during recovery.
        if (random.nextInt(4) > 0) {
            cluster.awaitRecovery(RECOVERY_LIMIT);
        }
    }

    /**
     * Sleeps for {@code millis} or until {@link #stop} is called, and returns whether it was called. Stopping cuts
     * short these sleeps but never the injection or healing of a fault, so no fault is left half injected or half
     * healed.
     */
    private boolean sleepUnlessStopped(long millis) throws InterruptedException {
        return stopped.await(millis, TimeUnit.MILLISECONDS);
    }
}
