package io.quorlite.node.internal.data.backup;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.util.Optional;

/**
 * The cluster-wide backup interval and retention count, which an operator sets with a command. It is stored as a system
 * record. Without this record, each node uses its own configuration.
 */
public record ClusterSchedule(boolean on, long everyMillis, int keep) {
    public static final String RECORD = "backup/schedule";

    public static Optional<ClusterSchedule> of(Optional<SystemRecord> stored) {
        return RecordJson.readIfPossible(stored, ClusterSchedule.class)
                .filter(one -> one.everyMillis > 0 && one.keep > 0);
    }

    public Bytes encode() {
        return RecordJson.write(this);
    }
}
