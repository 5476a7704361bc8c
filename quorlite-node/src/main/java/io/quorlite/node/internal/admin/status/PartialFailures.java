package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.internal.replication.Impairment.Kind;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.NodeStatus.Impaired;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Interprets the stalls and the impaired links that the members report. Does no I/O. */
final class PartialFailures {
    /** The largest number of voters for which {@code tolerance} checks every combination of failed voters. */
    private static final int SEARCHED_VOTERS_MAX = 11;

    private final List<NodeStatus> statuses;

    /** @param statuses the statuses of the members that responded */
    PartialFailures(List<NodeStatus> statuses) {
        this.statuses = statuses;
    }

    /** Returns the description of the member's stall, or null if it has none. */
    static @Nullable String stall(NodeStatus status) {
        return status.impairmentsOrNone().stream()
                .filter(each -> each.peerId() == null)
                .map(Impaired::message)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the description of the first stalled disk, stalled apply thread or history conflict that any member
     * reports, or null if there is none. Such a fault explains the other members' problems.
     */
    @Nullable String cause() {
        return statuses.stream()
                .sorted(Comparator.comparing(NodeStatus::name))
                .flatMap(status -> status.impairmentsOrNone().stream()
                        .filter(each -> each.is(Kind.DISK_STALLED)
                                || each.is(Kind.APPLY_STALLED)
                                || each.is(Kind.HISTORY_CONFLICT))
                        .map(each -> status.name() + ": " + each.message()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the description of the member's first impaired link to a running member, or null if it has none. */
    @Nullable String link(NodeStatus status) {
        return status.impairmentsOrNone().stream()
                .filter(each -> each.peerId() != null && (!each.is(Kind.PEER_UNREACHABLE) || isRunning(each.peerId())))
                .map(Impaired::message)
                .findFirst()
                .orElse(null);
    }

    /** Returns advice for the first member that appears to be down but that another member reaches, or null. */
    static @Nullable String cutLink(
            NodeStatus local, List<MemberStatus> members, Map<Long, ClusterSummary.MemberResponse> responses) {
        for (MemberStatus member : members) {
            var response = responses.get(Long.parseUnsignedLong(member.id(), 16));
            if (member.state() == MemberState.DOWN
                    && response != null
                    && !response.witness().isEmpty()) {
                return member.name() + " runs and responds to " + response.witness() + ", but not to " + local.name()
                        + ". Check the network between " + local.name() + " and " + member.name();
            }
        }
        return null;
    }

    private boolean isRunning(@Nullable String id) {
        return statuses.stream().anyMatch(status -> status.id().equals(id));
    }

    /**
     * Returns how many of {@code voters} may fail, in any combination, while one of the others still reaches a quorum.
     *
     * @param voters the IDs of the voters that work now
     */
    int tolerance(List<String> voters, int quorum) {
        int tolerance = Math.max(0, voters.size() - quorum);
        int[] reached = new int[voters.size()]; // for each voter, a bit set of the voters that it reaches
        if (tolerance == 0 || voters.size() > SEARCHED_VOTERS_MAX) {
            return tolerance;
        }
        for (int from = 0; from < reached.length; from++) {
            for (int to = 0; to < reached.length; to++) {
                boolean cut = isCut(voters.get(from), voters.get(to)) || isCut(voters.get(to), voters.get(from));
                reached[from] |= cut ? 0 : 1 << to;
            }
        }
        for (int alive = 0; alive < 1 << reached.length; alive++) {
            if (!hasQuorum(alive, reached, quorum)) {
                tolerance = Math.min(tolerance, reached.length - Integer.bitCount(alive) - 1);
            }
        }
        return Math.max(0, tolerance);
    }

    private static boolean hasQuorum(int alive, int[] reached, int quorum) {
        return IntStream.range(0, reached.length)
                .anyMatch(voter -> (alive >> voter & 1) == 1 && Integer.bitCount(reached[voter] & alive) >= quorum);
    }

    private boolean isCut(String from, String to) {
        return statuses.stream()
                .filter(status -> status.id().equals(from))
                .flatMap(status -> status.impairmentsOrNone().stream())
                .anyMatch(each -> to.equals(each.peerId()) && !each.is(Kind.PORT_BLOCKED));
    }
}
