package io.quorlite.internal.storage.disk;

import io.quorlite.datastore.internal.DiskStatus;
import io.quorlite.datastore.internal.DiskStatus.Room;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Monitors a member's free disk space and rejects writes before the disk fills up, at the thresholds of
 * {@link SpaceLimits}. Also maintains the {@link SpaceReserve}, a file that is truncated to free space when the disk is
 * full. Thread-safe.
 *
 * <p>Between two polls it counts the bytes of accepted writes, so that a burst cannot overshoot the limit.
 */
public final class DiskSpace {

    /** The write amplification: a write goes to the Raft log, SQLite's WAL and the database file. */
    private static final int WRITE_AMPLIFICATION = 3;

    /**
     * The number of free-space polls after startup before the reserve file (a placeholder that only occupies disk
     * space) is created, so that a member that is closed right away does not write the file.
     */
    private static final int POLLS_BEFORE_RESERVE = 10;

    /**
     * The number of free-space polls (one hour) to wait after a failure to create the reserve file, a placeholder that
     * only occupies disk space. The cause may be a user's disk quota, which each new attempt would exhaust again.
     */
    private static final int POLLS_BEFORE_RETRY = 36_000;

    private static final Logger log = Loggers.getLogger(DiskSpace.class);

    private final String name;
    private final Volume volume;
    private final SpaceReserve reserve;
    private final Executor maintenance;
    private final Consumer<Boolean> fullListener;
    private final AtomicBoolean resizingReserve = new AtomicBoolean();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private volatile SpaceLimits limits;
    private volatile SpaceFloors floors;
    private volatile long sqlBytes;
    private volatile DiskStatus status;
    private volatile long reservedBytes;
    private volatile long rejectedWriteBytes; // disk space that a rejected write needs; 0 once that much is free
    // whether a failure to resize the reserve file was logged; maintenance thread only
    private boolean reserveFailureLogged;
    private volatile int polls;
    private volatile int pollsBeforeReserve = POLLS_BEFORE_RESERVE;

    /**
     * Creates the monitor and polls the disk once.
     *
     * @param maintenance an executor that may block on disk I/O
     * @param fullListener called on {@code maintenance} with true when the disk becomes full, and with false when it no
     *     longer is
     */
    public DiskSpace(
            String name, Volume volume, SpaceReserve reserve, Executor maintenance, Consumer<Boolean> fullListener)
            throws IOException {
        this.name = name;
        this.volume = volume;
        this.reserve = reserve;
        this.maintenance = maintenance;
        this.fullListener = fullListener;
        this.reservedBytes = reserve.bytes();
        this.limits = SpaceLimits.of(volume.totalBytes());
        this.floors = SpaceFloors.of(limits, 0, missingBytes());
        this.status = new DiskStatus(Room.ENOUGH, volume.freeBytes(), volume.totalBytes());
        tick();
    }

    /**
     * Empties the reserve file in {@code directory}, a placeholder that only occupies space, if the disk has too little
     * free space for a member to start.
     */
    public static void freeSpaceForStart(Path directory) throws IOException {
        Volume volume = Volume.local(directory);
        SpaceReserve reserve = new SpaceReserve(directory);
        if (volume.freeBytes() < SpaceLimits.of(volume.totalBytes()).reserveBytes() && reserve.bytes() > 0) {
            log.warn(
                    "only {} is free on the disk of {}; releasing the reserve file (preallocated emergency space) so"
                            + " that the node can start",
                    formatBytes(volume.freeBytes()),
                    directory);
            reserve.shrink(0);
        }
    }

    public DiskStatus status() {
        return status;
    }

    /** Returns the current size in bytes of the reserve file, a placeholder that is emptied when the disk is full. */
    public long reservedBytes() {
        return reservedBytes;
    }

    /**
     * Checks whether the disk has space for a client's write. Returns the error message if the write must be rejected,
     * or null if it is accepted.
     *
     * @param growth the bytes that the write adds; 0 for a write that is accepted even if the disk is nearly full
     */
    public @Nullable String rejectionReason(long growth) {
        DiskStatus now = status;
        if (now.room() == Room.NONE) {
            return "the disk has no free space left; all writes are rejected";
        }
        if (growth == 0) {
            return null;
        }
        if (!now.isFull() && hasSpaceFor(growth)) {
            return null;
        }
        poll(); // measure again: the space used since the last poll is an estimate
        if (!status.isFull() && hasSpaceFor(growth)) {
            return null;
        }
        // The disk stays in state FULL until rejectedWriteBytes are free. Cap that value, so that a write that will
        // never fit does not keep the disk FULL forever.
        rejectedWriteBytes = Math.max(rejectedWriteBytes, Math.min(WRITE_AMPLIFICATION * growth, limits.growthBytes()));
        return "the disk is nearly full; the remaining " + formatBytes(now.freeBytes()) + " is reserved for deletions";
    }

