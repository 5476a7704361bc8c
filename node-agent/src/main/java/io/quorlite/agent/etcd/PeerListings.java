package io.quorlite.agent.etcd;

import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.cluster.replicas.ClusterListing;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests member lists through the peer port of the {@code etcd} command. Stateless. */
final class PeerListings {
    private static final Logger LOG = LoggerFactory.getLogger(PeerListings.class);
    private static final Duration ALL_TIMEOUT = Duration.ofSeconds(4);

    private PeerListings() {}

    /** Returns the member that has this peer address. May block for DNS lookups. */
    static Optional<ClusterListing.Listed> at(ClusterListing listing, PeerAddress address) {
        return listing.members().stream()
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
        try (PeerClient.Response response = client.get(peer, ClusterListing.PATH)) {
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
                    ErrorKind.CONFLICT,
                    "the member at " + peer + " runs etcd, and Quorlite cannot share a cluster with etcd members."
                            + " Stop all etcd members, then start Quorlite on each with its data directory");
        }
        throw new IOException("the server there is not Quorlite");
    }
}
