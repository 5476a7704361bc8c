package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.internal.backup.Passphrase;
import io.quorlite.node.internal.data.backup.format.Envelope;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's encryption key for the continuous backup. The passphrase file is read again on each use until its passphrase
 * has matched that of the backup target. The key then stays the same, because a timeline has one passphrase.
 * Thread-safe.
 */
final class BackupKey {
    private final @Nullable Path file;
    private @Nullable Passphrase passphrase; // guarded by this, as are the following fields
    private Envelope envelope = Envelope.of(null);
    private boolean matched;

    /** @param file the passphrase file; null for no encryption */
    BackupKey(@Nullable Path file) {
        this.file = file;
    }

    synchronized Envelope envelope() throws IOException {
        if (file != null && !matched) {
            Passphrase read = read(file);
            if (passphrase == null || !read.isSameAs(passphrase)) {
                passphrase = read;
                envelope = Envelope.of(read);
            }
        }
        return envelope;
    }

    /**
     * Records that the passphrase of the envelope {@code used} matches the backup target's, so that the key is no
     * longer reloaded from the passphrase file.
     */
    @SuppressWarnings("ReferenceEquality") // the envelope may have been replaced since the caller got it
    synchronized void matches(Envelope used) {
        matched |= used == envelope;
    }

    /**
     * Throws if the passphrase file has changed since it matched the backup target's passphrase. A restart of the node
     * and a restore both need the original passphrase.
     */
    synchronized void requireFileUnchanged() throws IOException {
        if (file != null && matched && !read(file).isSameAs(Objects.requireNonNull(passphrase))) {
            throw new IOException("the passphrase in " + file
                    + " has changed, but the backup is still encrypted with the old one. Keep the old"
                    + " passphrase. Put it back, or set backup.continuous.target to an empty directory or prefix");
        }
    }

    /** Returns {@link Passphrase#peculiarity} as the continuation of a message that has no final period. */
    synchronized String peculiarity() {
        String sentence = passphrase == null ? "" : passphrase.peculiarity();
        return sentence.isEmpty() ? "" : ". " + sentence.substring(0, sentence.length() - 1);
    }

    static Passphrase read(Path file) throws IOException {
        try {
            return Passphrase.in(file);
        } catch (NoSuchFileException e) {
            throw new IOException("the passphrase file " + file + " does not exist. Copy it from another node", e);
        }
    }
}
