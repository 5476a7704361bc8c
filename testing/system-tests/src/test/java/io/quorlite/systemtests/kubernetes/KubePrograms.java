package io.quorlite.systemtests.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locates Kubernetes binaries: in the folder that {@code KUBEBUILDER_ASSETS} names, as Kubernetes' tools do, and
 * otherwise on the {@code PATH}.
 */
final class KubePrograms {
    private static final String FOLDER = "KUBEBUILDER_ASSETS";

    private KubePrograms() {}

    /** Returns a binary's path. If it is missing, prints the reason and skips the test. */
    static Path require(String name) {
        Optional<Path> found = find(name, System.getenv(FOLDER), System.getenv("PATH"));
        if (found.isEmpty()) {
            String missing = "no " + name + ": set " + FOLDER + " to a folder that has it, or put it on the PATH";
            System.out.println("Skipped, " + missing);
            assumeTrue(false, missing);
        }
        return found.orElseThrow();
    }

    static Optional<Path> find(String name, @Nullable String assets, String path) {
        return Stream.concat(
                        Stream.of(Objects.requireNonNullElse(assets, "")),
                        Arrays.stream(path.split(File.pathSeparator)))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, name).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }
}
