package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an interrupted snapshot download resumes without fetching the same data again. */
@Timeout(240)
@Full
@RealTime
@SafetyVerdict
class SnapshotResumeTest {
    private static final int MEGABYTES = 6;
    private static final int BEFORE = 4;

    @TempDir
    Path directory;

    private final SlowSnapshotTransports copies = new SlowSnapshotTransports(500);

    @Test
    void receiverRestartKeepsDownloadedChunks() throws Exception {
        try (Trio trio = trio()) {
            LaggingMember copied = new LaggingMember(trio, MEGABYTES);
            interrupted(trio, copied);

            copied.start(copies);
            copied.awaitSnapshotInstalled();

            assertThat(copies.requestedBytes.get()).isBetween(1, (MEGABYTES + 1 - (BEFORE - 1)) << 20);
        }
    }

    @Test
    void newLeaderSendsOnlyMissingChunks() throws Exception {
        try (Trio trio = trio()) {
            LaggingMember copied = new LaggingMember(trio, MEGABYTES);
            interrupted(trio, copied);
            trio.stop(copied.leader);
            trio.start(copied.leader);
            trio.raft(trio.leader(copied.leader, copied.other))
                    .transferLeadership(copied.other)
                    .exceptionally(leadsAlready -> null)
                    .join();

            copied.start(copies);
            copied.awaitSnapshotInstalled();

            assertThat(copies.requestedBytes.get()).isBetween(1, (MEGABYTES + 1 - (BEFORE - 1)) << 20);
        }
    }

    /** Other processes read the download progress from the staging directory. */
    @Test
    void reportsDownloadProgressFromStagingDirectory() throws Exception {
        try (Trio trio = trio()) {
            LaggingMember copied = new LaggingMember(trio, 2);
            Path staging = directory.resolve("raft" + copied.lagging).resolve("staging");

            copied.start(copies);

            Polling.await("a part of the copy", () -> progress(staging).bytes() >= 1 << 20);
            assertThat(progress(staging).totalBytes()).isGreaterThan(2 << 20);
            assertThat(trio.replica(copied.lagging).installs).isZero();
            copied.awaitSnapshotInstalled();
            assertThat(staging).isEmptyDirectory();
        }
    }

    private static SnapshotProgress progress(Path staging) {
        try {
            return SnapshotProgress.in(staging);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Trio trio() throws Exception {
        return new Trio(directory, b -> b.logTailEntries(0)).startAll();
    }

    /** Starts the lagging member, and stops it when most of the snapshot has been downloaded. */
    private void interrupted(Trio trio, LaggingMember copied) throws Exception {
        copied.start(copies);
        // the count includes one chunk that is still in flight
        Polling.await("a part of the copy", () -> copies.requestedBytes.get() > BEFORE << 20);
        trio.stop(copied.lagging);
        assertThat(trio.replica(copied.lagging).installs).isZero();
        copies.requestedBytes.set(0);
    }
}