    /**
     * Returns whether temporary files may take {@code bytes} of disk space. Enough space must remain for the member to
     * accept writes. If the disk already counts as full, enough must remain for requests that free space.
     */
    public boolean hasTemporarySpace(long bytes) {
        poll();
        long left = status.freeBytes() - missingBytes() - bytes;
        return left >= (status.isFull() ? limits.releaseReserveBytes() : limits.growthBytes());
    }

    /**
     * Returns the disk space in bytes that SQL databases may use to apply committed entries, which the member cannot
     * reject. Excludes the space kept for the Raft log and for requests that free space.
     */
    public long freeBytes() {
        return Math.max(0, status.freeBytes() - limits.releaseReserveBytes());
    }

    /**
     * Returns whether the disk is so full that even writes that the member cannot reject, such as applying committed
     * entries, must stop. Polls the disk, because one SQL statement can fill it between two calls of {@link #tick}.
     */
    public boolean isExhausted() {
        poll();
        return status.freeBytes() < limits.releaseReserveBytes() / 2;
    }

    /** Measures the free bytes now. Takes no lock, because a watchdog calls this method. */
    public long measureFreeBytes() {
        try {
            return volume.freeBytes();
        } catch (IOException e) {
            return status.freeBytes();
        }
    }

    /** Returns the free space that SQL operations must leave, as of the last poll. */
    public SpaceFloors floors() {
        return floors;
    }

    /** Sets the total size of the SQL databases, on which the {@link #floors} depend from the next poll. */
    public void setSqlBytes(long bytes) {
        sqlBytes = bytes;
    }

    private boolean hasSpaceFor(long growth) {
        long pendingBytes = WRITE_AMPLIFICATION * (inFlightBytes.get() + answered.get() + growth);
        return status.freeBytes() - missingBytes() - pendingBytes >= limits.growthBytes();
    }

    /**
     * Registers an in-flight write that adds {@code growth} bytes. The caller must call {@link #answered} when the
     * write completes.
     */
    public void writeStarted(long growth) {
        inFlightBytes.addAndGet(growth);
    }

    public void answered(long growth) {
        answered.addAndGet(growth); // add first: counting a write twice is safer than missing it
        inFlightBytes.addAndGet(-growth);
    }

    /** Polls the disk. Must be called periodically, about every 100 ms. */
    public void tick() {
        polls++;
        poll();
    }

    /**
     * Polls the free disk space, updates the status, and grows or shrinks the reserve file. May be called from any
     * thread.
     */
    private synchronized void poll() {
        answered.set(0); // reset first: the poll below includes the completed writes
        try {
            long total = volume.totalBytes();
            long free = volume.freeBytes();
            limits = SpaceLimits.of(total);
            floors = SpaceFloors.of(limits, sqlBytes, missingBytes());
            DiskStatus before = status;
            status = new DiskStatus(nextLevel(before.room(), free), free, total);
            if (status.room() != before.room()) {
                logLevelChange(before.room(), status);
            }
            // Adjust the reserve file before notifying the listener, whose switch to a space-saving mode initially
            // needs some disk space.
            maintainReserve(free);
            if (status.isFull() != before.isFull()) {
                onMaintenance(this::notifyListener);
            }
        } catch (IOException e) {
            // If the disk has failed, the next write reports it.
            log.debug("{} cannot determine its free disk space", name, e);
        }
    }

    /**
     * Reports to the listener whether the disk is full. The listener may run a WAL checkpoint that uses up the free
     * space, so the reserve file is then shrunk if needed, before any queued task writes.
     */
    private void notifyListener() {
        fullListener.accept(status.isFull());
        resizeReserve(() -> shrinkReserveIfNeeded(volume.freeBytes()));
    }

    /**
     * Returns the free-space level. After a write was rejected, the level stays {@code FULL} until that write would
     * fit, so that the write's client can see the disk-full alarm.
     */
    private Room nextLevel(Room before, long free) {
        Room level = limits.level(before, free, reservedBytes);
        if (level.compareTo(Room.FULL) < 0 && rejectedWriteBytes > 0) {
            long growth = limits.growthBytes();
            if (free - missingBytes() - rejectedWriteBytes < growth + growth / 4) {
                return Room.FULL;
            }
            rejectedWriteBytes = 0;
        }
        // Warn before SQL databases stop growing, which can be earlier than the usual warning.
        long margin = before == Room.ENOUGH ? floors.keysBytes() / 2 : floors.keysBytes();
        return level == Room.ENOUGH && sqlBytes > 0 && free < floors.sqlGrowthBytes() + margin ? Room.SCARCE : level;
    }

