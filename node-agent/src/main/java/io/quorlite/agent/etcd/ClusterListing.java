package io.quorlite.agent.etcd;

import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.datastore.Datastore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster's member list, which a starting member requests from a peer to find its own identity.
 *
 * @param current whether a quorum has confirmed the list
 */
record ClusterListing(long clusterId, List<Listed> members, boolean current) {
    static final String PATH = "/quorlite/members";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterListing.class);
    private static final long SYNC_SECONDS = 2;
    private static final Duration ALL_TIMEOUT = Duration.ofSeconds(4);

    /**
     * A member of the cluster.
     *
     * @param started whether the member has ever served, and so must have data
     */
    record Listed(long id, String address, boolean learner, boolean started) {}

    /** Lists the members that {@code store} knows. Without a quorum, the list may be stale. Blocks. */
    static ClusterListing of(Datastore store) {
        boolean current = false;
        try {
            if (store.recentReplication().leaderId() != 0) {
                store.system().sync().get(SYNC_SECONDS, TimeUnit.SECONDS);
                current = true;
            }
        } catch (ExecutionException | TimeoutException noQuorum) {
            // Return the possibly stale member list: a founding member that starts late needs it before there is a
            // quorum.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new ClusterListing(store.status().clusterId(), known(store), current);
    }

    /** Returns the members and the expected members, as far as {@code store} has applied the log. */
    static List<Listed> known(Datastore store) {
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

    Optional<Listed> member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst();
    }

    /** Returns the member that has this peer address. May block for DNS lookups. */
    Optional<Listed> at(PeerAddress address) {
        return members.stream()
                .filter(member -> InitialCluster.sameAddress(PeerAddress.parse(member.address()), address))
                .findFirst();
    }

    /**
     * Returns the lists of the peers that respond. A proxy may accept the connection for a peer that is down, so all
     * requests share one short timeout.
     *
     * @throws AgentException if a peer runs etcd
     */
    static List<ClusterListing> fetchAll(PeerClient client, List<PeerAddress> peers) throws InterruptedException {
        List<FutureTask<ClusterListing>> queries = new ArrayList<>();
        for (PeerAddress peer : peers) {
            FutureTask<ClusterListing> query = new FutureTask<>(() -> fetch(client, peer));
            DaemonThreads.start("bootstrap-query", query);
            queries.add(query);
        }
        List<ClusterListing> listings = new ArrayList<>();
        long deadlineNanos = System.nanoTime() + ALL_TIMEOUT.toNanos();
        for (FutureTask<ClusterListing> query : queries) {
            try {
                listings.add(query.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException e) {
                if (e.getCause() instanceof AgentException refusal) {
                    throw refusal;
                }
                LOG.debug("a peer has no member list", e);
            }
        }
        return listings;
    }

    /**
     * Requests the list of one peer.
     *
     * @throws IOException if the peer is unreachable or has no list
     * @throws AgentException if the peer runs etcd
     */
    static ClusterListing fetch(PeerClient client, PeerAddress peer) throws IOException {
        try (PeerClient.Response response = client.get(peer, PATH)) {
            if (response.isQuorlite()) {
                if (response.status() != 200) {
                    throw new IOException("the peer is still starting");
                }
                return Json.read(response.text(), ClusterListing.class);
            }
        } catch (AgentException e) {
            throw new IOException("the peer's member list is malformed", e);
        }
        if (client.isEtcd(peer)) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "the member at " + peer + " runs etcd, and Quorlite cannot share a cluster with etcd members."
                            + " Stop all etcd members, then start Quorlite on each with its data directory");
        }
        throw new IOException("the server there is not Quorlite");
    }
}
