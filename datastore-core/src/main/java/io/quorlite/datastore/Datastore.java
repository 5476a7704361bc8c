package io.quorlite.datastore;

import io.quorlite.auth.Caller;
import io.quorlite.backup.Backup;
import io.quorlite.backup.BackupFacts;
import io.quorlite.backup.BackupFile;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.RestorePlan;
import io.quorlite.backup.RestoreProgress;
import io.quorlite.disk.DiskStatus;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterVersion;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.roles.RoleMember;
import io.quorlite.roles.RoleTargets;
import io.quorlite.sql.EmbeddedNodes;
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
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * A member of a replicated datastore, embedded in this process.
 *
 * <pre>{@code
 * try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(dir))) {
 *     store.put(Op.Put.of(Bytes.utf8("greeting"), Bytes.utf8("hello"))).join();
 * }
 * }</pre>
 *
 * <p>Thread-safe. No method blocks but {@link #open}, {@link #close} and those that say so. Futures fail with a
 * {@link DatastoreException}; they complete on threads of the store, where a caller's dependent stage must not block.
 */
public final class Datastore implements AutoCloseable {
    /** A member that runs answers within a fraction of it. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    private final MemberNode node;
    private final StoreClient own;
    private final EmbeddedNodes.Node forUrls;

    private Datastore(MemberNode node) {
        this.node = node;
        this.own = new StoreClient(node, Caller.HOST);
        this.forUrls = node.sql().databases().forUrls();
    }

    /**
     * Opens the member in its directory, which is made where it is missing; starts replication. Returns before a leader
     * is known: what is asked before waits for one, as far as its time reaches. Where the database is damaged, and other
     * members have the same data, it returns when this one has been given theirs.
     *
     * @throws IOException if the directory is in use or belongs to another member or cluster, or if
     *     what is in it cannot be read or is damaged
     * @throws IllegalArgumentException if the configuration contradicts itself
     */
    public static Datastore open(DatastoreConfig config) throws IOException {
        Datastore opened = open(config, RaftLog::create);
        EmbeddedNodes.add(opened.forUrls);
        return opened;
    }

    /**
     * Makes the directory of {@code config} from a backup: of the only member of a new cluster, which is then opened with
     * the same configuration, and which others join. See {@link BackupFile#restore}. Blocks.
     *
     * @param backup a backup, or a snapshot of etcd; stays as it is
     * @throws IOException if it is damaged, or there is data in the directory
     * @throws IllegalArgumentException if {@code config} has peers or an invitation
     */
    public static Backup restore(Path backup, DatastoreConfig config) throws IOException {
        return restore(backup, config, 0);
    }

    /**
     * The same where it is known how far the cluster came that this one takes the place of.
     *
     * @param seen its newest revision: the new revisions begin above it
     */
    public static Backup restore(Path backup, DatastoreConfig config, long seen) throws IOException {
        return restore(backup, config, seen, 0);
    }

    /**
     * Restores a backup into a new directory, with a chosen first revision.
     *
     * @param bumpRevision the number of revisions to add to the backup's revision; 0 chooses it from the clock
     * @throws IllegalArgumentException if the first revision would not exceed {@code seen}, or would be too large
     */
    public static Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException {
        return BackupFile.restore(backup, config.directory(), config.memberSettings(), seen, bumpRevision)
                .backup();
    }

    /** On another log, for tests. */
    static Datastore open(DatastoreConfig config, ReplicationFactory replication) throws IOException {
        return open(config, replication, Surroundings.REAL);
    }

    /** In other surroundings, for simulations. */
    static Datastore open(DatastoreConfig config, ReplicationFactory replication, Surroundings surroundings)
            throws IOException {
        return new Datastore(MemberNode.open(config, replication, surroundings));
    }

    /** For tests. */
    MemberNode node() {
        return node;
    }

    /**
     * The store's data as somebody else has it: for those who serve others, and know who these are. Everything that is
     * asked of the store itself is asked in the name of {@link Caller#HOST}.
     */
    public StoreClient client(Caller caller) {
        return new StoreClient(node, caller);
    }

    /** For those who serve others, too: how to find out who these are. */
    public Logins logins() {
        return node.logins();
    }

    /** A put; etcd's rules for its options. */
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return own.put(put);
    }

    /** A deletion of a range of keys. */
    public CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete) {
        return own.delete(delete);
    }

    /** A transaction; one that cannot write is a read at {@code level} and takes no place in the log. */
    public CompletableFuture<TxnResult> txn(Txn txn, ReadLevel level) {
        return own.txn(txn, level);
    }

    /** Reads a range of keys; what it returns is of one revision. */
    public CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level) {
        return own.range(range, level);
    }

    /**
     * The same for a caller that makes something of its own of the rows.
     *
     * @param sinks makes what takes the rows; asked again where a read has to begin anew
     */
    public <T> CompletableFuture<T> range(Op.Range range, ReadLevel level, Supplier<RangeSink<T>> sinks) {
        return own.range(range, level, sinks);
    }

    /**
     * Compacts the history up to {@code revision}. Completes with the store's revision when the compaction holds
     * logically; with {@code physical}, when the rows are gone from this member.
     */
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return own.compact(revision, physical);
    }

    /** Opens a stream of watches whose messages go to {@code sink}. */
    public WatchStream watch(WatchSink sink) {
        return own.watch(sink);
    }

    /**
     * From now on tells silent watches that want it of progress once in {@code interval}; until the next
     * start, which takes the configured one again.
     */
    public void watchProgressInterval(Duration interval) {
        if (interval.toMillis() <= 0) {
            throw new IllegalArgumentException("the interval must be at least 1 ms: " + interval);
        }
        node.progress().every(interval);
    }

    /** Grants a lease; {@code id} 0 has one chosen. The TTL granted may be longer than the one asked for. */
    public CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds) {
        return own.grantLease(id, ttlSeconds);
    }

    /** Ends a lease; its keys go in one revision. Completes with the store's revision. */
    public CompletableFuture<Long> revokeLease(long id) {
        return own.revokeLease(id);
    }

    /** Renews a lease. Completes with its TTL in seconds, or 0 where there is no such lease. */
    public CompletableFuture<Long> keepLeaseAlive(long id) {
        return own.keepLeaseAlive(id);
    }

    /** How much time a lease has left, and where {@code keys} says so the keys on it. Asks the leader. */
    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean keys) {
        return own.leaseTimeToLive(id, keys);
    }

    /** All leases, by id. */
    public CompletableFuture<List<Long>> leases() {
        return own.leases();
    }

    /** The cluster's own records, which no client sees. */
    public SystemRecords system() {
        return node.records();
    }

    /** The cluster's SQL databases, beside the keys: {@code databases().dataSource("app")} is an ordinary {@code DataSource}. */
    public Databases databases() {
        return node.sql().databases();
    }

    /** Which version's commands all members understand. */
    public ClusterVersion version() {
        return node.version();
    }

    /**
     * Has the cluster use what came with this version, once all members run it; they cannot go back then. To be called
     * after an upgrade: a cluster that began with this version does so from the start. Fails as {@link
     * DatastoreException.Kind#MEMBERSHIP}, and nothing has changed, where a member does not say that it runs it.
     */
    public CompletableFuture<Void> finalizeUpgrade() {
        return Refusals.translated(node.versionKeeper().raise(ANSWER_MAX));
    }

    /** The newest main revision applied here. */
    public long revision() {
        return node.state().revision();
    }

    /**
     * Whether a linearizable read succeeds; the future fails with the reason
     * if not. Completes with the revision it saw.
     */
    public CompletableFuture<Long> checkLinearizable() {
        return node.reads().check();
    }

    /**
     * The hash of the history up to {@code revision}, 0 for the newest applied here. Asks nobody: members that are to
     * be compared must have reached the revision and be compacted to the same one.
     */
    public CompletableFuture<HashResult> hash(long revision) {
        return node.reads().hash(revision);
    }

    /** How this member stands, as it knows itself. */
    public DatastoreStatus status() {
        return node.status();
    }

    /**
     * Its place in its group, as of a tenth of a second ago or less: for who asks with every call. {@link #status} takes
     * the lock of the log.
     */
    public ReplicationStatus recentReplication() {
        return node.log().status();
    }

    /** What this member has counted since it was opened, for metrics. */
    public DatastoreCounts counts() {
        return new DatastoreCounts(node);
    }

    /** How much room this member has on its disk, as of a moment ago. */
    public DiskStatus disk() {
        return node.health().disk().status();
    }

    /** Returns how much of this member's heap the key index takes, and its limit. */
    public IndexMemory indexMemory() {
        return node.health().index().status();
    }

    /** What operators must know of the cluster, and what they say themselves. */
    public Alarms alarms() {
        return node.health().alarms();
    }

    /** How large this member's data may grow before it refuses writes. */
    public long quotaBytes() {
        return node.health().quota().bytes();
    }

    /** Changes it from the next write on; until the next start, which takes the configured one again. */
    public void quotaBytes(long bytes) {
        node.health().quota().set(bytes);
    }

    /** The members of the committed configuration as this member knows it. */
    public List<Member> members() {
        return node.replication().members();
    }

    /** Adds, promotes, demotes and removes members. */
    public ClusterMembers membership() {
        return node.group().membership();
    }

    /** The same changes for those who ask any member, and not the leader. */
    public MemberOrders memberOrders() {
        return node.group().orders();
    }

    /**
     * The members as the plan of roles sees them, by id: whom this leader heard lately, who has caught up, who wants
     * what. Empty where this member does not lead.
     */
    public List<RoleMember> roles() {
        return node.group().roleView().members();
    }

    /**
     * What roles there are to be: as last set, or else as configured. Empty
     * where members keep the roles they are given.
     */
    public Optional<RoleTargets> roleTargets() {
        return node.group().roleKeeper().targets();
    }

    /**
     * Sets, for all members, what roles there are to be; members that were
     * opened without targets still leave roles alone.
     */
    public CompletableFuture<Void> roleTargets(RoleTargets targets) {
        return system().commit(SystemTxn.put(RoleTargets.RECORD_NAME, targets.encode()))
                .thenApply(done -> null);
    }

    /**
     * Prepares for {@link #close}: hands leadership over, then has the vote given to a standby or spare if there is
     * one. Completes, never with a failure, when that is done, or nobody is there to take it, or {@code longest} is
     * over; this member serves all the time. The vote comes back, if it is to, after the next start.
     */
    public CompletableFuture<Void> handOver(Duration longest) {
        return node.group().handover().begin(longest);
    }

    /**
     * Makes a backup of this member's data while it goes on: a SQLite database with all keys, their history and leases,
     * users and roles, and no other record of the cluster. Blocks, in proportion to the size of the data. One at a time.
     *
     * @param file does not exist, in a directory that does; it is there when it is whole and on the disk
     * @throws IOException if it cannot be written
     * @throws DatastoreException if another is being made, or the store is closed
     */
    public Backup backup(Path file) throws IOException {
        return backup(file, Set.of());
    }

    /**
     * The same without some SQL databases, such as one that this member has lost and nobody else has: no other backup can be made
     * until that is dropped. The backup says what it lacks.
     *
     * @param without their names
     * @throws DatastoreException also if there is none of such a name
     */
    public Backup backup(Path file, Set<String> without) throws IOException {
        return node.backups().calls().write(file, Set.copyOf(without));
    }

    /**
     * Makes such a backup to be sent on: its file has no name, and is gone when the channel is closed. Blocks. Few are open
     * at once, and one that takes far too long to be sent is closed.
     *
     * @throws DatastoreException if there are others already
     */
    public FileChannel openBackup() throws IOException {
        return openBackup(Set.of());
    }

    /** The same without some SQL databases, as {@link #backup(Path, Set)} has it. */
    public FileChannel openBackup(Set<String> without) throws IOException {
        return node.backups().calls().open(Set.copyOf(without));
    }

    /** The same as a snapshot file of etcd, as {@code etcdctl snapshot save} leaves it. */
    public FileChannel openEtcdSnapshot() throws IOException {
        return node.backups().calls().openForEtcd();
    }

    /**
     * Replaces all keys and leases by those of a backup, on all members while they run. It is sent through the log, and
     * loaded by all as one change, for which they pause. Revisions then begin far above those of before, which all
     * count as compacted: who watches is told so, as etcd tells it. Users and roles are the backup's if it has any; the
     * cluster's other records stay. What was there before is in a backup beside each member's database,
     * {@code before-REVISION.db}. Blocks, in proportion to the size of the data.
     *
     * @param backup stays as it is; a snapshot of etcd will do
     * @param force whether to use {@link RestoreOptions#FORCE}
     * @param sentBytes is told as the backup is sent
     * @return the revision that the cluster goes on from
     * @throws IOException if the backup is damaged, or cannot be read
     * @throws DatastoreException if a member cannot, or has no room, which is found out before anything is sent; or of
     *     {@link DatastoreException.Kind#OUTCOME_UNKNOWN}
     */
    public long restoreCluster(Path backup, boolean force, LongConsumer sentBytes) throws IOException {
        return restoreCluster(backup, force ? RestoreOptions.FORCE : RestoreOptions.NONE, sentBytes);
    }

    /**
     * Restores the running cluster as {@link #restoreCluster(Path, boolean, LongConsumer)} does, with separate overrides.
     *
     * @throws IllegalArgumentException if the revision bump is out of range
     */
    public long restoreCluster(Path backup, RestoreOptions options, LongConsumer sentBytes) throws IOException {
        return node.backups().restores().restore(backup, options, sentBytes);
    }

    /**
     * Says what {@link #restoreCluster} would do, and changes nothing. Blocks until all members have answered, or have not
     * for some seconds.
     *
     * @param backup see {@link io.quorlite.backup.BackupFile#facts}
     */
    public RestorePlan planRestore(BackupFacts backup) {
        return planRestore(backup, RestoreOptions.NONE);
    }

    /**
     * Returns the plan of a restore with the revision bump of {@code options}.
     *
     * @throws IllegalArgumentException if the revision bump is out of range
     */
    public RestorePlan planRestore(BackupFacts backup, RestoreOptions options) {
        return node.backups().restores().plan(backup, options.bumpRevision());
    }

    /** How far a backup is that the running cluster is to be restored from; empty if there is none on its way. */
    public Optional<RestoreProgress> restoreProgress() {
        return Optional.ofNullable(node.state().staging())
                .map(staging -> new RestoreProgress(staging.bytes(), staging.staged()));
    }

    /**
     * Gives the file system back what this member's database takes and does not need: room that compactions left, and
     * what is kept for writes to come. In small steps between writes; it may end after any of them. Where it is under way
     * already, this waits for the same.
     *
     * @param longest after how long to be content with what has been given back
     */
    public CompletableFuture<DefragmentResult> defragment(Duration longest) {
        return node.defragmentation().start(longest);
    }

    /** Saves a snapshot record and cuts the Raft log. */
    public CompletableFuture<Void> compactLog() {
        return node.log().compact();
    }

    /**
     * Hands leadership to {@code memberId}, or for 0 to the voter that answers and has come furthest; this member
     * must lead. One that does not answer is refused.
     */
    public CompletableFuture<Void> transferLeadership(long memberId) {
        return Refusals.translated(node.replication().transferLeadership(memberId));
    }

    /**
     * Completes with null at an orderly close, or exceptionally with what stopped the node: with a {@link
     * io.quorlite.replication.RemovedFromClusterException} where it was removed from its cluster.
     */
    public CompletableFuture<Void> terminated() {
        return node.terminated();
    }

    /**
     * Hands leadership over, ends what is under way, closes the files; then the directory is free. Takes seconds,
     * where the disk does not hang, also on a thread that is interrupted, which it still is afterwards.
     * Idempotent. Called by what hangs on the future of a write, or on {@link #terminated}, it may only begin: the
     * thread that tells of them is one that has to end.
     *
     * @throws DatastoreException if the disk has not come to an end after a minute:
     *     the directory stays locked until it has
     */
    @Override
    public void close() {
        EmbeddedNodes.remove(forUrls);
        node.close();
    }
}
