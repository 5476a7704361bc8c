package io.quorlite.faults.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.ZipFile;

/** A fingerprint of the node's build, which is stable across rebuilds of the same sources. */
final class Build {
    private Build() {}

    /**
     * Returns the fingerprint of the build that {@code launcher} starts, computed from the names and CRCs of Quorlite's
     * classes.
     *
     * @throws IOException if the launcher's jars are not found
     */
    static String of(Path launcher) throws IOException {
        Path target = launcher.toRealPath()
                .resolveSibling(isPackaged(launcher) ? "../lib" : "../target")
                .normalize();
        CRC32C sum = new CRC32C();
        for (Path jar : jars(target)) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream()
                        .filter(entry -> entry.getName().endsWith(".class"))
                        .map(entry -> entry.getName() + " " + entry.getCrc())
                        .sorted()
                        .forEach(entry -> sum.update(entry.getBytes(StandardCharsets.UTF_8)));
            }
        }
        return String.format("%08x", sum.getValue());
    }

    /** Returns whether the launcher belongs to an unpacked release archive, as opposed to a clone of the repository. */
    static boolean isPackaged(Path launcher) throws IOException {
        return Files.isDirectory(launcher.toRealPath().resolveSibling("../runtime"));
    }

    private static List<Path> jars(Path target) throws IOException {
        try (Stream<Path> files = Files.walk(target, 2)) {
            List<Path> jars = files.filter(file -> {
                        String name = String.valueOf(file.getFileName());
                        return name.endsWith("-SNAPSHOT.jar") || name.startsWith("quorlite-");
                    })
                    .sorted()
                    .toList();
            if (jars.isEmpty()) {
                throw new IOException("cannot find the node's jars in " + target);
            }
            return jars;
        }
    }
}
