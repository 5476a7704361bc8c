package io.quorlite.faults.workload;

import io.quorlite.faults.client.RecordedWatch;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The watches that the harness keeps open during a run. Each node has a watch on all keys from revision 1, which is
 * resumed after its stream breaks. Additional watches on key ranges are opened and canceled at random, and start at
 * past, current or future revisions. Not thread-safe unless noted.
 */
public final class Watches {
    private static final int REVISIONS_AROUND = 400;
    /** The number of polls between attempts to reopen a watch on a node that is down. */
    private static final int POLLS_BETWEEN_RETRIES = 5;

    private final Worker.Cluster cluster;
    private final HistoryRecorder history;
    private final Random random;
    private final List<RecordedRange> ranges;
    private final int othersMax;
    private final List<RecordedWatch> allKeyWatches = new ArrayList<>();
    private final List<RecordedWatch> rangeWatches = new ArrayList<>();
    private final List<RecordedWatch> atBoundary = new ArrayList<>();
    private final AtomicLong newlyCompacted = new AtomicLong();
    private volatile long reportedByAll;
    private int polls;

    /**
     * Opens one watch per node that covers all keys.
     *
     * @param ranges the key ranges for the additional watches that {@code poll} opens at random
     * @param othersMax the maximum number of additional watches that are open at once
     */
    public Watches(
            Worker.Cluster cluster, HistoryRecorder history, Random random, List<RecordedRange> ranges, int othersMax) {
        this.cluster = cluster;
        this.history = history;
        this.random = random;
        this.ranges = List.copyOf(ranges);
        this.othersMax = othersMax;
        for (int node = 0; node < cluster.size(); node++) {
            allKeyWatches.add(RecordedWatch.open(history, cluster.client(node), WatchSpec.EVERYTHING));
        }
    }

    /**
     * Reopens each node's all-keys watch if its stream has broken. If {@code more} is true, also opens and cancels
     * random watches on key ranges, and requests progress notifications for them. Call it about every 100 ms.
     */
    public void poll(boolean more) {
        for (int node = 0; node < allKeyWatches.size(); node++) {
            reopen(node);
        }
        polls++;
        rangeWatches.removeIf(RecordedWatch::hasEnded);
        atBoundary.removeIf(RecordedWatch::hasEnded);
        reportedByAll = allKeyWatches.stream()
                .mapToLong(RecordedWatch::reportedRevision)
                .min()
                .orElse(0);
        long compacted = newlyCompacted.getAndSet(0);
        if (more && compacted > 0) {
            atBoundary.forEach(RecordedWatch::cancel);
            for (long start = compacted - 1; start <= compacted + 1; start++) {
                WatchSpec spec = new WatchSpec(
                        ranges.get(random.nextInt(ranges.size())), start, random.nextBoolean(), false, false, false);
                atBoundary.add(RecordedWatch.open(history, cluster.client(random.nextInt(cluster.size())), spec));
            }
        }
        if (more && rangeWatches.size() < othersMax && random.nextInt(3) == 0) {
            rangeWatches.add(RecordedWatch.open(history, cluster.client(random.nextInt(cluster.size())), other()));
        }
        if (more && !rangeWatches.isEmpty() && random.nextInt(20) == 0) {
            rangeWatches.get(random.nextInt(rangeWatches.size())).cancel();
        }
        if (more && !rangeWatches.isEmpty() && random.nextInt(10) == 0) {
            rangeWatches.get(random.nextInt(rangeWatches.size())).requestProgress();
        }
    }

    /**
     * Makes the next {@link #poll} open watches that start at {@code compactRevision} and at the revisions directly
     * before and after it. Any thread may call it.
     */
    void watchAround(long compactRevision) {
        newlyCompacted.set(compactRevision);
    }

    /**
     * Returns the revision up to which every node's watch on all keys had delivered its events, as of the last
     * {@link #poll}. Thread-safe.
     */
    long reportedByAll() {
        return reportedByAll;
    }

    private void reopen(int node) {
        RecordedWatch watch = allKeyWatches.get(node);
        if (watch.hasEnded() && (watch.isCreated() || polls % POLLS_BETWEEN_RETRIES == 0)) {
            long start = Math.max(watch.reportedRevision() + 1, watch.compactedTo());
            allKeyWatches.set(node, RecordedWatch.open(history, cluster.client(node), everythingFrom(start)));
        }
    }

    /**
     * Waits until the watches have delivered all events up to {@code revision}. This covers the all-keys watch of each
     * node in {@code nodes}, and every other open watch. Returns false on timeout.
     */
    public boolean settle(List<Integer> nodes, long revision, long seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < deadline) {
            nodes.forEach(this::reopen);
            polls++;
            List<RecordedWatch> lagging = new ArrayList<>(rangeWatches);
            lagging.addAll(atBoundary);
            // Include watches on stopped nodes until they have ended, because the checker requires every open watch to
            // be complete.
            lagging.addAll(allKeyWatches);
            lagging.removeIf(watch -> watch.hasEnded()
                    ? !nodes.contains(allKeyWatches.indexOf(watch))
                    : watch.reportedRevision() >= revision || watch.spec().startRevision() > revision);
            if (lagging.isEmpty()) {
                return true;
            }
            lagging.forEach(RecordedWatch::requestProgress);
            TimeUnit.MILLISECONDS.sleep(200);
        }
        return false;
    }

    /** Stops recording all watches, at the end of the run. */
    public void stopRecording() {
        allKeyWatches.forEach(RecordedWatch::stopRecording);
        rangeWatches.forEach(RecordedWatch::stopRecording);
        atBoundary.forEach(RecordedWatch::stopRecording);
    }

    private static WatchSpec everythingFrom(long revision) {
        WatchSpec all = WatchSpec.EVERYTHING;
        return new WatchSpec(all.range(), revision, all.prevKv(), all.noPut(), all.noDelete(), all.fragment());
    }

    private WatchSpec other() {
        long newest = allKeyWatches.stream()
                .mapToLong(RecordedWatch::reportedRevision)
                .max()
                .orElse(0);
        long start = random.nextInt(4) == 0
                ? 0
                : Math.max(1, newest + random.nextInt(2 * REVISIONS_AROUND) - REVISIONS_AROUND * 3L / 2);
        int filter = random.nextInt(6);
        return new WatchSpec(
                ranges.get(random.nextInt(ranges.size())),
                start,
                random.nextBoolean(),
                filter == 0,
                filter == 1,
                random.nextInt(4) == 0);
    }
}
