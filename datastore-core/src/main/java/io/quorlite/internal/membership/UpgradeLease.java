package io.quorlite.internal.membership;

import io.quorlite.replication.Member;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * The lease that {@code node-agent upgrade} holds while it upgrades or rolls back a node. The lease's granted TTL in
 * seconds, modulo {@link #NODES_MAX}, is that node's index in the list of members sorted by ID. Earlier releases use
 * the same encoding.
 *
 * <p>The index shifts if a member joins, rejoins or leaves. The holder therefore also has a <i>claim</i>: a second
 * lease with the same TTL, whose ID derives from the node's name. Earlier releases make no claim.
 */
public final class UpgradeLease {
    public static final long ID = 0x71756f7275706772L;
    public static final int NODES_MAX = 100;

    private UpgradeLease() {}

    /** Returns the lease ID of a node's claim. */
    public static long claimOf(String name) {
        return UUID.nameUUIDFromBytes((ID + name).getBytes(StandardCharsets.UTF_8))
                        .getMostSignificantBits()
                & Long.MAX_VALUE;
    }

    /**
     * Returns the holder's index in the members, or empty if the lease does not exist.
     *
     * @param names the names of the members, sorted by ID
     * @param grantedSeconds returns the TTL with which a lease was granted, or 0 if that lease does not exist
     */
    public static OptionalInt holder(List<String> names, LongUnaryOperator grantedSeconds) {
        long ttlSeconds = grantedSeconds.applyAsLong(ID);
        if (ttlSeconds == 0) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(IntStream.range(0, names.size())
                .filter(index -> grantedSeconds.applyAsLong(claimOf(names.get(index))) == ttlSeconds)
                .findFirst()
                .orElse((int) (ttlSeconds % NODES_MAX)));
    }

    /** Returns whether the member {@code memberId} is the {@linkplain #holder holder}. */
    public static boolean isHeldFor(long memberId, List<Member> members, LongUnaryOperator grantedSeconds) {
        List<Member> sorted = members.stream()
                .sorted(Comparator.comparing(Member::id, Long::compareUnsigned))
                .toList();
        return holder(sorted.stream().map(Member::name).toList(), grantedSeconds).stream()
                .anyMatch(index -> index < sorted.size() && sorted.get(index).id() == memberId);
    }
}
