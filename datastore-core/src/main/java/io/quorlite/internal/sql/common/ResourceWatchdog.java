package io.quorlite.internal.sql.common;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.sql.common.SpaceLedger.Use;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Interrupts clients' SQL statements if, together, they take too much native memory or write too much to temporary
 * files. It samples the whole process every 20 ms, and interrupts only the statements whose threads are adding to the
 * usage. A statement that ends within one such interval is never sampled.
 *
 * <p>Thread-safe. Its thread runs only while clients run statements.
 */
final class ResourceWatchdog {
    /**
     * The limit on the native memory that all running SQL statements may allocate together: half the maximum heap size,
     * but between 256 MiB and 1 GiB.
     */
    static final long NATIVE_BYTES_MAX = Math.max(256L << 20, Math.min(1L << 30, HeapBudget.bytes() / 2));

    static final ResourceWatchdog OF_PROCESS = new ResourceWatchdog();

    private static final Logger log = Loggers.getLogger(ResourceWatchdog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The number of sampling intervals without a statement after which an SQLite connection is no longer monitored. */
    private static final int IDLE_INTERVALS = 100;

    /**
     * The bytes that running statements must write before the total size of SQLite's temporary files is measured again.
     */
    private static final long SCAN_AFTER_BYTES = 4 << 20;

    /** The pause after measuring temporary files, as a multiple of the time that the measurement took. */
    private static final int SCAN_PAUSE_FACTOR = 4;

    /**
     * The minimum number of page faults per sampling interval for a statement's thread to be blamed for growing native
     * memory.
     */
    private static final long FAULTS_MIN = 4;

    /** The number of sampling intervals for which the free disk space must last at the statements' current rate. */
    private static final int DISK_INTERVALS = 3;

    /** The bytes that a statement must write in one sampling interval to be blamed for filling the disk. */
    private static final long DISK_BYTES_MIN = 4096;

    /** The number of sampling intervals after which a statement gives up a reservation that it does not use. */
    private static final int QUIET_INTERVALS = 4;

    /** The growth of the process's memory in those intervals that does not count as a use. */
    private static final long QUIET_BYTES_MAX = 16 << 20;

    private final Set<StatementLimits> connections = new HashSet<>(); // guarded by this, as is the next field
    private boolean running;

    // used by the watchdog's thread only
    private Map<StatementLimits.Run, Sample> samples = new HashMap<>();
    private long unscannedBytes;
    private long nextScanNanos = System.nanoTime();

    /** The resource counters of one running statement, kept from one sampling interval to the next. */
    private static final class Sample {
        final StatementLimits limits;
        final StatementLimits.Run run;
        final Use use;
        boolean measured;
        long newWrittenBytes;
        long nativeBaseBytes;
        long faults;
        long newFaults;
        long writtenBytes;
        boolean wroteSinceScan;
        long quietIntervals;
        long quietBaseBytes;

        Sample(StatementLimits limits, StatementLimits.Run run) {
            this.limits = limits;
            this.run = run;
            this.use = limits.use();
        }

        /**
         * Updates this sample from the counters of the statement's thread, and returns how many bytes that thread has
         * written since the previous call.
         */
        long measure(long nativeBytes) {
            long faultsNow = run.task.pageFaults();
            long writtenNow = run.task.writtenBytes();
            long newBytes = measured ? Math.max(0, writtenNow - writtenBytes) : 0;
            newFaults = measured ? faultsNow - faults : 0;
            nativeBaseBytes = measured ? nativeBaseBytes : nativeBytes;
            newWrittenBytes = newBytes;
            wroteSinceScan |= newBytes > 0;
            faults = faultsNow;
            writtenBytes = writtenNow;
            measured = true;
            return newBytes;
        }
    }

    private ResourceWatchdog() {}

    /**
     * Starts monitoring the statements of an SQLite connection, and starts the watchdog thread if necessary. Monitoring
     * ends after the connection has been idle for {@link #IDLE_INTERVALS} sampling intervals.
     */
    synchronized void watch(StatementLimits connection) {
        connections.add(connection);
        if (!running) {
            DaemonThreads.start("sql-watchdog", this::run);
            running = true;
        }
    }

    private void run() {
        for (long interval = 1; interval % IDLE_INTERVALS != 0 || forgetIdle(); interval++) {
            LockSupport.parkNanos(INTERVAL_NANOS);
            try {
                check();
            } catch (SQLException | RuntimeException | OutOfMemoryError e) {
                log.warn("cannot check the resource usage of SQL statements", e);
            }
        }
    }

    /** Stops watching idle connections. Returns whether any connection is still watched. */
    private synchronized boolean forgetIdle() {
        connections.removeIf(StatementLimits::unwatchIfIdle);
        running = !connections.isEmpty();
        return running;
    }

    private synchronized List<StatementLimits> connections() {
        return List.copyOf(connections);
    }

    private void check() throws SQLException {
        Map<StatementLimits.Run, Sample> current = new HashMap<>();
        List<Sample> longRunning = new ArrayList<>();
        for (StatementLimits limits : connections()) {
            StatementLimits.Run run = limits.current();
            if (run != null) {
                Sample known = samples.get(run);
                current.put(run, known == null ? new Sample(limits, run) : known);
                if (known != null) {
                    longRunning.add(known);
                }
            }
        }
        samples = current;
        if (longRunning.isEmpty()) {
            return;
        }
        long residentBytes = ProcessUsage.anonymousBytes();
        // a lower bound, because a part of the committed heap may not be resident
        long nativeBytes = Math.max(0, residentBytes - Runtime.getRuntime().totalMemory());
        long writtenBytes = 0;
        for (Sample sample : longRunning) {
            writtenBytes += sample.measure(nativeBytes);
        }
        unscannedBytes += writtenBytes;
        for (Sample sample : longRunning) {
            checkDisk(sample, writtenBytes);
        }
        checkNativeMemory(longRunning, nativeBytes, residentBytes);
        if (unscannedBytes >= SCAN_AFTER_BYTES && System.nanoTime() - nextScanNanos >= 0) {
            checkTempFiles(longRunning);
        }
    }

    /**
     * Interrupts a statement whose WAL or temporary files are about to take space that the statement must leave. A
     * reservation does not cover temporary files, or the pages that a statement rewrites.
     *
     * @param writtenBytes the bytes that all statements together have written in the last interval
     */
    private static void checkDisk(Sample sample, long writtenBytes) throws SQLException {
        if (sample.newWrittenBytes < DISK_BYTES_MIN) {
            return;
        }
        SpaceLedger ledger = sample.limits.ledger();
        Use hardFloor = sample.use == Use.EMERGENCY ? Use.CHECKPOINT : Use.CLEANUP;
        if (ledger.spareBytes(hardFloor) < DISK_INTERVALS * writtenBytes
                || (sample.use == Use.GROWTH && ledger.spareBytes(Use.GROWTH) < 0)) {
            sample.limits.stop(
                    sample.run,
                    SqlFailure.ofLimit(
                            SqlFailure.NO_SPACE,
                            "the statement was about to fill the disk; change, delete or sort fewer rows at a time, or"
                                    + " free disk space"));
        }
    }

    private static void checkNativeMemory(List<Sample> longRunning, long nativeBytes, long residentBytes)
            throws SQLException {
        long grownBytes = nativeBytes
                - longRunning.stream()
                        .mapToLong(sample -> sample.nativeBaseBytes)
                        .min()
                        .orElseThrow();
        if (grownBytes <= NATIVE_BYTES_MAX) {
            releaseUnusedReservations(longRunning, residentBytes);
            return;
        }
        long mostFaults =
                longRunning.stream().mapToLong(sample -> sample.newFaults).max().orElseThrow();
        for (Sample sample : longRunning) {
            if (sample.newFaults >= Math.max(FAULTS_MIN, mostFaults / 2)) {
                sample.limits.cutOff(
                        sample.run,
                        SqlFailure.ofLimit(
                                SqlFailure.NO_MEMORY,
                                "the running SQL statements use " + grownBytes
                                        + " bytes of native memory, which exceeds their shared limit of "
                                        + NATIVE_BYTES_MAX
                                        + " bytes; aggregate fewer or smaller values, or retry later"));
            }
        }
    }

    /** Releases the reservations of statements during which the process's memory has hardly grown for a while. */
    private static void releaseUnusedReservations(List<Sample> longRunning, long residentBytes) {
        for (Sample sample : longRunning) {
            if (sample.quietIntervals == 0 || residentBytes - sample.quietBaseBytes > QUIET_BYTES_MAX) {
                sample.quietIntervals = 0;
                sample.quietBaseBytes = residentBytes;
            }
            if (sample.quietIntervals++ == QUIET_INTERVALS) {
                sample.run.reservation.release();
            }
        }
    }

    private void checkTempFiles(List<Sample> longRunning) throws SQLException {
        long begunNanos = System.nanoTime();
        long bytes = ProcessUsage.tempFileBytes();
        long endedNanos = System.nanoTime();
        nextScanNanos = endedNanos + SCAN_PAUSE_FACTOR * (endedNanos - begunNanos);
        unscannedBytes = 0;
        for (Sample sample : longRunning) {
            long limit = sample.limits.tempBytesMax();
            if (sample.wroteSinceScan && bytes > limit) {
                sample.limits.stop(
                        sample.run,
                        SqlFailure.ofLimit(
                                SqlFailure.NO_SPACE,
                                "the temporary files of SQL statements use " + bytes
                                        + " bytes, which exceeds their shared limit of " + limit
                                        + " bytes; sort fewer rows, add an index, free disk space or raise storage.sqlQuotaBytes"));
            }
            sample.wroteSinceScan = false;
        }
    }
}
