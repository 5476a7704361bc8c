package io.quorlite.node.internal.admin.api;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.host.config.Sizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The quota of a node's SQL databases and its usage.
 *
 * @param usedBytes the total size of the database files
 */
public record SqlQuotaUsage(long usedBytes, long quotaBytes) {
    /** The fraction of the quota at which operators are warned. */
    private static final double WARNING_FRACTION = 0.9;

    /**
     * Returns {@code warnings}, plus warnings if the SQL storage quota is nearly used up or differs between members.
     */
    public static List<Warning> withWarnings(
            List<Warning> warnings, NodeStatus leader, Collection<NodeStatus> members) {
        List<Warning> all = new ArrayList<>(warnings);
        SqlQuotaUsage usage = leader.resources().sqlRoom();
        if (usage != null && usage.usedBytes >= WARNING_FRACTION * usage.quotaBytes) {
            all.add(new Warning(
                    "W-SQL-QUOTA",
                    Advice.of(
                            "SQL databases use " + Sizes.format(usage.usedBytes) + " of their quota of "
                                    + Sizes.format(usage.quotaBytes)
                                    + ". At the quota, only writes that free space are accepted. Delete rows and run VACUUM, or"
                                    + " raise the quota: ",
                            Step.on("each node", "config set", "storage.sqlQuotaBytes=SIZE"))));
        }
        if (members.stream().map(SqlQuotaUsage::quota).distinct().count() > 1) {
            all.add(new Warning(
                    "W-SQL-QUOTAS",
                    Advice.of(
                            "nodes have different SQL quotas, and the leader's quota applies: "
                                    + members.stream()
                                            .map(member -> member.name() + " " + formatQuota(quota(member)))
                                            .sorted()
                                            .collect(Collectors.joining(", "))
                                    + ". Set the same quota: ",
                            Step.on("each node", "config set", "storage.sqlQuotaBytes=SIZE"))));
        }
        return all;
    }

    private static long quota(NodeStatus member) {
        SqlQuotaUsage usage = member.resources().sqlRoom();
        return usage == null ? 0 : usage.quotaBytes;
    }

    private static String formatQuota(long quota) {
        return quota == 0 ? "none" : Sizes.format(quota);
    }
}
