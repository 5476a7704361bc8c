package io.quorlite.datastore.internal;

/**
 * The properties of a backup that the members of a running cluster need to decide whether they can load it.
 *
 * @param clusterId the ID of the source cluster; 0 if unknown, as for an etcd snapshot
 * @param revision the newest main revision in the backup
 * @param bytes the size of the backup
 * @param schema the schema version of the backup's tables
 * @param indexBytes the heap that the backup's key index needs; 0 if unknown
 * @param createdSeconds the creation time in seconds since the epoch; 0 if unknown
 */
public record BackupFacts(
        long clusterId, long revision, long bytes, long schema, long indexBytes, long createdSeconds) {
    /** Creates an instance with an unknown key index size and creation time. */
    public BackupFacts(long clusterId, long revision, long bytes, long schema) {
        this(clusterId, revision, bytes, schema, 0, 0);
    }
}
