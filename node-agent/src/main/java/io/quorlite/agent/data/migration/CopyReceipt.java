package io.quorlite.agent.data.migration;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A fingerprint of the target's keys at the end of an import or export, saved to a file. If the target still matches
 * it, the same command may run again and copy only the source's later changes, although the target is not empty.
 *
 * @param revision the target's revision when it was compared with the source
 * @param digest SHA-256 over the names and revisions of the target's keys; keys with a lease are excluded, because they
 *     may expire
 */
public record CopyReceipt(long revision, String digest) {
    /**
     * Returns the path of the file in {@code directory} that stores the {@code CopyReceipt} (the fingerprint of the
     * target's keys) of one import or export. The file name contains a hash of {@code description}, which identifies
     * the source, target and key prefix.
     */
    public static Path file(Path directory, String description) {
        Digest name = new Digest();
        name.sha256.update(description.getBytes(StandardCharsets.UTF_8));
        return DataFile.COPY_RECEIPT.in(directory, name.hex().substring(0, 16));
    }

    /**
     * Reads the saved revision and digest of a finished import or export from {@code file}. Returns null if the file is
     * missing or malformed.
     */
    public static @Nullable CopyReceipt read(Path file) throws IOException {
        String text = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        int blank = text.indexOf(' ');
        return text.matches("\\d{1,18} [0-9a-f]{64}")
                ? new CopyReceipt(Long.parseLong(text.substring(0, blank)), text.substring(blank + 1))
                : null;
    }

    public void write(Path file) throws IOException {
        DurableFile.replace(file, revision + " " + digest + "\n");
    }

    /**
     * Computes a SHA-256 hash over the names and mod revisions of a store's keys, skipping keys with a lease. Add the
     * keys in key order.
     */
    static final class Digest {
        private final MessageDigest sha256 = Sha256.newDigest();

        void add(KeyValue entry) {
            if (entry.lease() == 0) {
                sha256.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(entry.modRevision())
                        .putInt(entry.key().length())
                        .array());
                sha256.update(entry.key().unsafeArray());
            }
        }

        String hex() {
            return HexFormat.of().formatHex(sha256.digest());
        }
    }
}
