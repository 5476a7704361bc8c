package io.quorlite.internal.command;

import io.quorlite.mvcc.Bytes;

/**
 * A step of restoring a backup into a running cluster. The backup is replicated to all members through the log in
 * chunks, is staged next to the live data, and replaces that data in the last step. Only one restore runs at a time;
 * steps with the id of another restore are ignored.
 */
public sealed interface RestoreStep extends Command {
    /** Returns the id of the restore, which the proposing member generates randomly. */
    long id();

    /**
     * The first step of an online restore: each member starts to stage a backup of {@code bytes} bytes, and discards
     * the staged data of any unfinished restore.
     */
    record Begin(@Override long id, long bytes) implements RestoreStep {}

    /** A step of an online restore that appends {@code data} to the backup file that each member is staging. */
    record Chunk(@Override long id, long offset, Bytes data) implements RestoreStep {}

    /**
     * The last step of an online restore: each member replaces all keys and leases with the backup that it has staged.
     * Takes effect after the other commands of the same log entry.
     *
     * @param hash the hash of all chunks of the backup
     * @param revision the revision from which the cluster continues; all earlier revisions are compacted
     */
    record Load(@Override long id, long hash, long revision) implements RestoreStep {}

    /** A step that aborts an online restore: each member discards the backup chunks that it has staged. */
    record Drop(@Override long id) implements RestoreStep {}
}
