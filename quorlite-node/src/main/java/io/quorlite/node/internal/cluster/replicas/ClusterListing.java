package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.Sha256;
import io.quorlite.replication.Member;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's member list, which a starting member requests from a peer to find its own identity.
 *
 * @param current whether a quorum has confirmed the list
 * @param tokenHash the hash of the cluster token in the peer's flags; null if it has none
 */
public record ClusterListing(
        long clusterId,
        List<Listed> members,
        boolean current,
        @Nullable String tokenHash) {
    public static final String PATH = "/quorlite/members";

    private static final long SYNC_SECONDS = 2;

    /**
     * A member of the cluster.
     *
     * @param started whether the member has ever served, and so must have data
     */
    public record Listed(long id, String address, boolean learner, boolean started) {}

    /** Lists the members that {@code store} knows. Without a quorum, the list may be stale. Blocks. */
    public static ClusterListing of(MemberStore store) {
        boolean current = false;
        try {
            if (store.recentReplication().leaderId() != 0) {
                store.system().sync().get(SYNC_SECONDS, TimeUnit.SECONDS);
                // A snapshot's data may be ahead of its membership, which arrives with the log entries after the
                // snapshot record.
                long appliedIndex = store.status().appliedIndex();
                current = store.status().replication().commitIndex() >= appliedIndex
                        && !store.members().isEmpty();
            }
        } catch (ExecutionException | TimeoutException noQuorum) {
            // Return the possibly stale member list: a founding member that starts late needs it before there is a
            // quorum.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new ClusterListing(store.status().clusterId(), known(store), current, null);
    }

    /** Returns the members and the expected members, as far as {@code store} has applied the log. */
    public static List<Listed> known(MemberStore store) {
        // Read the expected members first: a joining member moves from that list to the member list, so this order
        // cannot miss it.
        Map<Long, Listed> members = new LinkedHashMap<>();
        store.memberOrders()
                .expected()
                .forEach(each -> members.put(
                        each.id(), new Listed(each.id(), each.address().toString(), each.learner(), false)));
        for (Member each : store.members()) {
            members.put(
                    each.id(),
                    new Listed(
                            each.id(),
                            each.peerAddress().toString(),
                            each.learner(),
                            !each.clientUrls().isEmpty()));
        }
        return List.copyOf(members.values());
    }

    public Optional<Listed> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    public ClusterListing withToken(String token) {
        return new ClusterListing(clusterId, members, current, hash(token));
    }

    /**
     * Returns whether this list is known to be of another cluster than the one that {@code founders} form with
     * {@code token}. A different token alone proves nothing, because a member with data ignores its flag.
     */
    public boolean isOfOtherCluster(String token, List<Member> founders) {
        return tokenHash != null
                && !tokenHash.equals(hash(token))
                && founders.stream().allMatch(founder -> member(founder.id()).isEmpty());
    }

    private static String hash(String token) {
        return HexFormat.of().formatHex(Sha256.of(token));
    }
}
