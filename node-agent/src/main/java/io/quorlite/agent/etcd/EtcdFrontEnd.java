package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.ADVERTISE_CLIENT_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.AUTH_TOKEN_TTL;
import static io.quorlite.agent.etcd.flags.EtcdFlag.BCRYPT_COST;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CLIENT_CERT_AUTH;
import static io.quorlite.agent.etcd.flags.EtcdFlag.GRPC_KEEPALIVE_INTERVAL;
import static io.quorlite.agent.etcd.flags.EtcdFlag.GRPC_KEEPALIVE_MIN_TIME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.GRPC_KEEPALIVE_TIMEOUT;
import static io.quorlite.agent.etcd.flags.EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_CLIENT_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.MAX_CONCURRENT_STREAMS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.MAX_LEARNERS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.WAL_DIR;

import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.agent.etcd.peer.PeerRoutes.Reply;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.agent.etcd.takeover.EtcdSetup;
import io.quorlite.agent.etcd.takeover.Placeholder;
import io.quorlite.agent.etcd.takeover.Takeover;
import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.internal.service.PeerUrls;
import io.quorlite.internal.node.HostSettings;
import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.routes.DefragRoute;
import io.quorlite.node.internal.admin.routes.DefragRoute.DefragResult;
import io.quorlite.node.internal.cluster.replicas.ClusterListing;
import io.quorlite.node.internal.cluster.replicas.JoinResponse;
import io.quorlite.node.internal.cluster.replicas.ReplicaKeeper;
import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.data.restore.StartupSalvage;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.runtime.FrontEnd;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.grpc.KeepAlive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the node's store and server with the listeners, identity and launcher protocol of etcd. */
final class EtcdFrontEnd implements FrontEnd {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdFrontEnd.class);
    private static final String STATUS_PATH = "/quorlite/status";
    private static final String DEFRAGMENT_PATH = "/quorlite/defragment";
    private static final int STREAMS_MAX = 10_000;
    private static final long POLL_MILLIS = 20;

    private final FlagValues flags;
    private final DataFolder folder;
    private final Listeners listeners;
    private final @Nullable String systemdSocket;
    private final List<String> clientUrls;
    private final AccessConfig access;
    private final HostSettings host;
    private final ServerHostSettings serverHost;
    private final int streamsMax;
    private final Optional<Replicas> replicas;
    private @Nullable MemberBootstrap bootstrap;
    private @Nullable StartingProbes probes;
    private @Nullable Placeholder placeholder;
    private @Nullable ReplicaKeeper keeper;
    private volatile Supplier<List<String>> plaintextMembers = List::of;

    /**
     * Creates the front end, and validates the flags that it uses.
     *
     * @param systemdSocket the socket on which systemd waits for the node, or null
     */
    EtcdFrontEnd(
            FlagValues flags,
            DataFolder folder,
            Listeners listeners,
            TokenSettings tokens,
            @Nullable String systemdSocket) {
        this.flags = flags;
        this.folder = folder;
        this.listeners = listeners;
        this.systemdSocket = systemdSocket;
        this.replicas = EtcdReplicas.of(flags);
        this.clientUrls =
                flags.urls(ADVERTISE_CLIENT_URLS).stream().map(EtcdUrl::text).toList();
        if (clientUrls.isEmpty()) {
            throw flags.invalid(ADVERTISE_CLIENT_URLS, "give at least one URL");
        }
        this.access = new AccessConfig(
                tokens,
                bcryptCost(flags),
                flags.isOn(CLIENT_CERT_AUTH) ? AccessConfig::commonName : certificate -> Caller.NOBODY,
                true);
        long tokenSeconds = flags.number(AUTH_TOKEN_TTL, 0, Integer.MAX_VALUE);
        this.host = new HostSettings(
                listeners.peers(),
                tokenSeconds == 0 ? HostSettings.DEFAULT.authTokenLifetime() : Duration.ofSeconds(tokenSeconds));
        this.serverHost = new ServerHostSettings(
                listeners.clients(), keepAlive(flags), (int) flags.number(MAX_LEARNERS, 0, Integer.MAX_VALUE));
        long streams = flags.number(MAX_CONCURRENT_STREAMS, 0, Long.MAX_VALUE);
        this.streamsMax = streams == 0 ? STREAMS_MAX : (int) Math.min(streams, STREAMS_MAX);
        String version = EtcdServerConfig.DEFAULT_VERSION;
        Map<String, String> versions =
                new TreeMap<>(Map.of("etcdserver", version, "etcdcluster", version.replaceFirst("\\d+$", "0")));
        listeners.peers().routes().put("/version", () -> Reply.text(200, Json.write(versions)));
    }

    /** As in etcd, a cost that bcrypt does not support selects the default. */
    private static int bcryptCost(FlagValues flags) {
        long cost = flags.number(BCRYPT_COST, 0, Long.MAX_VALUE);
        return cost < 4 || cost > 31 ? AccessConfig.DEFAULT.bcryptCost() : (int) cost;
    }

    /**
     * Builds the gRPC keep-alive settings from the flags. As in etcd, a zero interval or timeout turns the server's
     * pings off, and a zero {@code --grpc-keepalive-min-time} selects gRPC's default of five minutes.
     */
    private static KeepAlive keepAlive(FlagValues flags) {
        Duration minimum = flags.duration(GRPC_KEEPALIVE_MIN_TIME);
        Duration timeout = flags.duration(GRPC_KEEPALIVE_TIMEOUT);
        Duration interval = flags.duration(GRPC_KEEPALIVE_INTERVAL);
        return new KeepAlive(
                minimum.isZero() ? Duration.ofMinutes(5) : minimum,
                timeout.isZero() ? Duration.ZERO : interval,
                timeout.isZero() ? KeepAlive.DEFAULT.timeout() : timeout);
    }

    /**
     * Empties a declared replica's directory if the others have a quorum. The leader then replaces the member, as after
     * a lost volume.
     */
    @Override
    public boolean replaceMember(String problem) throws IOException, InterruptedException {
        MemberIdentity own = IdentityFile.find(folder.root());
        if (own == null
                || replicas.isEmpty()
                || replicas.get()
                        .confirmedListings(own.clusterId(), new EtcdReplicas(listeners.peers()))
                        .isEmpty()) {
            return false;
        }
        try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
            LOG.error(
                    "{}. A new member replaces this one; its data was moved to {}",
                    problem,
                    InPlaceMove.moveNodeAside(folder.root()));
        }
        return true;
    }

    @Override
    public boolean prepare(Configuration configuration) throws IOException, InterruptedException {
        EtcdPeerPort peers = listeners.peers();
        boolean hasEtcdData = Takeover.hasEtcdData(folder.root(), setup(flags));
        if (hasEtcdData
                || !folder.hasData()
                || isFirstStart()
                || replicas.isPresent()
                || System.getenv(SalvageRequest.VARIABLE) != null) {
            probes = new StartingProbes(listeners.probes(), hasEtcdData);
        }
        StartupSalvage.runIfRequested(folder, this::withData);
        boolean wiped = Placeholder.isMissing(folder.root()) && !isFirstStart();
        Takeover.run(folder.root(), setup(flags), peers.client(), peers.routes(), () -> PeerServer.start(peers));
        moveAsideIfReplaced(wiped);
        StartAction action = DirectoryStart.prepare(folder, MemberBootstrap.intent(flags));
        FounderRestore founder = new FounderRestore(folder, configuration, folder.config(), action);
        bootstrap = MemberBootstrap.of(flags, folder, peers, action, founder);
        if (bootstrap.invitation() != null) {
            DirectoryStart.retireMember(folder, "this member has lost its data");
        }
        return founder.hasRestored();
    }

    /** Omits the replicas that list no members, because a replica without data also listens on its peer port. */
    private List<Member> withData(List<Member> others) throws InterruptedException {
        List<Member> found = new ArrayList<>();
        for (Member other : others) {
            if (replicas.isEmpty()
                    || !new EtcdReplicas(listeners.peers())
                            .listings(List.of(other.peerAddress()))
                            .isEmpty()) {
                found.add(other);
            }
        }
        return found;
    }

    @Override
    public MemberStore openStore(DatastoreConfig.Builder config) throws IOException {
        EtcdPeerPort peers = listeners.peers();
        Objects.requireNonNull(bootstrap).configure(config);
        FileTls dialing = peers.usesTls() ? null : TlsOptions.PEER.loadForDialing(flags, folder.root());
        MemberStore store = MemberStore.open(config.clientUrls(clientUrls).build(), host);
        PeerUrls urls = new PeerUrls(store);
        peers.followSchemes(urls::usesTls, dialing);
        if (peers.usesTls()) {
            plaintextMembers = () -> store.members().stream()
                    .filter(member -> !urls.usesTls(member.peerAddress()))
                    .map(Member::name)
                    .toList();
        }
        new ForceRequest(flags, folder).recordRun(store.status().clusterId());
        placeholder = Placeholder.keep(folder.root());
        peers.routes()
                .put(
                        ClusterListing.PATH,
                        () -> Reply.text(
                                200,
                                Json.write(ClusterListing.of(store)
                                        .withToken(flags.text(EtcdFlag.INITIAL_CLUSTER_TOKEN)))));
        keeper = replicas.map(declared -> new EtcdReplicas(peers).keep(declared, store))
                .orElse(null);
        return store;
    }

    static EtcdSetup setup(FlagValues flags) {
        Path wal = flags.path(WAL_DIR);
        return new EtcdSetup(
                wal == null ? "" : wal.toAbsolutePath().normalize().toString(),
                flags.urls(LISTEN_PEER_URLS).stream().anyMatch(EtcdUrl::usesTls));
    }

    /** Returns whether the member has never been ready in this directory. */
    private boolean isFirstStart() {
        return NodeLauncher.of(folder) != NodeLauncher.ETCD_COMMAND;
    }

    /**
     * Moves this member's data aside if the member was removed from the cluster, and the cluster expects a new member
     * to replace it.
     *
     * @param wiped whether the {@code member} subdirectory was deleted, which is how etcd's runbooks wipe a member
     */
    private void moveAsideIfReplaced(boolean wiped) throws IOException, InterruptedException {
        MemberIdentity own = IdentityFile.find(folder.root());
        if (own == null || !folder.hasData()) {
            return;
        }
        boolean removed = DirectorySurvey.of(folder).isRemoved();
        boolean replaced = replicas.isPresent()
                ? removed
                        || replicas.get()
                                .isDropped(own.clusterId(), own.memberId(), new EtcdReplicas(listeners.peers()))
                : (removed || wiped) && MemberBootstrap.isAddedAgain(flags, own, listeners.peers());
        if (replaced) {
            DirectoryStart.retireMember(
                    folder, "the member " + Long.toHexString(own.memberId()) + " was removed from the cluster");
        } else if (wiped && !removed) {
            Placeholder.warnOfDeletion(folder.root());
        }
    }

    @Override
    public RunningServer startServer(
            MemberStore store, EtcdServerConfig.Builder config, Supplier<CompletableFuture<String>> nodeMetrics)
            throws IOException, InterruptedException {
        if (keeper != null && isFirstStart()) {
            keeper.awaitMajority(Replicas.MAX);
        }
        if (probes != null) {
            probes.close();
        }
        listeners.deleteStaleSockets();
        return RunningServer.start(
                store,
                config.concurrentStreamsMax(streamsMax).build(),
                serverHost.withHostMetrics(nodeMetrics).withAccess(access));
    }

    @Override
    public @Nullable Instant certificateExpiry() {
        return listeners.certificateExpiry();
    }

    @Override
    public void serveDefragmentation(DefragRoute.Local own) {
        listeners
                .peers()
                .routes()
                .onPost(
                        DEFRAGMENT_PATH,
                        request -> Reply.text(
                                200, Json.write(own.defragment(Long.parseLong(request.parameter("seconds"))))));
    }

    @Override
    public DefragResult defragment(Member member, long seconds, Duration timeout) throws IOException {
        return Json.read(
                listeners.peers().client().post(member.peerAddress(), DEFRAGMENT_PATH + "?seconds=" + seconds, timeout),
                DefragResult.class);
    }

    @Override
    public NodeStatus.Addresses addresses() {
        return new NodeStatus.Addresses(
                clientUrls, flags.urls(LISTEN_PEER_URLS).get(0).target(), null);
    }

    @Override
    public List<ClusterStatus.Warning> warnings() {
        String problem = keeper == null ? "" : keeper.scaledBelowQuorum();
        List<ClusterStatus.Warning> warnings = new ArrayList<>();
        if (!problem.isEmpty()) {
            warnings.add(new ClusterStatus.Warning("W-REPLICAS", problem));
        }
        List<String> plaintext = plaintextMembers.get();
        if (!plaintext.isEmpty()) {
            warnings.add(
                    new ClusterStatus.Warning(
                            "W-PEER-PLAINTEXT",
                            "Peers connect to " + String.join(", ", plaintext)
                                    + " without TLS, because the member list has http URLs. Set https URLs with etcdctl member update."));
        }
        return warnings;
    }

    @Override
    public void serveStatus(Supplier<NodeStatus> own) {
        listeners.peers().routes().put(STATUS_PATH, () -> Reply.text(200, Json.write(own.get())));
    }

    @Override
    public NodeStatus statusOf(Member member) throws IOException {
        try (PeerClient.Response response = listeners.peers().client().get(member.peerAddress(), STATUS_PATH)) {
            if (!response.isQuorlite() || response.status() != 200) {
                throw new IOException(
                        response.isQuorlite() ? "the node is starting" : "the server there is not Quorlite");
            }
            return Json.read(response.text(), NodeStatus.class);
        }
    }

    @Override
    public void ready(MemberStore store) throws InterruptedException {
        Optional<Member> self = self(store);
        while (self.isEmpty() || !isListedInFull(store, self.get())) {
            if (store.terminated().isDone()) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            self = self(store);
        }
        try {
            reconcilePeerUrls(store, self.get());
        } catch (IOException | ExecutionException e) {
            LOG.warn("cannot record this member's peer URLs; the next start retries: {}", ErrorTranslator.describe(e));
        }
        LOG.info("ready to serve client requests on {}", flags.urls(LISTEN_CLIENT_URLS));
        if (systemdSocket != null) {
            SystemdNotification.ready(systemdSocket);
        }
    }

    private static Optional<Member> self(MemberStore store) {
        long id = store.status().replication().memberId();
        return store.members().stream().filter(member -> member.id() == id).findFirst();
    }

    /** Returns whether the other members list this member with its name, client URLs and final role. */
    private boolean isListedInFull(MemberStore store, Member self) {
        boolean promoted = bootstrap == null || !bootstrap.joinsAsVoter() || !self.learner();
        return promoted && (store.members().size() == 1 || listeners.peers().isAnnounced());
    }

    /**
     * At the first start in a directory, gives the member the peer URLs in its flags. A restored directory has a
     * placeholder peer address, which is safe to change only in a single-node cluster. Later, as in etcd, only
     * {@code member update} changes the peer URLs.
     */
    private void reconcilePeerUrls(MemberStore store, Member self)
            throws IOException, ExecutionException, InterruptedException {
        List<EtcdUrl> urls = flags.urls(INITIAL_ADVERTISE_PEER_URLS);
        PeerAddress address = urls.get(0).address();
        boolean first = isFirstStart();
        if (flags.isSet(INITIAL_ADVERTISE_PEER_URLS) && !InitialCluster.sameAddress(address, self.peerAddress())) {
            if (first && store.members().size() == 1) {
                store.memberOrders().move(self.id(), address).get();
            } else {
                LOG.warn(
                        "{} is not used, because the cluster has the address {} for this member; to change it:"
                                + " etcdctl member update {} --peer-urls={}",
                        INITIAL_ADVERTISE_PEER_URLS,
                        self.peerAddress(),
                        Long.toHexString(self.id()),
                        flags.text(INITIAL_ADVERTISE_PEER_URLS));
            }
        }
        PeerUrls listed = new PeerUrls(store);
        if (!first && !listed.haveOwnScheme(listed.of(self.id(), self.peerAddress()))) {
            LOG.warn(
                    "the member list has another scheme for this member than {}, so peers connect slowly; to correct it: etcdctl member update {} --peer-urls={}",
                    LISTEN_PEER_URLS,
                    Long.toHexString(self.id()),
                    flags.text(INITIAL_ADVERTISE_PEER_URLS));
        }
        if (first) {
            listed.store(self.id(), urls.stream().map(EtcdUrl::text).toList()).get();
            NodeLauncher.ETCD_COMMAND.claim(folder);
        }
    }

    @Override
    public void close() {
        if (keeper != null) {
            listeners.peers().routes().remove(JoinResponse.PATH);
            keeper.close();
        }
        if (probes != null) {
            probes.close();
        }
        if (placeholder != null) {
            placeholder.close();
        }
    }

    /** Exits with 0. The JVM would exit with 143 after SIGTERM, which systemd counts as a failure. */
    @Override
    public void stoppedOnRequest() {
        Runtime.getRuntime().halt(0);
    }
}
