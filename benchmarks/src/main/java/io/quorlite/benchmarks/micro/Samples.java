package io.quorlite.benchmarks.micro;

import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Shared benchmark fixtures: Kubernetes-style keys, values and temporary directories. */
public final class Samples {
    public static final int KEYS = 10_000;

    private Samples() {}

    public static Bytes key(int number) {
        return Bytes.utf8(String.format("/registry/pods/default/pod-%06d", number % KEYS));
    }

    /** Returns pseudo-random bytes from a fixed seed. */
    public static Bytes value(int bytes) {
        byte[] value = new byte[bytes];
        new Random(42).nextBytes(value);
        return Bytes.wrap(value);
    }

    /** Creates a temporary directory under {@code target}, so that it is on the working directory's disk. */
    public static Path folder() {
        try {
            Path target = Path.of("target");
            Files.createDirectories(target);
            return Files.createTempDirectory(target, "jmh-").toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void delete(Path folder) throws IOException {
        FileTrees.delete(folder);
    }
}
