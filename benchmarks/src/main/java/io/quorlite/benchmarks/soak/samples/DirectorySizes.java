package io.quorlite.benchmarks.soak.samples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Measures the sizes of the parts of a node's data directory. */
final class DirectorySizes {
    private static final Map<String, Quantity> PARTS = Map.of(
            "db", Quantity.DATABASE,
            "raft", Quantity.LOG,
            "backups", Quantity.BACKUPS,
            "staging", Quantity.STAGING);

    private DirectorySizes() {}

    static void read(Path directory, Map<Quantity, Double> values) {
        PARTS.values().forEach(part -> values.put(part, 0.0));
        values.put(Quantity.OTHER, 0.0);
        try (Stream<Path> files = Files.walk(directory)) {
            files.filter(Files::isRegularFile).forEach(file -> {
                String part = directory.relativize(file).getName(0).toString();
                values.merge(PARTS.getOrDefault(part, Quantity.OTHER), size(file), Double::sum);
            });
        } catch (IOException | UncheckedIOException e) {
            return; // a file was deleted during the walk; the next sample measures again
        }
    }

    private static double size(Path file) {
        try {
            return Files.size(file) / 1e6;
        } catch (IOException gone) {
            return 0;
        }
    }
}
