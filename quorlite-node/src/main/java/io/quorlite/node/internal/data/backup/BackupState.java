package io.quorlite.node.internal.data.backup;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster's scheduled backups. It is a system record, so that any member can report it and no two
 * members start the same backup.
 *
 * @param last the latest successful backup; null if there is none
 * @param failure the failure of the latest attempt; null if it succeeded or there was no attempt
 * @param underWay the backup in progress; null if there is none
 */
public record BackupState(
        @Nullable Made last,
        @Nullable Failure failure,
        @Nullable UnderWay underWay) {
    public static final String RECORD = "backup/state";
    public static final BackupState NONE = new BackupState(null, null, null);

    /**
     * A completed and verified backup.
     *
     * @param member the ID of the member that took the backup, in hexadecimal
     * @param node the name of that member
     * @param everyMillis the backup interval in effect at that time
     */
    public record Made(
            String member, String node, String file, long bytes, long revision, long atMillis, long everyMillis) {}

    /**
     * A failed backup attempt.
     *
     * @param count the number of consecutive failed attempts
     */
    public record Failure(String member, String node, String problem, int count, long atMillis) {}

    /**
     * The marker that a member has started a scheduled backup, which keeps other members from starting one.
     *
     * @param sinceMillis the start time, in milliseconds since the epoch
     */
    public record UnderWay(String member, long sinceMillis) {}

    /**
     * Decodes the backup state from its system record. Returns {@link #NONE} if the record is missing or unreadable,
     * for example because a later version wrote it.
     */
    public static BackupState of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, BackupState.class).orElse(NONE);
    }

    Bytes encode() {
        return RecordJson.write(this);
    }
}
