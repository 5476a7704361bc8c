package io.quorlite.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The source tree that the tests run in. */
public final class Repository {
    /** The root directory, as an absolute path. */
    public static final Path ROOT = findRoot();

    private Repository() {}

    /** Returns the directories of the modules that have sources, including the test-only modules. */
    public static List<Path> modules() throws IOException {
        List<Path> modules = new ArrayList<>();
        for (String parent : List.of("", "clients", "testing")) {
            try (Stream<Path> directories = Files.list(ROOT.resolve(parent))) {
                directories
                        .filter(module -> Files.isDirectory(module.resolve("src")))
                        .forEach(modules::add);
            }
        }
        return modules;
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
