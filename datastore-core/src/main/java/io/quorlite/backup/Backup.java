package io.quorlite.backup;

import java.time.Instant;
import java.util.List;

/**
 * The metadata of a backup, as stored in its table {@code backup}. Immutable.
 *
 * @param clusterId the ID of the source cluster; 0 if the backup was converted from an etcd snapshot
 * @param clusterName the cluster token that the source cluster's members share
 * @param member the name of the member that created the backup
 * @param revision the newest main revision in the backup
 * @param compactRevision the revision up to which the history was compacted; -1 if it never was
 * @param hash the hash of the history up to {@code revision}, as HashKV returns it on members with the same compact
 *     revision
 * @param version the Quorlite version that created the backup
 * @param created the time at which the data was copied; for a state that was rebuilt from a continuous backup, the time
 *     of its last change
 * @param databases the names of the SQL databases in the backup
 * @param leftOut the names of the cluster's SQL databases that are missing from the backup
 * @param lineage the IDs of this backup and of the cluster's earlier backups, with which pruning proves ancestry. It is
 *     empty if no quorum has recorded this backup
 */
public record Backup(
        long clusterId,
        String clusterName,
        String member,
        long revision,
        long compactRevision,
        int hash,
        String version,
        Instant created,
        List<String> databases,
        List<String> leftOut,
        String lineage) {

    public Backup {
        databases = List.copyOf(databases);
        leftOut = List.copyOf(leftOut);
    }

    /** Creates the metadata of a backup without SQL databases and without a lineage. */
    public Backup(
            long clusterId,
            String clusterName,
            String member,
            long revision,
            long compactRevision,
            int hash,
            String version,
            Instant created) {
        this(
                clusterId,
                clusterName,
                member,
                revision,
                compactRevision,
                hash,
                version,
                created,
                List.of(),
                List.of(),
                "");
    }

    /**
     * Returns whether the backup was converted from an etcd snapshot, which does not identify its cluster or member.
     */
    public boolean isFromEtcd() {
        return clusterId == 0;
    }
}
