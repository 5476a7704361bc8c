package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationCounts;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.raft.history.HistoryFile;
import io.quorlite.internal.raft.history.RunEntry;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.raft.log.SyncedEnd;
import io.quorlite.internal.raft.log.VoteStore;
import io.quorlite.internal.raft.membership.AppliedHistory;
import io.quorlite.internal.raft.membership.Incarnations;
import io.quorlite.internal.raft.membership.LeaderRuns;
import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.membership.PeerRuns;
import io.quorlite.internal.raft.snapshot.SnapshotRecord;
import io.quorlite.internal.raft.snapshot.SnapshotStagingFile;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.OlderPeers;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated log, implemented with SOFAJRaft and our own stores and transport. Thread-safe. For settings and safety
 * checks, see {@link EngineOptions}, {@link ReplicaStateMachine}, {@link Proposals} and {@link ReadBarriers}. It uses
 * these files, in the directories that {@link RaftConfig} names:
 *
 * <pre>
 * directory/log           log segments
 * directory/vote          term and vote
 * directory/end           {@link SyncedEnd}
 * directory/snapshot      {@link SnapshotRecord}
 * directory/history       {@link io.quorlite.internal.raft.history.HistoryFile}
 * directory/members       {@link MemberRegistry}
 * directory/moves         addresses that were changed while the member was stopped
 * directory/incarnations  {@link Incarnations}
 * directory/lost-writes   {@link AppliedHistory}; exists only after a conflict
 * directory/duplicate     {@link PeerRuns}; exists only in a copy that has run beside its original
 * staging                 snapshots in transit; outgoing ones are deleted at startup
 * </pre>
 */
public final class RaftReplication implements Replication {
    /**
     * The default size limit in bytes for one message (frame) between members. It is raised if the largest allowed log
     * entry needs more.
     */
    private static final int FRAME_BYTES = 16 << 20;

    /**
     * The bytes that a message between members needs in addition to its largest log entry: for smaller entries batched
     * before that entry, and for SOFAJRaft's own fields.
     */
    private static final int FRAME_OVERHEAD_BYTES = 1 << 20;

    private static final long OUTBOUND_BYTES = 64L << 20;

    private final RaftConfig config;
    private final PeerTransportConfig transportConfig;
    private final RaftEnvironment environment;
    private volatile BooleanSupplier rejectsOlderPeers = () -> false;
    private volatile boolean probedPeers;
    private final CommittedLog committed = new CommittedLog();
    private final StatusExchange statuses = new StatusExchange();
    private volatile Supplier<Candidacy> candidacy = () -> Candidacy.NONE;
    private volatile @Nullable RaftMember member;
    private @Nullable Replica replica;
    private boolean closed;

    public RaftReplication(RaftConfig config) {
        this(config, 0);
    }

    /** @param invitedClusterId see {@link PeerTransportConfig#invitedClusterId} */
    public RaftReplication(RaftConfig config, long invitedClusterId) {
        this(config, transport(config, invitedClusterId));
    }

    /**
     * Returns what a member's settings say about itself. If the node agent supplies the peer port, the member omits its
     * peer address, because only the membership API may then change that address.
     */
    static Member announced(RaftConfig config) {
        return config.port() == null ? config.self() : MemberRegistry.withoutAddress(config.self());
    }

    private static PeerTransportConfig transport(RaftConfig config, long invitedClusterId) {
        int frameBytes = Math.max(
                FRAME_BYTES, Math.max(config.entryBytesMax(), config.peerEntryBytesMax()) + FRAME_OVERHEAD_BYTES);
        PeerTransportConfig.Builder transport = PeerTransportConfig.builder(
                        config.clusterId(), config.self().id(), config.listen())
                .port(config.port())
                .invitedClusterId(invitedClusterId)
                .frameBytesMax(frameBytes)
                .outboundBytesMax(Math.max(OUTBOUND_BYTES, 2L * frameBytes));
        RaftConfig.Security security = config.security();
        return security == null
                ? transport.build()
                : transport.tls(security.identity(), security.check()).build();
    }

    /**
     * Creates an instance with custom transport settings.
     *
     * @param transportConfig the settings of the peer connections; unused if the member is not networked
     */
    RaftReplication(RaftConfig config, PeerTransportConfig transportConfig) {
        this(config, transportConfig, RaftEnvironment.REAL);
    }

