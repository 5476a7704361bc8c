package io.quorlite.internal.backup;

import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Path;

/** Encryption of backups with few PBKDF2 iterations. The default count costs seconds of CPU each time a test derives the key. */
public final class TestEncryption {
    private static final int ITERATIONS = 10;

    private TestEncryption() {}

    /** Encrypts {@code backup} into the new file {@code encrypted}. */
    public static void encrypt(Path backup, Path encrypted, Passphrase passphrase) throws IOException {
        EncryptedBackup.encrypt(backup, encrypted, passphrase, Throttle.none(), ITERATIONS);
    }
}
