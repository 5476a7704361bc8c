package io.quorlite.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the datastore simulation. Add each seed that fails as a permanent case. */
@Full
class DatastoreSimulationTest {
    private static final Logger log = LoggerFactory.getLogger("simulation");
    private static final int SEEDS = 400;
    private static final int SQLITE_SEEDS = 12;
    private static final int RESTORE_SEEDS = 12;
    private static final int MUTANT_SEEDS = 60;

    private static final double MINUTES = 0.7; // a few thousand seeds

    /** Members crash thousands of times here, which would flood the log. */
    @BeforeAll
    static void silenceMembers() {
        membersLog().setLevel(Level.OFF);
    }

    /** Later tests in this JVM read the log, or print it if they fail. */
    @AfterAll
    static void restoreLog() {
        membersLog().setLevel(null);
    }

    private static ch.qos.logback.classic.Logger membersLog() {
        return (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.quorlite.internal");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sameSeedProducesSameTrace(boolean sqlite) {
        for (long seed = 1; seed <= 5; seed++) {
            List<String> once = DatastoreSimulation.run(seed, SimulationMutant.NONE, sqlite, true)
                    .trace();
            List<String> again = DatastoreSimulation.run(seed, SimulationMutant.NONE, sqlite, true)
                    .trace();
            assertThat(once).hasSizeGreaterThan(100).isEqualTo(again);
        }
    }

    @Test
    void upholdsGuaranteesWithFixedSeeds() throws IOException {
        for (long seed : Seeds.take(SEEDS)) {
            upholdsGuaranteesWithSeed(seed);
        }
    }

    @Test
    void upholdsGuaranteesOnSqlite() {
        int sqlWrites = 0;
        for (long seed : Seeds.take(SQLITE_SEEDS)) {
            DatastoreSimulation.Outcome outcome = run(seed, SimulationMutant.NONE, true);
            assertThat(outcome.breaches()).as("seed %d on SQLite", seed).isEmpty();
            sqlWrites += outcome.sqlWrites();
        }
        assertThat(sqlWrites).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoresBackupDuringFaults(boolean viaEtcd, @TempDir Path folder) throws IOException {
        SimulatedBackup backup = SimulatedBackup.create(folder, viaEtcd);
        long revision = 0;
        for (long seed : Seeds.take(RESTORE_SEEDS)) {
            DatastoreSimulation.Outcome outcome = DatastoreSimulation.runWithRestore(viaEtcd ? -seed : seed, backup);
            assertThat(outcome.breaches()).as("seed %d with a restore", seed).isEmpty();
            revision = Math.max(revision, outcome.revision());
        }
        assertThat(revision).as("the highest revision of all runs").isGreaterThan(SimulatedRestore.REVISION);
    }

    /**
     * Runs the seeds that failed in the past. A snapshot is requested from a member that replays its log (96), or that
     * has only the first chunks of a commit group (111).
     */
    @ParameterizedTest
    @ValueSource(longs = {96, 111})
    void restoresBackupWithSeed(long seed, @TempDir Path folder) throws IOException {
        SimulatedBackup backup = SimulatedBackup.create(folder, false);

        assertThat(DatastoreSimulation.runWithRestore(seed, backup).breaches()).isEmpty();
    }

    /** Guards against a workload that no longer reaches both outcomes of a result that exceeds the heap. */
    @Test
    void rejectsSomeHugeResultsAndDropsOthersAfterTheCommit() {
        Set<Kind> missing = EnumSet.of(Kind.REQUEST_TOO_LARGE, Kind.OUTCOME_UNKNOWN);
        for (long seed = 1; seed <= MUTANT_SEEDS && !missing.isEmpty(); seed++) {
            DatastoreSimulation.Outcome outcome = run(seed, SimulationMutant.NONE, false);
            assertThat(outcome.breaches()).as("seed %d", seed).isEmpty();
            missing.removeAll(outcome.tooLarge());
        }
        assertThat(missing).isEmpty();
    }

    @Hunt
    @Test
    void upholdsGuaranteesWithFreshSeeds() throws Exception {
        SeedLoop.run("members", MINUTES, this::upholdsGuaranteesWithSeed);
    }

    /** Runs the seeds that failed in the past. */
    @ParameterizedTest
    @ValueSource(longs = {0})
    void upholdsGuaranteesWithSeed(long seed) throws IOException {
        List<String> breaches = run(seed, SimulationMutant.NONE, false).breaches();
        if (!breaches.isEmpty()) {
            Path trace =
                    Files.createDirectories(Path.of("target", "simulation")).resolve("seed-" + seed + ".txt");
            Files.write(
                    trace,
                    DatastoreSimulation.run(seed, SimulationMutant.NONE, false, true)
                            .trace());
            throw new AssertionError("seed " + seed + " (all that happened is in " + trace.toAbsolutePath()
                    + "; again with -Phunt -Dtest.seed=" + seed + " -Dsimulation.seeds=1): " + breaches);
        }
    }

    static Stream<String> mutants() {
        return SimulationMutants.all().keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void findsPlantedDefects(String defect) {
        SimulationMutant mutant = Objects.requireNonNull(SimulationMutants.all().get(defect));
        for (long seed = 1; seed <= MUTANT_SEEDS; seed++) {
            var breaches = run(seed, mutant, false).breaches();
            if (!breaches.isEmpty()) {
                String first = breaches.get(0);
                log.info("{}: seed {}: {}", defect, seed, first.substring(0, Math.min(100, first.length())));
                return;
            }
        }
        throw new AssertionError("not found with " + MUTANT_SEEDS + " seeds: " + defect);
    }

    /** Without the replay, the SQL database lags behind the key-value store after a power loss. */
    @Test
    void detectsSqlDatabaseThatSkipsLogReplay() {
        SimulationMutant forgetful = new SimulationMutant() {
            @Override
            public long completeIndex(long index, long appliedIndex) {
                return appliedIndex;
            }
        };
        for (long seed = 1; seed <= MUTANT_SEEDS; seed++) {
            if (run(seed, forgetful, true).breaches().stream().anyMatch(breach -> breach.startsWith("sql: "))) {
                return;
            }
        }
        throw new AssertionError("not found with " + MUTANT_SEEDS + " seeds");
    }

    private static DatastoreSimulation.Outcome run(long seed, SimulationMutant mutant, boolean sqlite) {
        return DatastoreSimulation.run(seed, mutant, sqlite, false);
    }
}
