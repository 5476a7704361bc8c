package io.quorlite.backup;

/**
 * Options for restoring a running cluster from a backup, mostly overrides of safety checks. No option allows a restore
 * that is certain to stop a member.
 *
 * @param otherCluster accepts a backup of another cluster
 * @param unreachableMembers continues although members do not respond; they load the backup when they return
 * @param bumpRevision the number of revisions to add to the backup's revision; 0 derives the number from the wall clock
 * @param revertUsers takes the users, the roles and the authentication setting from the backup, even if that brings
 *     back a deleted user or turns authentication off; {@link #FORCE} does not include it
 */
public record RestoreOptions(boolean otherCluster, boolean unreachableMembers, long bumpRevision, boolean revertUsers) {
    public static final RestoreOptions NONE = new RestoreOptions(false, false, 0, false);
    public static final RestoreOptions FORCE = new RestoreOptions(true, true, 0, false);

    public RestoreOptions {
        if (bumpRevision < 0) {
            throw new IllegalArgumentException("bumpRevision must not be negative: " + bumpRevision);
        }
    }
}
