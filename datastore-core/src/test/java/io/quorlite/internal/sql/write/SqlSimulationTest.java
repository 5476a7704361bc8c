package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.migration.sql.LegacyFormat;
import io.quorlite.internal.simulation.SeedLoop;
import io.quorlite.internal.sql.statement.TableDump;
import io.quorlite.internal.sql.write.SimulatedSqlMember.ApplyResult;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that members which applied the same log have the same rows, despite leader changes and restarts. Their files
 * must be identical too. Add any failing seed here as a regression case.
 */
class SqlSimulationTest {
    private static final int STEPS_PER_CHECK = 75;
    private static final int SEEDS = 8;
    private static final double MINUTES = 0.1;

    @TempDir
    Path directory;

    @Test
    void replicasConverge() throws Exception {
        for (long seed : Seeds.take(SEEDS)) {
            replicasConvergeWithSeed(seed);
        }
    }

    @Hunt
    @Test
    void replicasConvergeWithFreshSeeds() throws Exception {
        SeedLoop.run("sql", MINUTES, this::replicasConvergeWithSeed);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 603447148})
    @Full
    void replicasConvergeWithSeed(long seed) throws Exception {
        Path home = Files.createDirectory(directory.resolve("seed-" + seed));
        SqlSimulation simulation = new SqlSimulation(home, seed);
        simulation.createSchema();
        simulation.run(STEPS_PER_CHECK);
        assertSameRows(simulation, seed);

        long before = simulation.members().get(0).replica().position().sequence();
        simulation.run(STEPS_PER_CHECK);

        assertSameRows(simulation, seed);
        byte[] bytes = Replicas.bytes(simulation.members().get(0).replica(), home);
        for (SimulatedSqlMember member : simulation.members()) {
            assertThat(member.replica().position().sequence())
                    .as("seed %d", seed)
                    .isGreaterThan(before);
            assertThat(Replicas.bytes(member.replica(), home))
                    .as("seed %d, member %d", seed, member.id())
                    .isEqualTo(bytes);
        }
        assertThat(home).as("seed %d", seed).isDirectoryNotContaining("glob:**" + LegacyFormat.DIVERGED_SUFFIX);
        simulation.close();
    }

    private static void assertSameRows(SqlSimulation simulation, long seed) throws Exception {
        assertThat(simulation.applyResults())
                .as("what happened with seed %d", seed)
                .contains(ApplyResult.OWN, ApplyResult.OTHER);
        List<SimulatedSqlMember> members = simulation.members();
        Map<String, List<String>> first = TableDump.of(members.get(0).replica().writer());
        assertThat(first).containsKeys("item", "word_data", "sqlite_sequence");
        for (SimulatedSqlMember member : members) {
            assertThat(member.fatal())
                    .as("seed %d, member %d", seed, member.id())
                    .isNull();
            TableDump.of(member.replica().writer())
                    .forEach((table, rows) -> assertThat(rows)
                            .as("seed %d, member %d, %s", seed, member.id(), table)
                            .isEqualTo(first.get(table)));
        }
    }
}
