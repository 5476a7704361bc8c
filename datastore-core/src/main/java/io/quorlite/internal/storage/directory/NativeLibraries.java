package io.quorlite.internal.storage.directory;

import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Chooses the directory into which SQLite and Netty unpack their native libraries. Both default to the JVM's temporary
 * directory, which hardened hosts mount {@code noexec}; the store would then fail to open, and Unix sockets would be
 * unavailable. In that case, opening a store selects the directory in the system property
 * {@code quorlite.native.directory} or the data directory's {@code cache}, whichever allows execution. Thread-safe.
 *
 * <p>The libraries are loaded once per process, so later calls have no effect.
 */
public final class NativeLibraries {
    /** The system properties from which SQLite and Netty read their unpack directory on first use. */
    private static final List<String> PROPERTIES =
            List.of("org.sqlite.tmpdir", "io.grpc.netty.shaded.io.netty.native.workdir");

    private static final String PREFERRED = "quorlite.native.directory";
    private static final Logger LOG = Loggers.getLogger(NativeLibraries.class);

    private NativeLibraries() {}

    /**
     * Sets the directory into which SQLite and Netty unpack their native libraries, and creates it if it is missing.
     * Must be called before the first store is opened. Does not override a system property that is already set.
     */
    public static void unpackIn(Path directory) throws IOException {
        Path made = createIfMissing(directory.toAbsolutePath());
        for (String property : PROPERTIES) {
            if (System.getProperty(property) == null) {
                System.setProperty(property, made.toString());
            }
        }
    }

    /**
     * Selects a directory for the native libraries of SQLite and Netty that is not mounted {@code noexec}. Does nothing
     * if a directory is already configured or the JVM's temporary directory allows execution.
     */
    static synchronized void unpackWhereAllowed(Path cache) throws IOException {
        boolean configured = PROPERTIES.stream().allMatch(property -> System.getProperty(property) != null);
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (configured || allowsExecution(temporary)) {
            return;
        }
        String preferred = System.getProperty(PREFERRED);
        for (Path directory : preferred == null ? List.of(cache) : List.of(Path.of(preferred), cache)) {
            if (allowsExecution(directory)) {
                unpackIn(directory);
                return;
            }
        }
        LOG.warn(
                "cannot load native libraries from {} or {}: neither directory allows execution; specify"
                        + " one that does with -D{}=DIR",
                temporary,
                cache,
                PREFERRED);
    }

    /**
     * Returns a writable directory that allows execution, for a further native library. Tries the JVM's temporary
     * directory, the directory in {@code quorlite.native.directory}, and the directory that SQLite uses.
     *
     * @throws IOException if none of these directories is suitable
     */
    public static Path unpackDirectory() throws IOException {
        List<String> candidates = Stream.of("java.io.tmpdir", PREFERRED, PROPERTIES.get(0))
                .map(System::getProperty)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        for (String candidate : candidates) {
            if (allowsExecution(Path.of(candidate))) {
                return Path.of(candidate);
            }
        }
        throw new IOException("cannot unpack a native library in " + String.join(" or ", candidates)
                + ": the directory must be writable and allow execution; specify such a directory with -D" + PREFERRED
                + "=DIR");
    }

    /**
     * Creates the directory if it is missing. Checks first, because JDK 17's {@code createDirectories} fails on a
     * symbolic link to a directory.
     */
    private static Path createIfMissing(Path directory) throws IOException {
        return Files.isDirectory(directory) ? directory : Files.createDirectories(directory);
    }

    /**
     * Returns whether files in the directory can be executed. A {@code noexec} mount denies execution regardless of a
     * file's permissions.
     */
    static boolean allowsExecution(Path directory) {
        try {
            Path file = Files.createTempFile(createIfMissing(directory), "quorlite", ".x");
            try {
                return file.toFile().setExecutable(true) && Files.isExecutable(file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException | SecurityException notWritable) {
            return false;
        }
    }
}
