package io.quorlite.datastore.internal;

/**
 * The progress of transferring a backup to this member during the restore of a running cluster.
 *
 * @param bytes the size of the backup
 * @param sentBytes the number of bytes that this member has received
 */
public record RestoreProgress(long bytes, long sentBytes) {}
