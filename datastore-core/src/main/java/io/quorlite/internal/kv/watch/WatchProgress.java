package io.quorlite.internal.kv.watch;

import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.watch.WatchHub;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends periodic progress notifications to idle watches that requested them, so that a client can resume from a
 * revision that is not yet compacted. Thread-safe.
 */
public final class WatchProgress {
    private static final Logger log = Loggers.getLogger(WatchProgress.class);

    private final WatchHub hub;
    private final ScheduledExecutorService timer;
    private final Consumer<Throwable> fatal;
    private @Nullable ScheduledFuture<?> ticks; // guarded by this

    public WatchProgress(WatchHub hub, ScheduledExecutorService timer, Consumer<Throwable> fatal) {
        this.hub = hub;
        this.timer = timer;
        this.fatal = fatal;
    }

    /** Sets the notification interval, replacing the previous schedule. */
    public synchronized void every(Duration interval) {
        if (ticks != null) {
            ticks.cancel(false);
        }
        long millis = interval.toMillis();
        try {
            ticks = timer.scheduleWithFixedDelay(this::tick, millis, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("the store is closing", e);
        }
    }

    private void tick() {
        try {
            hub.sendPeriodicProgress();
        } catch (RuntimeException | Error e) {
            fatal.accept(e); // the timer silently cancels a task that throws
        }
    }
}
