package io.quorlite.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The source tree that the tests run in. */
public final class Repository {
    /** The root directory, as an absolute path. */
    public static final Path ROOT = findRoot();

    private Repository() {}

    /** Returns the directories of the modules that have sources, including the test-only modules. */
    public static List<Path> modules() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> testing = Files.list(ROOT.resolve("testing"))) {
            return Stream.concat(top, testing)
                    .filter(module -> Files.isDirectory(module.resolve("src")))
                    .toList();
        }
    }

    private static Path findRoot() {
        Path start = Path.of("").toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("mvnw"))) {
                return directory;
            }
        }
        throw new IllegalStateException(
                "no directory above " + start + " contains mvnw; run the tests inside the repository");
    }
}
