package io.quorlite.internal.storage.directory;

import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.raft.RaftRemains;
import io.quorlite.internal.sql.storage.OfflineApplier;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.CorruptLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import org.slf4j.Logger;

/**
 * Replaces the corrupt Raft files of a single-node cluster if that loses no write. The vote, the snapshot record and
 * the membership follow from the database, and the applied entries are no longer needed. Stateless.
 */
public final class RaftRepair {
    private static final Logger log = Loggers.getLogger(RaftRepair.class);

    private RaftRepair() {}

    /**
     * Repairs a stopped member, and keeps its old files as {@code raft.damaged-N}. Its database must be durable.
     *
     * @return false, with the Raft files unchanged, if the cluster may have other members or a write would be lost
     */
    public static boolean run(Path directory, CorruptLogException cause) throws IOException {
        try (DataDirectory data = DataDirectory.openStopped(directory)) {
            MemberIdentity identity = data.identity();
            RaftRemains remains = new RaftRemains(data.raft(), identity.self(), identity.initialMembers());
            StorePosition applied = SqliteStores.position(data.database());
            // A remaining WAL means that the database itself did not open.
            if (applied == null
                    || DatabaseFiles.sibling(data.database(), "-wal").toFile().length() > 0
                    || (identity.networked() && !remains.provesAlone())
                    || !remains.isCompleteAfter(applied.appliedIndex())) {
                return false;
            }
            Path next = DataFile.REBUILT_RAFT.in(data.root());
            FileTrees.delete(next);
            DataDirectory.makePrivate(next);
            remains.rewrite(next, applied.appliedIndex(), applied.appliedTerm());
            // An SQL database may lag behind the keys, and need entries that the new log does not have.
            SortedMap<Long, Long> counts = ClusterReassignment.commitGroupCounts(data.database());
            if (!counts.isEmpty()) {
                try (OfflineApplier sql = new OfflineApplier(data.sqlDatabases(), counts, applied.appliedIndex())) {
                    remains.read(0, sql::apply);
                }
            }
            Path kept = DataFile.CORRUPT_RAFT.in(data.root(), "1");
            for (int number = 2; Files.exists(kept); number++) {
                kept = DataFile.CORRUPT_RAFT.in(data.root(), String.valueOf(number));
            }
            DurableFile.swap(data.raft(), kept, next);
            log.warn(
                    "{}. The Raft files were rebuilt from the database and the intact entries; the old files are in {}. Check the disk",
                    cause.getMessage(),
                    kept);
            return true;
        }
    }

    /** Completes a repair that a crash interrupted between its two renames. */
    static void finish(Path root) throws IOException {
        if (Files.notExists(DataFile.RAFT.in(root)) && DataFile.REBUILT_RAFT.existsIn(root)) {
            DurableFile.rename(DataFile.REBUILT_RAFT.in(root), DataFile.RAFT.in(root));
        }
    }
}
