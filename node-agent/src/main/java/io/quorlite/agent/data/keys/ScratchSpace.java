package io.quorlite.agent.data.keys;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The temporary directory in which the {@code sql} command stores copied data, and the number of bytes to keep free on
 * its disk. The disk must never be filled, because a node may be using it too.
 */
public record ScratchSpace(Path directory, long spareBytes) {
    private static final long SPARE_BYTES = 1L << 30;

    /**
     * The divisor that caps the disk space to keep free: at most one tenth of the disk's size is kept free, so that a
     * small disk remains usable.
     */
    private static final int SPARE_SHARE = 10;

    /** Returns the scratch space in SQLite's directory for temporary files. */
    public static ScratchSpace ofSqlite(Map<String, String> environment) {
        Path directory = Stream.of(
                        environment.get("SQLITE_TMPDIR"), environment.get("TMPDIR"), "/var/tmp", "/usr/tmp", "/tmp")
                .filter(Objects::nonNull)
                .map(Path::of)
                .filter(path -> Files.isDirectory(path) && Files.isWritable(path))
                .findFirst()
                .orElse(Path.of("."));
        return new ScratchSpace(directory, SPARE_BYTES);
    }

    /** Returns whether writing {@code bytes} more bytes leaves enough free space. */
    public boolean has(long bytes) {
        try {
            return fits(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean fits(long bytes) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        long total = disk.getTotalSpace();
        return total <= 0 || disk.getUsableSpace() - bytes >= Math.min(spareBytes, total / SPARE_SHARE);
    }

    /**
     * Checks that the temporary directory's disk still has the minimum free space.
     *
     * @throws AgentException if the disk is almost full
     */
    public void require() throws IOException {
        if (!fits(0)) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Not enough free disk space in " + directory + " for copied keys, temporary tables and sorting.",
                    "Copy fewer keys, for example with --prefix /registry/pods/, or set SQLITE_TMPDIR to"
                            + " another directory.");
        }
    }
}
