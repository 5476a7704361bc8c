package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.DiskStatus;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.health.HealthParts;
import io.quorlite.internal.health.PrefixQuotas;
import io.quorlite.internal.integrity.repair.HashRequest;
import io.quorlite.internal.integrity.repair.Integrity;
import io.quorlite.internal.kv.apply.ApplyBatch;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.lease.LeaseKeeper;
import io.quorlite.internal.kv.lease.LeaseRequest;
import io.quorlite.internal.kv.metrics.ApplyMetrics;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.proposal.UndeliveredResults;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.state.AuthTokens;
import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.RoleKeeper;
import io.quorlite.internal.membership.group.GroupParts;
import io.quorlite.internal.membership.group.MembershipRequest;
import io.quorlite.internal.membership.group.MembershipRequestHandler;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.raft.leadership.OpenTransactions;
import io.quorlite.internal.raft.snapshot.LiveSnapshot;
import io.quorlite.internal.raft.snapshot.LiveSnapshots;
import io.quorlite.internal.sql.replication.SqlLogDispatcher;
import io.quorlite.internal.sql.routing.ForwardedSqlRequest;
import io.quorlite.internal.sql.routing.LeaderSessions;
import io.quorlite.internal.sql.routing.WriteDrain;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.disk.DiskSpace;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The member's Raft state machine. It applies committed entries and notifies waiters. For each {@link ApplyBatch}, in
 * this order:
 *
 * <ol>
 *   <li>The commands and the applied index are written in one database transaction, which later batches may share.
 *   <li>Each revision's events are queued for watchers.
 *   <li>The revision becomes visible to readers, so a reader never sees a revision whose events are not yet queued.
 *   <li>SQL databases receive their transactions, and apply them on their own threads.
 *   <li>Waiters for the applied index and the commands' callers are notified last, so that they can read their writes.
 * </ol>
 *
 * <p>Each entry is decoded once. Entries that the database already contains, which are redelivered after a restart or a
 * snapshot, are skipped.
 */
public final class StoreReplica implements Replica, LiveSnapshots, OpenTransactions {
    private static final Logger log = Loggers.getLogger(StoreReplica.class);

    private final String name;
    private final StoreState state;
    private final AppliedIndex applied;
    private final WatchHub hub;
    private final Proposer proposer;
    private final UndeliveredResults undelivered;
    private final Failover failover;
    private final WriteDrain drain;
    private final LeaseKeeper leases;
    private final MembershipRequestHandler changes;
    private final SystemCalls records;
    private final AuthTokens tokens;
    private final RoleKeeper roles;
    private final CompactionSweep sweep;
    private final DatabaseReplacement replacement;
    private final Executor timer;
    private final DiskSpace disk;
    private final HeapLimits heap;
    private final PrefixQuotas prefixQuotas;
    private final ApplyMetrics metrics;
    private final Integrity integrity;
    private final SqlLogDispatcher sql;
    private final LeaderSessions sqlSessions;
    private final ReplicaSnapshots snapshots;
    private final Consumer<Throwable> fatal;
    private volatile @Nullable Thread applying;
    private volatile @Nullable Runnable appliedListener;

    /**
     * @param name this member's name, for log messages
     * @param timer runs tasks that must not run on Raft threads
     */
    StoreReplica(
            String name,
            StoreState state,
            LogParts log,
            WatchHub hub,
            LeaseKeeper leases,
            GroupParts group,
            SystemCalls records,
            AuthTokens tokens,
            CompactionSweep sweep,
            DatabaseReplacement replacement,
            Executor timer,
            HealthParts health,
            ApplyMetrics metrics,
            Integrity integrity,
            SqlParts sql,
            Consumer<Throwable> fatal) {
        this.name = name;
        this.state = state;
        this.applied = log.applied();
        this.hub = hub;
        this.proposer = log.proposer();
        this.undelivered = log.undelivered();
        this.failover = log.failover();
        this.drain = sql.drain();
        this.leases = leases;
        this.changes = group.changes();
        this.records = records;
        this.tokens = tokens;
        this.roles = group.roleKeeper();
        this.sweep = sweep;
        this.replacement = replacement;
        this.timer = timer;
        this.disk = health.disk();
        this.prefixQuotas = health.prefixes();
        this.heap = health.index().heap();
        this.metrics = metrics;
        this.integrity = integrity;
        this.sql = sql.replicas();
        this.sqlSessions = sql.leaderSessions();
        this.snapshots = new ReplicaSnapshots(state, sql.snapshots(), applied, integrity, replacement);
        this.fatal = fatal;
    }

    @Override
    public long appliedIndex() {
        return applied.get();
    }

    @Override
    public long appliedTerm() {
        return applied.term();
    }

    @Override
    public long completeIndex() {
        return Math.min(applied.get(), sql.completeIndex());
    }

    @Override
    public void logBegins(long index) {
        sql.logBegins(index);
    }

    /** Sets the task that runs after each applied batch, before its callers are notified; null removes the task. */
    void appliedListener(@Nullable Runnable listener) {
        appliedListener = listener;
    }

    public ApplyMetrics metrics() {
        return metrics;
    }

    /** Returns whether the current thread is applying entries, as it is inside a write's completion callback. */
    boolean isApplying() {
        return applying == Thread.currentThread();
    }

    /**
     * Applies committed log entries. Ignores them while a corrupt database is waiting to be replaced by a snapshot,
     * because they are redelivered afterwards.
     */
    @Override
    public void apply(List<CommittedEntry> entries) {
        if (state.outOfService() != null) {
            return;
        }
        applying = Thread.currentThread();
        try {
            applyAndNotify(entries);
        } catch (CorruptDatabaseException | DatastoreException e) {
            if (!integrity.tryRepair(e)) {
                throw e;
            }
        } finally {
            applying = null;
        }
    }

