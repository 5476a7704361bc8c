package io.quorlite.agent.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.ProcessCaches;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The daemon thread that samples a node's heap once a second and resizes the heap as {@link HeapPolicy} decides.
 *
 * <p>The thread works around two problems of the serial collector. In JDK 25, it collects the old generation only when
 * the heap has reached its maximum, so a node with 15 MB of data would grow to a gigabyte. In every JDK, it keeps its
 * memory after load has ended. With any other collector, the thread exits immediately.
 */
final class HeapSizer {
    private static final long SAMPLE_MILLIS = 1_000;

    /**
     * The lower limit for the estimate of the live heap: about what a node without data needs. The old generation alone
     * would give too low an estimate at startup, when many live objects are still in the young generation.
     */
    private static final long LIVE_BYTES_MIN = 12L << 20;

    /**
     * The longest GC pause that is accepted to return memory to the OS, in election timeouts. Followers wait at least
     * twice as long before they start an election.
     */
    private static final int PAUSE_ELECTION_TIMEOUTS_MAX = 2;

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private final MemoryPoolMXBean old;
    private final MemoryPoolMXBean eden;
    private final GarbageCollectorMXBean young;
    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

    /**
     * The old generation's usage when this object was created. It serves as the estimate of the live heap until the
     * first full collection.
     */
    private final long initiallyUsedBytes;

    private long youngCollections;
    private int freePercent;

    private HeapSizer(MemoryPoolMXBean old, MemoryPoolMXBean eden, GarbageCollectorMXBean young) {
        this.old = old;
        this.eden = eden;
        this.young = young;
        this.initiallyUsedBytes = old.getUsage().getUsed();
    }

    /**
     * Starts the heap-sizing thread unless this process already has one. Call it after the node has loaded its data.
     */
    static void start(Duration electionTimeout) {
        if (STARTED.compareAndSet(false, true)) {
            DaemonThreads.start(
                    "heap", () -> runIfSerialCollector(electionTimeout.multipliedBy(PAUSE_ELECTION_TIMEOUTS_MAX)));
        }
    }

    private static void runIfSerialCollector(Duration pauseMax) {
        Map<String, MemoryPoolMXBean> pools = new HashMap<>();
        ManagementFactory.getMemoryPoolMXBeans().forEach(pool -> pools.put(pool.getName(), pool));
        MemoryPoolMXBean old = pools.get("Tenured Gen");
        MemoryPoolMXBean eden = pools.get("Eden Space");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (old != null && eden != null && collector.getName().equals("Copy")) {
                new HeapSizer(old, eden, collector).run(pauseMax);
            }
        }
    }

    private void run(Duration pauseMax) {
        HeapPolicy policy =
                new HeapPolicy(old.getUsage().getInit(), old.getUsage().getMax(), pauseMax.toNanos(), sample());
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
                boolean collect = policy.shouldCollect(sample());
                setFreeRatio(policy.freePercent());
                if (policy.shouldDropCaches()) {
                    ProcessCaches.dropAll();
                }
                if (collect) {
                    long start = System.nanoTime();
                    System.gc();
                    policy.collected(System.nanoTime() - start, liveBytes());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HeapPolicy.Sample sample() {
        MemoryUsage now = old.getUsage();
        long collectionsBefore = youngCollections;
        youngCollections = young.getCollectionCount();
        return new HeapPolicy.Sample(
                System.nanoTime(),
                liveBytes(),
                now.getUsed(),
                now.getCommitted(),
                (youngCollections - collectionsBefore) * eden.getUsage().getCommitted());
    }

    private long liveBytes() {
        long survived = old.getCollectionUsage().getUsed();
        return Math.max(LIVE_BYTES_MIN, survived == 0 ? initiallyUsedBytes : survived);
    }

    private void setFreeRatio(int percent) {
        if (percent != freePercent) {
            freePercent = percent;
            options.setVMOption("MinHeapFreeRatio", "0"); // reset first: the JVM rejects a minimum above the maximum
            options.setVMOption("MaxHeapFreeRatio", Integer.toString(percent));
            options.setVMOption("MinHeapFreeRatio", Integer.toString(percent));
        }
    }
}
