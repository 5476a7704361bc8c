package io.quorlite.internal.kv.write;

import io.quorlite.datastore.HistoryRetention;
import io.quorlite.internal.health.Quota;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.support.Loggers;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Compacts the history beyond its retention while this member is the leader, and warns if nothing compacts the history.
 * Thread-safe; does not block.
 */
public final class AutoCompaction {
    public static final long TICK_MILLIS = 100;

    private static final Logger log = Loggers.getLogger(AutoCompaction.class);
    private static final long WARNING_REVISIONS = 10_000;
    private static final long WARNING_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Supplier<StorePosition> position;
    private final BooleanSupplier leading;
    private final LongFunction<CompletableFuture<Long>> compact;
    private final LongSupplier nanoClock;
    private volatile HistoryRetention retention = HistoryRetention.ALL;

    // Only the timer uses the following fields.
    private HistoryRetention planned = HistoryRetention.ALL;
    private CompactionPlan plan = new CompactionPlan(HistoryRetention.ALL);
    private long dueNanos;
    private long seenCompactRevision = Long.MIN_VALUE;
    private long warningNanos;

    public AutoCompaction(
            Supplier<StorePosition> position,
            BooleanSupplier leading,
            LongFunction<CompletableFuture<Long>> compact,
            LongSupplier nanoClock) {
        this.position = position;
        this.leading = leading;
        this.compact = compact;
        this.nanoClock = nanoClock;
    }

    /** Sets the retention. After a change, the ages of revisions count from now. */
    public void retention(HistoryRetention changed) {
        retention = Objects.requireNonNull(changed, "retention");
    }

    public void tick() {
        long now = nanoClock.getAsLong();
        if (!planned.equals(retention)) {
            planned = retention;
            plan = new CompactionPlan(planned);
            dueNanos = now;
        }
        if (plan.isNone()) {
            warnIfUncompacted(now, position.get());
        } else if (now - dueNanos >= 0) {
            dueNanos = now + plan.pollInterval().toNanos();
            compactIfDue(now, position.get());
        }
    }

    private void compactIfDue(long now, StorePosition at) {
        long revision = plan.due(now, at.revision());
        if (revision > Math.max(0, at.compactRevision()) && leading.getAsBoolean()) {
            var unused = compact.apply(revision).whenComplete((done, failure) -> {
                if (failure == null) {
                    log.info("auto-compaction removed key history before revision {}", revision);
                } else {
                    log.debug("auto-compaction failed; retrying at the next interval", failure);
                }
            });
        }
    }

    private void warnIfUncompacted(long now, StorePosition at) {
        long revisions = at.revision() - Math.max(0, at.compactRevision());
        if (at.compactRevision() != seenCompactRevision) {
            seenCompactRevision = at.compactRevision();
            warningNanos = now + WARNING_NANOS;
        } else if (revisions >= WARNING_REVISIONS && now - warningNanos >= 0) {
            warningNanos = now + TimeUnit.DAYS.toNanos(1);
            log.warn(
                    "the history has {} revisions and no recent compaction, so it may fill the store; {}",
                    revisions,
                    Quota.COMPACTION_ADVICE);
        }
    }
}
