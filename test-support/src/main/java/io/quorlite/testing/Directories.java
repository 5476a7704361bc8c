package io.quorlite.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Helpers for copying members' data directories in tests. */
public final class Directories {
    private Directories() {}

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
