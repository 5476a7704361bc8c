package io.quorlite.benchmarks.soak;

import io.quorlite.benchmarks.soak.cluster.Members;
import io.quorlite.benchmarks.soak.cluster.SoakNode;
import io.quorlite.benchmarks.soak.samples.Restart;
import io.quorlite.benchmarks.soak.samples.Sampler;
import io.quorlite.benchmarks.soak.traffic.AbortSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator in a soak test: restarts and kills nodes one at a time, as the {@link Schedule} specifies, on a
 * background thread.
 */
final class Operator implements AutoCloseable {
    private static final int BACKUPS_KEPT = 2;

    private final Members members;
    private final Sampler sampler;
    private final AbortSignal abortSignal;
    private final Consumer<String> progress;
    private volatile boolean closed;
    private @Nullable Thread thread;

    /**
     * Creates an operator.
     *
     * @param progress receives human-readable progress messages
     */
    Operator(Members members, Sampler sampler, AbortSignal abortSignal, Consumer<String> progress) {
        this.members = members;
        this.sampler = sampler;
        this.abortSignal = abortSignal;
        this.progress = progress;
    }

    void begin(List<Schedule.Step> steps) {
        thread = new Thread(() -> run(steps), "operator");
        thread.start();
    }

    /**
     * Stops the operator and waits for the step in progress, because a node that is being started would otherwise
     * outlive the run.
     */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        if (thread != null) {
            thread.join();
        }
    }

    private void run(List<Schedule.Step> steps) {
        try {
            for (Schedule.Step step : steps) {
                double wait = Math.max(0, step.atSeconds() - sampler.seconds());
                if (abortSignal.await((long) (wait * 1e9)) || closed) {
                    return;
                }
                restart(step);
            }
        } catch (IOException e) {
            if (!abortSignal.isRaised()) { // An earlier abort, such as Ctrl-C, also terminates running commands.
                abortSignal.raise(e.toString());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void restart(Schedule.Step step) throws IOException, InterruptedException {
        SoakNode member = members.all().get(step.node());
        double from = sampler.seconds();
        if (step.kill()) {
            member.kill();
        } else {
            member.stop();
        }
        member.start();
        double to = sampler.seconds();
        sampler.mark(new Restart(step.node(), from, to, step.kill()));
        String what = step.kill() ? "killed and restarted" : "restarted";
        progress.accept(String.format(Locale.ROOT, "%s %s in %.1f s", member.name(), what, to - from));
    }

    /** Configures the cluster to take a backup every {@code seconds}. */
    void scheduleBackups(long seconds) throws IOException, InterruptedException {
        members.all()
                .get(0)
                .run("backup", "schedule", "--every", seconds + "s", "--keep", Integer.toString(BACKUPS_KEPT));
    }

    /** Verifies all existing backups and returns the number of valid ones. */
    int verifyBackups() throws InterruptedException {
        int good = 0;
        try {
            for (Path backup : backups()) {
                good += isGood(backup) ? 1 : 0;
            }
        } catch (IOException e) {
            abortSignal.raise(e.toString());
        }
        return good;
    }

    /** Verifies a backup. Returns false if retention deleted the file in the meantime. */
    private boolean isGood(Path backup) throws IOException, InterruptedException {
        try {
            members.all().get(0).run("backup", "verify", backup.toString());
            return true;
        } catch (IOException e) {
            if (Files.exists(backup)) {
                throw e;
            }
            return false;
        }
    }

    private List<Path> backups() throws IOException {
        List<Path> backups = new ArrayList<>();
        for (SoakNode member : members.all()) {
            Path folder = member.directory().resolve("backups");
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    files.filter(file -> file.toString().endsWith(".db")).forEach(backups::add);
                }
            }
        }
        return backups;
    }
}
