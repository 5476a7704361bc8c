package io.quorlite.server.internal.grpc;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A rate-limited log of rejected requests, because rejected clients tend to retry. The first lines of each period are
 * logged at INFO, and the others at DEBUG. Thread-safe.
 */
public final class RejectionLog {
    private final Logger log;
    private final int linesPerPeriod;
    private final long periodNanos;
    private final LongSupplier nanoClock;
    private long periodEndNanos;
    private int lines;
    private long suppressed;

    /** Creates a log with at most one INFO line every three seconds. */
    public RejectionLog(Logger log) {
        this(log, 1, Duration.ofSeconds(3), System::nanoTime);
    }

    public RejectionLog(Logger log, int linesPerPeriod, Duration period, LongSupplier nanoClock) {
        this.log = log;
        this.linesPerPeriod = linesPerPeriod;
        this.periodNanos = period.toNanos();
        this.nanoClock = nanoClock;
        this.periodEndNanos = nanoClock.getAsLong();
    }

    /**
     * Logs a rejection.
     *
     * @param line an SLF4J format with a placeholder for each of {@code values}
     */
    public void log(String line, @Nullable Object... values) {
        if (admit()) {
            log.info(line, values);
        } else {
            log.debug(line, values);
        }
    }

    /** Logs like {@link #log}, but as a warning. */
    public void warn(String line, @Nullable Object... values) {
        if (admit()) {
            log.warn(line, values);
        } else {
            log.debug(line, values);
        }
    }

    /**
     * Counts one log line against the rate limit, and returns whether the line may be logged. For callers that write
     * the log line themselves.
     */
    public synchronized boolean admit() {
        long now = nanoClock.getAsLong();
        if (now - periodEndNanos >= 0) {
            periodEndNanos = now + periodNanos;
            lines = 0;
        }
        if (lines == linesPerPeriod) {
            suppressed++;
            return false;
        }
        lines++;
        return true;
    }

    /** Returns the number of rejections that were logged only at DEBUG since the previous call. */
    public synchronized long takeSuppressed() {
        long count = suppressed;
        suppressed = 0;
        return count;
    }
}
