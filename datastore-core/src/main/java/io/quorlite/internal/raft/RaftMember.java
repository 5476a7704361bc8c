package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.Durations;
import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationCounts;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.raft.history.HistoryFile;
import io.quorlite.internal.raft.jraft.CommitNotifier;
import io.quorlite.internal.raft.jraft.ElectionBackoff;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.NettyRpcServer;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.jraft.QuorliteNodeOptions;
import io.quorlite.internal.raft.jraft.VotingPolicy;
import io.quorlite.internal.raft.leadership.LeaderParts;
import io.quorlite.internal.raft.leadership.LeadershipLoop;
import io.quorlite.internal.raft.leadership.OpenTransactions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.raft.log.VoteStore;
import io.quorlite.internal.raft.membership.AppliedHistory;
import io.quorlite.internal.raft.membership.Incarnations;
import io.quorlite.internal.raft.membership.LeaderFailureDetector;
import io.quorlite.internal.raft.membership.LeaderRuns;
import io.quorlite.internal.raft.membership.MemberChanges;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.membership.MovePublisher;
import io.quorlite.internal.raft.membership.PeerRuns;
import io.quorlite.internal.raft.snapshot.LogRetention;
import io.quorlite.internal.raft.snapshot.SnapshotDownload;
import io.quorlite.internal.raft.snapshot.SnapshotReceiver;
import io.quorlite.internal.raft.snapshot.SnapshotSender;
import io.quorlite.internal.raft.snapshot.SnapshotStagingFile;
import io.quorlite.internal.raft.snapshot.SnapshotStore;
import io.quorlite.internal.raft.snapshot.SnapshotUri;
import io.quorlite.internal.raft.snapshot.Snapshots;
import io.quorlite.internal.raft.stall.LinkMonitor;
import io.quorlite.internal.raft.stall.StallMonitor;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerListener;
import io.quorlite.internal.raft.transport.PeerReply;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.State;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.util.timer.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One running SOFAJRaft node, wired together with its stores, transport and supporting components. Thread-safe. */
final class RaftMember {
    private static final Logger LOG = Loggers.getLogger(RaftMember.class);
    private static final long TRANSFER_MILLIS_MAX = 2_000;

    private static final int RPC_THREADS = 4;
    private static final AtomicLong NEXT_LOCAL_GROUP_SUFFIX = new AtomicLong();

    /** The components that only a member with peer networking has. */
    record Network(PeerTransport transport, Incarnations incarnations, PeerRuns runs, LeaderRuns leaders) {}

    private final RaftConfig config;
    private final Replica replica;
    private final @Nullable Network network;
    private final LeaderRequests leaderRequests;
    private final StallMonitor stalls;
    private final @Nullable LeadershipLoop leadershipLoop;
    private final AppliedHistory history;
    private final FatalFailures failures;
    private final PeerId self;
    private final ObservedLogStorage log;
    private final Durations syncs;
    private final CommitSpeed commitSpeed;
    private final EngineNode engine;
    private final Node node;
    private final @Nullable PeerTransport transport;
    private @Nullable NettyRpcServer server;
    private final ElectionBackoff backoff;
    private final QuorliteNodeOptions options;
    private final Leadership leadership;
    private final Membership membership;
    private final LostLogTailPolicy lostTailPolicy;
    private final VotingPolicy rollbackPolicy;
    private final Proposals proposals;
    private final ReadBarriers barriers;
    private final Snapshots snapshots;
    private final FollowerProgress progress;
    private final MemberChanges changes;

    private final SnapshotSender snapshotSender;
    private final @Nullable SnapshotReceiver receiver;
    private final ScheduledThreadPoolExecutor timer;
    private final ScheduledThreadPoolExecutor snapshotWorker;
    private final ScheduledThreadPoolExecutor snapshotSenderThread;
    private final ScheduledThreadPoolExecutor snapshotCreatorThread;
    private final ScheduledThreadPoolExecutor memberWorker;
    private final ScheduledThreadPoolExecutor watchdog;

