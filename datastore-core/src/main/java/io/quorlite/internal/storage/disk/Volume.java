package io.quorlite.internal.storage.disk;

import io.quorlite.internal.storage.files.DataFile;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The size and free space of the storage that holds a member's data directory. Thread-safe; a query takes microseconds.
 */
public interface Volume {
    /** Finds the volume of an existing directory. */
    interface Finder {
        Volume of(Path directory) throws IOException;
    }

    /** Returns the size of the file system in bytes, which may grow while the member runs. */
    long totalBytes() throws IOException;

    /** Returns the number of bytes that this process can still use. */
    long freeBytes() throws IOException;

    /**
     * Returns the volume of the data directory {@code root}. The Raft log and the database may be on separate mounts,
     * in which case the fuller one counts.
     */
    static Volume local(Path root) throws IOException {
        Set<FileStore> stores = new LinkedHashSet<>();
        for (DataFile part : List.of(DataFile.RAFT, DataFile.DATABASES)) {
            Path directory = part.in(root);
            stores.add(Files.getFileStore(Files.isDirectory(directory) ? directory : root));
        }
        return fullest(stores.stream().map(Volume::of).toList());
    }

    /**
     * Returns a volume that reports the smallest size and the smallest free space of {@code volumes}, which must not be
     * empty.
     */
    static Volume fullest(List<Volume> volumes) {
        return new Volume() {
            @Override
            public long totalBytes() throws IOException {
                long least = Long.MAX_VALUE;
                for (Volume volume : volumes) {
                    least = Math.min(least, volume.totalBytes());
                }
                return least;
            }

            @Override
            public long freeBytes() throws IOException {
                long least = Long.MAX_VALUE;
                for (Volume volume : volumes) {
                    least = Math.min(least, volume.freeBytes());
                }
                return least;
            }
        };
    }

    /**
     * Wraps a file store. Some in-memory and user-space file systems report a size of 0; they are treated as unlimited.
     */
    private static Volume of(FileStore store) {
        return new Volume() {
            @Override
            public long totalBytes() throws IOException {
                long total = store.getTotalSpace();
                return total == 0 ? Long.MAX_VALUE : total;
            }

            @Override
            public long freeBytes() throws IOException {
                return store.getTotalSpace() == 0 ? Long.MAX_VALUE : store.getUsableSpace();
            }
        };
    }
}
