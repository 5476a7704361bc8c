package io.quorlite.raft;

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
public record CopyProgress(long bytes, long totalBytes) {
    private static final CopyProgress NONE = new CopyProgress(0, 0);

    /** Reads the progress from a member's staging directory, which need not exist. */
    public static CopyProgress in(Path staging) throws IOException {
        try {
            long bytes = Files.size(staging.resolve(StagedCopy.NAME));
            return new CopyProgress(bytes, Math.max(bytes, announced(staging)));
        } catch (NoSuchFileException e) {
            return NONE;
        }
    }

    /**
     * Returns the size that the download announced, or 0 if the download is complete or the size is just being written.
     */
    private static long announced(Path staging) throws IOException {
        try {
            return Long.parseLong(Files.readString(staging.resolve(StagedCopy.LENGTH)));
        } catch (NoSuchFileException | NumberFormatException e) {
            return 0;
        }
    }
}
