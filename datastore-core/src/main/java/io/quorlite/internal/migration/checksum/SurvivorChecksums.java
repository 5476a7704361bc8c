package io.quorlite.internal.migration.checksum;

import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The step of a recovery that gives checksums to the SQL databases that release 0.5 or earlier restored. The survivor
 * has the only replica, so the conversion needs no log entry, and no finalized upgrade. Idempotent.
 */
public final class SurvivorChecksums {
    private static final Logger log = Loggers.getLogger(SurvivorChecksums.class);

    private final Map<Long, Long> groupCounts; // of the databases that the rest of the log does not change
    private final Map<String, Bytes> reports = new HashMap<>();

    private SurvivorChecksums(List<SystemRecord> records) {
        groupCounts = new HashMap<>(DatabaseBackup.commitGroupCounts(records));
        records.forEach(record -> noteReport(record.name(), record.value()));
    }

    /** Converts the databases. A database that differs from any member's report is left to the vote after the start. */
    public static void add(DataDirectory data, StoppedMember member, long appliedIndex) throws IOException {
        List<SystemRecord> records = StoreFile.recordsOfStopped(data.database());
        if (records == null) {
            return;
        }
        SurvivorChecksums step = new SurvivorChecksums(records);
        if (!step.groupCounts.isEmpty() && member.hasLog()) {
            member.read(appliedIndex, (index, term, entry) -> step.noteEntry(term, entry));
        }
        step.groupCounts.forEach((id, count) -> {
            try {
                SqlFile.attachIfRestored(
                        DatabaseFiles.sqlFile(data.sqlDatabases(), id), count, own -> step.isUndisputed(id, own));
            } catch (IOException | StorageException e) { // must not prevent the recovery of the keys
                log.warn(
                        "the SQL database {} will be checked after the start: {}",
                        Long.toHexString(id),
                        e.getMessage());
            }
        });
    }

    private void noteEntry(long term, byte[] entry) {
        for (Proposal proposal : entry.length == 0 ? List.<Proposal>of() : CommandCodec.decode(entry)) {
            SqlEntry group = SqlEntry.in(proposal.command(), term);
            if (group != null) {
                groupCounts.remove(group.database());
            } else if (Command.unwrapped(proposal.command()) instanceof Command.SystemWrite write) {
                write.txn().changes().forEach(change -> noteReport(change.name(), change.value()));
            }
        }
    }

    private void noteReport(String name, @Nullable Bytes value) {
        if (name.startsWith(ChecksumReports.PREFIX) && value != null && !value.isEmpty()) {
            reports.putIfAbsent(name, value);
        }
    }

    private boolean isUndisputed(long id, long checksum) {
        return reports.entrySet().stream()
                .filter(report -> report.getKey().startsWith(ChecksumReports.prefixOf(id)))
                .allMatch(report -> report.getValue().equals(ChecksumReports.encode(checksum)));
    }
}
