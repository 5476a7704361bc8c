package io.quorlite.datastore.internal;

import io.quorlite.backup.Backup;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.common.internal.HeapBudget;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.DefragmentResult;
import io.quorlite.datastore.HistoryRetention;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.replication.Impairment;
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
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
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

/** {@link Datastore} with the operations that only Quorlite's own components use. Thread-safe. */
public final class MemberStore implements Datastore {
    /**
     * How long {@link #finalizeUpgrade} waits for all members to confirm their release. A running member responds much
     * faster.
     */
    private static final Duration FINALIZE_TIMEOUT = Duration.ofSeconds(5);

    private final MemberNode node;
    private final Callbacks callbacks;
    private final SystemRecords records;
    private final MembershipControl membership;
    private final StoreClient hostClient;
    private final Logins logins;
    private final MemberDatabases databases;
    private final MembershipRequests memberOrders;

    public MemberStore(MemberNode node) {
        this(node, node.config().peerSecurity() != null, Callbacks.DIRECT);
    }

    private MemberStore(MemberNode node, boolean peersUseTls, Callbacks callbacks) {
        this.node = node;
        this.callbacks = callbacks;
        this.records = callbacks.afterCallsOf(SystemRecords.class, node.records());
        this.membership =
                callbacks.afterCallsOf(MembershipControl.class, node.group().membership());
        this.hostClient = new StoreClient(node, Caller.HOST, callbacks);
        this.logins = new Logins(node.state()::auth, node.records(), node.log().proposer(), node.tokens(), callbacks);
        this.databases = new MemberDatabases(node.sql(), callbacks);
        this.memberOrders = MembershipRequests.of(node, peersUseTls, callbacks);
    }

    /**
     * Returns the member behind the API's interface.
     *
     * @throws IllegalArgumentException if {@code store} is a mock or a wrapper
     */
    public static MemberStore of(Datastore store) {
        if (store instanceof MemberStore member) {
            return member;
        }
        throw new IllegalArgumentException("cannot use a " + store.getClass().getName()
                + " as the store; pass the Datastore that Datastore.open or QuorliteNode.store returned");
    }

    /** Implements {@link Datastore#open}. */
    public static MemberStore open(DatastoreConfig config) throws IOException {
        return (config.peers().size() > 1 ? new InitialPeers(config).open() : open(config, HostSettings.DEFAULT))
                .isolated();
    }

    /** Opens the member for Quorlite's own node agent. */
    public static MemberStore open(DatastoreConfig config, HostSettings host) throws IOException {
        return open(config, host, 0);
    }

    public static MemberStore open(DatastoreConfig config, HostSettings host, long invitedClusterId)
            throws IOException {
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
        return new MemberStore(node, port == null ? config.peerSecurity() != null : port.usesTls(), Callbacks.DIRECT);
    }

    /** Returns a view of this member for Quorlite's own components, whose callbacks never block. */
    public MemberStore direct() {
        return with(Callbacks.DIRECT);
    }

    /** Returns a view of this member for an application, whose callbacks may block. */
    public MemberStore isolated() {
        return with(Callbacks.isolated(node.config().name()));
    }

    private MemberStore with(Callbacks other) {
        return new MemberStore(node, memberOrders.isSecured(), other);
    }

    /** Implements {@link Datastore#restore(Path, DatastoreConfig)}. */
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

    /** Implements {@link Datastore#restore(Path, DatastoreConfig, long, long)}. */
    public static Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException {
        HeapBudget.requireValid();
        SqliteVersion.requireSupported();
        DatastoreConfig alone = config.peers().size() > 1 ? new InitialPeers(config).alone(null) : config;
        return BackupFiles.restore(backup, config.directory(), MemberNode.settings(alone), seen, bumpRevision);
    }

    /** Returns the member's components. */
    public MemberNode node() {
        return node;
    }

    /** Returns the component that enforces the quotas on key prefixes, for the node agent. */
    public PrefixQuotas prefixQuotas() {
        return node.health().prefixes();
    }

    /** Returns the corrupt rows that a single node has found. */
    public CorruptRows corruptRows() {
        return node.health().corruptRows();
    }

    /** Returns the data that online restores have replaced. */
    public PreRestoreData preRestoreData() {
        return node.backups().preRestoreData();
    }

    /** Opens the feed of changes for the node agent's continuous backup. */
    public ChangeFeed openChangeFeed(LongSupplier millis) {
        return openChangeFeed(millis, () -> System.nanoTime() / 1_000_000);
    }

