package io.quorlite.internal.raft.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls until a condition holds, with a deadline far beyond what working code needs. */
public final class Await {
    private static final long DEADLINE_SECONDS = 60;

    private Await() {}

    public static void until(String what, BooleanSupplier level) throws InterruptedException {
        long start = System.nanoTime();
        while (!level.getAsBoolean()) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS)) {
                throw new AssertionError("waited " + DEADLINE_SECONDS + " s in vain until " + what);
            }
            Thread.sleep(5);
        }
    }
}
