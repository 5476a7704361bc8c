package io.quorlite.sqlite;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A throttle for background work on a copy, which leaves CPU and disk capacity to the serving member. After each short
 * slice of work during which the member had writes, it sleeps for several times the slice's duration. Sleeps thus grow
 * on a busy machine, and are skipped if there are no writes. Not thread-safe; an interrupted thread does not sleep.
 */
public final class Throttle {
    /** The sleep time as a multiple of the work time. The work then takes a twelfth of two busy cores. */
    private static final int SLEEP_FACTOR = 5;

    /**
     * The length of a work slice: long enough to amortize the wake-up, and short enough not to delay other threads
     * much.
     */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The longest sleep, which matters after an unusually long slice such as a wait for the disk. */
    private static final long SLEEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final @Nullable LongSupplier writes; // null if unthrottled
    private long seen;
    private long began = System.nanoTime();

    private Throttle(@Nullable LongSupplier writes) {
        this.writes = writes;
        this.seen = writes == null ? 0 : writes.getAsLong();
    }

    /** Returns a throttle that never sleeps, for work that something is waiting for. */
    public static Throttle none() {
        return new Throttle(null);
    }

    /**
     * Returns a throttle that sleeps while the member has writes.
     *
     * @param writes supplies a number that changes with each write, such as the revision
     */
    public static Throttle whileWriting(LongSupplier writes) {
        return new Throttle(writes);
    }

    /** Sleeps if a work slice has ended and there were writes during it. Should be called frequently. */
    public void step() {
        long worked = System.nanoTime() - began;
        if (writes == null || worked < SLICE_NANOS) {
            return;
        }
        long now = writes.getAsLong();
        if (now != seen) {
            LockSupport.parkNanos(Math.min(SLEEP_NANOS_MAX, worked * SLEEP_FACTOR));
            seen = now;
        }
        began = System.nanoTime();
    }
}
