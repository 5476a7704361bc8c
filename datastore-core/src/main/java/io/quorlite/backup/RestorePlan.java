package io.quorlite.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A preview of restoring the running cluster from a backup, based on the cluster's current state.
 *
 * @param revision the revision at which the cluster would continue if it were restored now; it advances with the clock
 * @param currentRevision the cluster's newest revision; writes after the backup's revision would be lost
 * @param currentKeys the cluster's current number of keys
 * @param sameCluster whether the backup is from this cluster; also true for an etcd snapshot, whose cluster is unknown
 * @param silent the names of the members that do not respond, because they are down or their version does not support
 *     an online restore
 * @param obstacles the reasons why members cannot load the backup; each message starts with the member's name
 * @param current the cluster's users and SQL databases; null from a release before 0.3
 */
public record RestorePlan(
        long revision,
        long currentRevision,
        long currentKeys,
        boolean sameCluster,
        List<String> silent,
        List<String> obstacles,
        @Nullable StoreContents current) {
    /** Creates a plan that does not describe the cluster's users and SQL databases. */
    public RestorePlan(
            long revision,
            long currentRevision,
            long currentKeys,
            boolean sameCluster,
            List<String> silent,
            List<String> obstacles) {
        this(revision, currentRevision, currentKeys, sameCluster, silent, obstacles, null);
    }
}
