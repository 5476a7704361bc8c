package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.FORCE_NEW_CLUSTER;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.NAME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_TRUSTED_CA_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.QUORLITE_REPLICAS;

import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerRoutes;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.MemberOrders;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.ExpectedMember;
import io.quorlite.node.internal.cluster.replicas.ClusterListing;
import io.quorlite.node.internal.cluster.replicas.JoinResponse;
import io.quorlite.node.internal.cluster.replicas.ReplicaBootstrap;
import io.quorlite.node.internal.cluster.replicas.ReplicaKeeper;
import io.quorlite.node.internal.cluster.replicas.ReplicaPeers;
import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;

/** Connects the {@link Replicas} of {@code --quorlite-replicas} through the peer port. */
record EtcdReplicas(EtcdPeerPort port) implements ReplicaPeers {

    /**
     * Returns the declared members, or empty if the flag is not set.
     *
     * @throws AgentException if the other flags are incompatible with {@code --quorlite-replicas}
     */
    static Optional<Replicas> of(FlagValues flags) {
        if (!flags.isSet(QUORLITE_REPLICAS)) {
            return Optional.empty();
        }
        Matcher name = Replicas.POD_NAME.matcher(flags.text(NAME));
        List<EtcdUrl> urls = flags.urls(INITIAL_ADVERTISE_PEER_URLS);
        if (!name.matches()) {
            throw flags.invalid(NAME, QUORLITE_REPLICAS + " needs the name of a StatefulSet's pod, such as etcd-0");
        }
        if (urls.size() != 1
                || urls.get(0).isUnix()
                || !(urls.get(0).address().host() + ".").startsWith(name.group() + ".")) {
            throw flags.invalid(
                    INITIAL_ADVERTISE_PEER_URLS,
                    QUORLITE_REPLICAS + " needs one URL whose host begins with the name, such as http://" + name.group()
                            + ".SERVICE:2380");
        }
        if (urls.get(0).usesTls() && !flags.isSet(PEER_TRUSTED_CA_FILE)) {
            throw flags.invalid(
                    QUORLITE_REPLICAS,
                    "with TLS, only a verified peer may replace a member; set " + PEER_TRUSTED_CA_FILE);
        }
        if (flags.isOn(FORCE_NEW_CLUSTER)) {
            throw flags.invalid(
                    QUORLITE_REPLICAS,
                    FORCE_NEW_CLUSTER + " would split the cluster, because all pods get the flag. Create the file "
                            + FORCE_NEW_CLUSTER.key()
                            + " in the data directory of one member, and restart that member");
        }
        Replicas replicas =
                new Replicas(flags.text(QUORLITE_REPLICAS), name, urls.get(0).address());
        try {
            var unused = replicas.count();
        } catch (IOException e) {
            throw flags.invalid(QUORLITE_REPLICAS, ErrorTranslator.describe(e));
        }
        return Optional.of(replicas);
    }

    @Override
    public JoinResponse join(PeerAddress peer, int ordinal) throws IOException {
        return Json.read(
                port.client().post(peer, JoinResponse.PATH + "?ordinal=" + ordinal, JOIN_TIMEOUT), JoinResponse.class);
    }

    @Override
    public List<ClusterListing> listings(List<PeerAddress> peers) throws InterruptedException {
        try {
            return PeerListings.fetchAll(port.client(), peers);
        } catch (AgentException peerRunsEtcd) {
            return List.of();
        }
    }

    /** Blocks, without a time limit, until a member without data may join or found the cluster. */
    MemberBootstrap bootstrap(Replicas replicas, DataFolder folder, FounderRestore founder)
            throws IOException, InterruptedException {
        port.routes().onPost(JoinResponse.PATH, request -> reply(JoinResponse.empty(replicas.count())));
        try (PeerServer server = PeerServer.start(port)) {
            PeerAddress address = replicas.address(replicas.ordinal());
            DatastoreConfig.Invitation invitation = new ReplicaBootstrap(
                            replicas,
                            this,
                            () -> founder.attempt(MemberBootstrap.soleMember(folder, replicas.name(0), address)),
                            folder)
                    .await()
                    .invitation();
            // IDs are derived from the cluster token, so a random token keeps a new cluster from reusing the IDs of an
            // earlier cluster at the same addresses.
            String token = UUID.randomUUID().toString();
            return invitation != null
                    ? new MemberBootstrap(token, address, List.of(), invitation, true)
                    : new MemberBootstrap(
                            token, address, List.of(new Member(0, replicas.name(0), address, false)), null, false);
        } finally {
            port.routes().remove(JoinResponse.PATH);
        }
    }

    ReplicaKeeper keep(Replicas replicas, MemberStore store) {
        ReplicaKeeper keeper = ReplicaKeeper.start(replicas, store, this, (name, address) -> {
            ExpectedMember added = MemberOrders.newcomer(address, false);
            ReplicaKeeper.require(store.memberOrders().add(added), "adding " + address);
            return new JoinResponse(
                    new DatastoreConfig.Invitation(store.status().clusterId(), added.id()), null, 0, "");
        });
        port.routes().onPost(JoinResponse.PATH, request -> reply(keeper.join(request.parameter("ordinal"))));
        return keeper;
    }

    private static PeerRoutes.Reply reply(JoinResponse response) {
        return PeerRoutes.Reply.text(200, Json.write(response));
    }
}
