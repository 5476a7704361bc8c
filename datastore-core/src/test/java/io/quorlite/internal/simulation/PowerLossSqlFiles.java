package io.quorlite.internal.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Simulates power loss for a member's SQL database files. Each database randomly loses either its unpersisted changes
 * or nothing. Not thread-safe.
 */
final class PowerLossSqlFiles {
    private final Path files;
    private final Path persisted;

    PowerLossSqlFiles(Path member) {
        this.files = member.resolve("db").resolve("sql");
        this.persisted = member.resolve("persisted-sql");
    }

    /** Saves the current files as the durable state. */
    void keep() {
        if (!Files.isDirectory(files)) {
            return;
        }
        try {
            for (Path file : list(persisted)) {
                Files.delete(file);
            }
            Files.createDirectories(persisted);
            for (Path file : list(files)) {
                if (!file.toString().endsWith("-shm")) {
                    Files.copy(file, persisted.resolve(file.getFileName()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void losePower(Random random) {
        try {
            TreeSet<String> databases = new TreeSet<>();
            for (Path file : list(files)) {
                databases.add(nameOf(file));
            }
            for (String database : databases) {
                if (random.nextInt(3) != 0) {
                    revert(database);
                }
            }
            keep(); // whatever survived is durable now
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reverts a database to its durable state. A database that was created since then is deleted. */
    private void revert(String database) throws IOException {
        for (Path file : list(files)) {
            if (nameOf(file).equals(database)) {
                Files.delete(file);
            }
        }
        for (Path file : list(persisted)) {
            if (nameOf(file).equals(database)) {
                Files.copy(file, files.resolve(file.getFileName()));
            }
        }
    }

    private static String nameOf(Path file) {
        String name = file.getFileName().toString();
        return name.substring(0, name.indexOf('.'));
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> found = Files.list(directory)) {
            return found.sorted().toList();
        }
    }
}
