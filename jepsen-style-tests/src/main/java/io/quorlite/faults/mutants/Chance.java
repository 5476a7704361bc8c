package io.quorlite.faults.mutants;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A call counter that lets an injected bug trigger only intermittently. Public because Byte Buddy advice that is
 * inlined into server classes calls it. Thread-safe.
 */
public final class Chance {
    private static final AtomicLong calls = new AtomicLong();

    private Chance() {}

    /** Returns true on every {@code n}th call in this process. */
    public static boolean oneIn(int n) {
        return calls.incrementAndGet() % n == 0;
    }
}
