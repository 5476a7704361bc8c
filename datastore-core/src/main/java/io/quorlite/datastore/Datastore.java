package io.quorlite.datastore;

import io.quorlite.backup.Backup;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterVersion;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.replication.Member;
import io.quorlite.roles.RoleTargets;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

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
public interface Datastore extends AutoCloseable {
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
    static Datastore open(DatastoreConfig config) throws IOException {
        return provider().open(config);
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
    static Backup restore(Path backup, DatastoreConfig config) throws IOException {
        return restore(backup, config, 0, 0);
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
    static Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException {
        return provider().restore(backup, config, seen, bumpRevision);
    }

    /** The service through which this interface finds its implementation. Applications do not use it. */
    interface Provider {
        Datastore open(DatastoreConfig config) throws IOException;

        Backup restore(Path backup, DatastoreConfig config, long seen, long bumpRevision) throws IOException;
    }

    private static Provider provider() {
        return ServiceLoader.load(Provider.class, Datastore.class.getClassLoader())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("cannot find Quorlite's store, because the service files of"
                                + " datastore-core are missing; merge META-INF/services when you build one JAR"));
    }

    /** Reads one key linearizably. The key is encoded in UTF-8. Completes with empty if the key does not exist. */
    CompletableFuture<Optional<KeyValue>> get(String key);

    /** Writes one key without a lease, as {@link #put(Op.Put)} does. The key and the value are encoded in UTF-8. */
    CompletableFuture<OpResult.Put> put(String key, String value);

    /** Writes a key, with the semantics and options of etcd's Put. */
    CompletableFuture<OpResult.Put> put(Op.Put put);

    /** Deletes a range of keys. */
    CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete);

    /**
     * Executes a transaction. A read-only transaction runs as a read at {@code level} and is not written to the Raft
     * log.
     */
    CompletableFuture<TxnResult> txn(Txn txn, ReadLevel level);

    /** Reads all keys of a range linearizably, in key order. */
    CompletableFuture<RangeResult> range(KeyRange keys);

