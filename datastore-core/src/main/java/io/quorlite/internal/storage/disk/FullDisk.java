package io.quorlite.internal.storage.disk;

import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.replication.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Distinguishes disk-full errors from other errors. */
public final class FullDisk {
    /**
     * The free space in bytes below which any I/O failure is attributed to a full disk. The operating system's error
     * text cannot be used for that, because it may be localized.
     */
    private static final long LEFT_BYTES = 256 << 10;

    private FullDisk() {}

    /**
     * Wraps {@code failure} in a {@link DiskFullException} with advice for the operator if a full disk caused it.
     * Otherwise returns {@code failure}.
     */
    public static Throwable explain(Path directory, Throwable failure) {
        if (failure instanceof DiskFullException
                || !(DiskFullException.isBehind(failure) || isLikely(directory, failure))) {
            return failure;
        }
        return new DiskFullException(
                "the disk of " + directory
                        + " is full. Acknowledged writes are safe. Free disk space and restart the node; the space"
                        + " released from its reserve file (preallocated emergency space) may be enough to start it"
                        + " for reads and deletions",
                failure);
    }

    private static boolean isLikely(Path directory, Throwable failure) {
        boolean written = failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure instanceof StorageException;
        try {
            return written
                    && Files.isDirectory(directory)
                    && Volume.local(directory).freeBytes() < LEFT_BYTES;
        } catch (IOException e) {
            return false; // if even the free space cannot be read, the failure is not a full disk
        }
    }
}
