package io.quorlite.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What it would mean to restore the running cluster from a backup, as things are.
 *
 * @param revision at which the cluster would continue if it were restored now; the revision follows the clock
 * @param currentRevision the newest there is now; what was written after the backup's would be gone
 * @param currentKeys how many keys there are now
 * @param sameCluster whether the backup is one of this cluster, as far as it says
 * @param silent names of members that do not answer: they do not run, or their version cannot do this
 * @param obstacles why members cannot load it, in words that begin with a member's name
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
