package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.kvstore.file.CopyVerifier;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A verified copy of a key-value database. The verification also caches the key index in files beside the copy, so that
 * opening the installed database does not read its rows again.
 */
record VerifiedDatabaseFile(Path copy, CopiedDatabase metadata, SavedIndex savedKeys) implements Store.VerifiedCopy {
    /** Verifies {@code copy}; see {@link CopyVerifier#verify(Path, Throttle)}. */
    static VerifiedDatabaseFile of(Path copy, Throttle throttle) throws IOException {
        SavedIndex savedKeys = new SavedIndex(copy);
        savedKeys.discard();
        long bytes = Files.size(copy);
        try {
            CopiedDatabase metadata = CopyVerifier.verify(
                    copy,
                    throttle,
                    (packed, key, createRevision, version, lease, valueLength, checksum) -> savedKeys.scanned(
                            bytes, packed, key, createRevision, version, lease, valueLength, checksum));
            savedKeys.close();
            return new VerifiedDatabaseFile(copy, metadata, savedKeys);
        } catch (IOException | RuntimeException e) {
            savedKeys.discard();
            throw e;
        }
    }

    @Override
    public void install(Path file) throws IOException {
        try {
            new SavedIndex(file).discard();
            DatabaseFiles.replace(copy.toAbsolutePath(), file.toAbsolutePath());
            savedKeys.moveTo(file);
        } finally {
            discard();
        }
    }

    @Override
    public void discard() {
        savedKeys.discard();
    }
}
