package io.quorlite.internal.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system interface of this package's stores. Creating, renaming or deleting a file is guaranteed to survive a
 * crash only after {@link #syncDirectory}. Thread-safe.
 */
public interface Disk {
    /** Returns the real file system. */
    static Disk local() {
        return LocalDisk.INSTANCE;
    }

    /** Durably creates {@code directory} and any missing parents. Does nothing if it exists. */
    void createDirectories(Path directory) throws IOException;

    /** Returns the sorted names of the files in {@code directory}. */
    List<String> list(Path directory) throws IOException;

    boolean exists(Path file) throws IOException;

    /** Creates an empty file, replacing any existing one. */
    DiskFile create(Path file) throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile open(Path file) throws IOException;

    /** Renames within one directory, atomically. */
    void rename(Path from, Path to) throws IOException;

    void delete(Path file) throws IOException;

    /** Makes the entries of {@code directory} durable. */
    void syncDirectory(Path directory) throws IOException;
}
