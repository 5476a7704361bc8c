package io.quorlite.datastore;

import io.quorlite.statemachine.Staging;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the leader discard a partly uploaded backup after the upload has made no progress for ten minutes. Used only by
 * the timer thread.
 */
final class AbandonedRestore {
    static final Duration IDLE_MAX = Duration.ofMinutes(10);

    private final Supplier<@Nullable Staging> staging;
    private final BooleanSupplier isLeader;
    private final LongConsumer drop;
    private final LongSupplier nanoClock;
    private @Nullable Staging seen;
    private long sinceNanos;

    /**
     * @param drop proposes that all members discard the staged data of the restore with the given id; called again
     *     later if the proposal is lost
     */
    AbandonedRestore(
            Supplier<@Nullable Staging> staging, BooleanSupplier isLeader, LongConsumer drop, LongSupplier nanoClock) {
        this.staging = staging;
        this.isLeader = isLeader;
        this.drop = drop;
        this.nanoClock = nanoClock;
    }

    /** Checks the upload for progress. Call it periodically. */
    void tick() {
        Staging now = staging.get();
        long nanos = nanoClock.getAsLong();
        if (!Objects.equals(now, seen)) {
            seen = now;
            sinceNanos = nanos;
        } else if (now != null && nanos - sinceNanos > IDLE_MAX.toNanos() && isLeader.getAsBoolean()) {
            sinceNanos = nanos;
            drop.accept(now.id());
        }
    }
}
