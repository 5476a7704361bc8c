package io.quorlite.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;

/** Simulates a crash in the middle of an offline operation on a data directory. */
public final class InterruptedRecovery {
    private InterruptedRecovery() {}

    /**
     * Starts converting the member in {@code directory} to a new single-node cluster, and aborts after
     * {@code lastStep}.
     */
    public static void formNewGroup(Path directory, long newClusterId, String lastStep) {
        assertThatThrownBy(() -> {
                    try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
                        stopped.formNewGroup(newClusterId, step -> {
                            if (step.equals(lastStep)) {
                                throw new IOException("stopped after " + step);
                            }
                        });
                    }
                })
                .hasMessage("stopped after " + lastStep);
    }
}
