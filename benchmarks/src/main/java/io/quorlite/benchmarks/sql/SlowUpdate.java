package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.OpenLoop;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Unit;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;

/**
 * Measures how much a long SQL {@code UPDATE} raises the p99 latency of key puts on the same members, while it runs on
 * the leader. As a control, plain SQLite runs the same statement in this process during the same put load, which shows
 * the effect of CPU contention alone.
 */
final class SlowUpdate {
    private static final int PUTS_PER_SECOND = 200;
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 1024;
    private static final long FIRST_PUT_SECONDS_MAX = 60;
    private static final long STEPS_TRIED = 3_000_000;

    private static final String UPDATE = "UPDATE slow SET steps = (WITH RECURSIVE step(n) AS"
            + " (SELECT 1 UNION ALL SELECT n + 1 FROM step WHERE n < ?) SELECT max(n) FROM step)";

    private final SqlSettings settings;
    private final int nodes;

    SlowUpdate(SqlSettings settings, int nodes) {
        this.settings = settings;
        this.nodes = nodes;
    }

    String name() {
        return String.format(
                Locale.ROOT,
                "p99 of puts beside an UPDATE of %.0f s, %s",
                settings.updateSeconds(),
                nodes == 1 ? "1 node" : nodes + " nodes");
    }

    /** A long-running action. */
    private interface Task {
        void run() throws Exception;
    }

    SqlRow run() throws Exception {
        SqlRow row = new SqlRow(name(), Unit.PERCENT_MORE, List.of());

        try (QuorliteProcesses ours = new QuorliteProcesses(
                        settings.nodeAgent(), settings.directory().resolve("slow"), nodes);
                ClusterConnections target = new ClusterConnections(ours.ports());
                SqliteBaseline file = new SqliteBaseline(settings.directory().resolve("slow-sqlite"))) {
            target.awaitFirstPut(FIRST_PUT_SECONDS_MAX);
            makeTable(ours);
            makeTable(file);
            long steps = steps(file);
            OpenLoop puts = new OpenLoop(new Puts(target, KEYS, VALUE_BYTES), PUTS_PER_SECOND);
            puts.run(Math.min(settings.warmUpSeconds(), settings.updateSeconds()));
            for (int pair = 0; pair < settings.pairs(); pair++) {
                Histogram baseline = puts.run(settings.updateSeconds()).latency();
                row.add(SystemUnderTest.OURS, measureDuring(puts, baseline, () -> updateOurs(ours, steps)));
                row.add(SystemUnderTest.SQLITE, measureDuring(puts, baseline, () -> update(file, steps)));
            }
        }
        return row;
    }

    private static void makeTable(RunningDatabase database) throws Exception {
        try (BenchmarkConnection client = database.open(ClientPlacement.LEADER, 0)) {
            client.update("CREATE TABLE slow (steps INTEGER)");
            client.update("INSERT INTO slow VALUES (0)");
        }
    }

    private static void update(RunningDatabase database, long steps) throws Exception {
        try (BenchmarkConnection client = database.open(ClientPlacement.LEADER, 0)) {
            client.update(UPDATE, steps);
        }
    }

    /**
     * Returns how many steps the UPDATE's recursive subquery needs for the statement to take the configured time on
     * this machine. Extrapolates from one trial run.
     */
    private long steps(SqliteBaseline file) throws Exception {
        long start = System.nanoTime();
        update(file, STEPS_TRIED);
        double seconds = (System.nanoTime() - start) / 1e9;
        return (long) (STEPS_TRIED * settings.updateSeconds() / seconds);
    }

    /** Runs the UPDATE on Quorlite and waits until every member has applied it. */
    private void updateOurs(QuorliteProcesses ours, long steps) throws Exception {
        update(ours, steps);
        for (int member = 0; member < nodes; member++) {
            awaitSteps(ours, member, steps);
        }
    }

    private static void awaitSteps(QuorliteProcesses ours, int member, long steps) throws SQLException {
        try (BenchmarkConnection client = ours.open(member, "&readLevel=stale")) {
            while (client.value("SELECT steps FROM slow") != steps) {
                sleep();
            }
        }
    }

    private static void sleep() throws SQLException {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }

    /**
     * Sends puts while {@code work} runs, and returns by how many percent their p99 latency exceeds that of
     * {@code baseline}.
     */
    private static Repetition measureDuring(OpenLoop puts, Histogram baseline, Task work) throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Histogram latency = new Histogram(baseline);
            long errors = 0;
            Future<?> working = thread.submit(() -> {
                work.run();
                return null;
            });
            while (!working.isDone()) {
                LoadResult seen = puts.run(1);
                latency.add(seen.latency());
                errors += seen.errors();
            }
            working.get();
            double ratio = latency.getValueAtPercentile(99) / (double) baseline.getValueAtPercentile(99);
            return new Repetition(
                    (ratio - 1) * 100,
                    latency.getValueAtPercentile(50) / 1e3,
                    latency.getValueAtPercentile(99) / 1e3,
                    Double.NaN,
                    Double.NaN,
                    errors);
        } finally {
            thread.shutdownNow();
        }
    }
}
