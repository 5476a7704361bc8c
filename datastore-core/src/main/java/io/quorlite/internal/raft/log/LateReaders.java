package io.quorlite.internal.raft.log;

import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.storage.impl.LogManagerImpl;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Waits for late readers: threads that may still read Raft log entries that are being dropped. SOFAJRaft's log manager
 * checks an index against the log's bounds under its lock, but reads the log store after releasing that lock. If the
 * entry is gone by then, SOFAJRaft assumes corruption and stops the node. The manager updates the bounds before it
 * tells the store to drop entries, so any late reader is already inside the manager's {@code getEntry} or
 * {@code getTerm}. This class finds such threads by their stack traces.
 *
 * <p>A late reader can block only on the log's own lock, so in a process with many threads, the stacks of most can be
 * skipped. Stacks are sampled once per compaction, which happens every few thousand entries. They are sampled again
 * only while a late reader remains. Any thread may call {@link #readFinished}; the other methods must not be called
 * concurrently.
 */
final class LateReaders {
    private static final Logger log = Loggers.getLogger(LateReaders.class);
    private static final String MANAGER = LogManagerImpl.class.getName();
    private static final Set<String> READ_METHODS = Set.of("getEntry", "getTerm");
    /**
     * The largest thread count at which the stacks of all threads are searched for log reads in progress. In a process
     * with more threads, only runnable threads are searched. That search misses a reader that is blocked in code that
     * wraps the log store.
     */
    private static final int FEW_THREADS = 100;
    /**
     * The number of stack frames searched per thread for a log read in progress. It exceeds the depth between
     * SOFAJRaft's read method and any point at which the read can block.
     */
    private static final int FRAMES_MAX = 32;

    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    /**
     * How long a log compaction waits for reads in progress. If the reads take longer, the compaction is skipped and a
     * later one drops the entries. Once compactions have been skipped for {@link #COMPACTION_DELAY_NANOS_MAX}, the next
     * one runs anyway.
     */
    private static final long COMPACTION_WAIT_MILLIS_MAX = 10;

    private static final long COMPACTION_DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    /**
     * How long a log truncation waits for reads in progress. Such reads come from the replicators of a deposed leader
     * whose entries are being overwritten.
     */
    private static final long TRUNCATION_WAIT_MILLIS_MAX = 10_000;

    private final ReentrantReadWriteLock lock;
    private final Set<Long> readFinished = ConcurrentHashMap.newKeySet();
    private volatile boolean awaited;
    private long delayedSinceNanos;
    private boolean delayed;

    /**
     * Creates the tracker of reads in progress for one log.
     *
     * @param lock the log's lock; the caller must not hold it while it waits for readers
     */
    LateReaders(ReentrantReadWriteLock lock) {
        this.lock = lock;
    }

    /**
     * Records that the calling thread has finished reading the log, so that a compaction or truncation need no longer
     * wait for it.
     */
    void readFinished() {
        if (awaited) {
            readFinished.add(Thread.currentThread().getId());
        }
    }

    /**
     * Waits briefly for log reads in progress, and returns whether the oldest entries can be dropped now. If not, a
     * later compaction drops them.
     */
    boolean mayCompact() {
        if (awaitReadsFinished(COMPACTION_WAIT_MILLIS_MAX)) {
            delayed = false;
            return true;
        }
        long now = System.nanoTime();
        if (!delayed) {
            delayed = true;
            delayedSinceNanos = now;
        }
        // after a minute, compact anyway: a hung reader must not let the log fill the disk
        return now - delayedSinceNanos > COMPACTION_DELAY_NANOS_MAX;
    }

    /**
     * Waits for log reads in progress before the log is truncated or reset. Unlike a compaction, those operations
     * cannot be deferred, so this method returns after 10 seconds even if a read is still running.
     */
    void awaitLast() {
        if (!awaitReadsFinished(TRUNCATION_WAIT_MILLIS_MAX)) {
            log.warn("timed out waiting for a thread that is reading the Raft log; truncating the log anyway");
        }
    }

    /**
     * Waits until all reads currently in progress have finished. Returns false if that takes longer than
     * {@code millisMax}.
     */
    private boolean awaitReadsFinished(long millisMax) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        awaited = true;
        try {
            Set<Long> late = readingThreads();
            while (true) {
                // These threads have finished their read, and SOFAJRaft checks their next read against the new log
                // bounds.
                late.removeAll(readFinished);
                boolean passed = late.isEmpty() && !lock.hasQueuedThreads();
                if (passed || System.nanoTime() > end) {
                    return passed;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
                late.retainAll(readingThreads());
            }
        } finally {
            awaited = false;
            readFinished.clear();
        }
    }

    /**
     * Returns the IDs of the threads that are reading the log. Takes all stack traces in one safepoint, because on a
     * busy host each safepoint is as costly as waking every running thread.
     */
    private static Set<Long> readingThreads() {
        Thread[] all = allThreads();
        long[] candidates = Stream.of(all)
                .filter(each -> all.length <= FEW_THREADS || each.getState() == Thread.State.RUNNABLE)
                .mapToLong(Thread::getId)
                .toArray();
        Set<Long> found = new HashSet<>();
        for (ThreadInfo each : ManagementFactory.getThreadMXBean().getThreadInfo(candidates, FRAMES_MAX)) {
            if (each != null && isReading(each)) { // null if the thread has exited
                found.add(each.getThreadId());
            }
        }
        return found;
    }

    private static boolean isReading(ThreadInfo thread) {
        for (StackTraceElement frame : thread.getStackTrace()) {
            if (READ_METHODS.contains(frame.getMethodName())
                    && frame.getClassName().equals(MANAGER)) {
                return true;
            }
        }
        return false;
    }

    private static Thread[] allThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] found = new Thread[root.activeCount() + 1];
        int count = root.enumerate(found);
        while (count == found.length) { // the array was full, so there may be more threads
            found = new Thread[2 * found.length];
            count = root.enumerate(found);
        }
        return Arrays.copyOf(found, count);
    }
}
