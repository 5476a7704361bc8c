package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.metrics.OperationCounter;
import io.quorlite.internal.raft.history.RunEntry;
import io.quorlite.internal.raft.jraft.CommitNotifier;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.membership.AppliedHistory;
import io.quorlite.internal.raft.membership.LeaderRuns;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.snapshot.SnapshotStore;
import io.quorlite.internal.raft.snapshot.Snapshots;
import io.quorlite.internal.raft.state.AppliedClosure;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.raft.state.ObservedLogStorage.LoggedConfiguration;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.Closure;
import io.quorlite.sofajraft.Iterator;
import io.quorlite.sofajraft.StateMachine;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.entity.LeaderChangeContext;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.error.RaftException;
import io.quorlite.sofajraft.storage.snapshot.SnapshotReader;
import io.quorlite.sofajraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link Replica} to SOFAJRaft's state machine interface. SOFAJRaft calls it on the apply thread, and only
 * logs exceptions from callbacks other than {@code onApply}. Every callback therefore catches all errors and stops the
 * node.
 *
 * <p>After a restart, SOFAJRaft replays entries that were already applied; those at or below
 * {@link Replica#completeIndex()} are skipped. The term of the log entry at {@link Replica#appliedIndex()} must equal
 * the database's applied term, which detects a database that does not belong to this log.
 */
final class ReplicaStateMachine implements StateMachine {
    private static final int BATCH_ENTRIES_MAX = 1_000;
    private static final int BATCH_BYTES_MAX = 4 << 20;
    private static final int FIRST_ENTRY_RETRY_MILLIS = 10;

    private final Replica replica;
    private final Leadership leadership;
    private final Membership membership;
    private final ObservedLogStorage log;
    private final SnapshotStore store;
    private final CommitNotifier notifier;
    private final FatalFailures failures;
    private final ScheduledExecutorService timer;
    private final long selfId;
    private final long runId;
    private final EngineNode engine;
    private final AppliedHistory history;
    private final @Nullable LeaderRuns leaders; // null without peer networking
    private final Snapshots snapshots;
    private final Proposals proposals;

    private final List<CommittedEntry> batch = new ArrayList<>();
    private final List<Closure> closures = new ArrayList<>();
    private final OperationCounter batches = new OperationCounter();
    private volatile @Nullable Thread applyThread;
    private int batchBytes;
    private long appliedBytes; // the size of the entries applied since the last call of applied()

    ReplicaStateMachine(
            Replica replica,
            Leadership leadership,
            Membership membership,
            ObservedLogStorage log,
            SnapshotStore store,
            CommitNotifier notifier,
            FatalFailures failures,
            ScheduledExecutorService timer,
            long selfId,
            long runId,
            EngineNode engine,
            AppliedHistory history,
            @Nullable LeaderRuns leaders,
            Snapshots snapshots,
            Proposals proposals) {
        this.replica = replica;
        this.leadership = leadership;
        this.membership = membership;
        this.log = log;
        this.store = store;
        this.notifier = notifier;
        this.failures = failures;
        this.timer = timer;
        this.selfId = selfId;
        this.runId = runId;
        this.engine = engine;
        this.history = history;
        this.leaders = leaders;
        this.snapshots = snapshots;
        this.proposals = proposals;
        if (store.lastIndex() == 0) { // otherwise SOFAJRaft begins with onSnapshotLoad
            history.applying(replica.appliedIndex(), replica.appliedTerm());
        }
    }

    /** Returns the counter of the batches that are passed to the replica. */
    OperationCounter batches() {
        return batches;
    }

    @Override
    public void onApply(Iterator entries) {
        try {
            if (failures.failed()) {
                throw new IllegalStateException("cannot apply log entries after an earlier fatal error");
            }
            applyThread = Thread.currentThread();
            log.skipApplied();
            long last = 0;
            while (entries.hasNext()) {
                last = entries.getIndex();
                take(entries);
                entries.next();
                if (batch.size() >= BATCH_ENTRIES_MAX || batchBytes >= BATCH_BYTES_MAX) {
                    flush();
                }
            }
            notifyFollowers(last);
            flush();
            applied(last);
        } catch (Throwable t) { // the state no longer matches the log, so never continue
            failures.fatal(t);
            throw new IllegalStateException("failed to apply committed log entries", t);
        }
    }

    private void take(Iterator entries) throws IOException {
        long index = entries.getIndex();
        byte[] data = bytes(entries.getData());
        proposals.committed(data);
        if (MemberRegistry.isEntry(data)) {
            // Apply a member registry entry even if the database is already past its index: the database may come from
            // another member's snapshot, and our registry may still lack the change.
            long leaderRun = RunEntry.runIdIn(ByteBuffer.wrap(data));
            if (leaderRun == 0) {
                membership.applyEntry(data);
            } else if (leaders != null) {
                leaders.record(entries.getTerm(), leaderRun);
            }
            data = new byte[0]; // the replica sees an empty entry
        }
        if (index == replica.appliedIndex() && entries.getTerm() != replica.appliedTerm()) {
            throw new CorruptLogException(
                    "the database does not match the Raft log: it has applied entry " + index + " with term "
                            + replica.appliedTerm() + ", but the log has that entry with term " + entries.getTerm());
        }
        if (index > replica.completeIndex()) {
            batch.add(new CommittedEntry(index, entries.getTerm(), data));
            batchBytes += data.length;
            appliedBytes += data.length;
        }
        Closure done = entries.done();
        if (done != null) {
            closures.add(done instanceof AppliedClosure a ? new AppliedAt(a, index) : done);
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            CommittedEntry last = batch.get(batch.size() - 1);
            history.applying(last.index(), last.term());
            batches.begin();
            try {
                replica.apply(List.copyOf(batch));
            } finally {
                batches.end();
            }
            batch.clear();
            batchBytes = 0;
        }
        for (Closure done : closures) {
            done.run(Status.OK());
        }
        closures.clear();
    }

    /**
     * Sends the commit index to the followers before applying locally, because a client of a follower waits for that
     * follower to apply the entry.
     */
    private void notifyFollowers(long index) {
        if (leadership.view().leading() && engine.lastIndex() <= index) {
            notifier.committed(index, membership.current());
        }
    }

    private void applied(long index) {
        membership.applied(index);
        snapshots.applied(index, appliedBytes);
        appliedBytes = 0;
    }

    /** Returns whether the apply thread is parked or waits for a monitor, as opposed to computing or doing I/O. */
    boolean isWaiting() {
        Thread thread = applyThread;
        return thread != null && thread.getState() != Thread.State.RUNNABLE;
    }

    static byte[] bytes(ByteBuffer data) {
        if (data.hasArray()
                && data.arrayOffset() == 0
                && data.position() == 0
                && data.remaining() == data.array().length) {
            return data.array();
        }
        byte[] copy = new byte[data.remaining()];
        data.duplicate().get(copy);
        return copy;
    }

    @Override
    public void onLeaderStart(long term) {
        guarded(() -> {
            leadership.leading(selfId, term);
            membership.refresh(replica.appliedIndex());
            replica.leaderChanged(selfId, term);
            proposeFirst(term);
        });
    }

    /**
     * Proposes the leader's first entry of the term, a {@link RunEntry}. Once it is applied, the leader knows that all
     * entries of earlier terms are applied, and every member knows that unapplied proposals of earlier terms will never
     * commit.
     */
    private void proposeFirst(long term) {
        Leadership.View view = leadership.view();
        if (!view.leading() || view.term() != term || view.ready()) {
            return;
        }
        engine.propose(new Task(RunEntry.of(runId), new FirstEntry(term), term));
    }

    @Override
    public void onLeaderStop(Status status) {
        guarded(() -> {
            boolean wasLeader = leadership.wasReady();
            leadership.leaderless();
            if (wasLeader) {
                replica.leadershipLost();
            }
            replica.leaderChanged(0, leadership.view().term());
        });
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        guarded(() -> {
            long leader = PeerIds.memberId(context.getLeaderId());
            leadership.following(leader, context.getTerm());
            replica.leaderChanged(leader, context.getTerm());
        });
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        guarded(() -> {
            leadership.leaderless();
            replica.leaderChanged(0, context.getTerm());
        });
    }

    @Override
    public void onConfigurationCommitted(
            Configuration configuration) {} // unused: omits learners, and reports only joint consensus; see Membership

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        guarded(() -> snapshots.save(writer.getCurrentMeta().getLastIncludedIndex(), done));
    }

    /**
     * Loads a Raft snapshot. At startup that is only this member's own snapshot metadata; later it is a leader's
     * snapshot, whose downloaded database is installed.
     */
    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            SnapshotMeta meta = ((SnapshotStore.RecordReader) reader).load();
            Path copy = ((SnapshotStore.RecordReader) reader).received();
            if (copy != null) {
                replica.install(copy);
                Files.deleteIfExists(copy);
            }
            requireDurable(meta);
            history.applying(meta.getLastIncludedIndex(), meta.getLastIncludedTerm());
            history.applying(replica.appliedIndex(), replica.appliedTerm());
            replica.logBegins(meta.getLastIncludedIndex());
            if (meta.getLastIncludedIndex() > store.lastIndex()) {
                // Save the snapshot metadata only after the database is durable. Otherwise log entries that the
                // database still needs could be dropped.
                store.save(meta);
            }
            log.snapshotLoaded(
                    new LoggedConfiguration(meta.getLastIncludedIndex(), membersOf(meta), oldMembersOf(meta)));
            membership.refresh(Math.max(meta.getLastIncludedIndex(), replica.appliedIndex()));
            return true;
        } catch (Throwable t) {
            failures.fatal(t);
            return false;
        }
    }

    private void requireDurable(SnapshotMeta meta) throws IOException {
        if (replica.appliedIndex() < meta.getLastIncludedIndex()) {
            throw new CorruptLogException("the database has applied index " + replica.appliedIndex()
                    + ", but the Raft log is compacted up to index " + meta.getLastIncludedIndex()
                    + ": the database was replaced or lost; rebuild this member from its peers");
        }
        if (meta.getLastIncludedIndex() > store.lastIndex()) {
            // the snapshot was installed just now, so it may not be durable yet
            replica.awaitDone(meta.getLastIncludedIndex());
            log.durablyApplied(replica.persist());
        } else {
            log.durablyApplied(store.lastIndex());
        }
    }

    static Configuration membersOf(SnapshotMeta meta) {
        return configuration(meta.getPeersList(), meta.getLearnersList());
    }

    private static Configuration oldMembersOf(SnapshotMeta meta) {
        return configuration(meta.getOldPeersList(), meta.getOldLearnersList());
    }

    private static Configuration configuration(List<String> peers, List<String> learners) {
        Configuration made = new Configuration();
        peers.forEach(p -> made.addPeer(PeerId.parsePeer(p)));
        learners.forEach(p -> made.addLearner(PeerId.parsePeer(p)));
        return made;
    }

    @Override
    public void onError(RaftException e) {
        failures.fatal(e);
    }

    @Override
    public void onShutdown() {}

    /** A task for the apply thread that may throw. */
    private interface Action {
        void run() throws Exception;
    }

    private void guarded(Action action) {
        applyThread = Thread.currentThread();
        try {
            action.run();
        } catch (Throwable t) {
            failures.fatal(t);
        }
    }

    private static final class AppliedAt implements Closure {
        private final AppliedClosure closure;
        private final long index;

        AppliedAt(AppliedClosure closure, long index) {
            this.closure = closure;
            this.index = index;
        }

        @Override
        public void run(Status status) {
            closure.applied(index);
        }
    }

    private final class FirstEntry implements AppliedClosure {
        private final long term;

        FirstEntry(long term) {
            this.term = term;
        }

        @Override
        public void applied(long index) {
            Leadership.View view = leadership.view();
            if (view.leading() && view.term() == term && !view.ready()) {
                leadership.ready();
                replica.leadershipGained(term);
            }
        }

        @Override
        public void run(Status status) {
            if (status.getRaftError() == RaftError.ENODESHUTDOWN) {
                return;
            }
            // The leader's first entry of the term was rejected because of overload or a failed leadership transfer. It
            // is still needed, so retry.
            timer.schedule(() -> proposeFirst(term), FIRST_ENTRY_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