    private void maintainReserve(long free) {
        if (needsReserve(free)) {
            onReserve(() -> shrinkReserveIfNeeded(free));
        } else if (polls > pollsBeforeReserve
                && missingBytes() > 0
                && !status.isFull()
                && free - missingBytes() > limits.growthBytes()) {
            onReserve(this::growReserve);
        }
    }

    private boolean needsReserve(long free) {
        return free < limits.releaseReserveBytes() && reservedBytes > limits.startBytes();
    }

    private void shrinkReserveIfNeeded(long free) throws IOException {
        if (needsReserve(free)) {
            log.warn(
                    "{} is releasing space from its reserve file (preallocated emergency space): only {} is free on the disk",
                    name,
                    formatBytes(free));
            reserve.shrink(limits.startBytes());
        }
    }

    private void growReserve() throws IOException {
        try {
            reserve.grow(limits.reserveBytes());
        } catch (IOException e) {
            pollsBeforeReserve = polls + POLLS_BEFORE_RETRY;
            reserve.shrink(0); // the Raft log needs the little space that is left
            throw e;
        }
    }

    /**
     * Empties the reserve file, a placeholder that only occupies disk space. Called when the member stops because the
     * disk is full, so that the next start has some space.
     */
    public void releaseReserve() {
        try {
            reserve.releasePermanently();
        } catch (IOException e) {
            log.warn(
                    "{} cannot release its disk space reserve file (preallocated emergency space): {}",
                    name,
                    e.toString());
        }
    }

    private long missingBytes() {
        return Math.max(0, limits.reserveBytes() - reservedBytes);
    }

    private interface ReserveTask {
        void run() throws IOException;
    }

    private void onReserve(ReserveTask task) {
        if (resizingReserve.compareAndSet(false, true)) {
            onMaintenance(() -> {
                try {
                    resizeReserve(task);
                } finally {
                    resizingReserve.set(false);
                }
            });
        }
    }

    private void resizeReserve(ReserveTask task) {
        try {
            task.run();
            reserveFailureLogged = false;
        } catch (IOException e) {
            if (!reserveFailureLogged) {
                log.warn("{} cannot resize the reserve file that it keeps for a full disk: {}", name, e.toString());
            }
            reserveFailureLogged = true;
        } finally {
            reservedBytes = sizeOfReserve();
        }
    }

    private long sizeOfReserve() {
        try {
            return reserve.bytes();
        } catch (IOException e) {
            return 0;
        }
    }

    private void onMaintenance(Runnable task) {
        try {
            maintenance.execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("{} skipped a disk maintenance task because it is shutting down", name);
        }
    }

    private void logLevelChange(Room before, DiskStatus now) {
        String free = formatBytes(now.freeBytes());
        switch (now.room()) {
            case ENOUGH -> {
                if (before == Room.SCARCE) {
                    log.info("{} has enough disk space again: {} free", name, free);
                } else {
                    log.info("{} accepts writes again, and has enough disk space: {} free", name, free);
                }
            }
            case SCARCE -> {
                if (before == Room.ENOUGH) {
                    log.warn(
                            "{} is low on disk space: {} free of {}; SQL databases stop growing below {}, and"
                                    + " all writes that add data are rejected below {}",
                            name,
                            free,
                            formatBytes(now.totalBytes()),
                            formatBytes(floors.sqlGrowthBytes()),
                            formatBytes(limits.growthBytes()));
                } else {
                    log.warn("{} accepts writes again, but is still low on disk space: {} free", name, free);
                }
            }
            case FULL ->
                log.error(
                        "{} rejects writes because its disk is nearly full: {} free. Reads, deletions and"
                                + " compactions continue. Free disk space, or delete keys and compact; writes then resume"
                                + " automatically",
                        name,
                        free);
            case NONE ->
                log.error(
                        "{} has stopped all writes: its disk is full and its reserve file (preallocated emergency"
                                + " space) is used up. Reads"
                                + " continue. Free disk space; writes then resume automatically",
                        name);
        }
    }

    private static String formatBytes(long bytes) {
        return bytes >= 10L << 30
                ? (bytes >> 30) + " GiB"
                : bytes >= 1 << 20 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }
}
