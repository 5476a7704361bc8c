package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import io.quorlite.node.internal.host.config.Sizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the status messages about members that are low on disk space. Does no I/O. */
final class DiskSpaceWarnings {
    private DiskSpaceWarnings() {}

    /** Returns the message for a member whose disk is full, or null if it is not full. */
    static @Nullable String message(NodeStatus status) {
        NodeStatus.Disk disk = status.resources().disk();
        return disk == null || !disk.isFull()
                ? null
                : "its disk is full"
                        + (disk.room().equals("none") ? "" : " (" + Sizes.format(disk.freeBytes()) + " free)");
    }

    /** Returns a message that names the full disks and the remedy, or null if no disk is full. */
    static @Nullable CharSequence degraded(Collection<MemberResponse> responses) {
        List<NodeStatus> full = with(responses, NodeStatus.Disk::isFull);
        if (full.isEmpty()) {
            return null;
        }
        String names = full.stream().map(NodeStatus::name).collect(Collectors.joining(", "));
        return Advice.of(
                (full.size() == 1 ? "the disk of " + names + " is" : "the disks of " + names + " are") + " full: "
                        + (full.size() == 1 ? "that node accepts" : "those nodes accept")
                        + " only reads, and writes that free space. Free disk space, or ",
                hasMoreSqlThanKeys(full.get(0))
                        ? "delete SQL rows, or drop a table or a database"
                        : Advice.of("delete keys and compact: ", Step.of("compact")),
                ". Writes then resume automatically");
    }

    private static boolean hasMoreSqlThanKeys(NodeStatus status) {
        return status.databasesOrNone().stream()
                        .mapToLong(DatabaseStatus::bytes)
                        .sum()
                > status.size().dbSizeBytes();
    }

    /** Returns {@code warnings}, plus a warning for each member that is low on disk space. */
    static List<Warning> withWarnings(List<Warning> warnings, Collection<MemberResponse> responses) {
        List<Warning> all = new ArrayList<>(warnings);
        for (NodeStatus status : with(responses, NodeStatus.Disk::isScarce)) {
            NodeStatus.Disk disk = status.resources().disk();
            if (disk != null) {
                all.add(new Warning(
                        "W-DISK",
                        status.name() + " is low on disk space: " + Sizes.format(disk.freeBytes()) + " free of "
                                + Sizes.format(disk.totalBytes()) + ". Writes are rejected when the disk is full."
                                + (status.databasesOrNone().isEmpty() ? "" : " SQL databases stop growing earlier.")));
            }
        }
        return all;
    }

    private static List<NodeStatus> with(Collection<MemberResponse> responses, Predicate<NodeStatus.Disk> wanted) {
        List<NodeStatus> found = new ArrayList<>();
        for (MemberResponse response : responses) {
            NodeStatus status = response.status();
            if (status != null
                    && status.resources().disk() != null
                    && wanted.test(status.resources().disk())) {
                found.add(status);
            }
        }
        found.sort(Comparator.comparing(NodeStatus::name));
        return found;
    }
}
