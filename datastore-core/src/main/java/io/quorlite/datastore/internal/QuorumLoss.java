package io.quorlite.datastore.internal;

import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Forces a new single-node cluster after the quorum is permanently lost, like etcd's {@code --force-new-cluster}.
 * Choose the surviving member with the most up-to-date log. These methods work on the directories of stopped members
 * and fail on those of running ones.
 *
 * <p>Acknowledged writes are in the logs of a majority. Those that did not reach the survivor are lost. Every entry in
 * the survivor's log takes effect, whether or not it was acknowledged.
 *
 * <p>The new cluster skips at least a billion revisions and compacts the history, as after a restore. Revisions and
 * fencing tokens therefore do not repeat, and watchers must list their keys again.
 */
public final class QuorumLoss {
    private QuorumLoss() {}

    /**
     * Reads the log position and membership of a stopped member, without modifying its directory.
     *
     * @throws IOException if the directory is in use, unreadable or corrupt
     */
    public static LogPosition inspect(Path directory) throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
            MemberIdentity identity = stopped.identity();
            StoppedMember.Position position = stopped.position();
            return new LogPosition(
                    identity.clusterId(),
                    identity.memberId(),
                    identity.name(),
                    position.lastTerm(),
                    position.lastIndex(),
                    position.committedIndex(),
                    position.members());
        }
    }

    /**
     * Returns whether the member's data was found to have diverged and had not been replaced when the member stopped.
     * Its log is intact, but prefer another member whose log is equally up to date.
     *
     * @throws IOException if the directory is in use or unreadable
     */
    public static boolean isKnownWrong(Path directory) throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
            return stopped.isDiverged();
        }
    }

    /**
     * Makes the member in {@code directory} the only voter of a new cluster, and treats all entries in its log as
     * committed. From then on, open it without initial members. Members of the old cluster are rejected; they must join
     * with an empty directory and a new id. The directory gets a new identity file, which records the cluster that it
     * belongs to; the old file is kept next to the new one.
     *
     * <p>Crash-safe: the directory is unchanged until the new identity file is in place. After that it belongs to the
     * new cluster, and the next call with the same id, or the next start, finishes any interrupted work.
     *
     * @throws IOException if the directory is in use, unreadable or corrupt
     */
    public static void forceNewGroup(Path directory, long newClusterId) throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
            stopped.formNewGroup(newClusterId);
        }
    }
}
