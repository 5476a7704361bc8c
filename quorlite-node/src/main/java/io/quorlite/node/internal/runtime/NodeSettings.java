package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.continuous.ContinuousSettings;
import io.quorlite.node.internal.host.config.Addresses;
import io.quorlite.node.internal.host.config.Addresses.NamedPeer;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.observe.activity.UsageSettings;
import io.quorlite.node.internal.observe.tracing.TraceSettings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.roles.RoleTargets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's validated settings.
 *
 * @param secured whether the node was set up by {@code init} or {@code join}: it uses mutual TLS on every TCP port, and
 *     other nodes can join its cluster
 * @param listenMetrics the plain HTTP port for health checks and metrics, or null for none
 * @param listenSql the TLS port for SQL clients with a token, or null for none
 * @param extraNames the DNS names and IP addresses in the node's certificate besides {@code advertiseHost}
 * @param pageOrigins the CORS origins that may call the etcd API from a browser
 * @param advertiseHost the host at which other nodes and clients reach this node, if it uses TLS
 * @param peers the initial members of a static cluster without TLS; empty for a node with TLS, and for a standalone
 *     node, which opens no peer port
 * @param tokens the settings of the auth tokens that etcd API users receive at login
 * @param certificateLifetime the validity period of the node's certificates
 */
