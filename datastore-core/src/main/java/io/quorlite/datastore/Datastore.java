package io.quorlite.datastore;

import io.quorlite.auth.Caller;
import io.quorlite.backup.Backup;
import io.quorlite.backup.BackupFacts;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.RestorePlan;
import io.quorlite.backup.RestoreProgress;
import io.quorlite.disk.DiskStatus;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.health.CorruptRows;
import io.quorlite.internal.health.PrefixQuotas;
import io.quorlite.internal.kvstore.index.GroupedSpace;
import io.quorlite.internal.kvstore.index.KeyGrouping;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.node.HostSettings;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.sql.storage.EmbeddedNodes;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.internal.storage.sqlite.SqliteVersion;
import io.quorlite.jdbc.session.internal.HeapBudget;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterVersion;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.replication.Impairment;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.roles.RoleMember;
import io.quorlite.roles.RoleTargets;
import io.quorlite.system.SystemTxn;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A member of a replicated datastore, embedded in this process.
 *
 * <pre>{@code
 * try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(dir))) {
 *     store.put("greeting", "hello").join();
 * }
 * }</pre>
 *
 * <p>Thread-safe. No method blocks except {@link #open}, {@link #close} and those that say so. Futures fail with a
 * {@link DatastoreException}. They complete on the store's callback threads, where a dependent stage that blocks cannot
 * stall the member.
 */
public final class Datastore implements AutoCloseable {
    /**
     * How long {@link #finalizeUpgrade} waits for all members to confirm their release. A running member responds much
     * faster.
     */
    private static final Duration FINALIZE_TIMEOUT = Duration.ofSeconds(5);

    private final MemberNode node;
    private final Callbacks callbacks;
    private final SystemRecords records;
    private final ClusterMembers membership;
    private final StoreClient hostClient;
    private final Logins logins;
    private final Databases databases;
    private final MemberOrders memberOrders;

    Datastore(MemberNode node) {
        this(node, node.config().peerSecurity() != null, Callbacks.DIRECT);
    }

    private Datastore(MemberNode node, boolean peersUseTls, Callbacks callbacks) {
        this.node = node;
        this.callbacks = callbacks;
        this.records = callbacks.afterCallsOf(SystemRecords.class, node.records());
        this.membership =
                callbacks.afterCallsOf(ClusterMembers.class, node.group().membership());
        this.hostClient = new StoreClient(node, Caller.HOST, callbacks);
        this.logins = new Logins(node.state()::auth, node.records(), node.log().proposer(), node.tokens(), callbacks);
        this.databases = new Databases(node.sql(), callbacks);
        this.memberOrders = MemberOrders.of(node, peersUseTls, callbacks);
    }

    /**
     * Opens the member in its data directory, creating the directory if necessary, and starts replication.
     *
     * <p>Returns before a leader is known; requests made until then wait for a leader, up to the request timeout. If
     * the local database is corrupt and other members have the data, this method returns after it has installed their
     * snapshot.
     *
     * @throws IOException if the directory is in use, belongs to another member or cluster, or its contents are
     *     unreadable or corrupt
     * @throws IllegalArgumentException if the configuration is inconsistent, or would open a peer port without TLS on
     *     an address that is not loopback
     * @throws IllegalStateException if the class path has a version of sqlite-jdbc that is too old
     */
    public static Datastore open(DatastoreConfig config) throws IOException {
        return (config.peers().size() > 1 ? new InitialPeers(config).open() : open(config, HostSettings.DEFAULT))
                .isolated();
    }

    /**
     * Opens the member for Quorlite's own node agent. This method is not API, because {@code host} has an internal
     * type.
     *
     * @hidden
     */
    public static Datastore open(DatastoreConfig config, HostSettings host) throws IOException {
        return open(config, host, 0);
    }

    static Datastore open(DatastoreConfig config, HostSettings host, long invitedClusterId) throws IOException {
        HeapBudget.requireValid();
        if (config.invitation() == null && StorePresence.in(config.directory()) == StorePresence.LOST) {
            throw new IOException(
                    "the member in " + config.directory()
                            + " has lost its databases and its Raft log, and would start empty; put them back, restore a backup, or use an empty directory");
        }
        var port = host.peerPort();
        MemberNode node = MemberNode.open(
                config,
                (same, identity, directory) -> RaftLog.create(same, identity, directory, port, invitedClusterId),
                MemberEnvironment.REAL);
        node.tokens().expireAfter(host.authTokenLifetime());
        EmbeddedNodes.add(node.sql().sessions());
        return new Datastore(node, port == null ? config.peerSecurity() != null : port.usesTls(), Callbacks.DIRECT);
    }

    /**
     * Returns a view of this member for Quorlite's own components, whose callbacks never block. This method is not API.
     *
     * @hidden
     */
    public Datastore direct() {
        return with(Callbacks.DIRECT);
    }

    /**
     * Returns a view of this member for an application, whose callbacks may block. This method is not API.
     *
     * @hidden
     */
    public Datastore isolated() {
        return with(Callbacks.isolated(node.config().name()));
    }

    private Datastore with(Callbacks other) {
        return new Datastore(node, memberOrders.isSecured(), other);
    }

    /**
     * Restores a backup into the data directory of {@code config}, as a new single-node cluster. Afterwards,
     * {@link #open} it with the same configuration and let other members join. If {@code config} has peers, restore on
     * one member only, and open that member first; the others join it with empty directories. Blocks.
     *
     * @param backup a Quorlite backup or an etcd snapshot; not modified
     * @return the backup's metadata
     * @throws IOException if the backup is corrupt, or the directory already contains data
     * @throws IllegalArgumentException if {@code config} lists only one peer, or is configured to join an existing
     *     cluster
     */
    public static Backup restore(Path backup, DatastoreConfig config) throws IOException {
        return restore(backup, config, 0);
    }

    /**
     * Restores a backup like {@link #restore(Path, DatastoreConfig)}, and ensures that the new cluster's revisions are
     * higher than those of the cluster it replaces.
     *
     * @param seen the highest known revision of the replaced cluster
     */
    public static Backup restore(Path backup, DatastoreConfig config, long seen) throws IOException {
        return restore(backup, config, seen, 0);
    }

    /**
     * Restores a backup into the data directory of {@code config}, as a new single-node cluster whose first revision
     * the caller chooses. Blocks.
     *
     * @param seen the highest known revision of the cluster that the new one replaces
     * @param bumpRevision the number of revisions to add to the backup's revision; 0 derives the number from the
     *     current time
     * @throws IllegalArgumentException if the first revision would not exceed {@code seen}, or would be too large
     */
    public static Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException {
        HeapBudget.requireValid();
        SqliteVersion.requireSupported();
        DatastoreConfig alone = config.peers().size() > 1 ? new InitialPeers(config).alone(null) : config;
        return BackupFiles.restore(backup, config.directory(), MemberNode.settings(alone), seen, bumpRevision);
    }

    /** Returns the member's components. */
    MemberNode node() {
        return node;
    }

    /**
     * Returns the component that enforces the quotas on key prefixes, for the node agent. This method is not API,
     * because it returns an internal type.
     *
     * @hidden
     */
    public PrefixQuotas prefixQuotas() {
        return node.health().prefixes();
    }

    /**
     * Returns the corrupt rows that a single node has found. This method is not API.
     *
     * @hidden
     */
    public CorruptRows corruptRows() {
        return node.health().corruptRows();
    }

    /**
     * Returns the data that online restores have replaced. This method is not API.
     *
     * @hidden
     */
    public PreRestoreData preRestoreData() {
        return node.backups().preRestoreData();
    }

    /**
     * Opens the feed of changes for the node agent's continuous backup. This method is not API, because it returns an
     * internal type.
     *
     * @hidden
     */
    public ChangeFeed openChangeFeed(LongSupplier millis) {
        return openChangeFeed(millis, () -> System.nanoTime() / 1_000_000);
    }

    /**
     * Opens the feed of committed changes for a continuous backup. {@code millis} is the wall clock, and
     * {@code steadyMillis} is a monotonic clock. This method is not API, because it returns an internal type.
     *
     * @hidden
     */
    public ChangeFeed openChangeFeed(LongSupplier millis, LongSupplier steadyMillis) {
        return node.openChangeFeed(millis, steadyMillis);
    }

    /**
     * Returns a client that makes requests with the permissions of {@code caller}, for servers that authenticate their
     * own clients. Requests made directly on this class run as the embedding application, {@link Caller#HOST}.
     */
    public StoreClient client(Caller caller) {
        return new StoreClient(node, caller, callbacks);
    }

    /** Returns the API with which a server authenticates its clients. */
    public Logins logins() {
        return logins;
    }

    /** Reads one key linearizably. The key is encoded in UTF-8. Completes with empty if the key does not exist. */
    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return range(KeyRange.single(Bytes.utf8(key)))
                .thenApply(found -> found.kvs().stream().findFirst());
    }

    /** Writes one key without a lease, as {@link #put(Op.Put)} does. The key and the value are encoded in UTF-8. */
    public CompletableFuture<OpResult.Put> put(String key, String value) {
        return put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value)));
    }

    /** Writes a key, with the semantics and options of etcd's Put. */
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return hostClient.put(put);
    }

    /** Deletes a range of keys. */
    public CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete) {
        return hostClient.delete(delete);
    }

    /**
     * Executes a transaction. A read-only transaction runs as a read at {@code level} and is not written to the Raft
     * log.
     */
    public CompletableFuture<TxnResult> txn(Txn txn, ReadLevel level) {
        return hostClient.txn(txn, level);
    }

    /** Reads all keys of a range linearizably, in key order. */
    public CompletableFuture<RangeResult> range(KeyRange keys) {
        return range(Op.Range.of(keys), ReadLevel.LINEARIZABLE);
    }

    /** Reads a range of keys, all at a single revision. */
    public CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level) {
        return hostClient.range(range, level);
    }

    /**
     * Reads a range of keys at a single revision and streams the rows into a sink, which builds the result.
     *
     * @param sinks creates the sink; called again if the read has to restart
     */
    public <T> CompletableFuture<T> range(Op.Range range, ReadLevel level, Supplier<RangeSink<T>> sinks) {
        return hostClient.range(range, level, sinks);
    }

    /**
     * Compacts the history up to {@code revision}. Completes with the current revision after the compaction is applied
     * or, if {@code physical} is true, after this member has also deleted the obsolete rows.
     */
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return hostClient.compact(revision, physical);
    }

    /**
     * Sets how much history automatic compaction retains while this member is the leader. The value is not persisted: a
     * restart restores the configured retention.
     */
    public void historyRetention(HistoryRetention retention) {
        node.autoCompaction().retention(retention);
    }

    /**
     * Calls {@code listener} for each change of the keys, in order and exactly once. The calls run one at a time on the
     * callback threads, and may block. The watch continues across leader changes and repairs of this member.
     *
     * @param startRevision the first revision to deliver, such as one more than a read's revision; 0 for the changes
     *     that this member applies from now on
     * @return a future whose cancellation ends the watch. It fails if the listener throws, if the store closes, or with
     *     {@link DatastoreException.Kind#COMPACTED} if a compaction or a restore has dropped changes that it still
     *     needs
     */
    public CompletableFuture<Void> watch(KeyRange keys, long startRevision, Consumer<KeyEvent> listener) {
        return ResumingWatch.start(
                this::watch,
                () -> node.terminated().isDone(),
                keys,
                startRevision == 0 ? revision() + 1 : startRevision,
                listener);
    }

    /** Opens a watch stream that delivers its messages to {@code sink}. */
    public WatchStream watch(WatchSink sink) {
        return hostClient.watch(sink);
    }

    /**
     * Sets how often idle watches that requested progress notifications receive one. The value is not persisted: a
     * restart restores the configured interval.
     *
     * @throws IllegalArgumentException if {@code interval} is less than 1 ms
     */
    public void watchProgressInterval(Duration interval) {
        if (interval.toMillis() <= 0) {
            throw new IllegalArgumentException("the interval must be at least 1 ms: " + interval);
        }
        node.progress().every(interval);
    }

    /** Grants a lease. If {@code id} is 0, an id is generated. The granted TTL may be longer than the requested one. */
    public CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds) {
        return hostClient.grantLease(id, ttlSeconds);
    }

    /** Revokes a lease and deletes its attached keys in one revision. Completes with the current revision. */
    public CompletableFuture<Long> revokeLease(long id) {
        return hostClient.revokeLease(id);
    }

    /** Renews a lease. Completes with its TTL in seconds, or 0 if the lease does not exist. */
    public CompletableFuture<Long> keepLeaseAlive(long id) {
        return hostClient.keepLeaseAlive(id);
    }

    /** Returns a lease's remaining TTL, as reported by the leader, and its attached keys if {@code keys} is true. */
    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean keys) {
        return hostClient.leaseTimeToLive(id, keys);
    }

    /** Returns the ids of all leases, sorted. */
    public CompletableFuture<List<Long>> leases() {
        return hostClient.leases();
    }

    /**
     * Returns the system records: replicated cluster metadata, stored outside the key space and invisible to clients.
     */
    public SystemRecords system() {
        return records;
    }

    /**
     * Returns the cluster's SQL databases. {@code databases().dataSource("app")} is a standard JDBC {@code DataSource}.
     */
    public Databases databases() {
        return databases;
    }

    /** Returns the cluster version: the release whose commands all members support. */
    public ClusterVersion version() {
        return node.version();
    }

    /**
     * Finalizes an upgrade: raises the cluster version to this release, which enables its new features. Members cannot
     * be downgraded afterwards. Call it after all members run this release; a cluster that was created with this
     * release does not need it.
     *
     * <p>Fails with {@link DatastoreException.Kind#MEMBERSHIP}, and changes nothing, if any member does not confirm
     * that it runs this release.
     */
    public CompletableFuture<Void> finalizeUpgrade() {
        return callbacks.after(ExceptionMapper.translated(node.versionKeeper().raise(FINALIZE_TIMEOUT)));
    }

    /** Returns the latest revision applied on this member. */
    public long revision() {
        return node.state().revision();
    }

    /** Performs a linearizable read as a health check. Completes with the revision read, or fails with the reason. */
    public CompletableFuture<Long> checkLinearizable() {
        return callbacks.after(node.reads().check());
    }

    /**
     * Computes the hash of this member's key history up to {@code revision}, or up to the latest applied revision if it
     * is 0. This is a local operation. Hashes are comparable only between members that have reached the revision and
     * have the same compact revision.
     */
    public CompletableFuture<HashResult> hash(long revision) {
        return callbacks.after(node.reads().hash(revision));
    }

    /** Returns this member's status, from local state only. */
    public DatastoreStatus status() {
        return node.status();
    }

    /**
     * Returns this member's Raft status (role, term, leader), cached for at most 100 ms. Use it on per-request paths:
     * unlike {@link #status}, it does not take the Raft log's lock.
     */
    public ReplicationStatus recentReplication() {
        return node.log().status();
    }

    /** Returns this member's metrics. Counters start at zero when the member is opened. */
    public DatastoreCounts counts() {
        return new DatastoreCounts(node);
    }

    /** Returns this member's disk space status, as of the latest periodic check. */
    public DiskStatus disk() {
        return node.health().disk().status();
    }

    /** Returns the partial failures that this member currently observes, such as a stalled disk or a blocked port. */
    public List<Impairment> impairments() {
        return node.replication().impairments();
    }

    /** Returns how much of this member's heap the key index takes, and its limit. */
    public IndexMemory indexMemory() {
        return node.health().index().status();
    }

    /**
     * Returns the storage space that the keys in {@code range} and their history take on this member, for the node
     * agent. This method is not API, because it returns an internal type.
     *
     * @hidden
     */
    public SpaceUsage space(KeyRange range) {
        return node.state().space(range);
    }

    /**
     * Returns the storage space that the largest groups of keys in {@code range} take. Can take seconds. This method is
     * not API, because it returns an internal type.
     *
     * @hidden
     */
    public <G> GroupedSpace<G> spaceByGroup(KeyRange range, KeyGrouping<G> grouping, int groupsMax) {
        return node.state().spaceByGroup(range, grouping, groupsMax);
    }

    /** Returns the API for listing, raising and disarming the cluster's alarms. */
    public Alarms alarms() {
        return node.health().alarms();
    }

    /**
     * Returns the size limit of this member's key-value database, in bytes. At the limit, writes that add data are
     * rejected.
     */
    public long quotaBytes() {
        return node.health().quota().bytes();
    }

    /**
     * Sets the size limit of this member's key-value database, in bytes, effective from the next write. The value is
     * not persisted: a restart restores the configured quota.
     */
    public void quotaBytes(long bytes) {
        node.health().quota().set(bytes);
    }

    /** Returns the committed Raft membership as known to this member. */
    public List<Member> members() {
        return node.replication().members();
    }

    /** Returns the API for adding, promoting, demoting and removing members. Changes work only on the leader. */
    public ClusterMembers membership() {
        return membership;
    }

    /** Returns the API for membership changes that works on any member, by forwarding to the leader. */
    public MemberOrders memberOrders() {
        return memberOrders;
    }

    /**
     * Returns the leader's view of each member for automatic role management, sorted by id: whether the member is
     * reachable, whether it has caught up, and its requested role. Empty if this member is not the leader.
     */
    public List<RoleMember> roles() {
        return node.group().roleView().members();
    }

    /**
     * Returns the numbers of voters and standbys (non-voting members that can replace a voter) that automatic role
     * management maintains: the value last set for the cluster, or else the configured one. Empty if automatic role
     * management is off.
     */
    public Optional<RoleTargets> roleTargets() {
        return node.group().roleKeeper().targets();
    }

    /**
     * Sets the numbers of voters and standbys (non-voting members that can replace a voter) that automatic role
     * management maintains, for the whole cluster. This does not enable role management on members that were opened
     * without {@link DatastoreConfig#roleTargets()}.
     */
    public CompletableFuture<Void> roleTargets(RoleTargets targets) {
        return system().commit(SystemTxn.put(RoleTargets.RECORD_NAME, targets.encode()))
                .thenApply(done -> null);
    }

    /**
     * Prepares for {@link #close}: transfers leadership, then has a non-voting member, if there is one, replace this
     * member as a voter. This member keeps serving throughout. After a restart, automatic role management promotes it
     * again if another voter is needed.
     *
     * <p>The future never fails. It completes when the handover is done, no member can take over, or {@code longest}
     * has elapsed.
     */
    public CompletableFuture<Void> handOver(Duration longest) {
        return callbacks.after(node.group().handover().begin(longest));
    }

    /**
     * Creates an online backup of this member's data. The backup contains all keys with their history and leases, users
     * and roles, and the SQL databases, but no other cluster metadata. Blocks for a time proportional to the data size.
     * Only one backup runs at a time.
     *
     * @param file the file to create; it must not exist, and its directory must. The file appears only when it is
     *     complete and synced to disk
     * @return the backup's metadata
     * @throws IOException if the file cannot be written
     * @throws DatastoreException if this member has no quorum, another backup is in progress, or the store is closed
     */
    public Backup backup(Path file) throws IOException {
        return backup(file, Set.of());
    }

    /**
     * Creates a backup like {@link #backup(Path)}, excluding some SQL databases. Use it if a database is lost on this
     * member and no other member has it: a full backup fails until that database is dropped. The backup records which
     * databases it omits.
     *
     * @param without the names of the databases to exclude
     * @throws DatastoreException as for {@link #backup(Path)}, or if one of the named databases does not exist
     */
    public Backup backup(Path file, Set<String> without) throws IOException {
        return backup(file, without, ReadLevel.LINEARIZABLE);
    }

    /**
     * Creates a backup like {@link #backup(Path, Set)}. With {@link ReadLevel#SERIALIZABLE}, a member without a quorum
     * saves the data that it has, which may lack acknowledged writes.
     */
    public Backup backup(Path file, Set<String> without, ReadLevel level) throws IOException {
        return node.backups().calls().write(file, Set.copyOf(without), level);
    }

    /**
     * Creates a backup like {@link #backup(Path)} in a temporary file, and opens that file for streaming. The file is
     * unlinked, so closing the channel frees its space. Blocks. Only a few such channels can be open at once, and the
     * store closes a channel that is read far too slowly.
     *
     * @throws DatastoreException if this member has no quorum, another backup is in progress, or too many channels are
     *     open
     */
    public FileChannel openBackup() throws IOException {
        return openBackup(Set.of(), ReadLevel.LINEARIZABLE);
    }

    /**
     * Opens a backup for streaming like {@link #openBackup()}, with the options of {@link #backup(Path, Set,
     * ReadLevel)}.
     */
    public FileChannel openBackup(Set<String> without, ReadLevel level) throws IOException {
        return node.backups().calls().open(Set.copyOf(without), level);
    }

    /** Opens a backup for streaming like {@link #openBackup()}, in the file format of {@code etcdctl snapshot save}. */
    public FileChannel openEtcdSnapshot(ReadLevel level) throws IOException {
        return node.backups().calls().openForEtcd(level);
    }

    /**
     * Restores a running cluster from a backup, replacing all keys and leases on all members. Blocks for a time
     * proportional to the data size.
     *
     * <p>The backup is replicated through the Raft log. All members then pause and load it atomically. New revisions
     * start far above the old ones, which all count as compacted, so watchers get etcd's compaction error. Users and
     * roles stay if they are newer than the backup's, or if the backup would turn authentication off; see
     * {@link RestoreOptions#revertUsers}. Other cluster metadata is preserved. Each member saves the replaced data as a
     * backup named {@code before-REVISION.db} next to its database.
     *
     * @param backup a Quorlite backup or an etcd snapshot; not modified
     * @param force whether to override the safety checks, as {@link RestoreOptions#FORCE} does
     * @param sentBytes receives progress, in bytes sent
     * @return the cluster's revision after the restore
     * @throws IOException if the backup is corrupt or unreadable
     * @throws DatastoreException if a member cannot load the backup or lacks disk space, which is checked before
     *     anything is sent; or with kind {@link DatastoreException.Kind#OUTCOME_UNKNOWN} if the restore may have been
     *     applied
     */
    public long restoreCluster(Path backup, boolean force, LongConsumer sentBytes) throws IOException {
        return restoreCluster(backup, force ? RestoreOptions.FORCE : RestoreOptions.NONE, sentBytes);
    }

    /**
     * Restores a running cluster from a backup, as {@link #restoreCluster(Path, boolean, LongConsumer)} does. Blocks.
     *
     * @param options the safety checks to override, and the number of revisions to add to the backup's revision
     * @throws IllegalArgumentException if that number of revisions is out of range
     */
    public long restoreCluster(Path backup, RestoreOptions options, LongConsumer sentBytes) throws IOException {
        return node.backups().restores().restore(backup, options, sentBytes);
    }

    /**
     * Returns what {@link #restoreCluster} would do, without changing anything (a dry run). Blocks until all members
     * have responded, or for a few seconds at most.
     *
     * @param backup the backup's properties, from {@link io.quorlite.backup.BackupFile#facts}
     */
    public RestorePlan planRestore(BackupFacts backup) {
        return planRestore(backup, RestoreOptions.NONE);
    }

    /**
     * Returns what {@link #restoreCluster(Path, RestoreOptions, LongConsumer)} would do, without changing anything (a
     * dry run). Blocks for a few seconds at most.
     *
     * @param options the restore's options; only the number of revisions to add to the backup's revision is used
     * @throws IllegalArgumentException if that number of revisions is out of range
     */
    public RestorePlan planRestore(BackupFacts backup, RestoreOptions options) {
        return node.backups().restores().plan(backup, options.bumpRevision());
    }

    /**
     * Returns how much of the backup an online restore ({@link #restoreCluster}) has uploaded to this member, or empty
     * if no restore is in progress.
     */
    public Optional<RestoreProgress> restoreProgress() {
        return Optional.ofNullable(node.state().staging())
                .map(staging -> new RestoreProgress(staging.bytes(), staging.staged()));
    }

    /**
     * Defragments this member's database: returns the space freed by compactions, and space preallocated for future
     * writes, to the file system. Runs in small steps between writes and can stop after any step. If a defragmentation
     * is already running, the future completes with its result.
     *
     * @param longest the time after which to stop, even if more space could be reclaimed
     */
    public CompletableFuture<DefragmentResult> defragment(Duration longest) {
        return callbacks.after(node.defragmentation().start(longest));
    }

    /** Compacts the Raft log now: records the applied index as a Raft snapshot, and discards old log entries. */
    public CompletableFuture<Void> compactLog() {
        return callbacks.after(node.log().compact());
    }

    /**
     * Transfers leadership to {@code memberId} or, if it is 0, to the best voter according to the arbiter and leader
     * domain settings (see {@code ClusterMembers}), or else to the most up-to-date reachable voter. Fails if this
     * member is not the leader or the target is unreachable.
     */
    public CompletableFuture<Void> transferLeadership(long memberId) {
        return callbacks.after(ExceptionMapper.translated(node.replication().transferLeadership(memberId)));
    }

    /**
     * Returns a future that completes when the member terminates: with null after a clean close, or exceptionally with
     * the error that stopped it. That error is a {@link io.quorlite.replication.RemovedFromClusterException} if the
     * member was removed from its cluster.
     */
    public CompletableFuture<Void> terminated() {
        return callbacks.after(node.terminated());
    }

    /**
     * Closes the member: transfers leadership, ends pending requests, closes the files and unlocks the directory. Takes
     * seconds unless the disk hangs. Idempotent. An interrupt does not abort it, and the thread's interrupt status is
     * preserved.
     *
     * <p>A callback may call this method.
     *
     * @throws DatastoreException if disk I/O has not finished after one minute; the directory stays locked until it
     *     does
     */
    @Override
    public void close() {
        EmbeddedNodes.remove(node.sql().sessions());
        try {
            node.close();
        } finally {
            callbacks.finish();
        }
    }
}