    /** Creates an instance on a simulated disk and network, for fault injection. */
    RaftReplication(RaftConfig config, RaftEnvironment environment) {
        this(config, transport(config, 0), environment);
    }

    private RaftReplication(RaftConfig config, PeerTransportConfig transportConfig, RaftEnvironment environment) {
        if (transportConfig.memberId() != config.self().id() || transportConfig.clusterId() != config.clusterId()) {
            throw new IllegalArgumentException("the transport configuration belongs to another member or cluster");
        }
        this.config = config;
        this.transportConfig = transportConfig;
        this.environment = environment;
    }

    @Override
    public void rejectOlderPeersWhile(BooleanSupplier condition) {
        rejectsOlderPeers = condition;
    }

    @Override
    public void requireNoOlderPeers(List<Member> members) throws VersionSkewException {
        if (config.networked() && !probedPeers) {
            OlderPeers.requireNone(
                    transportConfig,
                    members.stream()
                            .filter(peer -> peer.id() != config.self().id())
                            .toList());
            probedPeers = true;
        }
    }

    @Override
    public synchronized void start(Replica replica) throws IOException {
        if (member != null || closed) {
            throw new IllegalStateException("Raft replication has already been started or closed");
        }
        AppliedHistory.requireNoConflict(config.directory());
        PeerRuns.requireNoDuplicate(config.directory(), config.self().name());
        if (config.networked() && rejectsOlderPeers.getAsBoolean()) {
            MemberRegistry registry = openRegistry(new AddressBook());
            requireNoOlderPeers(registry.remaining().stream()
                    .map(id -> registry.member(id, false))
                    .toList());
        }
        prepareDirectories();
        member = begin(replica);
        this.replica = replica;
    }

    private MemberRegistry openRegistry(AddressBook book) throws IOException {
        return MemberRegistry.open(
                config.directory().resolve("members"), book, announced(config), config.initialMembers());
    }

    private RaftMember begin(Replica replica) throws IOException {
        FatalFailures failures = new FatalFailures(replica, config.self().name());
        long runId = RunEntry.newRunId();
        SnapshotMeta record = SnapshotRecord.read(config.directory().resolve("snapshot"));
        long recordIndex = record == null ? 0 : record.getLastIncludedIndex();
        VoteStore votes = VoteStore.open(environment.disk(), config.directory().resolve("vote"), failures::fatal);
        SegmentedLogStorage segments = null;
        boolean opened = false;
        try {
            segments = SegmentedLogStorage.open(
                    environment.disk(),
                    config.directory().resolve("log"),
                    logOptions().withUnverifiedIndexMax(replica.completeIndex()),
                    failures::fatal);
            boolean alone = !config.networked() || isOnlyVoter(segments.recoveredConfiguration(), record);
            SyncedEnd end = new SyncedEnd(config.directory());
            new RaftFileCheck(config, segments, record, alone).run(replica.appliedIndex(), votes.getTerm(), end.read());
            AddressBook book = new AddressBook();
            MemberRegistry registry = openRegistry(book);
            RaftMember.Network network = null;
            if (config.networked()) {
                PeerAddress advertised = config.port() == null
                        ? config.self().peerAddress()
                        : config.port().advertised();
                PeerRuns runs = new PeerRuns(
                        config.directory(), config.self(), advertised, runId, registry, failures, rejectsOlderPeers);
                LeaderRuns leaders =
                        new LeaderRuns(runId, new HistoryFile(config.directory(), segments).read(), registry);
                Incarnations incarnations = Incarnations.open(
                        config.directory().resolve("incarnations"),
                        config.self().id(),
                        registry,
                        failures,
                        runs,
                        leaders);
                network = new RaftMember.Network(
                        environment.transports().create(transportConfig, book, incarnations),
                        incarnations,
                        runs,
                        leaders);
                statuses.serve(network.transport());
            }
            RaftMember starting = new RaftMember(
                    config,
                    runId,
                    replica,
                    failures,
                    votes,
                    new ObservedLogStorage(segments, end, recordIndex, replica.appliedIndex(), replica.completeIndex()),
                    segments,
                    record,
                    registry,
                    network,
                    initialConfiguration(),
                    committed,
                    () -> candidacy.get());
            starting.start(environment.timers());
            opened = true;
            return starting;
        } finally {
            if (!opened) {
                votes.shutdown();
                if (segments != null) {
                    segments.shutdown();
                }
            }
        }
    }

