package io.quorlite.benchmarks.soak.samples;

import io.quorlite.benchmarks.soak.cluster.SoakNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Periodically forces a full garbage collection in each node's JVM, one node at a time. Heap samples then show the live
 * size, and not garbage that may be hours old. Needs the JDK's {@code jcmd}.
 */
public final class FullCollections implements AutoCloseable {
    private static final long SECONDS_MAX = 60;

    private final Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private final List<SoakNode> members;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    public FullCollections(List<SoakNode> members, long seconds) {
        this.members = members;
        if (Files.isExecutable(jcmd)) {
            timer.scheduleWithFixedDelay(
                    // offset so that it runs between two compactions
                    this::collect, seconds / 2, seconds, TimeUnit.SECONDS);
        }
    }

    private void collect() {
        for (SoakNode member : members) {
            Optional<ProcessHandle> node = member.process();
            try {
                if (node.isPresent()) {
                    collect(node.get().pid());
                }
            } catch (IOException e) {
                continue; // only costs one heap sample
            } catch (InterruptedException e) {
                return; // the run is over
            }
        }
    }

    private void collect(long pid) throws IOException, InterruptedException {
        Process command = new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.run")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!command.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
            command.destroyForcibly();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
