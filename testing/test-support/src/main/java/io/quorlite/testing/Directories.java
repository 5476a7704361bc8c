package io.quorlite.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Helpers for listing, copying and unpacking directories in tests. */
public final class Directories {
    private Directories() {}

    /** Unpacks a zip file without directory entries, which {@code owner} finds as the resource {@code name}. */
    public static void unzip(Class<?> owner, String name, Path into) throws IOException {
        unzip(Objects.requireNonNull(owner.getResourceAsStream(name), name), into);
    }

    /** Unpacks a zip file without directory entries, and closes the stream. */
    public static void unzip(InputStream packed, Path into) throws IOException {
        try (ZipInputStream files = new ZipInputStream(packed)) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Path unpacked = into.resolve(file.getName());
                Files.createDirectories(Objects.requireNonNull(unpacked.getParent()));
                Files.copy(files, unpacked);
            }
        }
    }

    /**
     * Returns the regular files below a directory. Unlike {@link Files#walk}, does not fail if a running member deletes
     * a file meanwhile.
     */
    public static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (Files.isRegularFile(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry)) {
                    try {
                        files.addAll(files(entry));
                    } catch (NoSuchFileException gone) {
                        // a temporary directory
                    }
                }
            }
        }
        return files;
    }

    /**
     * Copies the directory of a running, idle member as a kill would leave it. A background write during a plain copy
     * can combine files that never existed together, so this method repeats the copy until it equals the source.
     */
    public static void copyRunning(Path from, Path to) {
        Polling.await("a copy between two background writes", () -> {
            delete(to);
            copy(from, to);
            List<Path> files = files(from);
            try {
                for (Path file : files) {
                    if (Files.mismatch(file, to.resolve(from.relativize(file))) >= 0) {
                        return false;
                    }
                }
            } catch (NoSuchFileException changed) {
                return false;
            }
            return files.size() == files(to).size();
        });
    }

    private static void delete(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            try (Stream<Path> entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    delete(entry);
                }
            }
        }
        Files.deleteIfExists(path);
    }

    /** Copies a file or a directory tree. Skips files that a running member deletes during the copy. */
    public static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        if (!Files.isDirectory(to)) {
            return;
        }
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                try {
                    copy(file, to.resolve(from.relativize(file)));
                } catch (NoSuchFileException gone) {
                    // for example a temporary file that was renamed in the meantime
                }
            }
        }
    }
}
