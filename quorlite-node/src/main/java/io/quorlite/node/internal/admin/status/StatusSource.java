package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.DiskStatus;
import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.members.Alarm;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.join.AttributeRecords;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.ClusterSchedule;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.observe.activity.Fsyncs;
import io.quorlite.node.internal.observe.activity.SpaceSurvey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.internal.flow.ReachedLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the status of this node and, by querying their admin APIs in parallel, of the other members. Thread-safe.
 */
public final class StatusSource implements AutoCloseable {
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(2);
    /**
     * The overall timeout for querying one member's status. Socket timeouts are not enough, because a DNS lookup can
     * hang and cannot be interrupted.
     */
    private static final Duration OVERALL_TIMEOUT = Duration.ofSeconds(4);

    private static final long READ_MILLIS = 1_000;
    private static final int THREADS = 8;

    private final LocalNode node;
    private final @Nullable PeerQuery peerQuery;
    private final SpaceSurvey space;
    private final Witnesses witnesses;
    private final ExecutorService callers = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("status"));
    private final ExecutorService responder = Executors.newFixedThreadPool(2, DaemonThreads.named("status-reply"));
    private volatile Supplier<@Nullable Fsyncs> fsyncs = () -> null;
    private final List<Supplier<List<ClusterStatus.Warning>>> warningSources = new CopyOnWriteArrayList<>();
    private volatile Supplier<@Nullable Boolean> scheduledBackups = () -> null;
    private volatile ReachedLimits reached = new ReachedLimits(System::nanoTime);
    private volatile Supplier<String> salvage = () -> NodeStatus.Corruption.BY_COMMAND.text();
    private volatile boolean serving;

    /** Queries another member's status through its peer port. Blocks. */
    public interface PeerQuery {
        NodeStatus statusOf(Member member) throws IOException;
    }

    /** Creates the source of a node that already serves clients. */
    public StatusSource(LocalNode node) {
        this(node, null);
        serving = true;
    }

    /** @param peerQuery queries other members through their peer ports; null to use their admin APIs instead */
    public StatusSource(LocalNode node, @Nullable PeerQuery peerQuery) {
        this.node = node;
        this.peerQuery = peerQuery;
        this.space = new SpaceSurvey(node.store());
        this.witnesses =
                new Witnesses(node.members(), node.store().recentReplication().memberId());
        witnesses.serve();
        node.members().publishStatus(NodeStatus.KIND, this::forPeer);
    }

    /** Makes peers' queries fail until a source is created. A member that publishes no status counts as healthy. */
    public static void publishStarting(MembershipControl members) {
        members.publishStatus(
                NodeStatus.KIND, () -> CompletableFuture.failedFuture(new IOException("the node is starting")));
    }

    /** Records that the client ports are open. Until then, the node does not report itself as ready. */
    public void serving(ReachedLimits limits) {
        reached = limits;
        serving = true;
    }

    /** Collects this node's status for a peer, whose request may arrive while the node stops. Does not block. */
    private CompletableFuture<byte[]> forPeer() {
        try {
            return CompletableFuture.supplyAsync(() -> Json.write(local()).getBytes(StandardCharsets.UTF_8), responder);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.failedFuture(new IOException("the node is stopping"));
        }
    }

    /** Returns this node's own status. Blocks for at most a second. */
    public NodeStatus local() {
        DatastoreStatus status = node.store().status();
        ReplicationStatus replication = status.replication();
        Instant certificateEnd = node.certificateEnd().get();
        List<NodeStatus.Impaired> impairments =
                node.store().impairments().stream().map(NodeStatus.Impaired::of).toList();
        List<String> extensions = node.store().databases().extensions();
        List<String> limits =
                reached.recent().stream().map(ReachedLimits.Limit::label).toList();
        return new NodeStatus(
                new NodeStatus.Identity(
                        NodeRecord.hex(status.clusterId()),
                        NodeRecord.hex(replication.memberId()),
                        node.name(),
                        node.version(),
                        ProcessHandle.current().pid()),
                new NodeStatus.Raft(
                        replication.role().name().toLowerCase(Locale.ROOT),
                        serving && isReady(),
                        replication.leaderId() == 0 ? null : NodeRecord.hex(replication.leaderId()),
                        replication.term()),
                new NodeStatus.Position(
                        status.revision(),
                        status.compactRevision(),
                        replication.commitIndex(),
                        status.appliedIndex(),
                        replication.lastIndex()),
                new NodeStatus.Size(
                        status.databaseBytes(),
                        status.databaseBytesInUse(),
                        node.store().quotaBytes()),
                status.alarms(),
                certificateEnd == null ? null : certificateEnd.toString(),
                node.addresses(),
                progress(),
                new NodeStatus.Resources(
                        disk(),
                        databases(),
                        sqlQuotaUsage(),
                        node.store().indexMemory(),
                        fsyncs.get(),
                        impairments.isEmpty() ? null : impairments,
                        limits.isEmpty() ? null : limits,
                        extensions.isEmpty() ? null : extensions,
                        corruption(),
                        System.currentTimeMillis(),
                        scheduledBackups.get()));
    }

    private NodeStatus.@Nullable Corruption corruption() {
        List<String> rows = node.store().corruptRows().named();
        List<DatabaseStatus> databases = databases();
        return rows.isEmpty() && (databases == null || databases.stream().noneMatch(DatabaseStatus::needsCopy))
                ? null
                : new NodeStatus.Corruption(rows, salvage.get());
    }

    /** Adapts the instructions for a salvage to the launcher of the node in {@code folder}. */
    public void adviseFor(DataFolder folder) {
        salvage = () -> SalvageRequest.ifNeededIn(folder)
                .map(SalvageRequest::instructions)
                .orElse(NodeStatus.Corruption.BY_COMMAND.text());
    }

    /** Adds a source of warnings, such as the node's launcher. */
    public void reportWarnings(Supplier<List<ClusterStatus.Warning>> source) {
        warningSources.add(source);
    }

    /** Sets the source of {@link NodeStatus.Resources#scheduledBackups}, which starts later than this object. */
    public void reportScheduledBackups(Supplier<@Nullable Boolean> source) {
        scheduledBackups = source;
    }

    /** Sets the source of {@link NodeStatus.Resources#fsyncs}, which starts later than this object. */
    public void reportFsyncs(Supplier<@Nullable Fsyncs> source) {
        fsyncs = source;
    }

    /**
     * Returns the statuses of the SQL databases, or null if there are none, so that the field is omitted from the JSON
     * response.
     */
    private @Nullable List<DatabaseStatus> databases() {
        List<DatabaseStatus> databases = node.store().databases().status();
        return databases.isEmpty() ? null : databases;
    }

    private @Nullable SqlQuotaUsage sqlQuotaUsage() {
        MemberDatabases databases = node.store().databases();
        return databases.quotaBytes() == 0 ? null : new SqlQuotaUsage(databases.fileBytes(), databases.quotaBytes());
    }

    private NodeStatus.Disk disk() {
        DiskStatus disk = node.store().disk();
        return new NodeStatus.Disk(disk.room().name().toLowerCase(Locale.ROOT), disk.freeBytes(), disk.totalBytes());
    }

    private boolean isReady() {
        try {
            node.store().checkLinearizable().get(READ_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private List<NodeStatus.Progress> progress() {
        List<NodeStatus.Progress> all = new ArrayList<>();
        for (MemberProgress one : node.members().progress()) {
            all.add(new NodeStatus.Progress(
                    NodeRecord.hex(one.memberId()),
                    one.matchIndex(),
                    one.silentMillis() == Long.MAX_VALUE ? null : (Long) one.silentMillis(),
                    one.copying()));
        }
        return all;
    }

    /** Returns the cluster's status. Blocks until every member has responded or timed out. */
    public ClusterStatus cluster() {
        NodeStatus local = local();
        AttributeRecords attributes = new AttributeRecords(node.records());
        Map<Long, ClusterSummary.MemberResponse> responses = new HashMap<>();
        List<ClusterSummary.KnownMember> known = new ArrayList<>();
        Map<Long, CompletableFuture<ClusterSummary.MemberResponse>> pending = new HashMap<>();
        Set<Long> corrupt = corruptMembers();
        String leaderDomain = node.members().leaderDomain();
        // A promotion changes the Raft configuration first, so the opposite order would show a new voter as a spare.
        Map<Long, MemberAttributes> earlier = new HashMap<>();
        node.members().all().forEach(member -> earlier.put(member.id(), attributes.of(member.id())));
        for (Member member : node.members().all()) {
            NodeRecord nodeRecord = nodeRecord(member.id());
            MemberAttributes own = earlier.computeIfAbsent(member.id(), attributes::of);
            known.add(new ClusterSummary.KnownMember(
                    member, own, nodeRecord, corrupt.contains(member.id()), Rank.of(own, leaderDomain)));
            if (NodeRecord.hex(member.id()).equals(local.id())) {
                responses.put(member.id(), ClusterSummary.MemberResponse.of(local));
            } else {
                pending.put(
                        member.id(),
                        query(member, nodeRecord)
                                .completeOnTimeout(
                                        ClusterSummary.MemberResponse.failed("timeout"),
                                        OVERALL_TIMEOUT.toMillis(),
                                        TimeUnit.MILLISECONDS)
                                .thenCompose(response -> withWitness(member, response)));
            }
        }
        pending.forEach((id, response) -> responses.put(id, response.join()));
        Instant now = Instant.now();
        VersionView version = node.store().version();
        ClusterStatus summary =
                ClusterSummary.of(local, known, responses, caValidity(), backupStatus(responses.values(), now), now);
        return BackupWarnings.withContinuous(summary, ContinuousStatus.of(node.records(), now), now)
                .withWarnings(LeaderWarnings.of(summary.members(), responses.values(), leaderDomain))
                .withWarnings(ClockWarnings.of(local, responses.values()))
                .withWarnings(spaceWarnings(local))
                .withWarnings(warningSources.stream()
                        .flatMap(source -> source.get().stream())
                        .toList())
                .withWarnings(ExternalCertificateReport.warnings(node.records(), now))
                .withClusterVersion(version.current(), id -> version.of(Long.parseUnsignedLong(id, 16)));
    }

    private BackupStatus backupStatus(Collection<ClusterSummary.MemberResponse> responses, Instant now) {
        boolean offForCluster = ClusterSchedule.of(node.records().get(ClusterSchedule.RECORD))
                .filter(schedule -> !schedule.on())
                .isPresent();
        List<@Nullable Boolean> reports = new ArrayList<>();
        for (ClusterSummary.MemberResponse response : responses) {
            NodeStatus status = response.status();
            reports.add(
                    offForCluster
                            ? Boolean.FALSE
                            : status == null ? null : status.resources().scheduledBackups());
        }
        return BackupStatus.of(node.records(), now).withSchedule(reports);
    }

    private CompletableFuture<ClusterSummary.MemberResponse> withWitness(
            Member member, ClusterSummary.MemberResponse response) {
        if (response.status() != null || response.failure().isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        return witnesses
                .of(member.id())
                .thenApply(found -> found.isEmpty()
                        ? response
                        : new ClusterSummary.MemberResponse(
                                null, response.failure(), found.get(0).name()));
    }

    /** Returns the survey of storage usage by key prefix. The warnings about a nearly full store use this survey. */
    public SpaceSurvey space() {
        return space;
    }

    private List<ClusterStatus.Warning> spaceWarnings(NodeStatus local) {
        List<ClusterStatus.Warning> warnings = new ArrayList<>();
        space.quotaWarning(
                        node.store().status().databaseBytesInUse(), local.size().quotaBytes())
                .ifPresent(text -> warnings.add(new ClusterStatus.Warning("W-NEARLY-FULL", text)));
        if (node.store().indexMemory().isNearLimit()) {
            warnings.add(new ClusterStatus.Warning("W-HEAP-PREFIXES", space.indexWarning()));
        }
        return warnings;
    }

    /**
     * Returns the IDs of the members that have reported their own data as corrupt. Returns an empty set while a
     * cluster-wide CORRUPT alarm is raised: the members' data may then differ, and it is unknown which member is
     * correct.
     */
    private Set<Long> corruptMembers() {
        MemberAlarms alarms = node.store().alarms();
        return alarms.isRaised(Alarm.Type.CORRUPT)
                ? Set.of()
                : alarms.all().stream()
                        .filter(alarm -> alarm.type() == Alarm.Type.CORRUPT)
                        .map(Alarm::memberId)
                        .collect(Collectors.toUnmodifiableSet());
    }

    private ClusterSummary.Validity caValidity() {
        return new CaRecords(node.records())
                .trusted().stream()
                        .findFirst()
                        .map(signing -> new ClusterSummary.Validity(
                                signing.getNotBefore().toInstant(),
                                signing.getNotAfter().toInstant()))
                        .orElse(ClusterSummary.Validity.ALWAYS);
    }

    /** Queries a member over its peer connection. */
    private CompletableFuture<ClusterSummary.MemberResponse> queryOverRaft(Member member) {
        return node.members()
                .statusOf(member.id(), NodeStatus.KIND)
                .thenApply(status -> status.length == 0
                        ? ClusterSummary.MemberResponse.NOT_ASKED
                        : ClusterSummary.MemberResponse.of(
                                Json.read(new String(status, StandardCharsets.UTF_8), NodeStatus.class)))
                .exceptionally(failure -> ClusterSummary.MemberResponse.failed(
                        "no response on the peer connection to " + member.peerAddress()));
    }

    private CompletableFuture<ClusterSummary.MemberResponse> query(Member member, @Nullable NodeRecord nodeRecord) {
        PeerQuery query = peerQuery;
        if (query != null) {
            return withFallback(member, () -> {
                try {
                    return ifOfThisCluster(query.statusOf(member));
                } catch (IOException | AgentException e) {
                    return ClusterSummary.MemberResponse.failed(ErrorTranslator.describe(e));
                }
            });
        }
        if (nodeRecord == null || nodeRecord.admin() == null || node.tls() == null) {
            return queryOverRaft(member);
        }
        AdminClient client = new AdminClient(Endpoint.parse("https://" + nodeRecord.admin()), node.tls());
        return withFallback(member, () -> {
            try {
                return ifOfThisCluster(client.nodeStatus(MEMBER_TIMEOUT));
            } catch (AgentException e) {
                String message = String.valueOf(e.getMessage());
                int reason = message.indexOf("not reachable: ");
                String brief = reason >= 0 ? message.substring(reason + "not reachable: ".length()) : message;
                return ClusterSummary.MemberResponse.failed(e.code().equals("TIMEOUT") ? "timeout" : brief);
            }
        });
    }

    /**
     * Runs a blocking query. If the query fails, retries over the Raft peer connection, which may still work if only
     * the other member can open connections.
     */
    private CompletableFuture<ClusterSummary.MemberResponse> withFallback(
            Member member, Supplier<ClusterSummary.MemberResponse> query) {
        return CompletableFuture.supplyAsync(query, callers)
                .thenCompose(first -> first.status() != null
                        ? CompletableFuture.completedFuture(first)
                        : queryOverRaft(member)
                                .thenApply(
                                        second -> new ClusterSummary.MemberResponse(second.status(), first.failure())));
    }

    /**
     * Rejects the status of a node that has a member's address, and possibly its certificate, but runs another cluster.
     */
    private ClusterSummary.MemberResponse ifOfThisCluster(NodeStatus status) {
        return status.clusterId().equals(NodeRecord.hex(node.store().status().clusterId()))
                ? ClusterSummary.MemberResponse.of(status)
                : ClusterSummary.MemberResponse.failed("the node at its address runs another cluster, "
                        + status.clusterId() + "; stop that node, and replace the member");
    }

    private @Nullable NodeRecord nodeRecord(long memberId) {
        return node.records()
                .get(NodeRecord.recordName(memberId))
                .map(NodeRecord::decode)
                .orElse(null);
    }

    @Override
    public void close() {
        callers.shutdownNow();
        responder.shutdownNow();
    }
}
