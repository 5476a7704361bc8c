package io.quorlite.internal.storage.directory;

import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.sql.storage.SqlSalvage;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.WalRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The step of a recovery that hides kept WALs from later salvages, because the new cluster may replace their commits. A
 * database that is still incomplete after {@link CommitGroupRecount}, and that the log does not continue, gets no new
 * commits and needs a salvage, so its WAL stays. Runs after the steps that open the databases, since an opening may
 * keep a WAL. Idempotent.
 */
final class SurvivorWals {
    private SurvivorWals() {}

    /** @param firstMissing the first commit group that each incomplete SQL database lacks, by database ID */
    static void retire(DataDirectory data, StoppedMember member, long appliedIndex, Map<Long, Long> firstMissing)
            throws IOException {
        if (member.hasLog() && member.firstIndex() > appliedIndex + 1) {
            return; // the store's commit group counts are outdated too
        }
        Map<Long, Long> needed = new HashMap<>(firstMissing);
        needed.keySet().removeIf(id -> Files.notExists(WalRecovery.keptWal(file(data, id))));
        if (!needed.isEmpty()) {
            member.read(0, (index, term, entry) -> {
                for (Proposal proposal : CommandCodec.decode(entry)) {
                    SqlEntry group = SqlEntry.in(proposal.command(), term);
                    if (group != null && !(group instanceof PageChunk chunk && chunk.number() != 0)) {
                        needed.remove(group.database(), group.sequence());
                    }
                }
            });
        }
        WalRecovery.retireKeptWal(data.database());
        for (long id : SqlSalvage.idsIn(data.sqlDatabases())) {
            if (!needed.containsKey(id)) {
                WalRecovery.retireKeptWal(file(data, id));
            }
        }
    }

    private static Path file(DataDirectory data, long id) {
        return DatabaseFiles.sqlFile(data.sqlDatabases(), id);
    }
}
