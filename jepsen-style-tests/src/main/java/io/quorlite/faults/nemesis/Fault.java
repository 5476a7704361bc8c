package io.quorlite.faults.nemesis;

import java.io.IOException;
import java.util.Random;

/** A repeatable fault. Calls of {@code begin} and {@code end} alternate. Not thread-safe. */
interface Fault {
    /** Injects the fault and returns a description of its targets. */
    String begin(Random random) throws IOException, InterruptedException;

    /** Heals the fault, and restarts the nodes that it stopped. */
    void end() throws IOException, InterruptedException;

    /** Returns how long the fault stays active this time, in milliseconds. */
    default long holdMillis(Random random) {
        return 1_000 + random.nextInt(4_000);
    }
}
