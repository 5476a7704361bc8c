package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Verifies the whole key-value database after a read failed with an exception that does not prove corruption. The
 * member counts as corrupt only if this check fails. Thread-safe.
 */
final class IntegrityCheck {
    private static final Logger log = Loggers.getLogger(IntegrityCheck.class);

    /**
     * The pause after an integrity check, as a multiple of that check's duration. Checks thus run at most a tenth of
     * the time, even if a client keeps repeating a failing read.
     */
    private static final long PAUSE_FACTOR = 9;

    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final Runnable check;
    private final Supplier<Executor> executor;
    private final LongSupplier nanoClock;
    private final Consumer<Throwable> failed;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long nextNanos;

    /**
     * Creates the runner of integrity checks.
     *
     * @param check verifies the database, and throws if it is corrupt
     * @param failed receives the exception of a failed check
     */
    IntegrityCheck(
            String name,
            Runnable check,
            Supplier<Executor> executor,
            LongSupplier nanoClock,
            Consumer<Throwable> failed) {
        this.name = name;
        this.check = check;
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.failed = failed;
        this.nextNanos = nanoClock.getAsLong();
    }

    /**
     * Starts an integrity check of the database, unless one is running or finished recently. Does not block.
     *
     * @param reason the exception of the failed read that prompted the check
     */
    void start(RuntimeException reason) {
        if (nanoClock.getAsLong() - nextNanos < 0 || !running.compareAndSet(false, true)) {
            log.debug("{}: a read failed", name, reason);
            return;
        }
        log.warn("{}: a read failed, so the member checks its database and keeps serving", name, reason);
        try {
            executor.get().execute(this::run);
        } catch (RejectedExecutionException e) {
            running.set(false);
        }
    }

    private void run() {
        long startNanos = nanoClock.getAsLong();
        try {
            check.run();
            log.warn(
                    "{}: the database passed its integrity check. The failed read is a bug in Quorlite or in"
                            + " its caller; please report it",
                    name);
        } catch (DatastoreException outOfService) {
            log.debug("{} skipped the integrity check of its database: {}", name, outOfService.getMessage());
        } catch (RuntimeException | Error e) {
            failed.accept(e);
        } finally {
            long endNanos = nanoClock.getAsLong();
            nextNanos = endNanos + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (endNanos - startNanos));
            running.set(false);
        }
    }
}
