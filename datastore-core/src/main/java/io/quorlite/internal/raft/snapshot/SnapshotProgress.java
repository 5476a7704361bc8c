package io.quorlite.internal.raft.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The progress of a member's snapshot download, as another process can see it.
 *
 * @param bytes the bytes received; 0 if no download is in progress
 * @param totalBytes the size of the snapshot
 */
public record SnapshotProgress(long bytes, long totalBytes) {
    private static final SnapshotProgress NONE = new SnapshotProgress(0, 0);

    /** Reads the progress from a member's staging directory, which need not exist. */
    public static SnapshotProgress in(Path staging) throws IOException {
        try {
            long bytes = Files.size(staging.resolve(SnapshotStagingFile.NAME));
            return new SnapshotProgress(bytes, Math.max(bytes, announced(staging)));
        } catch (NoSuchFileException e) {
            return NONE;
        }
    }

    /**
     * Returns the total snapshot size that a running download has recorded in a file in the staging directory. Returns
     * 0 if that file is missing, as it is after the download, or is still being written.
     */
    private static long announced(Path staging) throws IOException {
        try {
            return Long.parseLong(Files.readString(staging.resolve(SnapshotStagingFile.LENGTH)));
        } catch (NoSuchFileException | NumberFormatException e) {
            return 0;
        }
    }
}
