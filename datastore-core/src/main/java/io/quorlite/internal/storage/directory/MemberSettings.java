package io.quorlite.internal.storage.directory;

import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configured identity of a member.
 *
 * @param peers the initial members of a multi-node cluster, including this member's name; an ID of 0 is derived from
 *     the configuration
 * @param listen the peer address if {@code peers} is empty; otherwise the address comes from {@code peers}
 * @param advertised the address at which peers reach this member; null if it is not configured separately
 * @param invitation the IDs assigned to a joining member, for a first start without peers; null otherwise
 */
public record MemberSettings(
        String name,
        String clusterToken,
        List<Member> peers,
        PeerAddress listen,
        @Nullable PeerAddress advertised,
        @Nullable Invitation invitation) {
    /** The cluster ID and member ID that a running cluster assigned to a joining member. */
    public record Invitation(long clusterId, long memberId) {}
}