    RaftMember(
            RaftConfig config,
            long runId,
            Replica replica,
            FatalFailures failures,
            VoteStore votes,
            ObservedLogStorage log,
            SegmentedLogStorage segments,
            @Nullable SnapshotMeta record,
            MemberRegistry registry,
            @Nullable Network network,
            Configuration initial,
            CommittedLog committed,
            Supplier<Candidacy> candidacy) {
        committed.opened(log);
        log.beforeCompaction(new HistoryFile(config.directory(), segments)::beforeCompaction);
        this.config = config;
        this.replica = replica;
        this.failures = failures;
        this.network = network;
        this.transport = network == null ? null : network.transport();
        this.log = log;
        this.syncs = segments.syncs();
        this.commitSpeed = new CommitSpeed(syncs);
        long selfId = config.self().id();
        this.self = PeerIds.of(selfId);
        this.timer = thread("raft-timer");
        this.snapshotWorker = thread("raft-snapshot");
        this.snapshotSenderThread = thread("raft-copies");
        this.snapshotCreatorThread = thread("raft-copy-maker");
        this.memberWorker = thread("raft-members");
        this.watchdog = thread("raft-watchdog");
        this.engine = new EngineNode(groupId(config), self);
        this.node = engine.node();
        this.leadership = new Leadership(this::leadershipChanged);
        this.membership = new Membership(selfId, registry, log, replica, transport, initial);
        this.lostTailPolicy = new LostLogTailPolicy(config.self().name(), log, replica, log.getLastLogIndex());
        this.rollbackPolicy = network == null
                ? VotingPolicy.UNRESTRICTED
                : new RollbackPolicy(
                        network.runs(),
                        network.transport(),
                        membership,
                        leadership,
                        log,
                        log.getLastLogIndex() == 0
                                ? Duration.ZERO
                                : config.electionTimeout().dividedBy(2));
        // A slow write of a vote outlasts the election timeout. The candidate needs time to use that vote.
        Duration afterVote = config.electionTimeout().dividedBy(2);
        this.backoff = new ElectionBackoff(
                membership::hasConnectedQuorum,
                () -> mayStand() && (leadership.view().leaderId() != 0 || votes.isIdleFor(afterVote)));
        CommitNotifier notifier = new CommitNotifier(selfId);
        this.options = new QuorliteNodeOptions(transport, backoff, notifier);
        this.progress = new FollowerProgress(
                selfId, engine, leadership, transport, options.responses(), votes::getTerm, config.electionTimeout());
        this.changes = new MemberChanges(engine, leadership, membership, progress, memberWorker);
        this.proposals = new Proposals(engine, leadership, transport, config);
        this.leaderRequests = new LeaderRequests(replica, leadership, transport, config.forwardTimeout());
        this.history = new AppliedHistory(config.directory(), votes::getTerm, failures::fatal);
        if (network != null) {
            LogId atStart = new LogId(replica.appliedIndex(), replica.appliedTerm());
            // a member whose log lacks its applied entries cannot be elected, so its peers must not wait for it
            network.runs()
                    .publish(
                            () -> lostTailPolicy.mayStand()
                                    ? Collections.max(List.of(atStart, history.last()))
                                    : new LogId(),
                            log::durableLastId);
        }
        Duration barrierTimeout = config.electionTimeout().multipliedBy(2);
        this.barriers = new ReadBarriers(
                new LeaderRounds(engine, leadership, changes::inProgress, timer, barrierTimeout),
                engine.pairs(),
                leadership,
                votes::getTerm,
                history,
                transport,
                barrierTimeout);

        this.snapshotSender = new SnapshotSender(
                replica, registry, config.staging(), snapshotSenderThread, snapshotCreatorThread, failures);
        this.receiver = receiver(registry);
        SnapshotStore store = new SnapshotStore(
                config.directory().resolve("snapshot"),
                record,
                selfId,
                registry,
                receiver == null ? index -> null : receiver,
                failures);
        this.snapshots = new Snapshots(
                node,
                replica,
                log,
                store,
                failures,
                snapshotWorker,
                new LogRetention(
                        (index, away) -> progress.anyBehind(membership.members(), index, away),
                        committed::isNeeded,
                        () -> SnapshotStagingFile.freeBytes(config.directory()),
                        System::nanoTime),
                config);
        options.setNewestTerm(() -> Math.max(votes.getTerm(), leadership.resignedTerm() + 1));
        EngineOptions.set(options, config, initial);
        options.setServiceFactory(new NodeStorage(engine, log, votes, store));
        ReplicaStateMachine stateMachine = new ReplicaStateMachine(
                replica,
                leadership,
                membership,
                log,
                store,
                notifier,
                failures,
                timer,
                selfId,
                runId,
                engine,
                history,
                network == null ? null : network.leaders(),
                snapshots,
                proposals);
        options.setFsm(stateMachine);
        this.stalls = new StallMonitor(
                config,
                new StallMonitor.Operations(
                        segments.changes(),
                        votes.writes(),
                        stateMachine.batches(),
                        log::durableLastIndex,
                        stateMachine::isWaiting),
                replica,
                engine,
                leadership,
                network == null ? null : new LinkMonitor(network.transport(), membership, network.incarnations()),
                snapshotWorker);
        this.leadershipLoop = transport == null
                ? null
                : new LeadershipLoop(
                        new LeaderParts(
                                config,
                                engine,
                                leadership,
                                membership,
                                progress,
                                transport,
                                votes::getTerm,
                                changes::inProgress,
                                replica instanceof OpenTransactions open ? open : OpenTransactions.NONE),
                        stalls,
                        candidacy,
                        lostTailPolicy::mayStand,
                        watchdog);
    }

