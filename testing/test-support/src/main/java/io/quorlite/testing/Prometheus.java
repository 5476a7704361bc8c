package io.quorlite.testing;

import static io.quorlite.testing.Repository.ROOT;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Locates the {@code prometheus} and {@code promtool} binaries: those that CI has unpacked, otherwise those on the
 * {@code PATH}.
 */
public final class Prometheus {
    public static final String MISSING = "no Prometheus: run .ci/install-fault-tools, or install it";

    private Prometheus() {}

    public static Optional<Path> program(String name) {
        return Stream.concat(
                        Stream.of(ROOT + "/target/prometheus/usr/bin"),
                        Stream.of(System.getenv("PATH").split(":")))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .map(Path::toAbsolutePath)
                .findFirst();
    }
}
