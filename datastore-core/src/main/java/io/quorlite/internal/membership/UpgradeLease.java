package io.quorlite.internal.membership;

import io.quorlite.replication.Member;
import java.util.List;

/**
 * The lease that {@code node-agent upgrade} holds while it upgrades or rolls back a node. The lease's granted TTL in
 * seconds, modulo {@link #NODES_MAX}, is that node's index in the list of members sorted by ID. Earlier releases use
 * the same encoding.
 */
public final class UpgradeLease {
    public static final long ID = 0x71756f7275706772L;
    public static final int NODES_MAX = 100;

    private UpgradeLease() {}

    /** Returns whether the lease, with the granted TTL {@code ttlSeconds}, is held for the member {@code memberId}. */
    public static boolean isHeldFor(long memberId, long ttlSeconds, List<Member> members) {
        long index = members.stream()
                .filter(member -> Long.compareUnsigned(member.id(), memberId) < 0)
                .count();
        return ttlSeconds % NODES_MAX == index % NODES_MAX;
    }
}
