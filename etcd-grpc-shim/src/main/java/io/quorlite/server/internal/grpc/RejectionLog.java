package io.quorlite.server.internal.grpc;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A rate-limited log of rejected requests, because rejected clients tend to retry. At most one line every three seconds
 * is logged at INFO, the rest at DEBUG. Thread-safe.
 */
public final class RejectionLog {
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Logger log;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    public RejectionLog(Logger log) {
        this.log = log;
    }

    /**
     * Logs a rejection.
     *
     * @param line an SLF4J format with a placeholder for each of {@code values}
     */
    public void log(String line, @Nullable Object... values) {
        long now = System.nanoTime();
        long next = nextNanos.get();
        if (now - next >= 0 && nextNanos.compareAndSet(next, now + QUIET_NANOS)) {
            log.info(line, values);
        } else {
            log.debug(line, values);
        }
    }
}
