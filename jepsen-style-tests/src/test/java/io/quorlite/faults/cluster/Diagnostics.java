package io.quorlite.faults.cluster;

import io.quorlite.faults.report.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Saves diagnostics of a failed cluster test: each node's log, thread dumps and status, and other logs in the cluster's
 * folder.
 */
public final class Diagnostics {
    private static final int DUMPS = 2; // a stuck thread looks the same in both dumps

    private Diagnostics() {}

    /**
     * A test action on a cluster. If it fails in {@link Diagnostics#saveOnFailure}, diagnostics are saved below
     * {@code target/evidence}.
     */
    public interface Trial {
        void run() throws Exception;
    }

    public static void saveOnFailure(AgentCluster cluster, Trial trial) throws Exception {
        try {
            trial.run();
        } catch (Exception | AssertionError failure) {
            try {
                failure.addSuppressed(new Exception("see " + save(cluster)));
            } catch (IOException | AssertionError e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
    }

    /** Saves the diagnostics and returns their folder. */
    public static Path save(AgentCluster cluster) throws IOException, InterruptedException {
        Path all = Files.createDirectories(Path.of("target", "evidence").toAbsolutePath());
        Path kept = Files.createTempDirectory(all, "cluster");
        for (AgentNode node : cluster.nodes()) {
            Optional<ProcessHandle> process = node.process();
            for (int i = 1; process.isPresent() && i <= DUMPS; i++) {
                Path threads = kept.resolve(node.name() + "-threads-" + i + ".txt");
                new ProcessBuilder("jstack", "-l", Long.toString(process.get().pid()))
                        .redirectErrorStream(true)
                        .redirectOutput(threads.toFile())
                        .start()
                        .waitFor();
            }
            Path log = node.directory().resolve("node.log");
            if (Files.exists(log)) {
                Files.copy(log, kept.resolve(node.name() + ".log"));
            }
            String state = process.isPresent() ? node.run("status").all() : "not running";
            Files.writeString(kept.resolve(node.name() + "-status.txt"), state);
        }
        // logs of other programs
        try (Stream<Path> files = Files.list(cluster.folder())) {
            for (Path log :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                Files.copy(log, kept.resolve(log.getFileName()));
            }
        }
        Path history = new RunFolder(RecordedLoad.folder(cluster)).history();
        if (Files.exists(history)) {
            Files.copy(history, kept.resolve(history.getFileName()));
        }
        return kept;
    }
}
