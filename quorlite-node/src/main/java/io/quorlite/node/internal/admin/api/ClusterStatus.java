package io.quorlite.node.internal.admin.api;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.members.Release;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's status as one node sees it; the response to {@code GET /v1/status}. Fields that an older node does not
 * send are null.
 *
 * @param ha whether the cluster can currently tolerate a failure
 * @param faultTolerance the number of working voters that may fail without stopping writes
 * @param leader the leader's name, or null if there is no leader
 * @param backup the state of automatic backups; null if the node's version has no automatic backups
 * @param degraded a description of the cluster's problem and its remedy, or null if the cluster is healthy
 * @param databases the SQL databases sorted by name, or null if there are none
 * @param clusterVersion the version that all members support, such as {@code 0.7}; null if it is unknown
 * @param sqlRoom the usage of the SQL storage quota on the leader, or null if there is no quota
 * @param continuousBackup the state of the continuous backup, or null if it is off
 * @param steps the commands that {@code degraded} and the members' messages suggest; null if there is none
 */
public record ClusterStatus(
        String apiVersion,
        String kind,
        String clusterId,
        boolean ha,
        int faultTolerance,
        Quorum quorum,
        @Nullable String leader,
        long term,
        long revision,
        long dbSizeBytes,
        long quotaBytes,
        List<MemberStatus> members,
        List<String> alarms,
        List<Warning> warnings,
        @Nullable BackupStatus backup,
        @Nullable String degraded,
        @Nullable List<DatabaseSummary> databases,
        @Nullable String clusterVersion,
        @Nullable SqlQuotaUsage sqlRoom,
        @Nullable ContinuousStatus continuousBackup,
        @Nullable List<Step> steps) {
    public static final String KIND = "ClusterStatus";
    public static final String NO_LEADER = "No leader";

    /** Returns whether writes are impossible because no leader is known or there is no quorum. */
    public boolean hasNoLeader() {
        return degraded != null && degraded.startsWith(NO_LEADER);
    }

    /**
     * Returns a copy of this status with the given cluster version. Adds a warning to finalize the upgrade if all
     * members run a newer binary than that version.
     *
     * @param reportedVersion returns the binary version that a member reported, given the member's ID
     */
    public ClusterStatus withClusterVersion(Release version, Function<String, Optional<Release>> reportedVersion) {
        List<Warning> all = new ArrayList<>(warnings);
        List<MemberStatus> known = members.stream()
                .map(member -> member.orVersion(reportedVersion
                        .apply(member.id())
                        .map(Release::toString)
                        .orElse(null)))
                .toList();
        if (!known.isEmpty() && known.stream().allMatch(member -> isLater(member.version(), version))) {
            all.add(new Warning(
                    "W-UPGRADE",
                    Advice.of(
                            "all nodes are upgraded, but the cluster version is still " + version
                                    + ". To enable the new features (this cannot be undone): ",
                            Step.of("upgrade finalize"))));
        }
        return new ClusterStatus(
                apiVersion,
                kind,
                clusterId,
                ha,
                faultTolerance,
                quorum,
                leader,
                term,
                revision,
                dbSizeBytes,
                quotaBytes,
                known,
                alarms,
                all,
                backup,
                degraded,
                databases,
                version.toString(),
                sqlRoom,
                continuousBackup,
                steps);
    }

    /** Returns a copy of this status with additional warnings. */
    public ClusterStatus withWarnings(List<Warning> more) {
        List<Warning> all = new ArrayList<>(warnings);
        all.addAll(more);
        return new ClusterStatus(
                apiVersion,
                kind,
                clusterId,
                ha,
                faultTolerance,
                quorum,
                leader,
                term,
                revision,
                dbSizeBytes,
                quotaBytes,
                members,
                alarms,
                all,
                backup,
                degraded,
                databases,
                clusterVersion,
                sqlRoom,
                continuousBackup,
                steps);
    }

    /** Returns a copy of this status with the state of the continuous backup, which is null if that backup is off. */
    public ClusterStatus withContinuousBackup(@Nullable ContinuousStatus continuous) {
        return new ClusterStatus(
                apiVersion,
                kind,
                clusterId,
                ha,
                faultTolerance,
                quorum,
                leader,
                term,
                revision,
                dbSizeBytes,
                quotaBytes,
                members,
                alarms,
                warnings,
                backup,
                degraded,
                databases,
                clusterVersion,
                sqlRoom,
                continuous,
                steps);
    }

    private static boolean isLater(@Nullable String binaryVersion, Release cluster) {
        return binaryVersion != null
                && Release.of(binaryVersion)
                        .filter(release -> release.compareTo(cluster) > 0)
                        .isPresent();
    }

    /**
     * The numbers of all voters and of healthy voters, and the quorum size.
     *
     * @param needed the number of voters that form a quorum
     */
    public record Quorum(int voters, int healthy, int needed) {
        public boolean holds() {
            return healthy >= needed;
        }
    }

    /**
     * A warning that {@code node-agent status} shows.
     *
     * @param code a stable identifier for scripts, starting with {@code W-}
     * @param steps the commands that the text suggests; null if there is none
     */
    public record Warning(
            String code, String text, @Nullable List<Step> steps) {
        /** The code of the warning that an arbiter's heap size limits how many keys the cluster can store. */
        public static final String ARBITER_HEAP = "W-ARBITER-HEAP";

        /** The code of the warning that a scheduled backup may have writes which the cluster lacks. */
        public static final String BACKUP_DIVERGED = "W-BACKUP-DIVERGED";

        /** The code of the warning that another timeline may have writes which the cluster lacks. */
        public static final String CONTINUOUS_FORK = "W-CONTINUOUS-FORK";

        public Warning(String code, CharSequence text) {
            this(code, text.toString(), Advice.stepsOf(text));
        }

        public Advice advice() {
            return Advice.received(text, steps);
        }
    }

    /** Returns the cluster version. Only the first release reports none. */
    public Release clusterRelease() {
        return Optional.ofNullable(clusterVersion).flatMap(Release::of).orElse(new Release(0, 1));
    }
}
