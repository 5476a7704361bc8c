package io.quorlite.internal.sql.common;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The native memory that statements with large values reserve; see {@link StatementAllowance}. Thread-safe. */
final class ValueMemory {
    /** The limit of all members in this JVM. */
    static final ValueMemory OF_PROCESS = new ValueMemory(ResourceWatchdog.NATIVE_BYTES_MAX * 5 / 4, 10_000);

    private static final int STATEMENT_BYTES_MAX = 512 << 20;

    private static final long POLL_MILLIS = 20;

    private final long bytesMax;
    private final long waitMillisMax;
    private final Semaphore freeKib;

    ValueMemory(long bytesMax, long waitMillisMax) {
        this.bytesMax = bytesMax;
        this.waitMillisMax = waitMillisMax;
        this.freeKib = new Semaphore(kib(bytesMax));
    }

    /** Returns the limit of one statement, which leaves some memory to smaller ones. */
    int statementBytesMax() {
        return (int) Math.min(STATEMENT_BYTES_MAX, bytesMax * 4 / 5);
    }

    /**
     * Reserves memory until {@link #release}, and waits if other statements hold it.
     *
     * @throws SqlFailure if the wait times out or is cancelled
     */
    void reserve(long bytes, BooleanSupplier cancelled) throws SqlFailure {
        try {
            for (long waited = 0; !freeKib.tryAcquire(kib(bytes), POLL_MILLIS, TimeUnit.MILLISECONDS); ) {
                waited += POLL_MILLIS;
                if (cancelled.getAsBoolean()) {
                    throw SqlFailure.cancelled();
                }
                if (waited >= waitMillisMax) {
                    throw SqlFailure.ofLimit(
                            SqlFailure.NO_MEMORY,
                            "the statement needs " + bytes + " bytes of native memory for its values, but other"
                                    + " statements and open result sets hold too much of the shared limit of "
                                    + bytesMax + " bytes; retry later, or use fewer or smaller values");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
    }

    void release(long bytes) {
        freeKib.release(kib(bytes));
    }

    private static int kib(long bytes) {
        return (int) Math.min(Integer.MAX_VALUE, bytes >> 10);
    }
}
