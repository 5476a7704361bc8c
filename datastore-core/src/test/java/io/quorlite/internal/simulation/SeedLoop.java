package io.quorlite.internal.simulation;

import io.quorlite.testing.Seeds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop that runs a simulation with consecutive seeds for a limited time.
 *
 * <p>{@code -Dsimulation.minutes} overrides the time, {@code -Dtest.seed} sets the first seed, and
 * {@code -Dsimulation.seeds} limits the number of seeds.
 */
public final class SeedLoop {
    private static final Logger log = LoggerFactory.getLogger("simulation");

    private SeedLoop() {}

    /** A simulation that throws if it fails with the given seed. */
    public interface Run {
        void run(long seed) throws Exception;
    }

    /** Runs at least one seed, and logs the range of seeds under {@code name}. */
    public static void run(String name, double defaultMinutes, Run run) throws Exception {
        double minutes = Double.parseDouble(System.getProperty("simulation.minutes", String.valueOf(defaultMinutes)));
        long first = Seeds.first();
        long count = Long.getLong("simulation.seeds", Long.MAX_VALUE);
        long end = System.nanoTime() + (long) (minutes * 60e9);
        log.info("{}: starting at seed {}", name, first);
        long done = 0;
        do {
            run.run(first + done);
            done++;
        } while (done < count && System.nanoTime() < end);
        log.info("{}: {} seeds from {} passed", name, done, first);
    }
}