    private void prepareDirectories() throws IOException {
        DurableFile.createDirectories(config.directory());
        DurableFile.createDirectories(config.staging());
        // an interrupted snapshot download resumes from this file
        deleteAllBut(SnapshotStagingFile.NAME, config.staging());
        Path former = config.directory().resolve("staging"); // the staging directory of release 0.1
        if (Files.isDirectory(former) && !Files.isSameFile(former, config.staging())) {
            deleteAllBut("", former);
            Files.delete(former);
        }
        DurableFile.syncDirectory(config.directory());
    }

    private static void deleteAllBut(String kept, Path folder) throws IOException {
        try (Stream<Path> leftovers = Files.list(folder)) {
            for (Path leftover : leftovers.toList()) {
                if (!leftover.endsWith(kept)) {
                    Files.delete(leftover);
                }
            }
        }
    }

    private LogOptions logOptions() {
        return LogOptions.DEFAULT.withSegmentBytes((int) Math.min(config.logSegmentBytes(), 1 << 30));
    }

    /** Returns whether this member is the only voter in its newest configuration. */
    private boolean isOnlyVoter(@Nullable ConfigurationEntry logged, @Nullable SnapshotMeta record) {
        Configuration newest = logged != null
                ? logged.getConf()
                : record != null ? ReplicaStateMachine.membersOf(record) : initialConfiguration();
        boolean joint =
                logged != null ? !logged.getOldConf().isEmpty() : record != null && record.getOldPeersCount() > 0;
        return !joint
                && newest.listPeers().equals(List.of(PeerIds.of(config.self().id())));
    }

    private Configuration initialConfiguration() {
        Configuration initial = new Configuration();
        for (Member each : config.initialMembers()) {
            if (each.learner()) {
                initial.addLearner(PeerIds.of(each.id()));
            } else {
                initial.addPeer(PeerIds.of(each.id()));
            }
        }
        return initial;
    }

    @Override
    public void propose(byte[] entry, ProposalListener listener) {
        if (entry.length == 0 || MemberRegistry.isEntry(entry)) {
            throw new IllegalArgumentException(
                    "cannot propose an empty entry or a member registry entry: both are reserved for the Raft layer");
        }
        RaftMember running = member;
        if (running == null || running.failed()) {
            listener.refused(stopped());
        } else if (entry.length > config.entryBytesMax()) {
            listener.refused(new ReplicationException(
                    Kind.TOO_LARGE,
                    "the log entry has " + entry.length + " bytes, which exceeds the limit of "
                            + config.entryBytesMax()));
        } else {
            running.proposals().propose(entry, listener);
        }
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        RaftMember running = member;
        return running == null || running.failed()
                ? CompletableFuture.failedFuture(stopped())
                : running.barriers().barrier();
    }

    @Override
    public CompletableFuture<byte[]> askLeader(byte[] question) {
        RaftMember running = member;
        return running == null || running.failed()
                ? CompletableFuture.failedFuture(stopped())
                : running.leaderRequests().ask(question);
    }

    @Override
    public ReplicationStatus status() {
        RaftMember running = member;
        return running == null
                ? new ReplicationStatus(config.self().id(), ReplicationStatus.Role.STOPPED, 0, 0, 0, 0)
                : running.status();
    }

    @Override
    public boolean isLeader() {
        RaftMember running = member;
        return running != null && running.isLeader();
    }

    @Override
    public List<Member> members() {
        RaftMember running = member;
        return running == null ? config.initialMembers() : running.membership().members();
    }

    @Override
    public List<Member> formerMembers() {
        RaftMember running = member;
        return running == null ? List.of() : running.membership().registry().former();
    }

    @Override
    public List<MemberProgress> progress() {
        RaftMember running = member;
        return running == null || running.failed() ? List.of() : running.progress();
    }

    @Override
    public ReplicationCounts counts() {
        RaftMember running = member;
        return running == null ? ReplicationCounts.NONE : running.counts();
    }

    @Override
    public List<Impairment> impairments() {
        RaftMember running = member;
        return running == null || running.failed() ? List.of() : running.impairments();
    }

