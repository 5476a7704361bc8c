package io.quorlite.datastore;

import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;

/**
 * A member's status.
 *
 * @param replication the member's Raft status (role, term, leader)
 * @param revision the latest revision applied on this member
 * @param databaseBytes the key-value database's size, including free pages
 * @param databaseBytesInUse the key-value database's size, excluding free pages
 * @param alarms the active alarms as text; empty if there are none
 */
public record DatastoreStatus(
        long clusterId,
        ReplicationStatus replication,
        long appliedIndex,
        long revision,
        long compactRevision,
        long databaseBytes,
        long databaseBytesInUse,
        List<String> alarms) {
    /** Returns a one-line summary for messages and logs. */
    @Override
    public String toString() {
        return "cluster " + MemberIdentity.hex(clusterId) + ": " + replication + ", applied " + appliedIndex
                + "; revision " + revision + (compactRevision > 0 ? ", compacted up to " + compactRevision : "")
                + "; database " + databaseBytes + " bytes, " + databaseBytesInUse + " in use; "
                + (alarms.isEmpty() ? "no alarms" : "alarms " + alarms);
    }
}
