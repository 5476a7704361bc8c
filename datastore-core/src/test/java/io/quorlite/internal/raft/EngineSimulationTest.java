package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.log.SyncSkippingDisk;
import io.quorlite.internal.simulation.SeedLoop;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@RealTime
@SafetyVerdict
@Full
class EngineSimulationTest {
    private static final Logger log = LoggerFactory.getLogger("simulation");
    private static final long RUN_MILLIS = 5_000;

    private static final double MINUTES = 0.9; // only a few seeds, because they run in real time

    @TempDir
    Path temp;

    @BeforeAll
    static void quiet() {
        for (String name : List.of("io.quorlite.internal.raft", "io.quorlite.sofajraft")) {
            ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger(name)).setLevel(Level.OFF);
        }
    }

    /** Runs fixed seeds, including those that have failed before. */
    @ParameterizedTest
    @CsvSource({"1, 3, 3", "2, 5, 5", "9, 5, 1"})
    void preservesRaftSafetyWithSeed(long seed, int members, int founders) throws Exception {
        assertThat(run(seed, members, founders, disk -> disk))
                .as(
                        "seed %d with %d members; mostly again with -Phunt -Dtest.seed=%d -Dsimulation.seeds=1",
                        seed, members, seed)
                .isEmpty();
    }

    @Hunt
    @Test
    void preservesRaftSafetyWithFreshSeeds() throws Exception {
        SeedLoop.run("engines", MINUTES, seed -> {
            int members = seed % 2 == 0 ? 3 : 5;
            preservesRaftSafetyWithSeed(seed, members, seed % 3 == 0 ? 1 : members);
        });
    }

    @Test
    void detectsLogThatAcknowledgesBeforeSync() throws Exception {
        UnaryOperator<Disk> deaf = disk -> new SyncSkippingDisk(
                disk,
                (call, path) ->
                        call == SyncSkippingDisk.Call.FORCE && path.toString().endsWith(".segment"));
        for (long seed = 1; seed <= 10; seed++) {
            List<String> breaches = run(seed, 3, 3, deaf);
            if (!breaches.isEmpty()) {
                log.info("a log that does not sync: seed {}: {}", seed, breaches.get(0));
                return;
            }
        }
        throw new AssertionError("not found");
    }

    private List<String> run(long seed, int members, int founders, UnaryOperator<Disk> harm) throws Exception {
        Path directory = temp.resolve("seed" + seed + "-" + System.nanoTime());
        try (EngineSimulation simulation = new EngineSimulation(seed, members, founders, directory, harm)) {
            List<String> breaches = simulation.run(RUN_MILLIS);
            log.info(
                    "engine seed {}: {} members, {} at first, {} terms, {} acknowledged, {}",
                    seed,
                    members,
                    founders,
                    simulation.record().terms(),
                    simulation.record().acknowledgedCount(),
                    breaches);
            return breaches;
        }
    }
}
