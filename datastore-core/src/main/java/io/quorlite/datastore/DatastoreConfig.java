package io.quorlite.datastore;

import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.roles.RoleTargets;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member's configuration. Create it with a {@link Builder}, whose methods document the defaults. Immutable.
 *
 * @param directory the data directory
 * @param name the member's name, unique in the cluster
 * @param clusterToken distinguishes clusters that are bootstrapped with the same names and addresses
 * @param peers the initial members, including this one; must be identical on all of them. An id of 0 is derived from
 *     the token, name and address. If empty, the members stored in the directory are used, or the first start creates a
 *     single-node cluster
 * @param peerListen the address on which to listen for other members; with port 0, this member's own address in
 *     {@code peers}. A single-node cluster does not listen unless {@code peerAdvertise} is set
 * @param clientUrls the client URLs that this member advertises; replicated to all members
 * @param electionTimeout the Raft election timeout. If the leader's process exits, a new leader is elected within this
 *     time. If the leader stops responding while its connections stay open, as on an overloaded or vanished host, it
 *     takes four to eight times as long
 * @param requestTimeout the time after which a request completes at the latest, with a result or an error
 * @param quotaBytes the key-value database's size in use at which writes that add data are rejected
 * @param requestBytesMax the limit on the total size of the keys and values in one request
 * @param operationsMax the limit on the compares, and on the operations in each branch, of one transaction
 * @param applyLagMax the limit on committed but unapplied entries; above it, writes are rejected
 * @param readThreads the number of threads, each with a database connection, that serve reads
 * @param logSegmentBytes the size of a Raft log segment file
 * @param logTailEntries the number of applied entries that the Raft log retains for slightly lagging followers
 * @param snapshotEntries the number of entries after which the Raft log is compacted
 * @param watchProgressInterval how often an idle watch that requested progress notifications receives one. A watch may
 *     go without a message for twice this interval, and resuming it needs the history since its last message. So keep
 *     the interval below half of the time for which compaction retains history. A Kubernetes API server retains five
 *     minutes
 * @param peerAdvertise the address at which other members reach this one. Setting it on a member without {@code peers}
 *     opens the peer port, so that others can join. If null, the address stored in the directory is used
 * @param invitation the ids with which this member joins an existing cluster, or null. Used only on the first start,
 *     and without {@code peers}
 * @param peerSecurity mutual TLS between members, or null for plaintext
 * @param roleTargets the target numbers of voters and standbys (non-voting members that can replace a voter) for
 *     automatic role management, or null to disable it
 * @param sqlQuotaBytes the limit on the total size of all SQL database files, or 0 for no limit
 * @param sqlOptions the SQL statement timeout, and the application's SQL functions and collations
 * @param historyRetention the key history that automatic compaction retains
 * @param existingCluster whether a member with several {@code peers} and no data must not found a cluster
 * @param plaintextPeers whether the peer port may listen without TLS on an address that is not loopback
 */
