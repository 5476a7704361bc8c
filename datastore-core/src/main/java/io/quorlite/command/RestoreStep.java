package io.quorlite.command;

import io.quorlite.mvcc.Bytes;

/**
 * A step of restoring a backup into a running cluster. The backup is replicated to all members through the log in
 * chunks, is staged next to the live data, and replaces that data in the last step. Only one restore runs at a time;
 * steps with the id of another restore are ignored.
 */
public sealed interface RestoreStep extends Command {
    /** Returns the id of the restore, which the proposing member generates randomly. */
    long id();

    /** Starts staging a backup of the given size, discarding any staged backup that was not loaded. */
    record Begin(@Override long id, long bytes) implements RestoreStep {}

    /** Appends a chunk to the staged backup. */
    record Chunk(@Override long id, long offset, Bytes data) implements RestoreStep {}

    /**
     * Replaces all keys and leases with the staged backup, at the end of the log entry that contains this step.
     *
     * @param hash the hash of all chunks
     * @param revision the revision from which the cluster continues; all earlier revisions are compacted
     */
    record Load(@Override long id, long hash, long revision) implements RestoreStep {}

    /** Discards the staged chunks. */
    record Drop(@Override long id) implements RestoreStep {}
}
