package io.quorlite.node.internal.data.backup.format;

import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Packs backups with few PBKDF2 iterations. The default count costs seconds of CPU each time a test derives the key.
 */
public final class TestPacking {
    private static final int ITERATIONS = 10;

    private TestPacking() {}

    public static Envelope envelope(@Nullable Passphrase passphrase) {
        return new Envelope(passphrase == null ? null : new EnvelopeCipher(passphrase, ITERATIONS));
    }

    public static void write(Path plain, Path file, Packing packing) throws IOException {
        PackedBackup.write(plain, file, packing, envelope(packing.passphrase()), Throttle.none());
    }
}
