package io.quorlite.datastore;

import io.quorlite.history.Store;
import io.quorlite.history.StorePosition;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An empty placeholder database that is open while the member's real database is corrupt or diverged. Only the log
 * position is taken from the real one.
 *
 * @param own the real database's file
 */
record PlaceholderDatabase(Path own) {
    Path file() {
        return DatabaseFiles.sibling(own, ".stand-in");
    }

    void delete() throws IOException {
        for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
            Files.deleteIfExists(DatabaseFiles.sibling(file(), suffix));
        }
    }

    /**
     * Returns the real database's position, or null if it cannot be determined.
     *
     * @param outvoted whether the database has diverged but has valid checksums. It can then be opened as a fallback if
     *     its file cannot be inspected for lack of disk space or hard links
     * @param damage receives any further error as a suppressed exception
     */
    @Nullable StorePosition ownPosition(Store.Factory stores, boolean outvoted, CorruptDatabaseException damage) {
        try {
            StorePosition position = stores.position(own);
            return position == null && outvoted ? opened(stores) : position;
        } catch (IOException | RuntimeException e) {
            damage.addSuppressed(e);
            return null;
        }
    }

    private StorePosition opened(Store.Factory stores) throws IOException {
        Store store = stores.open(own, 1, failure -> {}); // background failures are irrelevant here
        try {
            return store.position();
        } finally {
            store.abandon();
        }
    }
}
