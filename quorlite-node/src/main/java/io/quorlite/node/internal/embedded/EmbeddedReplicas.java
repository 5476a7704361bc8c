package io.quorlite.node.internal.embedded;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.cluster.join.PendingJoin;
import io.quorlite.node.internal.cluster.join.PendingJoins;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.SelfSignedCertificate;
import io.quorlite.node.internal.cluster.replicas.ClusterListing;
import io.quorlite.node.internal.cluster.replicas.JoinResponse;
import io.quorlite.node.internal.cluster.replicas.ReplicaBootstrap;
import io.quorlite.node.internal.cluster.replicas.ReplicaKeeper;
import io.quorlite.node.internal.cluster.replicas.ReplicaPeers;
import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects the {@link Replicas} of an application. A replica without data has no certificate of the cluster, so the
 * replicas use a separate port with mutual TLS from their shared secret. There, the leader issues ordinary join tokens.
 */
final class EmbeddedReplicas implements ReplicaPeers {
    private static final Logger LOG = Loggers.getLogger(EmbeddedReplicas.class);
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(4);
    private static final long TOKEN_SECONDS = 600;

    /** The distance from the admin port. The port in between is commonly the SQL port. */
    private static final int PORT_OFFSET = 2;

    private final DataFolder folder;
    private final Replicas replicas;
    private final PeerAddress listen;
    private final int votersMax;
    private final TlsIdentity identity;

    EmbeddedReplicas(DataFolder folder, NodeSettings node, int count, String secret) throws IOException {
        Matcher name = Replicas.POD_NAME.matcher(node.name());
        String host = node.peerAdvertise().host();
        if (!name.matches() || !(host + ".").startsWith(node.name() + ".")) {
            throw new IllegalArgumentException(
                    "replicas need a name such as shop-0, and an advertised host that begins with it, but got "
                            + node.name() + " and " + host);
        }
        this.folder = folder;
        this.votersMax = node.targets().voters();
        this.replicas = new Replicas(String.valueOf(count), name, node.peerAdvertise());
        this.listen =
                new PeerAddress(node.listenAdmin().host(), node.listenAdmin().port() + PORT_OFFSET);
        this.identity = SelfSignedCertificate.ofSecret(secret, host);
    }

    private AdminClient client(PeerAddress peer) {
        return new AdminClient(
                new Endpoint.Remote(new PeerAddress(peer.host(), listen.port())),
                TlsContexts.create(identity.keyManager(), identity.trustManager()));
    }

    @Override
    public JoinResponse join(PeerAddress peer, int ordinal) {
        return client(peer).post(JoinResponse.PATH + "/" + ordinal, null, JoinResponse.class, JOIN_TIMEOUT);
    }

    @Override
    public List<ClusterListing> listings(List<PeerAddress> peers) {
        List<ClusterListing> listings = new ArrayList<>();
        for (PeerAddress peer : peers) {
            try {
                listings.add(client(peer).get(ClusterListing.PATH, ClusterListing.class, LISTING_TIMEOUT));
            } catch (AgentException e) {
                LOG.debug("{} has no member list", peer, e);
            }
        }
        return listings;
    }

    private static Routes joins(Routes.Handler handler) {
        return new Routes().add("POST", JoinResponse.PATH + "/{ordinal}", handler);
    }

    private void listen(AdminServer server) throws IOException {
        server.listen(listen, identity, (certificate, address) -> new AdminCaller(CallerRole.NODE, "replica", address));
    }

    /** Moves the data of a member aside if its cluster has removed it, and returns whether it has done so. */
    boolean retireIfDropped() throws IOException, InterruptedException {
        MemberIdentity own = IdentityFile.find(folder.root());
        boolean dropped = own != null
                && (DirectorySurvey.of(folder).isRemoved()
                        || replicas.isDropped(own.clusterId(), own.memberId(), this));
        if (dropped) {
            DirectoryStart.retireMember(folder, "this member was removed from the cluster");
        }
        return dropped;
    }

    /** Deletes the certificates of a former member or of an unfinished join. */
    void discardCredentials() throws IOException {
        if (Files.exists(folder.pki())) {
            try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                JoinTicket.delete(folder);
                new PkiDirectory(folder.pki()).clear();
            }
        }
    }

    /** Blocks, without a time limit. Returns the leader's join token, or null if this replica founds the cluster. */
    @Nullable JoinToken awaitToken(ReplicaBootstrap.Founder founder) throws IOException, InterruptedException {
        try (AdminServer server = new AdminServer(joins(request -> JoinResponse.empty(replicas.count())))) {
            listen(server);
            String token = new ReplicaBootstrap(replicas, this, founder, folder)
                    .await()
                    .token();
            return token == null ? null : JoinToken.parse(token);
        }
    }

    /**
     * Serves the other replicas until the node stops. Blocks while a new cluster would acknowledge writes that only one
     * replica has.
     */
    void keep(Node node, boolean firstStart) throws IOException, InterruptedException {
        ReplicaKeeper keeper =
                node.attach(ReplicaKeeper.start(replicas, node.store(), this, (name, address) -> admit(node, name)));
        listen(node.attach(new AdminServer(joins(request -> keeper.join(request.parameter("ordinal")))
                .add("GET", ClusterListing.PATH, request -> ClusterListing.of(node.store())))));
        if (firstStart || node.store().members().size() <= 1) {
            keeper.awaitMajority(votersMax);
        }
    }

    private static JoinResponse admit(Node node, String name) {
        PendingJoins pending = new PendingJoins(node.store().system());
        Optional<PendingJoin> earlier = pending.find(name);
        if (earlier.isPresent()) {
            pending.cancel(earlier.get().id());
            return JoinResponse.refused("rolling back an earlier join");
        }
        var request = new CreateTokenRequest(TOKEN_SECONDS, 1, null, name, "created for a replica");
        return new JoinResponse(
                null, node.joins().createToken(request, AdminCaller.LOCAL).token(), 0, "");
    }
}
