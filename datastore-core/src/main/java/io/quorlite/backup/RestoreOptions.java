package io.quorlite.backup;

/**
 * The overrides for restoring a running cluster. No override allows a restore that is certain to stop a member.
 *
 * @param otherCluster accepts a backup of another cluster
 * @param unreachableMembers continues although members do not respond; they load the backup when they return
 * @param beforeFinalize restores a cluster of version 0.1 whose members all run a later release, which rules out a rollback
 * @param bumpRevision the number of revisions to add to the backup's revision; 0 chooses it from the clock
 */
public record RestoreOptions(
        boolean otherCluster, boolean unreachableMembers, boolean beforeFinalize, long bumpRevision) {
    public static final RestoreOptions NONE = new RestoreOptions(false, false, false, 0);
    public static final RestoreOptions FORCE = new RestoreOptions(true, true, true, 0);

    public RestoreOptions {
        if (bumpRevision < 0) {
            throw new IllegalArgumentException("bumpRevision must not be negative: " + bumpRevision);
        }
    }
}