    private void applyAndNotify(List<CommittedEntry> entries) {
        long known = applied.get();
        for (CommittedEntry entry : entries) {
            if (entry.index() > known) {
                break;
            }
            sql.replay(entry);
        }
        Iterator<CommittedEntry> fresh =
                entries.stream().filter(entry -> entry.index() > known).iterator();
        while (fresh.hasNext()) {
            long resultBytes = Math.max(0, heap.resultBytes() - undelivered.bytes());
            ApplyBatch batch = new ApplyBatch(
                    fresh, proposer::isOwn, hub, metrics, integrity.trail(), resultBytes, integrity::tolerates);
            long begunNanos = System.nanoTime();
            proposer.applying(begunNanos);
            state.write(batch);
            batch.commitGroups().forEach(each -> failover.receipts().committed(each.group()));
            failover.applied(batch.lastTerm());
            metrics.batchTook(System.nanoTime() - begunNanos);
            batch.nonWriteOutcomes().forEach(this::updateVolatileState);
            prefixQuotas.appliedForeign(batch.foreignWrites());
            sql.applied(batch);
            if (batch.restoresBackup()) {
                replacement.restore();
            }
            Runnable listener = appliedListener;
            if (listener != null) {
                listener.run();
            }
            applied.advance(batch.lastIndex(), batch.lastTerm());
            if (batch.restoresBackup()) {
                replacement.announce();
            } else if (batch.changesSystemRecords()) {
                // Save the records first: a listener may stop this member because of the change, and the next start
                // must see that change.
                state.save();
                records.changed();
            }
            batch.entryResults().forEach(entry -> proposer.applied(entry.term(), entry.proposals(), entry.outcomes()));
        }
    }

    /**
     * Updates the state that lives outside the database after a command was applied: lease expiry times, the deletion
     * of compacted rows, and authentication tokens.
     */
    private void updateVolatileState(Outcome outcome) {
        if (outcome instanceof Outcome.LeaseGranted granted) {
            leases.granted(granted.lease());
        } else if (outcome instanceof Outcome.LeaseRevoked revoked) {
            leases.revoked(revoked.id());
        } else if (outcome instanceof Outcome.Compacted) {
            sweep.compacted();
        } else if (outcome instanceof Outcome.LoggedIn login) {
            tokens.add(login);
        }
    }

    @Override
    public void leadershipGained(long term) {
        log.info("{} became leader term={} appliedIndex={}", name, term, applied.get());
        if (state.outOfService() == null) { // an out-of-service member has stale state, and will transfer leadership
            leases.promote(term);
            roles.promote();
            sql.leadershipGained(term);
        }
        proposer.leaderKnown();
    }

    @Override
    public void leadershipLost() {
        log.info("{} is no longer the leader", name);
        leases.demote();
        roles.demote();
        sql.leadershipLost();
    }

    @Override
    public void leaderChanged(long leaderId, long term) {
        log.info(
                "{} observed a leader change leader={} term={}",
                name,
                leaderId == 0 ? "none" : MemberIdentity.hex(leaderId),
                term);
        metrics.leaderChanged(leaderId);
        failover.leaderChanged(leaderId, term);
        if (leaderId != 0) {
            runOnTimer(proposer::leaderKnown); // async: leaderKnown proposes, and Raft may hold a lock here
        }
    }

    @Override
    public boolean drain() {
        return drain.advance();
    }

    @Override
    public void resume() {
        drain.end();
    }

    private void runOnTimer(Runnable task) {
        try {
            timer.execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("{} is closing", name);
        }
    }

    @Override
    public void membersChanged(List<Member> members) {
        log.info(
                "{} observed a membership change; the members are {}",
                name,
                members.stream().map(Member::name).toList());
        roles.wake();
    }

    @Override
    public void awaitDone(long index) {
        sql.awaitDone(index);
    }

    @Override
    public long persist() throws IOException {
        try {
            return Math.min(state.persist(), sql.persist());
        } catch (CorruptDatabaseException e) {
            if (integrity.tryRepair(e)) {
                return 0;
            }
            throw e;
        }
    }

    @Override
    public DatabaseCopy copyTo(Path target) throws IOException {
        return snapshots.copyVerified(target);
    }

    @Override
    public DatabaseCopy copyUnverified(Path target) throws IOException {
        return snapshots.copyUnverified(target);
    }

    @Override
    public @Nullable LiveSnapshot pin(Path scratch) throws IOException {
        return snapshots.pin(scratch);
    }

    @Override
    public void verify(Path copy) throws IOException {
        snapshots.verify(copy);
    }

    @Override
    public void discardVerified() throws IOException {
        snapshots.discardVerified();
    }

    @Override
    public void install(Path copy) throws IOException {
        snapshots.install(copy);
    }

    @Override
    public boolean hasRoom() {
        return disk.status().room() != DiskStatus.Room.NONE;
    }

    @Override
    public boolean isLoading() {
        return metrics.isInstalling();
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] request) {
        try {
            if (HashRequest.matches(request)) {
                return CompletableFuture.completedFuture(integrity.check().handleReport(HashRequest.decode(request)));
            }
            if (ForwardedSqlRequest.matches(request)) {
                return sqlSessions.handle(ForwardedSqlRequest.decode(request));
            }
            return MembershipRequest.matches(request)
                    ? changes.handle(MembershipRequest.decode(request))
                    : leases.handle(LeaseRequest.decode(request));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void fatal(Throwable cause) {
        fatal.accept(cause);
    }
}
