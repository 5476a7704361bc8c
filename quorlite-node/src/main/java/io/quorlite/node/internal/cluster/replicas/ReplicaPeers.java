package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The requests that a replica sends to the others, which are named by their peer addresses. The methods block. */
public interface ReplicaPeers {
    Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

    /** Asks a peer to add the replica with this ordinal, which has no data. */
    JoinResponse join(PeerAddress peer, int ordinal) throws IOException;

    /** Returns the member lists of the peers that respond. */
    List<ClusterListing> listings(List<PeerAddress> peers) throws InterruptedException;
}