    /** Reads a range of keys, all at a single revision. */
    CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level);

    /**
     * Compacts the history up to {@code revision}. Completes with the current revision after the compaction is applied
     * or, if {@code physical} is true, after this member has also deleted the obsolete rows.
     */
    CompletableFuture<Long> compact(long revision, boolean physical);

    /**
     * Sets how much history automatic compaction retains while this member is the leader. The value is not persisted: a
     * restart restores the configured retention.
     */
    void historyRetention(HistoryRetention retention);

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
    CompletableFuture<Void> watch(KeyRange keys, long startRevision, Consumer<KeyEvent> listener);

    /** Opens a watch stream that delivers its messages to {@code sink}. */
    WatchStream watch(WatchSink sink);

    /** Grants a lease. If {@code id} is 0, an id is generated. The granted TTL may be longer than the requested one. */
    CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds);

    /** Revokes a lease and deletes its attached keys in one revision. Completes with the current revision. */
    CompletableFuture<Long> revokeLease(long id);

    /** Renews a lease. Completes with its TTL in seconds, or 0 if the lease does not exist. */
    CompletableFuture<Long> keepLeaseAlive(long id);

    /** Returns a lease's remaining TTL, as reported by the leader, and its attached keys if {@code keys} is true. */
    CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean keys);

    /** Returns the ids of all leases, sorted. */
    CompletableFuture<List<Long>> leases();

    /**
     * Returns the system records: replicated cluster metadata, stored outside the key space and invisible to clients.
     */
    SystemRecords system();

    /**
     * Returns the cluster's SQL databases. {@code databases().dataSource("app")} is a standard JDBC {@code DataSource}.
     */
    Databases databases();

    /** Returns the cluster version: the release whose commands all members support. */
    ClusterVersion version();

    /**
     * Finalizes an upgrade: raises the cluster version to this release, which enables its new features. Members cannot
     * be downgraded afterwards. Call it after all members run this release; a cluster that was created with this
     * release does not need it.
     *
     * <p>Fails with {@link DatastoreException.Kind#MEMBERSHIP}, and changes nothing, if any member does not confirm
     * that it runs this release.
     */
    CompletableFuture<Void> finalizeUpgrade();

    /** Returns the latest revision applied on this member. */
    long revision();

    /** Performs a linearizable read as a health check. Completes with the revision read, or fails with the reason. */
    CompletableFuture<Long> checkLinearizable();

    /** Returns this member's status, from local state only. */
    DatastoreStatus status();

    /** Returns how much of this member's heap the key index takes, and its limit. */
    IndexMemory indexMemory();

    /** Returns the API for listing, raising and disarming the cluster's alarms. */
    Alarms alarms();

    /**
     * Returns the size limit of this member's key-value database, in bytes. At the limit, writes that add data are
     * rejected.
     */
    long quotaBytes();

    /**
     * Sets the size limit of this member's key-value database, in bytes, effective from the next write. The value is
     * not persisted: a restart restores the configured quota.
     */
    void quotaBytes(long bytes);

    /** Returns the committed Raft membership as known to this member. */
    List<Member> members();

    /** Returns the API for adding, promoting, demoting and removing members. Changes work only on the leader. */
    ClusterMembers membership();

    /** Returns the API for membership changes that works on any member, by forwarding to the leader. */
    MemberOrders memberOrders();

    /**
     * Returns the numbers of voters and standbys (non-voting members that can replace a voter) that automatic role
     * management maintains: the value last set for the cluster, or else the configured one. Empty if automatic role
     * management is off.
     */
    Optional<RoleTargets> roleTargets();

    /**
     * Sets the numbers of voters and standbys (non-voting members that can replace a voter) that automatic role
     * management maintains, for the whole cluster. This does not enable role management on members that were opened
     * without {@link DatastoreConfig#roleTargets()}.
     */
    CompletableFuture<Void> roleTargets(RoleTargets targets);

    /**
     * Prepares for {@link #close}: transfers leadership, then has a non-voting member, if there is one, replace this
     * member as a voter. This member keeps serving throughout. After a restart, automatic role management promotes it
     * again if another voter is needed.
     *
     * <p>The future never fails. It completes when the handover is done, no member can take over, or {@code longest}
     * has elapsed.
     */
    CompletableFuture<Void> handOver(Duration longest);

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
    Backup backup(Path file) throws IOException;

    /**
     * Creates a backup like {@link #backup(Path)}, excluding some SQL databases. Use it if a database is lost on this
     * member and no other member has it: a full backup fails until that database is dropped. The backup records which
     * databases it omits.
     *
     * @param without the names of the databases to exclude
     * @throws DatastoreException as for {@link #backup(Path)}, or if one of the named databases does not exist
     */
    Backup backup(Path file, Set<String> without) throws IOException;

    /**
     * Creates a backup like {@link #backup(Path, Set)}. With {@link ReadLevel#SERIALIZABLE}, a member without a quorum
     * saves the data that it has, which may lack acknowledged writes.
     */
    Backup backup(Path file, Set<String> without, ReadLevel level) throws IOException;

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
    long restoreCluster(Path backup, boolean force, LongConsumer sentBytes) throws IOException;

    /**
     * Restores a running cluster from a backup, as {@link #restoreCluster(Path, boolean, LongConsumer)} does. Blocks.
     *
     * @param options the safety checks to override, and the number of revisions to add to the backup's revision
     * @throws IllegalArgumentException if that number of revisions is out of range
     */
    long restoreCluster(Path backup, RestoreOptions options, LongConsumer sentBytes) throws IOException;

    /**
     * Defragments this member's database: returns the space freed by compactions, and space preallocated for future
     * writes, to the file system. Runs in small steps between writes and can stop after any step. If a defragmentation
     * is already running, the future completes with its result.
     *
     * @param longest the time after which to stop, even if more space could be reclaimed
     */
    CompletableFuture<DefragmentResult> defragment(Duration longest);

    /**
     * Transfers leadership to {@code memberId} or, if it is 0, to the best voter according to the arbiter and leader
     * domain settings (see {@code ClusterMembers}), or else to the most up-to-date reachable voter. Fails if this
     * member is not the leader or the target is unreachable.
     */
    CompletableFuture<Void> transferLeadership(long memberId);

    /**
     * Returns a future that completes when the member terminates: with null after a clean close, or exceptionally with
     * the error that stopped it. That error is a {@link io.quorlite.replication.RemovedFromClusterException} if the
     * member was removed from its cluster.
     */
    CompletableFuture<Void> terminated();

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
    void close();
}