    /**
     * Opens the feed of committed changes for a continuous backup. {@code millis} is the wall clock, and
     * {@code steadyMillis} is a monotonic clock.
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

    @Override
    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return range(KeyRange.single(Bytes.utf8(key)))
                .thenApply(found -> found.kvs().stream().findFirst());
    }

    @Override
    public CompletableFuture<OpResult.Put> put(String key, String value) {
        return put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value)));
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return hostClient.put(put);
    }

    @Override
    public CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete) {
        return hostClient.delete(delete);
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn txn, ReadLevel level) {
        return hostClient.txn(txn, level);
    }

    @Override
    public CompletableFuture<RangeResult> range(KeyRange keys) {
        return range(Op.Range.of(keys), ReadLevel.LINEARIZABLE);
    }

    @Override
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

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return hostClient.compact(revision, physical);
    }

    @Override
    public void historyRetention(HistoryRetention retention) {
        node.autoCompaction().retention(retention);
    }

    @Override
    public CompletableFuture<Void> watch(KeyRange keys, long startRevision, Consumer<KeyEvent> listener) {
        return ResumingWatch.start(
                this::watch,
                () -> node.terminated().isDone(),
                keys,
                startRevision == 0 ? revision() + 1 : startRevision,
                listener);
    }

    @Override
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

    @Override
    public CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds) {
        return hostClient.grantLease(id, ttlSeconds);
    }

    @Override
    public CompletableFuture<Long> revokeLease(long id) {
        return hostClient.revokeLease(id);
    }

    @Override
    public CompletableFuture<Long> keepLeaseAlive(long id) {
        return hostClient.keepLeaseAlive(id);
    }

    @Override
    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean keys) {
        return hostClient.leaseTimeToLive(id, keys);
    }

    @Override
    public CompletableFuture<List<Long>> leases() {
        return hostClient.leases();
    }

    @Override
    public SystemRecords system() {
        return records;
    }

    @Override
    public MemberDatabases databases() {
        return databases;
    }

    @Override
    public VersionView version() {
        return node.version();
    }

    @Override
    public CompletableFuture<Void> finalizeUpgrade() {
        return callbacks.after(ExceptionMapper.translated(node.versionKeeper().raise(FINALIZE_TIMEOUT)));
    }

    @Override
    public long revision() {
        return node.state().revision();
    }

    @Override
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

    @Override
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

    @Override
    public IndexMemory indexMemory() {
        return node.health().index().status();
    }

    /**
     * Returns the storage space that the keys in {@code range} and their history take on this member, for the node
     * agent.
     */
    public SpaceUsage space(KeyRange range) {
        return node.state().space(range);
    }

    /** Returns the storage space that the largest groups of keys in {@code range} take. Can take seconds. */
    public <G> GroupedSpace<G> spaceByGroup(KeyRange range, KeyGrouping<G> grouping, int groupsMax) {
        return node.state().spaceByGroup(range, grouping, groupsMax);
    }

    @Override
    public MemberAlarms alarms() {
        return node.health().alarms();
    }

    @Override
    public long quotaBytes() {
        return node.health().quota().bytes();
    }

    @Override
    public void quotaBytes(long bytes) {
        node.health().quota().set(bytes);
    }

    @Override
    public List<Member> members() {
        return node.replication().members();
    }

    @Override
    public MembershipControl membership() {
        return membership;
    }

    @Override
    public MembershipRequests memberOrders() {
        return memberOrders;
    }

    /**
     * Returns the leader's view of each member for automatic role management, sorted by id: whether the member is
     * reachable, whether it has caught up, and its requested role. Empty if this member is not the leader.
     */
    public List<RoleMember> roles() {
        return node.group().roleView().members();
    }

    @Override
    public Optional<RoleTargets> roleTargets() {
        return node.group().roleKeeper().targets();
    }

    @Override
    public CompletableFuture<Void> roleTargets(RoleTargets targets) {
        return system().commit(SystemTxn.put(RoleTargets.RECORD_NAME, targets.encode()))
                .thenApply(done -> null);
    }

    @Override
    public CompletableFuture<Void> handOver(Duration longest) {
        return callbacks.after(node.group().handover().begin(longest));
    }

    @Override
    public Backup backup(Path file) throws IOException {
        return backup(file, Set.of());
    }

    @Override
    public Backup backup(Path file, Set<String> without) throws IOException {
        return backup(file, without, ReadLevel.LINEARIZABLE);
    }

    @Override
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

    @Override
    public long restoreCluster(Path backup, boolean force, LongConsumer sentBytes) throws IOException {
        return restoreCluster(backup, force ? RestoreOptions.FORCE : RestoreOptions.NONE, sentBytes);
    }

    @Override
    public long restoreCluster(Path backup, RestoreOptions options, LongConsumer sentBytes) throws IOException {
        return node.backups().restores().restore(backup, options, sentBytes);
    }

    /**
     * Returns what {@link #restoreCluster} would do, without changing anything (a dry run). Blocks until all members
     * have responded, or for a few seconds at most.
     *
     * @param backup the backup's properties, from {@link io.quorlite.datastore.internal.BackupFile#facts}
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

    @Override
    public CompletableFuture<DefragmentResult> defragment(Duration longest) {
        return callbacks.after(node.defragmentation().start(longest));
    }

    /** Compacts the Raft log now: records the applied index as a Raft snapshot, and discards old log entries. */
    public CompletableFuture<Void> compactLog() {
        return callbacks.after(node.log().compact());
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        return callbacks.after(ExceptionMapper.translated(node.replication().transferLeadership(memberId)));
    }

    @Override
    public CompletableFuture<Void> terminated() {
        return callbacks.after(node.terminated());
    }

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