public record NodeSettings(
        String name,
        Path dataDirectory,
        boolean secured,
        List<PeerAddress> listenClient,
        PeerAddress listenPeer,
        PeerAddress listenAdmin,
        @Nullable PeerAddress listenMetrics,
        @Nullable PeerAddress listenSql,
        List<String> extraNames,
        Set<String> pageOrigins,
        String advertiseHost,
        List<NamedPeer> peers,
        String clusterToken,
        Duration electionTimeout,
        Duration watchProgressInterval,
        long quotaBytes,
        long sqlQuotaBytes,
        Duration sqlStatementTimeout,
        List<Path> sqlExtensions,
        int requestBytesMax,
        int operationsMax,
        long snapshotEntries,
        long logTailEntries,
        RoleTargets targets,
        String failureDomain,
        boolean arbiter,
        TokenSettings tokens,
        Duration certificateLifetime) {
    public static final int CLIENT_PORT = 2379;
    public static final int PEER_PORT = 2380;
    public static final int ADMIN_PORT = 2382;

    /** The value of {@code listen.client} with which a node serves clients only on its Unix socket. */
    public static final String OFF = "off";

    /**
     * The lowest value that {@code requests.maxBytes} may be set to. The requests that node-agent's own commands send
     * need this much.
     */
    public static final long REQUEST_LIMIT_MIN = 64 << 10;

    /**
     * The highest value that {@code requests.maxBytes} may be set to. Members can forward requests of this size to each
     * other, regardless of each member's setting and heap size. The {@code etcd} command has its own limit, which grows
     * with the heap.
     */
    private static final long REQUEST_LIMIT_MAX = 10 << 20;

    public static final long OPERATIONS_LIMIT_MAX = 100_000;

    /** Matches a valid CORS setting: {@code *}, or an origin as browsers send it, without a path. */
    private static final Pattern ORIGIN = Pattern.compile("\\*|https?://[^/\\s]+");

    /**
     * Reads and validates the settings.
     *
     * @param initialCluster the members of a static cluster; empty for none
     * @throws AgentException if the settings are invalid, contradictory or unsafe
     */
    public static NodeSettings of(
            Configuration config, Path dataDirectory, String initialCluster, String clusterToken) {
        if (!new DataFolder(dataDirectory).hasData()) { // an existing node keeps its name, even an invalid one
            LeafIdentity.requireName(config.where(SettingKey.NAME), config.text(SettingKey.NAME, () -> "default"));
        }
        return read(config, dataDirectory, initialCluster, clusterToken, REQUEST_LIMIT_MAX);
    }

    /** Reads and validates the settings of a node whose {@link FrontEnd} replaces the addresses and the members. */
    public static NodeSettings ofFrontEnd(Configuration config, Path dataDirectory) {
        return read(config, dataDirectory, "", "", HeapLimits.ofThisProcess().requestBytes());
    }

    private static NodeSettings read(
            Configuration config,
            Path dataDirectory,
            String initialCluster,
            String clusterToken,
            long requestLimitMax) {
        config.logLevel(); // called only for validation
        config.isLogStructured();
        TraceSettings.of(config);
        RetentionSettings.of(config);
        UsageSettings.of(config);
        // called only for validation
        var unusedScheduled = BackupSettings.of(config, dataDirectory);
        var unusedContinuous = ContinuousSettings.of(config, dataDirectory);
        boolean secured = config.isSecured();
        String name = config.text(SettingKey.NAME, () -> "default");
        List<NamedPeer> peers = initialCluster.isBlank() ? List.of() : Addresses.parseCluster(initialCluster);
        if (secured && !peers.isEmpty()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "--initial-cluster cannot be used with a node that was set up by init or join; add nodes"
                            + " to its cluster with join");
        }
        String host = config.text(SettingKey.ADVERTISE_HOST, () -> "127.0.0.1");
        return new NodeSettings(
                name,
                dataDirectory,
                secured,
                clientAddresses(config, host),
                peerAddress(config, name, peers, initialCluster, host),
                address(config, SettingKey.LISTEN_ADMIN, host, ADMIN_PORT),
                metricsAddress(config),
                sqlAddress(config),
                ExtraNames.of(config),
                pageOrigins(config),
                host,
                peers,
                clusterToken,
                electionTimeout(config),
                watchProgressInterval(config),
                quota(config),
                sqlQuota(config),
                sqlStatementTimeout(config),
                sqlExtensions(config),
                requestBytesMax(config, requestLimitMax),
                operationsMax(config),
                config.number(SettingKey.SNAPSHOT_ENTRIES, 10),
                config.number(SettingKey.LOG_TAIL_ENTRIES, 0),
                targets(config),
                config.text(SettingKey.FAILURE_DOMAIN),
                config.isArbiter(),
                tokens(config),
                config.duration(SettingKey.CERTIFICATE_LIFETIME));
    }

    private static List<PeerAddress> clientAddresses(Configuration config, String host) {
        List<String> texts = config.texts(SettingKey.LISTEN_CLIENT);
        if (texts.equals(List.of(OFF))) {
            return List.of();
        }
        List<PeerAddress> addresses = new ArrayList<>();
        for (String text : texts.isEmpty() ? List.of(new PeerAddress(host, CLIENT_PORT).toString()) : texts) {
            addresses.add(checked(config, SettingKey.LISTEN_CLIENT, text));
        }
        return addresses;
    }

    private static PeerAddress peerAddress(
            Configuration config, String name, List<NamedPeer> peers, String initialCluster, String host) {
        if (peers.isEmpty()) {
            return address(config, SettingKey.LISTEN_PEER, host, PEER_PORT);
        }
        NamedPeer self = peers.stream()
                .filter(peer -> peer.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE,
                        "--name " + name + " is not in --initial-cluster " + initialCluster
                                + ": the list must include this node's own name"));
        String own = config.text(SettingKey.LISTEN_PEER);
        return checked(
                config, SettingKey.LISTEN_PEER, own.isEmpty() ? self.address().toString() : own);
    }

    private static PeerAddress address(Configuration config, SettingKey key, String host, int port) {
        return checked(config, key, config.text(key, () -> new PeerAddress(host, port).toString()));
    }

    /**
     * Parses a listen address. Without TLS, rejects any address that is not loopback, because traffic could be
     * intercepted.
     */
    private static PeerAddress checked(Configuration config, SettingKey key, String text) {
        String option = config.get(key).origin().equals("default") ? key.option() : config.where(key);
        if (config.isSecured()) {
            return Addresses.parse(option, text.startsWith("https://") ? text.substring(8) : text);
        }
        PeerAddress address = Addresses.parse(option, text);
        Addresses.requireLoopback(option, address);
        return address;
    }

    private static @Nullable PeerAddress sqlAddress(Configuration config) {
        String text = config.text(SettingKey.LISTEN_SQL).strip();
        if (!text.isEmpty() && !config.isSecured()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    config.where(SettingKey.LISTEN_SQL)
                            + " needs a certificate; set the node up with init or join, or send SQL requests to the client port");
        }
        return text.isEmpty() ? null : checked(config, SettingKey.LISTEN_SQL, text);
    }

    /**
     * Parses the metrics listen address, or returns null if none is set. Any address is allowed without TLS, because
     * the metrics port gives no access to data.
     */
    private static @Nullable PeerAddress metricsAddress(Configuration config) {
        String text = config.text(SettingKey.LISTEN_METRICS).strip();
        if (text.startsWith("https://")) {
            throw config.invalid(
                    SettingKey.LISTEN_METRICS,
                    "this port serves only plain HTTP, so give HOST:PORT; the admin port serves the same metrics with TLS");
        }
        return text.isEmpty() ? null : Addresses.parse(config.where(SettingKey.LISTEN_METRICS), text);
    }

    private static Set<String> pageOrigins(Configuration config) {
        List<String> origins = config.texts(SettingKey.CORS);
        for (String origin : origins) {
            if (!ORIGIN.matcher(origin).matches()) {
                throw config.invalid(
                        SettingKey.CORS,
                        "must be an origin such as https://ui.example.org, or *, not '" + origin + "'");
            }
        }
        return Set.copyOf(origins);
    }

    private static Duration electionTimeout(Configuration config) {
        Duration timeout = config.duration(SettingKey.ELECTION_TIMEOUT);
        if (timeout.toMillis() < 50 || timeout.toMillis() > 50_000) {
            throw config.invalid(
                    SettingKey.ELECTION_TIMEOUT, "must be 50 to 50000 milliseconds, not " + timeout.toMillis());
        }
        return timeout;
    }

    private static Duration watchProgressInterval(Configuration config) {
        Duration interval = config.duration(SettingKey.WATCH_PROGRESS_INTERVAL);
        if (interval.compareTo(Duration.ofMillis(100)) < 0 || interval.compareTo(Duration.ofDays(1)) > 0) {
            throw config.invalid(
                    SettingKey.WATCH_PROGRESS_INTERVAL,
                    "must be 100ms to 1d, not " + config.text(SettingKey.WATCH_PROGRESS_INTERVAL));
        }
        return interval;
    }

    /** Returns the SQL quota in bytes, or 0 for no quota. */
    static long sqlQuota(Configuration config) {
        return config.text(SettingKey.SQL_QUOTA).strip().equals("0") ? 0 : config.size(SettingKey.SQL_QUOTA);
    }

    private static List<Path> sqlExtensions(Configuration config) {
        List<Path> files =
                config.texts(SettingKey.SQL_EXTENSIONS).stream().map(Path::of).toList();
        if (!files.stream().allMatch(Path::isAbsolute)) {
            throw config.invalid(SettingKey.SQL_EXTENSIONS, "needs absolute paths, not " + files);
        }
        return files;
    }

    private static Duration sqlStatementTimeout(Configuration config) {
        Duration timeout = config.duration(SettingKey.SQL_STATEMENT_TIMEOUT);
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(Duration.ofDays(365)) > 0) {
            throw config.invalid(
                    SettingKey.SQL_STATEMENT_TIMEOUT,
                    "must be 1s to 365d, not " + config.text(SettingKey.SQL_STATEMENT_TIMEOUT));
        }
        return timeout;
    }

    private static long quota(Configuration config) {
        long bytes = config.size(SettingKey.QUOTA);
        if (bytes <= 0) {
            throw config.invalid(SettingKey.QUOTA, "must be greater than 0, not " + config.text(SettingKey.QUOTA));
        }
        return bytes;
    }

    private static int requestBytesMax(Configuration config, long limitMax) {
        long bytes = config.size(SettingKey.MAX_REQUEST_BYTES);
        if (bytes < REQUEST_LIMIT_MIN || bytes > limitMax) {
            throw config.invalid(
                    SettingKey.MAX_REQUEST_BYTES,
                    "must be 64KiB to " + (limitMax >> 20) + "MiB, not " + config.text(SettingKey.MAX_REQUEST_BYTES));
        }
        return (int) bytes;
    }

    private static int operationsMax(Configuration config) {
        long operations = config.number(SettingKey.MAX_TXN_OPS, 1);
        if (operations > OPERATIONS_LIMIT_MAX) {
            throw config.invalid(
                    SettingKey.MAX_TXN_OPS, "must be at most " + OPERATIONS_LIMIT_MAX + ", not " + operations);
        }
        return (int) operations;
    }

    private static TokenSettings tokens(Configuration config) {
        try {
            return TokenSettings.parse(config.text(SettingKey.AUTH_TOKEN));
        } catch (IllegalArgumentException e) {
            throw config.invalid(SettingKey.AUTH_TOKEN, String.valueOf(e.getMessage()));
        }
    }

    private static RoleTargets targets(Configuration config) {
        int voters = Math.toIntExact(Math.min(config.number(SettingKey.VOTERS, 1), 100));
        int standbys = Math.toIntExact(Math.min(config.number(SettingKey.STANDBYS, 0), 100));
        try {
            return new RoleTargets(voters, standbys);
        } catch (IllegalArgumentException e) {
            throw config.invalid(
                    String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).startsWith("voters")
                            ? SettingKey.VOTERS
                            : SettingKey.STANDBYS,
                    String.valueOf(e.getMessage()));
        }
    }

    /**
     * Stores the configured target numbers of voters and standbys (learners kept ready to replace a voter) in the
     * cluster metadata. Called on a cluster's first node, so that nodes that join later need not configure these
     * numbers.
     */
    void setTargets(MemberStore store) throws IOException {
        DatastoreWaits.awaitOrThrowIo(store.system().sync(), "reading the cluster metadata");
        if (targets.equals(RoleTargets.DEFAULT)
                && store.system().get(RoleTargets.RECORD_NAME).isPresent()) {
            return; // the survivor of a quorum loss keeps the numbers that another node stored
        }
        try {
            store.roleTargets(targets).get(30, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("cannot store the cluster's target numbers of voters and standbys", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted during the node's first start", e);
        }
    }

    /** Returns the DNS names and IP addresses that the node's certificate must have. */
    public List<String> certificateHosts() {
        return certificateHosts(extraNames);
    }

    List<String> certificateHosts(List<String> extra) {
        return Stream.concat(Stream.of(advertiseHost), extra.stream()).toList();
    }

    public PeerAddress peerAdvertise() {
        return new PeerAddress(advertiseHost, listenPeer.port());
    }

    String adminAdvertise() {
        return new PeerAddress(advertiseHost, listenAdmin.port()).toString();
    }

    public List<String> clientUrls() {
        if (!secured) {
            return listenClient.stream().map(address -> "http://" + address).toList();
        }
        return listenClient.stream()
                .limit(1)
                .map(first -> "https://" + new PeerAddress(advertiseHost, first.port()))
                .toList();
    }

    /** Returns the datastore configuration for the first member of a new cluster that other nodes can join. */
    public DatastoreConfig firstMember() {
        return datastore().peerAdvertise(peerAdvertise()).build();
    }

    DatastoreConfig.Builder datastore() {
        List<Member> members = new ArrayList<>();
        for (NamedPeer peer : peers) {
            members.add(new Member(0, peer.name(), peer.address(), false));
        }
        DatastoreConfig.Builder config = DatastoreConfig.builder(dataDirectory);
        sqlExtensions.forEach(config::sqlExtension);
        return config.name(name)
                .clusterToken(clusterToken)
                .peers(members)
                .peerListen(listenPeer)
                .clientUrls(clientUrls())
                .electionTimeout(electionTimeout)
                .watchProgressInterval(watchProgressInterval)
                .quotaBytes(quotaBytes)
                .sqlQuotaBytes(sqlQuotaBytes)
                .sqlStatementTimeout(sqlStatementTimeout)
                .requestBytesMax(requestBytesMax)
                .operationsMax(operationsMax)
                .snapshotEntries(snapshotEntries)
                .logTailEntries(logTailEntries);
    }
}
