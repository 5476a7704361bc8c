package io.quorlite.internal.backup.online;

import io.quorlite.internal.statemachine.Staging;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up after an online restore whose client has gone away: if the upload of the backup to the members makes no
 * progress for ten minutes, the leader proposes to discard the uploaded part. Used only by the timer thread.
 */
public final class AbandonedRestore {
    static final Duration IDLE_MAX = Duration.ofMinutes(10);

    private final Supplier<@Nullable Staging> staging;
    private final BooleanSupplier isLeader;
    private final LongConsumer drop;
    private final LongSupplier nanoClock;
    private @Nullable Staging seen;
    private long sinceNanos;

    /**
     * Creates the cleanup for abandoned online restores.
     *
     * @param staging supplies the state of the backup upload in progress, or null if there is none
     * @param drop proposes that all members discard the partly uploaded backup of the restore with the given id; called
     *     again later if the proposal is lost
     */
    AbandonedRestore(
            Supplier<@Nullable Staging> staging, BooleanSupplier isLeader, LongConsumer drop, LongSupplier nanoClock) {
        this.staging = staging;
        this.isLeader = isLeader;
        this.drop = drop;
        this.nanoClock = nanoClock;
    }

    /**
     * Checks whether the backup upload of an online restore has progressed. On the leader, proposes to discard an
     * upload that has been idle for {@link #IDLE_MAX}. Call it periodically.
     */
    public void tick() {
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
