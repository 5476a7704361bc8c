package io.quorlite.backup;

/**
 * What the members of a cluster that runs need to know of a backup to say whether they can load it.
 *
 * @param clusterId of the cluster it was taken from; 0 where it does not say, as a snapshot of etcd
 * @param revision the newest main revision in it
 * @param bytes how long it is
 * @param schema the version of its tables
 * @param indexBytes the heap that its key index takes; 0 if unknown
 * @param createdSeconds when it was made, in seconds since 1970; 0 if unknown
 */
public record BackupFacts(
        long clusterId, long revision, long bytes, long schema, long indexBytes, long createdSeconds) {
    /** Creates facts without the size of the key index and the time. */
    public BackupFacts(long clusterId, long revision, long bytes, long schema) {
        this(clusterId, revision, bytes, schema, 0, 0);
    }
}
