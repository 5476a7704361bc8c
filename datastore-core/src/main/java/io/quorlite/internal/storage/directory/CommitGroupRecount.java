package io.quorlite.internal.storage.directory;

import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.sql.storage.OfflineApplier;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.slf4j.Logger;

/**
 * Corrects the stored number of commit groups of each SQL database, when a member is converted to a single-node
 * cluster. The key-value store holds these counts, which can be wrong in either direction:
 *
 * <ul>
 *   <li>Too low: a killed leader committed groups that its followers had stored, but that had not reached its own log
 *       or key-value store. The SQL database still contains those groups. With the old count, every later group would
 *       appear out of sequence and would never be counted.
 *   <li>Too high: if the key-value store is ahead of the log, the member starts a new log, and its SQL databases may
 *       lag behind both the store and the log. The SQL databases apply the groups that are in the old log. The
 *       remaining groups are lost, and the databases continue without them.
 * </ul>
 *
 * <p>Idempotent and stateless.
 */
final class CommitGroupRecount {
    private static final Logger log = Loggers.getLogger(CommitGroupRecount.class);

    private CommitGroupRecount() {}

    /** Returns the first commit group that each database still lacks, by database ID. Omits complete databases. */
    static Map<Long, Long> run(DataDirectory data, StoppedMember member, long appliedIndex) throws IOException {
        SortedMap<Long, Long> storedCounts = ClusterReassignment.commitGroupCounts(data.database());
        if (storedCounts.isEmpty() || !member.hasLog()) {
            // without a Raft log, the SQL databases come from a backup and are complete
            return Map.of();
        }
        SortedMap<Long, Long> actualCounts;
        Map<Long, Long> firstMissing = new HashMap<>();
        try (OfflineApplier applier = new OfflineApplier(data.sqlDatabases(), storedCounts, appliedIndex)) {
            boolean logEnds = member.position().lastIndex() < appliedIndex;
            if (logEnds && applier.completeIndex() < appliedIndex) {
                member.read(applier.completeIndex(), applier::apply);
            }
            actualCounts = applier.mismatchedCounts();
            if (!logEnds) {
                // The Raft log is kept, and replaying it will apply the missing commit groups.
                actualCounts.entrySet().removeIf(each -> missingGroups(each, storedCounts) > 0);
            }
            storedCounts.forEach((id, count) -> {
                long applied = applier.commitGroupCount(id);
                if (applied < actualCounts.getOrDefault(id, count)) {
                    firstMissing.put(id, applied + 1);
                }
            });
        }
        for (Map.Entry<Long, Long> each : actualCounts.entrySet()) {
            if (missingGroups(each, storedCounts) > 0) {
                log.warn(
                        "SQL database {} continues without its last {} commit groups (batches of transactions),"
                                + " which neither its file nor the Raft log has",
                        Long.toHexString(each.getKey()),
                        missingGroups(each, storedCounts));
            }
        }
        ClusterReassignment.setCommitGroupCounts(data.database(), actualCounts);
        return firstMissing;
    }

    private static long missingGroups(Map.Entry<Long, Long> actualCounts, Map<Long, Long> storedCounts) {
        return storedCounts.getOrDefault(actualCounts.getKey(), 0L) - actualCounts.getValue();
    }
}
