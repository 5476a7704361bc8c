package io.quorlite.agent.cluster.upgrade;

import io.quorlite.members.Release;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster's upgrade and the operator's next step. Computing the status does no I/O.
 *
 * @param text the user-facing message, which is printed before {@code next}
 * @param next the subcommand to run next; empty if there is nothing to do
 */
public record UpgradeStatus(State state, String text, String next) {

    /** The machine-readable upgrade state. */
    public enum State {
        /** No upgrade is in progress: all nodes run the cluster version. */
        DONE,
        /**
         * An upgrade is needed or in progress: some nodes run an older version than other nodes, or than the binary
         * that runs this command.
         */
        UNDER_WAY,
        /** All nodes are upgraded, but the upgrade is not finalized and can still be rolled back. */
        TO_FINALIZE
    }

    /**
     * Derives the upgrade status from the cluster's status.
     *
     * @param binaryVersion the version of the binary that runs the command
     */
    public static UpgradeStatus of(ClusterStatus status, String binaryVersion) {
        Release cluster = status.clusterRelease();
        Release newest = status.members().stream()
                .map(member -> Readiness.release(member.version()))
                .flatMap(Optional::stream)
                .max(Release::compareTo)
                .orElse(cluster);
        // If an upgrade is not finalized yet, its version remains the target even if this binary is newer, because the
        // next upgrade cannot start until then.
        boolean unfinished = newest.compareTo(cluster) > 0;
        Release goal = Release.of(binaryVersion)
                .filter(own -> !unfinished && own.compareTo(newest) > 0)
                .orElse(newest);
        List<String> behind = status.members().stream()
                .filter(member -> isBehind(member.version(), goal))
                .map(MemberStatus::name)
                .toList();
        if (!behind.isEmpty()) {
            String names = behind.stream().collect(Collectors.joining(", "));
            boolean untouched = behind.size() == status.members().size();
            return new UpgradeStatus(
                    State.UNDER_WAY,
                    untouched
                            ? "All nodes run an older version than this binary (" + binaryVersion
                                    + "). To check whether they can be upgraded:"
                            : "Still to be upgraded: " + names + ". Run with the newer binary:",
                    untouched ? "upgrade check" : "upgrade run");
        }
        if (goal.compareTo(cluster) > 0) {
            return new UpgradeStatus(
                    State.TO_FINALIZE,
                    "All nodes run version " + goal + ", but the cluster version is still " + cluster
                            + ". To enable the new features, which rules out a rollback:",
                    "upgrade finalize");
        }
        return new UpgradeStatus(State.DONE, "All nodes run version " + goal + ". There is nothing to do.", "");
    }

    /** Returns whether a member's version is older than {@code goal}, or has not been reported yet. */
    private static boolean isBehind(@Nullable String version, Release goal) {
        return Readiness.release(version)
                .map(release -> release.compareTo(goal) < 0)
                .orElse(version == null && Release.FLOOR.compareTo(goal) < 0);
    }
}
