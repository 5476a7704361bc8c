package io.quorlite.internal.storage.directory;

import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Saves and restores a copy of a member's database, for rolling back a failed upgrade. The Raft log and vote are never
 * rolled back, because a member that forgets entries it acknowledged can cause data loss. Replaying the log brings the
 * copy up to date, as after a power failure, if the log reaches back far enough. Stateless.
 */
final class RollbackCopy {
    private static final Logger log = Loggers.getLogger(RollbackCopy.class);
    private static final String DATABASE = "quorlite.db";

    /**
     * The name of the file that holds the Raft snapshot's metadata: the log index up to which the database is durable.
     * It is saved and restored with the database, because that index must not be ahead of the restored database.
     */
    private static final String SNAPSHOT_RECORD = "snapshot";

    private RollbackCopy() {}

    /**
     * Copies a stopped member's database and its Raft snapshot metadata, for a later rollback.
     *
     * @param directory the target, which must be empty
     */
    static void save(DataDirectory data, Path directory) throws IOException {
        SqliteStores.copyStopped(data.database(), directory.resolve(DATABASE));
        Path snapshot = data.raft().resolve(SNAPSHOT_RECORD);
        if (Files.exists(snapshot)) {
            DurableFile.replace(directory.resolve(SNAPSHOT_RECORD), Files.readAllBytes(snapshot));
        }
    }

    /**
     * Replaces the member's database with the copy saved in {@code directory}. Returns false without changing anything
     * if replaying the Raft log could not bring the copy up to date: the log no longer has the first entry that the
     * copy needs, or it ends before the current database's applied index.
     */
    static boolean restore(DataDirectory data, Path directory) throws IOException {
        Path snapshot = directory.resolve(SNAPSHOT_RECORD);
        StoppedMember member = SingleNodeRecovery.log(data);
        long first = member.firstIndex();
        long savedIndex = StoppedMember.recordIndex(snapshot);
        if (first > savedIndex + 1) {
            log.warn(
                    "cannot roll back the database: the Raft log starts at index {}, but the saved copy needs"
                            + " the entries from index {}",
                    first,
                    savedIndex + 1);
            return false;
        }
        long applied = applied(data);
        long last = member.position().lastIndex();
        if (applied > last) {
            log.warn(
                    "cannot roll back the database: the Raft log ends at index {}, but the current database"
                            + " has applied index {}",
                    last,
                    applied);
            return false;
        }
        Path copy = data.staging().resolve("kept.db");
        Files.deleteIfExists(copy);
        Files.copy(directory.resolve(DATABASE), copy);
        // Restore the snapshot metadata first: after a crash, a database that is ahead of that metadata is valid.
        if (savedIndex < StoppedMember.recordIndex(data.raft().resolve(SNAPSHOT_RECORD))) {
            if (savedIndex == 0) {
                DurableFile.delete(data.raft().resolve(SNAPSHOT_RECORD));
            } else {
                DurableFile.replace(data.raft().resolve(SNAPSHOT_RECORD), Files.readAllBytes(snapshot));
            }
        }
        var unused = SqliteStores.install(copy, data.database(), Throttle.none());
        return true;
    }

    /**
     * Returns the applied index of the database that a rollback would replace. Returns 0 if that database is
     * unreadable, because it then holds nothing that the rollback could lose.
     */
    private static long applied(DataDirectory data) {
        try {
            StorePosition position = SqliteStores.position(data.database());
            return position == null ? 0 : position.appliedIndex();
        } catch (IOException | RuntimeException e) {
            log.warn("cannot read the applied index of the database that the rollback replaces", e);
            return 0;
        }
    }
}
