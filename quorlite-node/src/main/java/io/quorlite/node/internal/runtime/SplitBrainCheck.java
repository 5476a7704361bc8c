package io.quorlite.node.internal.runtime;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.runtime.Peers.Peer;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether a cluster was replaced, that is, {@code recover force-single} made one of its members the only member
 * of a new cluster. That member keeps its ID, its address and the old cluster's CA. The check therefore does a TLS
 * handshake at each member's known address, and looks for a certificate from that CA with the same member ID but a
 * different cluster ID. No incoming message can make this check report a replacement: this node opens the connections,
 * and only to members that are neither removed nor revoked.
 *
 * <p>A new cluster is ignored while the old cluster has a leader. Two clusters then exist, and an operator must choose
 * one. Methods block for some seconds at most. Thread-safe.
 */
final class SplitBrainCheck {
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1_500);
    /**
     * The timeout of the TLS handshake with a peer. It is longer than the connect timeout, because the peer may be
     * busy, and a missed handshake would let this node vote in a cluster that has been replaced.
     */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The timeout for asking peers whether the old cluster has a leader. This node asks only after it has found that a
     * member formed a new cluster. The timeout is long, because a healthy peer may be busy, and this node stops if no
     * peer reports a leader.
     */
    private static final Duration LEADER_QUERY_TIMEOUT = Duration.ofSeconds(15);

    private static final int THREADS_MAX = 8;

    private final SSLContext tls;

    /**
     * Creates the check.
     *
     * @param tls a context that presents this node's certificate and trusts its cluster's CAs
     */
    SplitBrainCheck(SSLContext tls) {
        this.tls = tls;
    }

    /**
     * A member that formed a new single-node cluster with {@code recover force-single}, replacing the old cluster.
     *
     * @param clusterId the new cluster's ID, as 16 hexadecimal digits
     */
    record Successor(String name, String address, String clusterId) {}

    /**
     * Returns the member that replaced the cluster by forming a new one with {@code recover force-single}. Returns
     * empty if no reachable peer did, or if the old cluster still has a leader.
     */
    Optional<Successor> find(Peers peers) throws InterruptedException {
        List<Successor> found = queryAll(peers.others(), peer -> probe(peer, peers.clusterId()));
        return found.isEmpty() || hasLeader(peers) ? Optional.empty() : Optional.of(found.get(0));
    }

    /**
     * Returns a peer that has left this node's cluster by forming a new one with {@code recover force-single}, or empty
     * if none is found. Unlike {@code find}, it ignores whether the old cluster still has a leader.
     */
    Optional<Successor> findIgnoringLeader(Peers peers) throws InterruptedException {
        return queryAll(peers.others(), peer -> probe(peer, peers.clusterId())).stream()
                .findFirst();
    }

    private @Nullable Successor probe(Peer peer, String clusterId) throws IOException {
        PeerAddress address = PeerAddress.parse(peer.peer());
        try (Socket connection = new Socket()) {
            connection.connect(new InetSocketAddress(address.host(), address.port()), (int) CONNECT_TIMEOUT.toMillis());
            connection.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
            try (SSLSocket secured =
                    (SSLSocket) tls.getSocketFactory().createSocket(connection, address.host(), address.port(), true)) {
                secured.setEnabledProtocols(new String[] {"TLSv1.3"});
                secured.startHandshake();
                Certificate presented = secured.getSession().getPeerCertificates()[0];
                return presented instanceof X509Certificate certificate
                        ? successor(certificate, peer, clusterId)
                        : null;
            }
        }
    }

    /**
     * Checks whether the verified certificate that peer {@code asked} presented shows that the peer has formed a new
     * cluster: it has the peer's member ID, but a cluster ID other than {@code clusterId}. Returns the peer and its new
     * cluster ID if so, otherwise null. Does no I/O.
     */
    static @Nullable Successor successor(X509Certificate certificate, Peer asked, String clusterId) {
        LeafIdentity presented = LeafIdentity.of(certificate).orElse(null);
        if (presented == null
                || presented.role() != CertificateRole.NODE
                || !LeafIdentity.hex(presented.memberId()).equals(asked.id())
                || LeafIdentity.hex(presented.clusterId()).equals(clusterId)) {
            return null;
        }
        return new Successor(asked.name(), asked.peer(), LeafIdentity.hex(presented.clusterId()));
    }

    private boolean hasLeader(Peers peers) throws InterruptedException {
        return !queryAll(peers.others(), peer -> leaderKnownBy(peer, peers.clusterId()))
                .isEmpty();
    }

    private @Nullable String leaderKnownBy(Peer peer, String clusterId) {
        if (peer.admin() == null) {
            return null;
        }
        NodeStatus status =
                new AdminClient(Endpoint.parse("https://" + peer.admin()), tls).nodeStatus(LEADER_QUERY_TIMEOUT);
        return status.clusterId().equals(clusterId) ? status.leaderId() : null;
    }

    private interface PeerQuery<T> {
        @Nullable T ask(Peer peer) throws IOException;
    }

    /** Queries all peers in parallel and returns the non-null results. */
    private static <T> List<T> queryAll(List<Peer> peers, PeerQuery<T> query) throws InterruptedException {
        if (peers.isEmpty()) {
            return List.of();
        }
        ExecutorService callers =
                Executors.newFixedThreadPool(Math.min(THREADS_MAX, peers.size()), DaemonThreads.named("succession"));
        try {
            List<Future<@Nullable T>> asked = callers.invokeAll(peers.stream()
                    .map(peer -> (Callable<@Nullable T>) () -> queryOrNull(query, peer))
                    .toList());
            return asked.stream()
                    .map(SplitBrainCheck::<T>resultOf)
                    .filter(Objects::nonNull)
                    .toList();
        } finally {
            callers.shutdownNow();
        }
    }

    private static <T> @Nullable T queryOrNull(PeerQuery<T> query, Peer peer) {
        try {
            return query.ask(peer);
        } catch (IOException | AgentException e) {
            return null; // the peer is unreachable or has no trusted certificate
        }
    }

    private static <T> @Nullable T resultOf(Future<@Nullable T> answered) {
        try {
            return answered.get();
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
