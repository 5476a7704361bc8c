package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.internal.backup.online.BackupParts;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.concurrent.SerialChanges;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.failure.NodeFailure;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.integrity.repair.Integrity;
import io.quorlite.internal.kv.lease.LeaseCalls;
import io.quorlite.internal.kv.lease.LeaseKeeper;
import io.quorlite.internal.kv.metrics.ApplyMetrics;
import io.quorlite.internal.kv.metrics.OperationMetrics;
import io.quorlite.internal.kv.proposal.AuthenticatedProposer;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.Defragmentation;
import io.quorlite.internal.kv.state.PeriodicFlush;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kv.watch.StoreWatchHistory;
import io.quorlite.internal.kv.watch.WatchProgress;
import io.quorlite.internal.kv.write.AutoCompaction;
import io.quorlite.internal.kv.write.WritePath;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.membership.StoredVersion;
import io.quorlite.internal.membership.VersionKeeper;
import io.quorlite.internal.membership.group.GroupParts;
import io.quorlite.internal.raft.RaftReplication;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.MemberSettings;
import io.quorlite.internal.storage.sqlite.DatabaseSize;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.internal.watch.WatchLimits;
import io.quorlite.members.Release;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.DiskFullException;
import io.quorlite.replication.RemovedFromClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A running member. The only place where the components are wired together, started and stopped. Thread-safe. */
public final class MemberNode implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(MemberNode.class);

    /** How long a closing member waits for in-flight proposals to complete. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(1);

    /** How long {@link #close} waits. If disk I/O takes longer, the directory stays locked until it finishes. */
    static final Duration CLOSE_MAX = Duration.ofSeconds(60);

    private final DatastoreConfig config;
    private final NodeFailure failure;
    private final DataDirectory directory;
    private final NodeThreads threads;
    private final StoreState state;
    private final LogParts logParts;
    private final SystemCalls records;
    private final VersionView version;
    private final VersionKeeper versionKeeper;
    private final AuthTokens tokens;

    private final SerialChanges accountChanges;
    private final HealthParts health;
    private final GroupParts group;
    private final LeaseKeeper leaseKeeper;
    private final LeaseCalls leases;
    private final WatchHub hub;
    private final WatchProgress progress;
    private final CompactionSweep sweep;
    private final Defragmentation defragmentation;
    private final OperationMetrics operations = new OperationMetrics();
    private final ReadPath reads;
    private final WritePath writes;
    private final AutoCompaction autoCompaction;
    private final BackupParts backups;
    private final SqlParts sql;
    private final Integrity integrity;
    private final StoreReplica replica;
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final MemberCloser closing;
    private volatile @Nullable Exception closeFailure;

    /** Opens and starts all components. On failure, closes those that were already opened. */
    public static MemberNode open(DatastoreConfig config, ReplicationFactory factory, MemberEnvironment environment)
            throws IOException {
        return new MemberStart(config, factory, environment).open();
    }

    /** Returns the settings that identify the configured member and its initial peers. */
    public static MemberSettings settings(DatastoreConfig config) {
        DatastoreConfig.Invitation invitation = config.invitation();
        return new MemberSettings(
                config.name(),
                config.clusterToken(),
                config.peers(),
                config.peerListen(),
                config.peerAdvertise(),
                invitation == null
                        ? null
                        : new MemberSettings.Invitation(invitation.clusterId(), invitation.memberId()));
    }

    MemberNode(DatastoreConfig config, ReplicationFactory factory, MemberEnvironment environment, OpenedParts opened)
            throws IOException {
        LongSupplier nanoClock = environment.nanoClock();
        long timeoutNanos = config.requestTimeout().toNanos();
        this.config = config;
        this.failure = new NodeFailure(config.name(), config.directory());
        this.closing = new MemberCloser(config.name(), this::closeParts, this::completeTerminated);
        this.directory = opened.add(DataDirectory.open(config.directory(), settings(config)));
        MemberIdentity identity = directory.identity();
        this.threads = opened.add(environment.threads().start(config.name(), config.readThreads()));
        this.state = opened.add(new StoreState(
                environment.stores(),
                directory.database(),
                identity.clusterId(),
                NodeThreads.connections(config.readThreads()),
                failure,
                identity.networked() && directory.hasClusterVersion()));
        Replication replication = opened.add(factory.create(config, identity, directory));
        this.logParts = LogParts.over(
                replication, state.position(), environment.random().getAsLong(), timeoutNanos, nanoClock);
        Proposer proposer = logParts.proposer();
        this.leaseKeeper = new LeaseKeeper(
                replication,
                logParts.barriers(),
                proposer,
                state::leases,
                config.electionTimeout().toMillis(),
                nanoClock);
        this.leases = new LeaseCalls(
                logParts.failover(), logParts.retries(), logParts.barriers(), state::leases, state::auth, leaseKeeper);
        this.records = new SystemCalls(state::records, logParts.barriers(), proposer);
        boolean alone = identity.initialMembers().size() == 1;
        StoredVersion storedVersion =
                new StoredVersion(records, directory.isFounding() && alone ? Release.THIS : Release.FLOOR);
        this.version = storedVersion.view();
        version.require();
        this.versionKeeper = new VersionKeeper(
                replication,
                records,
                storedVersion,
                directory::isFounding,
                state::isCorrupt,
                state.position().appliedIndex() > 0,
                directory::clusterVersionSet,
                () -> CompletableFuture.runAsync(() -> stopBesideOlderPeers(replication), threads.maintenance()),
                environment.random(),
                nanoClock);
        this.tokens = new AuthTokens(nanoClock);

        this.accountChanges = new SerialChanges("users and roles", timeoutNanos, nanoClock);
        this.health = HealthParts.of(
                config,
                directory,
                environment.volumes().of(directory.root()),
                environment.heap(),
                state,
                replication,
                records,
                threads.maintenance(),
                threads.timer(),
                nanoClock,
                failure);
        this.group = GroupParts.of(config, replication, records, health, versionKeeper, threads.timer(), nanoClock);
        this.hub = new WatchHub(
                new StoreWatchHistory(state, this::readFailed),
                threads.watches(),
                WatchLimits.DEFAULT,
                state.revision());
        this.progress = new WatchProgress(hub, threads.timer(), failure);
        this.sweep = new CompactionSweep(state, threads.maintenance(), environment.nanoClock(), failure);
        this.defragmentation = new Defragmentation(
                state, sweep, () -> health.disk().status().isFull(), threads.maintenance(), failure);
        this.reads = new ReadPath(
                state,
                logParts.barriers(),
                threads,
                config.readThreads(),
                environment.heap(),
                operations,
                this::readFailed);
        this.writes = new WritePath(
                new AuthenticatedProposer(proposer, state::auth),
                logParts,
                state,
                reads,
                sweep,
                config,
                health,
                nanoClock);
        this.autoCompaction = new AutoCompaction(
                state::position,
                replication::isLeader,
                revision -> writes.compact(revision, false, Caller.HOST),
                nanoClock);
        autoCompaction.retention(config.historyRetention());
        this.sql = SqlParts.of(
                config, directory, state, logParts, records, version, health, threads, environment, failure);
        this.backups =
                BackupParts.of(directory, state, sql.snapshots(), logParts, reads, records, health, threads, nanoClock);
        opened.add(sql.replicas());
        opened.add(sql.rebuild());
        opened.add(sql.leaderSessions());
        ApplyMetrics applyMetrics = new ApplyMetrics(operations);
        DatabaseReplacement replacement = new DatabaseReplacement(
                config.name(),
                state,
                logParts,
                hub,
                leaseKeeper,
                group.roleKeeper(),
                records,
                health.alarms(),
                sweep,
                backups.preRestoreData(),
                sql.replicas(),
                applyMetrics,
                this::resetIntegrity);
        this.integrity = opened.add(new Integrity(
                config.name(),
                state,
                sql.snapshots(),
                logParts.applied(),
                replication,
                health.alarms(),
                health.corruptRows(),
                replacement,
                threads,
                nanoClock,
                failure));
        this.replica = new StoreReplica(
                config.name(),
                state,
                logParts,
                hub,
                leaseKeeper,
                group,
                records,
                tokens,
                sweep,
                replacement,
                threads.timer(),
                health,
                applyMetrics,
                integrity,
                sql,
                failure::stop); // stop without a repair: after a fatal replication error, no snapshot can be fetched
    }

    void start() throws IOException {
        failure.onFailure((reason, cause) -> {
            state.fail(); // must come first, to prevent further disk access
            sql.replicas().stop();
            integrity.stop(cause);
            stopServing(reason);
            hub.fail(reason);
            closeReplicationAsync();
            if (cause instanceof RemovedFromClusterException) {
                directory.markRemoved(String.valueOf(cause.getMessage()));
            }
            if (cause instanceof DiskFullException) {
                health.disk().releaseReserve();
            }
            terminated.completeExceptionally(cause);
        });
        records.listen(this::versionMayHaveChanged);
        // Records the directory format on the apply thread, because the process may stop before the next tick. The
        // listener does I/O only if the directory does not reflect the cluster version yet.
        records.listen(versionKeeper::reportVersion);
        sql.replicas().begin();
        MemberCandidacy candidacy = new MemberCandidacy(this);
        logParts.replication().publishCandidacy(candidacy::current);
        logParts.replication().rejectOlderPeersWhile(versionKeeper::isBelowFloor);
        logParts.replication().start(replica);
        directory.keepSpareIdentity();
        integrity.awaitIntact();
        records.listen(group.roleKeeper()::wake);
        records.listen(versionKeeper::changed);
        records.listen(group.former()::changed);
        progress.every(config.watchProgressInterval());
        PeriodicFlush flush = new PeriodicFlush(state, threads.maintenance(), failure);
        PeriodicMemberTasks.begin(this, sql, tokens, flush, candidacy, threads.timer(), failure);
        sweep.wake(); // resume deleting compacted rows if the previous run did not finish
        backups.preRestoreData().convertInBackground(); // resume saving the data that a restore replaced as a backup
        log.info(
                "{} started member={} cluster={} appliedIndex={} revision={}",
                config.name(),
                MemberIdentity.hex(directory.identity().memberId()),
                MemberIdentity.hex(directory.identity().clusterId()),
                logParts.applied().get(),
                state.revision());
    }

    private void resetIntegrity() {
        integrity.replaced();
    }

    private void readFailed(Throwable thrown) {
        integrity.readFailed(thrown);
    }

    private void stopBesideOlderPeers(Replication replication) {
        try {
            replication.requireNoOlderPeers(replication.members());
        } catch (VersionSkewException e) {
            failure.stop(e);
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Stops the member if the cluster version now exceeds this binary's, because it might not understand later log
     * entries.
     */
    private void versionMayHaveChanged() {
        try {
            try {
                version.changed();
            } finally {
                version.require(); // even if a listener of the application has thrown
            }
        } catch (VersionSkewException e) {
            failure.accept(e);
        }
    }

    /**
     * Closes replication after this member has failed, so that the member stops taking part in Raft and cannot remain
     * the leader. Runs asynchronously, because the calling thread may be one of the Raft library's.
     */
    private void closeReplicationAsync() {
        try {
            threads.maintenance().execute(logParts.replication()::close);
        } catch (RejectedExecutionException e) {
            log.debug("{} is already closing, which also closes its Raft log", config.name());
        }
    }

    public DatastoreConfig config() {
        return config;
    }

    public StoreState state() {
        return state;
    }

    public LogParts log() {
        return logParts;
    }

    public Replication replication() {
        return logParts.replication();
    }

    public StoreReplica replica() {
        return replica;
    }

    public SystemRecords records() {
        return records;
    }

    public VersionView version() {
        return version;
    }

    public VersionKeeper versionKeeper() {
        return versionKeeper;
    }

    public AuthTokens tokens() {
        return tokens;
    }

    public NodeFailure failure() {
        return failure;
    }

    public MemberIdentity identity() {
        return directory.identity();
    }

    public SerialChanges accountChanges() {
        return accountChanges;
    }

    public HealthParts health() {
        return health;
    }

    public GroupParts group() {
        return group;
    }

    public LeaseKeeper leaseKeeper() {
        return leaseKeeper;
    }

    public LeaseCalls leases() {
        return leases;
    }

    public WatchHub hub() {
        return hub;
    }

    public WatchProgress progress() {
        return progress;
    }

    public Defragmentation defragmentation() {
        return defragmentation;
    }

    public OperationMetrics operations() {
        return operations;
    }

    public ReadPath reads() {
        return reads;
    }

    public WritePath writes() {
        return writes;
    }

    public AutoCompaction autoCompaction() {
        return autoCompaction;
    }

    public BackupParts backups() {
        return backups;
    }

    /** Opens the feed of changes for a continuous backup. The member must run on a real Raft log. */
    public ChangeFeed openChangeFeed(LongSupplier millis, LongSupplier steadyMillis) {
        return new ChangeFeed(
                ((RaftReplication) replication()).committedLog(),
                state,
                file -> {
                    backups.calls().requireSpace(file);
                    return replica.copyTo(file).appliedIndex();
                },
                directory,
                replica::appliedListener,
                millis,
                steadyMillis);
    }

    public SqlParts sql() {
        return sql;
    }

    public Integrity integrity() {
        return integrity;
    }

    public DatastoreStatus status() {
        StorePosition position = state.position();
        DatabaseSize size = state.size();
        return new DatastoreStatus(
                directory.identity().clusterId(),
                logParts.replication().status(),
                position.appliedIndex(),
                position.revision(),
                position.compactRevision(),
                size.totalBytes(),
                size.inUseBytes(),
                health.alarmTexts());
    }

    public CompletableFuture<Void> terminated() {
        return terminated.copy();
    }

    /**
     * Closes the member and returns after the directory is unlocked. If called from a thread that closing has to wait
     * for, it only starts closing and returns immediately.
     *
     * @throws DatastoreException on timeout; closing continues, and the directory stays locked until it is done
     */
    @Override
    public void close() {
        if (replica.isApplying() || failure.isNotifying()) {
            closing.begin();
        } else if (!closing.run(CLOSE_MAX)) {
            String message = config.name() + " did not close within " + CLOSE_MAX.toSeconds()
                    + " s because disk I/O is still in progress. " + config.directory()
                    + " stays locked until the I/O finishes or this process exits";
            log.error(message);
            throw new DatastoreException(DatastoreException.Kind.TIMEOUT, message);
        }
    }

    private void closeParts() {
        directory.closing();
        // Drain first, because open transactions need the proposer.
        if (replication().members().stream().filter(each -> !each.learner()).count() > 1) {
            sql.drain().awaitBeforeClose(replication()::isLeader);
            sql.leaderSessions().cancelCalls();
        }
        logParts.proposer().rejectNewCommands(ExceptionMapper.stopped());
        logParts.proposer().awaitIdle(DRAIN_MAX);
        List<Exception> failures = new ArrayList<>();
        sql.replicas().closing();
        step(failures, sql.rebuild()::close);
        step(failures, integrity::close);
        step(failures, logParts.replication()::close); // transfers leadership, applies as many entries as it can
        boolean logMayBeWriting =
                !failures.isEmpty(); // if closing failed, the Raft log may still be writing to the directory
        step(failures, () -> stopServing(ExceptionMapper.stopped()));
        step(failures, () -> endWatches(logMayBeWriting));
        step(failures, sql.leaderSessions()::close);
        step(failures, sql.replicas()::close);
        step(failures, threads::close);
        step(failures, state::close);
        if (logMayBeWriting) {
            log.error(
                    "{} stays locked until this process exits: the Raft log may still write to it", config.directory());
        } else if (sql.replicas().released().isDone()) {
            step(failures, directory::close);
        } else {
            log.error("{} stays locked until a hung SQL statement returns or this process exits", config.directory());
            var unused = sql.replicas().released().thenRun(() -> step(new ArrayList<>(), directory::close));
        }
        if (failures.isEmpty()) {
            log.info(
                    "{} closed appliedIndex={}",
                    config.name(),
                    logParts.applied().get());
        } else {
            closeFailure = failures.get(0);
        }
        LogQueue.flush();
    }

    private void completeTerminated() {
        Exception failed = closeFailure;
        if (failed == null) {
            terminated.complete(null);
        } else {
            terminated.completeExceptionally(failed);
        }
    }

    /** Runs a shutdown step, even if earlier steps have failed. */
    private void step(List<Exception> failures, AutoCloseable step) {
        try {
            step.close();
        } catch (Exception e) {
            log.error("{} did not close cleanly", config.name(), e);
            failures.add(e);
        }
    }

    private void stopServing(DatastoreException reason) {
        logParts.stop(reason);
        group.stop(reason);
        versionKeeper.stop(reason);
        health.prefixes().stop(reason);
        sweep.stop(reason);
        defragmentation.stop(reason);
    }

    private void endWatches(boolean failed) {
        if (failed) {
            hub.fail(ExceptionMapper.stopped());
        } else {
            hub.close(ExceptionMapper.stopped());
        }
    }
}
