package io.quorlite.agent.cluster.upgrade;

import io.quorlite.internal.storage.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Records in a file the node process that an upgrade has launched. A resumed upgrade can thus find that process even if
 * it has not written its own PID file yet, and does not start a second one. Stateless.
 */
final class StartedProcess {
    private StartedProcess() {}

    /** Records the PID together with the start time, because PIDs are reused. */
    static void write(Path file, ProcessHandle process) throws IOException {
        DurableFile.replace(file, process.pid() + " " + startedMillis(process) + "\n");
    }

    /** Returns the recorded process if it is still running. */
    static Optional<ProcessHandle> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String[] words = Files.readString(file).strip().split(" ", -1);
        return words.length != 2
                ? Optional.empty()
                : ProcessHandle.of(Long.parseLong(words[0]))
                        .filter(process -> process.isAlive() && startedMillis(process) == Long.parseLong(words[1]));
    }

    private static long startedMillis(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }
}
