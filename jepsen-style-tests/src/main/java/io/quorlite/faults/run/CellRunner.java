package io.quorlite.faults.run;

import io.quorlite.faults.checkers.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cells (workload and fault combinations) of a test matrix in parallel. It prints each result, and appends it
 * to the results file, the {@link Ledger}. Single use.
 */
final class CellRunner {
    private final Path launcher;
    private final Path out;
    private final Ledger ledger;
    private final PrintWriter print;
    private final long begin = System.nanoTime();
    private final Queue<Cell> waiting = new ArrayDeque<>();

    CellRunner(Path launcher, Path out, Ledger ledger, PrintWriter print) {
        this.launcher = launcher;
        this.out = out;
        this.ledger = ledger;
        this.print = print;
    }

    /**
     * Runs each workload and fault combination, and returns whether every run that was started is VALID.
     *
     * @param time the time after which no more runs start; null for no limit
     */
    boolean runAll(List<Cell> cells, int jobs, @Nullable Duration time) throws IOException, InterruptedException {
        waiting.addAll(cells);
        ExecutorService threads = Executors.newFixedThreadPool(jobs);
        try {
            List<Future<Boolean>> outcomes = new ArrayList<>();
            for (int i = 0; i < jobs; i++) {
                outcomes.add(threads.submit(() -> runWaiting(time)));
            }
            boolean passed = true;
            for (Future<Boolean> outcome : outcomes) {
                passed &= outcome.get();
            }
            return passed;
        } catch (ExecutionException e) {
            throw new IOException("cannot execute the runs", e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns whether the time limit ({@code --pause-after}) passed before all runs had started. */
    synchronized boolean hasPaused() {
        return !waiting.isEmpty();
    }

    private boolean runWaiting(@Nullable Duration time) throws IOException, InterruptedException {
        boolean passed = true;
        for (Cell cell = next(time); cell != null; cell = next(time)) {
            passed &= run(cell);
        }
        return passed;
    }

    private synchronized @Nullable Cell next(@Nullable Duration time) {
        boolean timeIsUp = time != null && System.nanoTime() - begin > time.toNanos();
        return timeIsUp ? null : waiting.poll();
    }

    private boolean run(Cell cell) throws IOException, InterruptedException {
        String name = cell.workload().argument() + "-" + cell.nemesis() + "-" + cell.nodes() + "-" + cell.seed();
        Path folder = Folders.fresh(out.resolve(name));
        try {
            Result result = Run.of(cell, launcher, folder);
            boolean valid = result.kind() == Verdict.Kind.VALID;
            if (valid) {
                Folders.remove(folder.resolve("data")); // only needed to debug a failure
            }
            report(cell, result, folder);
            return valid;
        } catch (IOException | RuntimeException | AssertionError e) {
            reportHarnessFailure(cell, e, folder);
            return false;
        }
    }

    private synchronized void report(Cell cell, Result result, Path folder) throws IOException {
        ledger.add(result);
        print.println(result.line());
        if (result.kind() != Verdict.Kind.VALID) {
            print.println("         rerun:  " + cell.command());
            print.println("         report: " + folder.resolve("report.html"));
        }
        print.flush();
    }

    private synchronized void reportHarnessFailure(Cell cell, Throwable reason, Path folder) {
        print.println("BROKEN   " + cell + "  the harness failed: " + reason + "   output in " + folder);
        reason.printStackTrace(print);
        print.flush();
    }
}
