package io.quorlite.internal.sql.storage;

import io.quorlite.internal.simulation.Simulation;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.SqliteComparison;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that randomly generated schemas and statements behave the same on three members as in plain SQLite. */
@RealTime
@SafetyVerdict
@Full
class GeneratedSequencesTest {
    private static final int SEQUENCES = 5_000;
    private static final int STATEMENTS = 25;

    /**
     * The number of clusters that run sequences in parallel. A statement spends more time waiting for thread switches
     * than executing.
     */
    private static final int GROUPS = 3;

    @TempDir
    Path directory;

    @Test
    void generatedSequencesMatchPlainSqlite() throws Exception {
        // Each sequence takes about 10 ms, so the effort factor is applied twice to keep the default run short.
        int sequences = Effort.of(Effort.of(SEQUENCES));
        ExecutorService threads = Executors.newFixedThreadPool(GROUPS);
        try {
            AtomicInteger next = new AtomicInteger();
            List<Future<?>> runs = new ArrayList<>();
            for (int i = 0; i < GROUPS; i++) {
                Path own = Files.createDirectory(directory.resolve("group-" + i));
                runs.add(threads.submit(() -> {
                    run(own, next, sequences);
                    return null;
                }));
            }
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Runs a sequence with ANALYZE after a large schema has grown the leader's hash table of tables. */
    @Test
    void statisticsMatchInAnyOrder() throws Exception {
        try (InMemoryCluster group = new InMemoryCluster(directory)) {
            SessionSource member = group.sources().get(0);
            try (SqliteComparison both = new SqliteComparison(member.open(), directory.resolve("plain.db"))) {
                for (int i = 0; i < 100; i++) {
                    both.run("CREATE TABLE earlier" + i + "(x)");
                }
                both.clear();
            }
            try (SqliteComparison both = new SqliteComparison(member.open(), directory.resolve("plain.db"))) {
                sequence(887_907_215, both, group.sources());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                269_913_371, // VACUUM renumbers the rowids of a table with gaps
                269_915_199 // ROLLBACK TO removes a new full-text table with buffered rows
            })
    void formerlyFailingSequenceMatches(long seed) throws Exception {
        try (InMemoryCluster group = new InMemoryCluster(directory);
                SqliteComparison both =
                        new SqliteComparison(group.sources().get(0).open(), directory.resolve("plain.db"))) {
            sequence(seed, both, group.sources());
        }
    }

    /** Runs unclaimed sequences on one cluster until none is left. */
    private static void run(Path directory, AtomicInteger next, int sequences) throws Exception {
        try (InMemoryCluster group = new InMemoryCluster(directory)) {
            List<SessionSource> members = group.sources();
            for (int i = next.getAndIncrement(); i < sequences; i = next.getAndIncrement()) {
                long seed = Seeds.first() + i;
                try (SqliteComparison both =
                        new SqliteComparison(members.get(0).open(), directory.resolve("plain.db"))) {
                    sequence(seed, both, members);
                } catch (AssertionError e) {
                    next.set(sequences); // stop the other clusters
                    throw new AssertionError("seed " + seed, e);
                }
            }
        }
    }

    private static void sequence(long seed, SqliteComparison both, List<SessionSource> members) throws Exception {
        SequenceGenerator generator = new SequenceGenerator(new Simulation(seed));
        for (int i = 0; i < STATEMENTS || generator.isInSeries(); i++) {
            SequenceGenerator.Generated drawn = generator.next();
            if (drawn.sql().equals("VACUUM")) {
                both.vacuumKeepingRowids();
            } else {
                both.run(drawn.sql(), drawn.values());
            }
        }
        both.run("COMMIT");
        SequenceGenerator.defaultSettings().forEach(both::run);
        both.compareAndDropTempObjects();
        for (SessionSource member : members) {
            try (Session reading = member.open()) {
                both.compareTables(reading);
            }
        }
        both.clear();
    }
}