public record DatastoreConfig(
        Path directory,
        String name,
        String clusterToken,
        List<Member> peers,
        PeerAddress peerListen,
        List<String> clientUrls,
        Duration electionTimeout,
        Duration requestTimeout,
        long quotaBytes,
        int requestBytesMax,
        int operationsMax,
        int applyLagMax,
        int readThreads,
        long logSegmentBytes,
        long logTailEntries,
        long snapshotEntries,
        Duration watchProgressInterval,
        @Nullable PeerAddress peerAdvertise,
        @Nullable Invitation invitation,
        @Nullable PeerSecurity peerSecurity,
        @Nullable RoleTargets roleTargets,
        long sqlQuotaBytes,
        SqlOptions sqlOptions,
        HistoryRetention historyRetention,
        boolean existingCluster,
        boolean plaintextPeers) {

    public DatastoreConfig {
        peers = List.copyOf(peers);
        requirePositive("electionTimeout in ms", electionTimeout.toMillis());
        requirePositive("requestTimeout in ms", requestTimeout.toMillis());
        requirePositive("quotaBytes", quotaBytes);
        requirePositive("requestBytesMax", requestBytesMax);
        requirePositive("operationsMax", operationsMax);
        requirePositive("applyLagMax", applyLagMax);
        requirePositive("readThreads", readThreads);
        requirePositive("logSegmentBytes", logSegmentBytes);
        requirePositive("snapshotEntries", snapshotEntries);
        requirePositive("watchProgressInterval in ms", watchProgressInterval.toMillis());
        if (peerAdvertise != null && peerAdvertise.port() == 0) {
            throw new IllegalArgumentException("peerAdvertise must not have port 0: " + peerAdvertise);
        }
        if (logTailEntries < 0) {
            throw new IllegalArgumentException("logTailEntries must not be negative: " + logTailEntries);
        }
        if (sqlQuotaBytes < 0) {
            throw new IllegalArgumentException("sqlQuotaBytes must not be negative: " + sqlQuotaBytes);
        }
    }

    /**
     * A joining member's identity: the id of the cluster that it joins and its member id in that cluster. Neither may
     * be 0.
     */
    public record Invitation(long clusterId, long memberId) {
        public Invitation {
            if (clusterId == 0 || memberId == 0) {
                throw new IllegalArgumentException("an invitation's clusterId and memberId must not be 0");
            }
        }
    }

    /**
     * The mutual TLS settings between members: this member's TLS identity, and the verifier of a peer's certificate
     * after the handshake.
     */
    public record PeerSecurity(TlsIdentity identity, CertificateCheck check) {
        /**
         * Creates settings that accept every peer whose certificate {@code identity} trusts. Host names are not
         * verified, so the CA must issue certificates only to this cluster's members.
         */
        public PeerSecurity(TlsIdentity identity) {
            this(identity, (certificate, memberId) -> null);
        }
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
    }

    /** Returns the default configuration for a single-node cluster in {@code directory}. */
    public static DatastoreConfig inDirectory(Path directory) {
        return builder(directory).build();
    }

    /** Returns a builder for a member whose data is stored in {@code directory}. */
    public static Builder builder(Path directory) {
        return new Builder(directory);
    }

    /** A builder of {@link DatastoreConfig}, which describes each setting in full. Not thread-safe. */
    public static final class Builder {
        private final Path directory;
        private String name = "default";
        private String clusterToken = "quorlite-cluster";
        private List<Member> peers = List.of();
        private PeerAddress peerListen = new PeerAddress("127.0.0.1", 0);
        private List<String> clientUrls = List.of();
        private Duration electionTimeout = Duration.ofMillis(500);
        private Duration requestTimeout = Duration.ofSeconds(7); // as in etcd: 5 s plus twice etcd's election timeout
        private long quotaBytes = 8L << 30;
        private int requestBytesMax = 1_572_864; // etcd's 1.5 MiB
        private int operationsMax = 128;
        private int applyLagMax = 5_000;
        private int readThreads = Math.max(2, Runtime.getRuntime().availableProcessors());
        private long logSegmentBytes = 64L << 20;
        private long logTailEntries = 5_000;
        private long snapshotEntries = 10_000;
        private Duration watchProgressInterval = Duration.ofMinutes(1);
        private @Nullable PeerAddress peerAdvertise;
        private @Nullable Invitation invitation;
        private @Nullable PeerSecurity peerSecurity;
        private @Nullable RoleTargets roleTargets;
        private long sqlQuotaBytes;
        private boolean existingCluster;
        private boolean plaintextPeers;
        private HistoryRetention historyRetention = HistoryRetention.ALL;
        private Duration sqlStatementTimeout = SqlOptions.DEFAULT.statementTimeout();
        private final List<SqlOptions.Function> sqlFunctions = new ArrayList<>();
        private final List<SqlOptions.Collation> sqlCollations = new ArrayList<>();
        private final List<Path> sqlExtensions = new ArrayList<>();

        private Builder(Path directory) {
            this.directory = directory;
        }

        /** Sets the member's name. Default: {@code "default"}. */
        public Builder name(String name) {
            this.name = name;
            return this;
        }

        /** Sets the token that distinguishes this cluster. Default: {@code "quorlite-cluster"}. */
        public Builder clusterToken(String clusterToken) {
            this.clusterToken = clusterToken;
            return this;
        }

        /**
         * Sets the initial members, which must include one with this member's name. If a member's id is 0, the id is
         * derived from the cluster token and the member's name and address.
         */
        public Builder peers(List<Member> peers) {
            this.peers = List.copyOf(peers);
            return this;
        }

        /**
         * Forbids a member with several peers and an empty directory to found a cluster. {@link Datastore#open} then
         * waits up to the request timeout for a running peer. Set it after a restore, or to grow a single-node cluster,
         * if the member with the data may start last. Default: false.
         */
        public Builder existingCluster(boolean existingCluster) {
            this.existingCluster = existingCluster;
            return this;
        }

        /** Adds an initial voter, whose id is derived automatically. */
        public Builder peer(String name, PeerAddress address) {
            this.peers = Stream.concat(peers.stream(), Stream.of(new Member(0, name, address, false)))
                    .toList();
            return this;
        }

        /** Sets the address on which to listen for other members. Default: this member's address among the peers. */
        public Builder peerListen(PeerAddress peerListen) {
            this.peerListen = peerListen;
            return this;
        }

        /** Sets the client URLs that the cluster advertises for this member. Default: none. */
        public Builder clientUrls(List<String> clientUrls) {
            this.clientUrls = List.copyOf(clientUrls);
            return this;
        }

        /** Sets the Raft election timeout. Default: 500 ms. */
        public Builder electionTimeout(Duration electionTimeout) {
            this.electionTimeout = electionTimeout;
            return this;
        }

        /** Sets the request timeout. Default: 7 seconds. */
        public Builder requestTimeout(Duration requestTimeout) {
            this.requestTimeout = requestTimeout;
            return this;
        }

        /** Sets the size limit of the key-value database, in bytes. Default: 8 GiB. */
        public Builder quotaBytes(long quotaBytes) {
            this.quotaBytes = quotaBytes;
            return this;
        }

        /**
         * Turns on automatic compaction, which a store that writes keys or takes locks needs unless the application
         * compacts. The leader's value applies. Default: {@link HistoryRetention#ALL}.
         */
        public Builder historyRetention(HistoryRetention historyRetention) {
            this.historyRetention = historyRetention;
            return this;
        }

        /** Sets the limit on the total size of all SQL database files, in bytes. Default: 0, for no limit. */
        public Builder sqlQuotaBytes(long sqlQuotaBytes) {
            this.sqlQuotaBytes = sqlQuotaBytes;
            return this;
        }

        /**
         * Sets the time after which a statement of an SQL write transaction is cancelled: 1 ms to 365 days. The
         * leader's value applies. Default: 10 minutes.
         */
        public Builder sqlStatementTimeout(Duration sqlStatementTimeout) {
            this.sqlStatementTimeout = sqlStatementTimeout;
            return this;
        }

        /**
         * Adds a scalar function to all SQL databases. Every member must register the same functions, because the
         * leader runs writes and each member runs its own queries.
         *
         * @param name the function's name in SQL, which is case-insensitive. The function replaces a built-in function
         *     of that name
         * @param argumentCount 0 to 100, or {@link SqlOptions.Function#ANY_ARGUMENT_COUNT}
         * @param deterministic whether equal arguments give equal results, on every member and in every version of the
         *     application. SQLite allows only deterministic functions in indexes and generated columns
         * @throws IllegalArgumentException if the name or the argument count is invalid
         */
        public Builder sqlFunction(String name, int argumentCount, boolean deterministic, ScalarFunction body) {
            sqlFunctions.add(new SqlOptions.Function(name, argumentCount, deterministic, body));
            return this;
        }

        /**
         * Adds a collation to all SQL databases. Every member must register the same collations.
         *
         * @param name the collation's name in a {@code COLLATE} clause, which is case-insensitive
         * @param order a total order, which must be the same on every member and in every version of the application,
         *     because indexes are stored in that order. It must be thread-safe and must not call the store. If it
         *     throws, the statement fails and has no effect
         * @throws IllegalArgumentException if the name is invalid or is that of a built-in collation
         */
        public Builder sqlCollation(String name, Comparator<String> order) {
            sqlCollations.add(new SqlOptions.Collation(name, order));
            return this;
        }

        /**
         * Loads a native SQLite extension into all SQL databases. Every member needs the same extensions. Native code
         * can crash the process, and every SQL client can call it.
         */
        public Builder sqlExtension(Path library) {
            sqlExtensions.add(library);
            return this;
        }

        /** Sets the size limit of the keys and values in one request, in bytes. Default: 1.5 MiB. */
        public Builder requestBytesMax(int requestBytesMax) {
            this.requestBytesMax = requestBytesMax;
            return this;
        }

        /** Sets the limit on a transaction's compares, and on the operations in each branch. Default: 128. */
        public Builder operationsMax(int operationsMax) {
            this.operationsMax = operationsMax;
            return this;
        }

        /** Sets the number of committed but unapplied entries above which writes are rejected. Default: 5,000. */
        public Builder applyLagMax(int applyLagMax) {
            this.applyLagMax = applyLagMax;
            return this;
        }

        /** Sets the number of read threads. Default: the number of processors, and at least 2. */
        public Builder readThreads(int readThreads) {
            this.readThreads = readThreads;
            return this;
        }

        /** Sets the size of a Raft log segment file, in bytes. Default: 64 MiB. */
        public Builder logSegmentBytes(long logSegmentBytes) {
            this.logSegmentBytes = logSegmentBytes;
            return this;
        }

        /** Sets how many applied entries the Raft log retains for slightly lagging followers. Default: 5,000. */
        public Builder logTailEntries(long logTailEntries) {
            this.logTailEntries = logTailEntries;
            return this;
        }

        /** Sets the number of entries after which the Raft log is compacted. Default: 10,000. */
        public Builder snapshotEntries(long snapshotEntries) {
            this.snapshotEntries = snapshotEntries;
            return this;
        }

        /** Sets the interval between progress notifications for idle watches. Default: 1 minute. */
        public Builder watchProgressInterval(Duration watchProgressInterval) {
            this.watchProgressInterval = watchProgressInterval;
            return this;
        }

        /**
         * Sets the address at which other members reach this one, and opens the peer port even in a single-node
         * cluster.
         */
        public Builder peerAdvertise(PeerAddress peerAdvertise) {
            this.peerAdvertise = peerAdvertise;
            return this;
        }

        /** Makes this a joining member with the given cluster id and member id. It waits until that cluster adds it. */
        public Builder invitation(Invitation invitation) {
            this.invitation = invitation;
            return this;
        }

        /**
         * Lets the peer port listen without TLS on an address that is not loopback. Any host that reaches the port can
         * then read and change the data. Default: false.
         */
        public Builder plaintextPeers(boolean plaintextPeers) {
            this.plaintextPeers = plaintextPeers;
            return this;
        }

        /** Enables mutual TLS between members. Default: plaintext, on loopback addresses only. */
        public Builder peerSecurity(PeerSecurity peerSecurity) {
            this.peerSecurity = peerSecurity;
            return this;
        }

        /**
         * Enables automatic role management: the leader promotes and demotes members to meet these targets. Default:
         * off.
         */
        public Builder roleTargets(RoleTargets roleTargets) {
            this.roleTargets = roleTargets;
            return this;
        }

        /** Returns the configuration. Throws {@link IllegalArgumentException} if a setting is out of range. */
        public DatastoreConfig build() {
            return new DatastoreConfig(
                    directory,
                    name,
                    clusterToken,
                    peers,
                    peerListen,
                    clientUrls,
                    electionTimeout,
                    requestTimeout,
                    quotaBytes,
                    requestBytesMax,
                    operationsMax,
                    applyLagMax,
                    readThreads,
                    logSegmentBytes,
                    logTailEntries,
                    snapshotEntries,
                    watchProgressInterval,
                    peerAdvertise,
                    invitation,
                    peerSecurity,
                    roleTargets,
                    sqlQuotaBytes,
                    new SqlOptions(sqlStatementTimeout, sqlFunctions, sqlCollations, sqlExtensions),
                    historyRetention,
                    existingCluster,
                    plaintextPeers);
        }
    }
}