    @Override
    public Set<Long> stalledVoters() {
        RaftMember running = member;
        return running == null ? Set.of() : running.stalledVoters();
    }

    @Override
    public void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status) {
        statuses.publish(topic, status);
    }

    @Override
    public void publishCandidacy(Supplier<Candidacy> source) {
        candidacy = source;
    }

    @Override
    public CompletableFuture<byte[]> statusOf(long memberId, String topic) {
        PeerTransport transport = transport();
        return transport == null
                ? Replication.super.statusOf(memberId, topic)
                : StatusExchange.fetch(transport, memberId, topic);
    }

    @Override
    public boolean isTransferring() {
        PeerTransport transport = transport();
        return transport != null && transport.isTransferring();
    }

    @Override
    public boolean commitsQuickly() {
        RaftMember running = member;
        return running != null && running.commitsQuickly();
    }

    @Override
    public boolean announce() {
        RaftMember running = member;
        if (!config.networked() || running == null || running.failed()) {
            return !config.networked();
        }
        boolean replicated = running.membership().registry().isAnnounced(config.self());
        if (!replicated) {
            running.proposals()
                    .propose(MemberRegistry.entryOf(MemberRegistry.withoutAddress(config.self())), IGNORE_OUTCOME);
        } else if (config.port() != null) {
            config.port().announced();
        }
        return replicated;
    }

    @Override
    public CompletableFuture<Void> compactLog() {
        RaftMember running = member;
        return running == null
                ? CompletableFuture.failedFuture(stopped())
                : running.snapshots().compact();
    }

    @Override
    public void shrinkLog() {
        RaftMember running = member;
        if (running != null) {
            running.snapshots().shrink();
        }
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        RaftMember running = member;
        return running == null ? CompletableFuture.failedFuture(stopped()) : running.transferLeadership(memberId);
    }

    @Override
    public Set<Long> reach(Collection<Member> joiningMembers) {
        RaftMember running = member;
        return running == null || running.failed()
                ? Set.of()
                : running.membership().reach(joiningMembers);
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberChange change) {
        RaftMember running = member;
        if (running == null) {
            return CompletableFuture.failedFuture(stopped());
        }
        if (!config.networked() && !(change instanceof MemberChange.Move)) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Kind.MEMBERSHIP, "cannot change the membership: this member was started without a peer address"));
        }
        return running.changes().change(change);
    }

    @Override
    public boolean canFetchDatabase() {
        return config.networked()
                && members().stream()
                        .anyMatch(member -> !member.learner()
                                && member.id() != config.self().id());
    }

    @Override
    public CompletableFuture<Void> fetchDatabase(long leastIndex, Installation installation) {
        RaftMember running = member;
        return running == null || running.failed()
                ? CompletableFuture.failedFuture(stopped())
                : running.fetchDatabase(leastIndex, installation);
    }

    /** Stops the Raft node, runs {@code meanwhile}, and starts a new node. Until then, calls go to the stopped node. */
    @Override
    public synchronized void restart(Runnable meanwhile) throws IOException {
        RaftMember running = member;
        Replica currentReplica = replica;
        if (closed || running == null || currentReplica == null) {
            throw new IOException("cannot restart the Raft node: it is not running");
        }
        running.close();
        meanwhile.run();
        member = begin(currentReplica);
    }

    /** Returns read access to the log, which stays valid across a {@link #restart}. */
    public CommittedLog committedLog() {
        return committed;
    }

    @Override
    public int entryBytesMax() {
        return config.entryBytesMax();
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        RaftMember running = member;
        member = null;
        if (running != null) {
            running.close();
        }
    }

    /** A listener that ignores the outcome, for proposals that are repeated until they are seen to be committed. */
    static final ProposalListener IGNORE_OUTCOME = new ProposalListener() {
        @Override
        public void sent(long term) {}

        @Override
        public void refused(ReplicationException reason) {}

        @Override
        public void unknown(ReplicationException reason) {}
    };

    /** Returns the running member, for white-box tests. */
    @Nullable RaftMember member() {
        return member;
    }

    /** Returns the transport, or null if the member is not running or has no peer networking. */
    @Nullable PeerTransport transport() {
        RaftMember running = member;
        return running == null ? null : running.transport();
    }

    private static ReplicationException stopped() {
        return new ReplicationException(Kind.STOPPED, "the Raft node is not running");
    }
}
