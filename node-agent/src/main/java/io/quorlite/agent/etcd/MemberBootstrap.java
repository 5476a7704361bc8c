package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_CLUSTER;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_CLUSTER_STATE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_CLUSTER_TOKEN;
import static io.quorlite.agent.etcd.flags.EtcdFlag.NAME;

import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.flags.UnsupportedFlag;
import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.node.internal.cluster.replicas.ClusterListing;
import io.quorlite.node.internal.cluster.replicas.ClusterListing.Listed;
import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.StartNotice;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a member enters its cluster, by etcd's rules: a member with data resumes, and one without data founds a cluster
 * or joins the one that {@code member add} has prepared.
 *
 * @param founders the members of a new cluster; empty if the member resumes or joins
 * @param invitation the ids of a joining member; otherwise null
 * @param joinsAsVoter whether the member joins and the cluster will promote it
 */
record MemberBootstrap(
        String token,
        PeerAddress address,
        List<Member> founders,
        DatastoreConfig.@Nullable Invitation invitation,
        boolean joinsAsVoter) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberBootstrap.class);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final long JOIN_PAUSE_MILLIS = 250;

    /**
     * Decides how the member starts. Blocks while it queries the peers of a member without data.
     *
     * @throws AgentException if the member must not start
     */
    static MemberBootstrap of(
            FlagValues flags, DataFolder folder, EtcdPeerPort port, StartAction action, FounderRestore founder)
            throws IOException, InterruptedException {
        if (action == StartAction.OPEN) {
            return resume(flags, folder);
        }
        new ForceRequest(flags, folder).consumeFile();
        Optional<Replicas> replicas = EtcdReplicas.of(flags);
        if (replicas.isPresent()) {
            MemberBootstrap bootstrap = new EtcdReplicas(port).bootstrap(replicas.get(), folder, founder);
            return founder.hasRestored() ? resume(flags, folder) : bootstrap;
        }
        flags.unsupported().forEach((flag, value) -> {
            if (flag.handling() == UnsupportedFlag.Handling.REFUSED_AT_BOOTSTRAP && !flag.isOff(value)) {
                throw new AgentException(ErrorKind.USAGE, flag + " is not supported: " + flag.reason());
            }
        });
        InitialCluster cluster = InitialCluster.of(flags, port.usesTls());
        String token = flags.text(INITIAL_CLUSTER_TOKEN);
        if (intent(flags) == StartIntent.ETCD_EXISTING) {
            return join(cluster, token, port);
        }
        if (cluster.others().isEmpty() && action != StartAction.JOIN) {
            StartNotice.post(folder, "it has no data, and is waiting to restore its backup, if there is one");
            founder.await(
                    soleMember(folder, cluster.self().name(), cluster.self().peerAddress()));
            return founder.hasRestored() ? resume(flags, folder) : founding(cluster, token);
        }
        return foundOrRejoin(cluster, token, port, action, founder);
    }

    static StartIntent intent(FlagValues flags) {
        boolean joins = flags.choice(INITIAL_CLUSTER_STATE, "new", "existing").equals("existing");
        return flags.isSet(EtcdFlag.QUORLITE_REPLICAS)
                ? StartIntent.ETCD_REPLICA
                : joins ? StartIntent.ETCD_EXISTING : StartIntent.ETCD_NEW;
    }

    private static MemberBootstrap founding(InitialCluster cluster, String token) {
        return new MemberBootstrap(token, cluster.self().peerAddress(), cluster.members(), null, false);
    }

    /** Returns the configuration of a restored cluster's first member. */
    static DatastoreConfig soleMember(DataFolder folder, String name, PeerAddress address) {
        return DatastoreConfig.builder(folder.root())
                .name(name)
                .peerListen(address)
                .peerAdvertise(address)
                .build();
    }

    /**
     * Handles {@code --initial-cluster-state=new}: founds the cluster, or joins it if a running peer shows that this
     * member was added again. A launcher such as a StatefulSet always passes that state, even to a member that was
     * removed and added again. Peers that still run a cluster with another token are ignored.
     */
    private static MemberBootstrap foundOrRejoin(
            InitialCluster cluster, String token, EtcdPeerPort port, StartAction action, FounderRestore restore)
            throws InterruptedException {
        Member self = cluster.self();
        List<ClusterListing> listings = PeerListings.fetchAll(port.client(), cluster.otherAddresses());
        boolean founded = false;
        for (ClusterListing listing : listings) {
            Optional<Listed> founder = listing.member(self.id());
            Optional<Listed> added =
                    founder.isPresent() ? Optional.empty() : PeerListings.at(listing, self.peerAddress());
            if (added.map(Listed::started).orElse(true) && listing.isOfOtherCluster(token, cluster.members())) {
                LOG.warn(
                        "a peer still runs the cluster {}, which has another {}; this member waits for the peers of its new cluster",
                        Long.toHexString(listing.clusterId()),
                        INITIAL_CLUSTER_TOKEN);
                continue;
            }
            founded = true;
            if (added.isPresent()) {
                return invited(token, self.peerAddress(), listing, added.get());
            }
            if (founder.isEmpty() && listing.current()) {
                throw notAdded(cluster, port);
            }
            founder.ifPresent(MemberBootstrap::requireUnstarted);
        }
        if (!founded || !action.mayFound()) {
            restore.requireNoHistory();
        }
        return founding(cluster, token);
    }

    private static MemberBootstrap invited(String token, PeerAddress address, ClusterListing listing, Listed member) {
        requireUnstarted(member);
        var invitation = new DatastoreConfig.Invitation(listing.clusterId(), member.id());
        return new MemberBootstrap(token, address, List.of(), invitation, !member.learner());
    }

    private static AgentException notAdded(InitialCluster cluster, EtcdPeerPort port) {
        PeerAddress address = cluster.self().peerAddress();
        return new AgentException(
                ErrorKind.CONFLICT,
                "cannot join: the cluster has no member with the peer address " + address
                        + ". Add the member first: etcdctl member add "
                        + cluster.self().name()
                        + " --peer-urls=" + (port.usesTls() ? "https://" : "http://") + address);
    }

    /**
     * Returns whether the cluster expects a new member at this member's address, in the place of {@code own}. Blocks
     * while it queries the peers.
     */
    static boolean isAddedAgain(FlagValues flags, MemberIdentity own, EtcdPeerPort port) throws InterruptedException {
        try {
            InitialCluster cluster = InitialCluster.of(flags, port.usesTls());
            return PeerListings.fetchAll(port.client(), cluster.otherAddresses()).stream()
                    .filter(listing -> listing.member(own.memberId()).isEmpty())
                    .flatMap(listing -> PeerListings.at(listing, cluster.self().peerAddress()).stream())
                    .anyMatch(member -> !member.started());
        } catch (AgentException e) { // not fatal: a member with data needs no valid --initial-cluster
            LOG.debug("cannot query the members in {}", INITIAL_CLUSTER, e);
            return false;
        }
    }

    private static MemberBootstrap resume(FlagValues flags, DataFolder folder)
            throws IOException, InterruptedException {
        ForceRequest force = new ForceRequest(flags, folder);
        force.obey();
        try (StoppedDirectory directory = StoppedDirectory.open(folder.root())) {
            if (!directory.identity().name().equals(flags.text(NAME))) {
                directory.rename(flags.text(NAME));
            }
            force.consumeFile();
            MemberIdentity identity = directory.identity();
            PeerAddress address = identity.networked()
                    ? identity.self().peerAddress()
                    : flags.urls(INITIAL_ADVERTISE_PEER_URLS).get(0).address();
            return new MemberBootstrap(identity.clusterToken(), address, List.of(), null, false);
        }
    }

    private static MemberBootstrap join(InitialCluster cluster, String token, EtcdPeerPort port)
            throws InterruptedException {
        PeerAddress address = cluster.self().peerAddress();
        Map<String, String> problems = new TreeMap<>();
        long deadlineNanos = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        boolean listed = false;
        do {
            for (Member peer : cluster.others()) {
                try {
                    ClusterListing listing = PeerListings.fetch(port.client(), peer.peerAddress());
                    listed = true;
                    Optional<Listed> member = PeerListings.at(listing, address);
                    if (member.isPresent()) {
                        return invited(token, address, listing, member.get());
                    }
                } catch (IOException e) {
                    problems.put(peer.toString(), ErrorTranslator.describe(e));
                }
            }
            TimeUnit.MILLISECONDS.sleep(JOIN_PAUSE_MILLIS);
        } while (!listed && !cluster.others().isEmpty() && System.nanoTime() - deadlineNanos < 0);
        if (listed) {
            throw notAdded(cluster, port);
        }
        throw new AgentException(
                ErrorKind.UNREACHABLE,
                "cannot fetch cluster info from peer urls " + problems
                        + ". If such a member runs, read its log, because it may have rejected this member's peer"
                        + " certificate. With " + INITIAL_CLUSTER_STATE
                        + "=existing, " + INITIAL_CLUSTER + " must name a running member of the cluster");
    }

    /** Refuses to give an empty directory the id of a member that may have acknowledged writes or cast votes. */
    private static void requireUnstarted(Listed member) {
        if (member.started()) {
            String id = Long.toHexString(member.id());
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "member " + id + " has already been bootstrapped, but its data directory is empty. Restore the"
                            + " directory, or run 'etcdctl member remove " + id
                            + "' and 'etcdctl member add', and start again. To found a new cluster instead, stop all old members first");
        }
    }

    void configure(DatastoreConfig.Builder config) {
        config.clusterToken(token).peers(founders).peerAdvertise(address);
        if (invitation != null) {
            config.invitation(invitation);
        }
    }
}
