package io.quorlite.internal.storage.sqlite;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows down background work on a database copy, such as writing or verifying a backup, to leave CPU and disk capacity
 * for clients. The work runs in slices of about 5 ms. If the member applied writes during a slice, the working thread
 * then sleeps for several times the slice's duration. Not thread-safe; an interrupted thread does not sleep.
 */
public final class Throttle {
    /**
     * The sleep time as a multiple of the preceding work time. The throttled work then uses at most a sixth of one
     * core.
     */
    private static final int SLEEP_FACTOR = 5;

    /**
     * How long throttled work runs between two sleeps: long enough to amortize the wake-up, and short enough not to
     * delay other threads much.
     */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * The upper limit of one sleep. Sleeps are proportional to the preceding work time, which can be long if the thread
     * waited for the disk.
     */
    private static final long SLEEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The longest sleep for each write, so that a few writes a second hardly slow the work. */
    private static final long SLEEP_NANOS_PER_WRITE = TimeUnit.MILLISECONDS.toNanos(5);

    private final @Nullable LongSupplier writes; // null if unthrottled
    private long seen;
    private long began = System.nanoTime();

    private Throttle(@Nullable LongSupplier writes) {
        this.writes = writes;
        this.seen = writes == null ? 0 : writes.getAsLong();
    }

    /** Returns a throttle that never sleeps, for urgent work. */
    public static Throttle none() {
        return new Throttle(null);
    }

    /**
     * Returns a throttle that slows down background work only while this member is applying writes.
     *
     * @param writes supplies a number that grows with each write, such as the revision
     */
    public static Throttle whileWriting(LongSupplier writes) {
        return new Throttle(writes);
    }

    /** Limits a pause of background work by the number of writes since its previous pause. */
    public static long pauseNanos(long wantedNanos, long writes) {
        return Math.min(wantedNanos, Math.abs(writes) * SLEEP_NANOS_PER_WRITE);
    }

    /** Returns whether this throttle never sleeps, so that the work may also use several threads. */
    public boolean isNone() {
        return writes == null;
    }

    /**
     * Sleeps if at least 5 ms have passed since the last sleep or check, and the member has applied writes in that
     * time. The throttled work should call this frequently.
     */
    public void step() {
        long worked = System.nanoTime() - began;
        if (writes == null || worked < SLICE_NANOS) {
            return;
        }
        long now = writes.getAsLong();
        if (now != seen) {
            LockSupport.parkNanos(Math.min(SLEEP_NANOS_MAX, pauseNanos(worked * SLEEP_FACTOR, now - seen)));
            seen = now;
        }
        began = System.nanoTime();
    }
}