    private boolean mayStand() {
        return rollbackPolicy.mayStand()
                && (leadershipLoop == null ? lostTailPolicy.mayStand() : leadershipLoop.mayStand());
    }

    /**
     * Returns SOFAJRaft's group ID. A non-networked member gets a unique suffix, so that two with the same cluster ID
     * do not collide in SOFAJRaft's process-wide registry.
     */
    private static String groupId(RaftConfig config) {
        String id = "q" + Long.toHexString(config.clusterId());
        return config.networked() ? id : id + "-" + NEXT_LOCAL_GROUP_SUFFIX.incrementAndGet();
    }

    private @Nullable SnapshotReceiver receiver(MemberRegistry registry) {
        return transport == null
                ? null
                : new SnapshotReceiver(
                        replica,
                        new SnapshotDownload.Context(transport, registry, new SnapshotStagingFile(config.staging())),
                        failures);
    }

    private ScheduledThreadPoolExecutor thread(String name) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                1, DaemonThreads.named(name + "-" + config.self().name()));
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    /**
     * Starts the transport and SOFAJRaft.
     *
     * @param timers wraps the election, vote and step-down timers; see {@link RaftEnvironment}
     */
    void start(UnaryOperator<Timer> timers) throws IOException {
        boolean started = false;
        try {
            if (network != null) {
                network.incarnations().start(network.transport(), membership, snapshotWorker);
                listen(network.transport());
            }
            boolean initialised = startEngine(timers);
            failures.started(cause -> timer.execute(() -> engine.fail(cause)));
            Throwable failure = failures.first();
            if (!initialised || failure != null) {
                throw new IOException("the Raft node failed to start", failure);
            }
            started = true;
            changes.start();
            new MovePublisher(
                            membership.registry(),
                            barriers::barrier,
                            replica::appliedIndex,
                            entry -> proposals.propose(entry, RaftReplication.IGNORE_OUTCOME),
                            failures)
                    .start(memberWorker);
            stalls.start(watchdog, leadershipLoop == null ? () -> {} : leadershipLoop::tick);
            watchForRemoval();
        } finally {
            if (!started) {
                engine.stop();
                stopThreads();
            }
        }
        LOG.info("{} started as {}, members {}", config.self().name(), self, membership.members());
    }

    /**
     * Starts SOFAJRaft, which throws instead of returning false if the replay fails during an only voter's election.
     */
    private boolean startEngine(UnaryOperator<Timer> timers) {
        try {
            return engine.start(options, timers);
        } catch (RuntimeException e) {
            if (failures.first() == null) {
                throw e;
            }
            LOG.debug("the start of {} ended after a fatal error", config.self().name(), e);
            return false;
        }
    }

    private void listen(PeerTransport peers) throws IOException {
        peers.handleOnEventLoop(PeerKinds.PROPOSE, proposals::proposeFor);
        peers.handle(PeerKinds.BARRIER, barriers::handleReadIndexRequest);
        peers.handle(PeerKinds.LEADER_REQUEST, (from, question, reply) -> leaderRequests.handle(question, reply));
        peers.handle(PeerKinds.ANNOUNCE_ADDRESS, this::announced, timer);
        peers.addListener(announcingListener(peers));
        peers.addListener(new LeaderFailureDetector(
                config.self().id(), leadership, membership, peers, backoff, timer, config.electionTimeout()));
        snapshotSender.serve(peers);
        SnapshotReceiver snapshotReceiver =
                Objects.requireNonNull(receiver, "the snapshot receiver must exist if there is a transport");
        snapshotReceiver.deleteLeftovers(snapshotSenderThread);
        VotingPolicy voting = new MemberVotingPolicy(
                engine, leadership, membership, log, lostTailPolicy, rollbackPolicy, backoff, this::mayStand);
        NettyRpcServer rpc = new NettyRpcServer(peers, RPC_THREADS, voting, snapshotReceiver);
        rpc.admitOnly(this::admits);
        server = rpc;
        peers.start();
        rpc.init(null);
    }

    /** Returns whether SOFAJRaft may handle a peer's request. A full disk or log ring does not reject heartbeats. */
    private boolean admits(Message request) {
        if (failed() || (leadershipLoop != null && leadershipLoop.isFenced()) || !history.admits(request)) {
            return false;
        }
        if (network != null && !history.admitsLeader(request, network.leaders())) {
            return false;
        }
        boolean hasEntries = request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0;
        return !hasEntries || (replica.hasRoom() && engine.hasLogCapacity());
    }

    /** Stops this member if it was removed from the cluster. It learns that from its own log or from a peer. */
    private void watchForRemoval() {
        if (membership.selfRemoved()) {
            removed("the removal is recorded in its Raft log");
        } else if (transport != null) {
            transport.addListener(new PeerListener() {
                @Override
                public void removed(long byMemberId) {
                    RaftMember.this.removed("reported by member " + MemberIds.text(byMemberId));
                }
            });
        }
    }

    private void removed(String how) {
        failures.fatal(new RemovedFromClusterException(
                "member " + config.self().name() + " was removed from its cluster: " + how));
    }

    private PeerListener announcingListener(PeerTransport peers) {
        return new PeerListener() {
            @Override
            public void connected(long memberId) {
                peers.send(
                        memberId,
                        PeerKinds.ANNOUNCE_ADDRESS,
                        membership.registry().announcement(RaftReplication.announced(config)));
            }
        };
    }

    private void announced(long from, byte[] announcement, PeerReply reply) {
        try {
            membership.announced(from, announcement);
        } catch (IOException e) {
            LOG.debug("cannot decode the address announcement from member {}", MemberIds.text(from), e);
        }
    }

    private void leadershipChanged(Leadership.View view) {

        backoff.leader(view.leaderId() != 0);
        barriers.leadershipChanged();
    }

    LeaderRequests leaderRequests() {
        return leaderRequests;
    }

    /**
     * Downloads and installs the leader's snapshot; see
     * {@link io.quorlite.datastore.internal.replication.Replication#fetchDatabase}.
     */
    CompletableFuture<Void> fetchDatabase(long leastIndex, Replication.Installation installation) {
        Leadership.View view = leadership.view();
        if (receiver == null || view.leading() || view.leaderId() == 0) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Kind.NO_LEADER, "cannot download a snapshot: no other member is known to be the leader"));
        }
        byte[] members = membership.registry().encoded();
        return receiver.fetch(new SnapshotUri(view.leaderId(), new byte[0], members), leastIndex, installation);
    }

    ReplicationStatus status() {
        Leadership.View view = leadership.view();
        ReplicationStatus.Role role = role(node.getNodeState(), view);
        boolean stopped = role == ReplicationStatus.Role.STOPPED;
        long committed = stopped ? 0 : engine.committedIndex();
        long last = stopped ? 0 : engine.lastIndex();
        return new ReplicationStatus(config.self().id(), role, view.term(), view.leaderId(), committed, last);
    }

    boolean isLeader() {
        return role(node.getNodeState(), leadership.view()) == ReplicationStatus.Role.LEADER;
    }

    Set<Long> stalledVoters() {
        return leadershipLoop == null ? Set.of() : leadershipLoop.stalledVoters();
    }

    List<Impairment> impairments() {
        return stalls.impairments();
    }

    /**
     * Maps SOFAJRaft's state to a role. Reports {@code LEADER} only if {@code view} agrees, so that role, leader and
     * term are consistent.
     */
    private ReplicationStatus.Role role(State state, Leadership.View view) {
        if (failed()) {
            return ReplicationStatus.Role.STOPPED;
        }
        return switch (state) {
            case STATE_LEADER, STATE_TRANSFERRING ->
                view.leading() ? ReplicationStatus.Role.LEADER : ReplicationStatus.Role.FOLLOWER;
            case STATE_CANDIDATE -> ReplicationStatus.Role.CANDIDATE;
            case STATE_FOLLOWER ->
                membership.current().getLearners().contains(self)
                        ? ReplicationStatus.Role.LEARNER
                        : ReplicationStatus.Role.FOLLOWER;
            default -> ReplicationStatus.Role.STOPPED;
        };
    }

    @Nullable PeerTransport transport() {
        return transport;
    }

    boolean failed() {
        return failures.failed();
    }

    Proposals proposals() {
        return proposals;
    }

    ReadBarriers barriers() {
        return barriers;
    }

    List<MemberProgress> progress() {
        return progress.of(membership.members());
    }

    boolean commitsQuickly() {
        return commitSpeed.isQuick(peerCounts());
    }

    private List<PeerCounts> peerCounts() {
        return transport == null
                ? List.of()
                : transport.counts(membership.members().stream()
                        .map(Member::id)
                        .filter(id -> id != config.self().id())
                        .toList());
    }

    ReplicationCounts counts() {
        long entries = log.getLastLogIndex() - log.getFirstLogIndex() + 1;
        return new ReplicationCounts(syncs, Math.max(0, entries), snapshots.isHeld(), peerCounts());
    }

    /** Returns the SOFAJRaft node, for tests that simulate an interrupted membership change. */
    Node node() {
        return node;
    }

    Membership membership() {
        return membership;
    }

    Snapshots snapshots() {
        return snapshots;
    }

    MemberChanges changes() {
        return changes;
    }

    /** Transfers leadership; see {@link Replication#transferLeadership}. */
    CompletableFuture<Void> transferLeadership(long memberId) {
        if (leadershipLoop != null) {
            return leadershipLoop.request(memberId);
        }
        return memberId == config.self().id()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new ReplicationException(
                        Kind.MEMBERSHIP, "cannot transfer leadership: there is no other voter"));
    }

    void close() {
        transferLeadershipBeforeStop();
        engine.stop();
        stopThreads();
        LOG.info("{} stopped", config.self().name());
    }

    /**
     * Transfers leadership before shutdown, so that the cluster is without a leader for milliseconds instead of an
     * election timeout.
     */
    private void transferLeadershipBeforeStop() {
        if (!engine.leadsNow() || membership.current().size() <= 1) {
            return;
        }
        try {
            transferLeadership(0).get(TRANSFER_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "{} is stopping without transferring leadership: {}",
                    config.self().name(),
                    Objects.requireNonNullElse(Futures.unwrap(e).getMessage(), "the transfer timed out"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopThreads() {
        if (receiver != null) {
            receiver.close();
        }
        if (server != null) {
            server.shutdown();
        }
        if (network != null) {
            network.transport().close();
            network.incarnations().close();
        }
        membership.registry().close();
        for (ScheduledThreadPoolExecutor each :
                List.of(timer, snapshotWorker, snapshotSenderThread, snapshotCreatorThread, memberWorker, watchdog)) {
            each.shutdown();
        }
        if (leadershipLoop != null) {
            leadershipLoop.close();
        }
    }
}
