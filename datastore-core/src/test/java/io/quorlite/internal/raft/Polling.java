package io.quorlite.internal.raft;

import java.util.function.BooleanSupplier;

/** Polls until a condition holds, with a deadline that only a failing test reaches. */
final class Polling {
    private static final long NANOS_MAX = 60_000_000_000L;

    private Polling() {}

    static void until(String what, BooleanSupplier level) {
        long deadline = System.nanoTime() + NANOS_MAX;
        while (!level.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited too long for: " + what);
            }
            try {
                Thread.sleep(1);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
