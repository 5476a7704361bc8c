package io.quorlite.node.internal.data.backup;

import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.host.config.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Fetches a plain backup, verifies it, and packs it, for {@code backup create} and for scheduled backups.
 *
 * @param throttles supplies a new throttle for each step
 */
public record BackupWriter(Source source, Packing packing, Supplier<Throttle> throttles, Progress progress) {
    /** A node or a store that creates backups. */
    public interface Source {
        /** Writes a plain backup or an etcd snapshot into a new, synced, owner-only file. */
        void writeTo(Path file) throws IOException, InterruptedException;
    }

    /** A receiver of the step in progress. */
    public interface Progress {
        /** Reports a step. {@code phase} is its name in JSON output, and {@code total} is 0 if unknown. */
        void step(String phase, String text, long done, long total);
    }

    /**
     * Writes a verified backup to {@code stored}, and returns the description of its plain form.
     *
     * @param scratch a private directory, which holds the plaintext until the backup is packed
     * @throws io.quorlite.backup.DamagedBackupException if the backup is corrupt; it is then not stored
     */
    public VerifiedFile write(Path scratch, Path stored) throws IOException, InterruptedException {
        if (packing.isPlain()) {
            return fetchVerified(stored);
        }
        Path plain = scratch.resolve("backup-to-pack");
        try {
            Files.deleteIfExists(plain);
            VerifiedFile verified = fetchVerified(plain);
            String phase = packing.passphrase() == null ? "compress" : "encrypt";
            progress.step(phase, phase + "ing " + Sizes.format(Files.size(plain)), 0, 0);
            PackedBackup.write(plain, stored, packing, throttles.get());
            return verified;
        } finally {
            Files.deleteIfExists(plain);
        }
    }

    private VerifiedFile fetchVerified(Path file) throws IOException, InterruptedException {
        source.writeTo(file);
        try {
            progress.step("verify", "verifying " + Sizes.format(Files.size(file)), 0, 0);
            return VerifiedFile.read(file, throttles.get());
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }
}
