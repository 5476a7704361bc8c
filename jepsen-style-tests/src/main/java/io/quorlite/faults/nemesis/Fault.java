package io.quorlite.faults.nemesis;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A repeatable fault. Calls of {@code begin} and {@code end} alternate. Not thread-safe. */
interface Fault {
    /** Injects the fault and returns a description of its targets. */
    String begin(Random random) throws IOException, InterruptedException;

    /** Heals the fault, and restarts the nodes that it stopped. */
    void end() throws IOException, InterruptedException;

    /**
     * Returns the nodes that the injected fault may keep from serving, or null for all of them. The other nodes are
     * healthy and connected with each other.
     */
    default @Nullable List<Integer> impaired() {
        return null;
    }

    /**
     * Returns the time within which the impaired nodes must serve a write despite the fault, or null if they need not.
     */
    default @Nullable Duration catchUpLimit() {
        return null;
    }

    /** Returns how long the fault stays active this time, in milliseconds. */
    default long holdMillis(Random random) {
        return 1_000 + random.nextInt(4_000);
    }
}
