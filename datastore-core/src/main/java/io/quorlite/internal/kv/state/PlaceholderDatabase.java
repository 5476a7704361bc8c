package io.quorlite.internal.kv.state;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file of an empty database that a member opens at startup if its real database is corrupt or diverged, so that it
 * can join the Raft group and fetch a snapshot. The member still reports the real database's applied index.
 *
 * @param realFile the real database's file
 */
record PlaceholderDatabase(Path realFile) {
    Path file() {
        return DatabaseFiles.sibling(realFile, ".stand-in");
    }

    void delete() throws IOException {
        for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
            Files.deleteIfExists(DatabaseFiles.sibling(file(), suffix));
        }
    }

    /**
     * Returns the applied index and revisions stored in the member's real (corrupt or diverged) database, or null if
     * they cannot be read.
     *
     * @param diverged whether the database has diverged but has valid checksums. If so, it is opened normally when
     *     read-only inspection fails for lack of disk space or hard links
     * @param corruption the corruption error, to which any error of this call is added as a suppressed exception
     */
    @Nullable StorePosition realPosition(Store.Factory stores, boolean diverged, CorruptDatabaseException corruption) {
        try {
            StorePosition position = stores.position(realFile);
            return position == null && diverged ? opened(stores) : position;
        } catch (IOException | RuntimeException e) {
            corruption.addSuppressed(e);
            return null;
        }
    }

    private StorePosition opened(Store.Factory stores) throws IOException {
        Store store = stores.open(realFile, 1, failure -> {}); // background failures are irrelevant here
        try {
            return store.position();
        } finally {
            store.abandon();
        }
    }
}
