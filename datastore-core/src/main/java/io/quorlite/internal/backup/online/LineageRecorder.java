package io.quorlite.internal.backup.online;

import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/** Commits the IDs of this member's backups to the cluster's {@link BackupLineage}. Methods block. Thread-safe. */
record LineageRecorder(ClusterRecords records) {
    private static final Logger log = Loggers.getLogger(LineageRecorder.class);
    private static final int ID_BYTES = 6;

    /** A commit can lose against another member's, or fail in a leader change. */
    private static final int ATTEMPTS_MAX = 3;

    BackupLineage current() {
        return BackupLineage.of(records);
    }

    /**
     * Commits a new ID, and returns the lineage of the backup, or an empty string if the commit has failed. Call it
     * after the data is copied and before the file appears, so that a crash leaves no backup with an unknown ID.
     *
     * @param before the cluster's lineage before the data was copied
     */
    String record(BackupLineage before) {
        byte[] random = new byte[ID_BYTES];
        new SecureRandom().nextBytes(random);
        String id = Base64.getUrlEncoder().encodeToString(random);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Optional<SystemRecord> stored = records.get(BackupLineage.RECORD);
            SystemTxn txn = new SystemTxn(
                    List.of(new SystemTxn.Condition(
                            BackupLineage.RECORD,
                            stored.map(SystemRecord::version).orElse(0L))),
                    List.of(new SystemTxn.Change(
                            BackupLineage.RECORD, BackupLineage.of(stored).recordAfter(id))));
            try {
                if (records.commit(txn).join()) {
                    return before.ofBackup(id);
                }
            } catch (CompletionException e) {
                log.debug("cannot record the backup's ID", e);
            }
        }
        log.warn("the cluster could not record this backup, so pruning will keep it; delete it yourself later");
        return "";
    }
}
