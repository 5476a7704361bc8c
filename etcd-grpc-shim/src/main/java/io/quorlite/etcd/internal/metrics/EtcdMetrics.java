package io.quorlite.etcd.internal.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.DatastoreCounts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.datastore.internal.WatchStats;
import io.quorlite.datastore.internal.replication.ReplicationCounts;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.internal.http.HttpReply;
import io.quorlite.server.internal.metrics.CallCounts;
import io.quorlite.server.internal.metrics.MetricsText;
import io.quorlite.server.internal.metrics.ProcessMetrics;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Renders the store's metrics with etcd's metric names, types and labels, so that existing dashboards and alerts work.
 * etcd metrics that Quorlite does not measure are omitted. Thread-safe.
 */
public final class EtcdMetrics {
    /** The names of gRPC status codes in Go's spelling, indexed by code. */
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    private final MemberStore store;
    private final CallCounts calls;
    private final RequestMetrics requests;
    private final ProbeMetrics probes;
    private final Consumer<MetricsText> sql;
    private final String version;
    private final String clusterVersion;
    private final AtomicReference<@Nullable CompletableFuture<HttpReply>> inFlight = new AtomicReference<>();

    /**
     * Creates the renderer of the {@code /metrics} response.
     *
     * @param sql adds the metrics of SQL requests
     * @param clusterVersion the etcd cluster version to report, as major.minor.patch
     */
    public EtcdMetrics(
            MemberStore store,
            CallCounts calls,
            RequestMetrics requests,
            ProbeMetrics probes,
            Consumer<MetricsText> sql,
            String version,
            String clusterVersion) {
        this.store = store;
        this.calls = calls;
        this.requests = requests;
        this.probes = probes;
        this.sql = sql;
        this.version = version;
        this.clusterVersion = clusterVersion.substring(0, clusterVersion.lastIndexOf('.'));
    }

    /**
     * Renders the {@code /metrics} response on a background thread, because rendering takes a millisecond or more and
     * would block an event loop. Concurrent callers share one response.
     */
    public CompletableFuture<HttpReply> render() {
        CompletableFuture<HttpReply> mine = new CompletableFuture<>();
        CompletableFuture<HttpReply> others = inFlight.compareAndExchange(null, mine);
        if (others != null) {
            return others;
        }
        return mine.completeAsync(() -> {
            try {
                return new HttpReply(200, MetricsText.CONTENT_TYPE, text(), false, "");
            } finally {
                inFlight.set(null);
            }
        });
    }

    String text() {
        MetricsText text = new MetricsText();
        DatastoreStatus status = store.status();
        DatastoreCounts counts = store.counts();
        ReplicationCounts replication = counts.replication();
        server(text, status, counts);
        keys(text, status, counts);
        watches(text, counts.watches());
        leases(text, counts);
        text.histogram(
                        "etcd_disk_wal_fsync_duration_seconds",
                        "Latency of syncing Raft log entries to disk, in seconds.")
                .add(replication.syncs());
        text.histogram(
                        "etcd_disk_backend_commit_duration_seconds",
                        "Latency of commits to the key-value database, in seconds.")
                .add(counts.commits());
        text.histogram(
                        "etcd_disk_backend_defrag_duration_seconds",
                        "Duration of database defragmentations, in seconds.")
                .add(counts.defragmentations());
        text.gauge("etcd_disk_defrag_inflight", "Whether a defragmentation is in progress (1) or not (0).")
                .add(counts.isDefragmenting());
        network(text, status, replication.peers());
        requests.addTo(text);
        probes.addTo(text);
        sql.accept(text);
        methods(text);
        ProcessMetrics.add(text);
        return text.toString();
    }

    private void server(MetricsText text, DatastoreStatus status, DatastoreCounts counts) {
        ReplicationStatus group = status.replication();
        text.gauge("etcd_server_has_leader", "Whether this member knows a leader (1) or not (0).")
                .add(group.leaderId() != 0);
        text.gauge("etcd_server_is_leader", "Whether this member is the leader (1) or not (0).")
                .add(group.isLeader());
        text.gauge("etcd_server_is_learner", "Whether this member is a learner (1) or not (0).")
                .add(group.role() == ReplicationStatus.Role.LEARNER);
        text.counter("etcd_server_leader_changes_seen_total", "Number of leader changes seen by this member.")
                .add(counts.leaderChanges());
        text.gauge("etcd_server_id", "This member's ID, in hexadecimal in the server_id label.")
                .add(1, "server_id", hex(group.memberId()));
        text.gauge("etcd_server_version", "The etcd version that this member reports, in the server_version label.")
                .add(1, "server_version", version);
        text.gauge(
                        "etcd_cluster_version",
                        "The etcd cluster version that this member reports, in the cluster_version label.")
                .add(1, "cluster_version", clusterVersion);
        text.gauge("etcd_server_proposals_committed_total", "The highest Raft log index known to be committed.")
                .add(group.commitIndex());
        text.gauge("etcd_server_proposals_applied_total", "The highest Raft log index applied on this member.")
                .add(status.appliedIndex());
        text.gauge("etcd_server_proposals_pending", "Number of proposals from this member that have not completed yet.")
                .add(counts.proposalsPending());
        text.counter(
                        "etcd_server_proposals_failed_total",
                        "Number of proposals that failed or whose outcome is unknown.")
                .add(counts.proposalsFailed());
        text.counter(
                        "etcd_server_slow_apply_total",
                        "Number of batches of log entries that took more than 100 ms to apply.")
                .add(counts.slowApplies());
        text.gauge(
                        "etcd_server_snapshot_apply_in_progress_total",
                        "Whether this member is installing a snapshot or loading a backup (1) or not (0).")
                .add(counts.isInstalling());
        text.gauge("etcd_server_quota_backend_bytes", "The size quota of the key-value database, in bytes.")
                .add(store.quotaBytes());
    }

    private static void keys(MetricsText text, DatastoreStatus status, DatastoreCounts counts) {
        text.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the key-value database including free pages, in bytes.")
                .add(status.databaseBytes());
        text.gauge(
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "Size of the key-value database excluding free pages, in bytes.")
                .add(status.databaseBytesInUse());
        text.counter("etcd_mvcc_put_total", "Number of put operations applied on this member.")
                .add(counts.puts());
        text.counter("etcd_mvcc_delete_total", "Number of delete operations applied on this member.")
                .add(counts.deletes());
        text.counter("etcd_mvcc_range_total", "Number of range reads served by this member.")
                .add(counts.ranges());
        text.counter("etcd_mvcc_txn_total", "Number of multi-operation transactions executed on this member.")
                .add(counts.txns());
        text.gauge("etcd_debugging_mvcc_keys_total", "Number of keys that currently exist.")
                .add(counts.keys());
        text.gauge("etcd_debugging_mvcc_current_revision", "The current revision of the key-value store.")
                .add(status.revision());
        text.gauge("etcd_debugging_mvcc_compact_revision", "The revision up to which the history is compacted.")
                .add(status.compactRevision());
    }

    private static void watches(MetricsText text, WatchStats watches) {
        text.gauge("etcd_debugging_mvcc_watch_stream_total", "Number of open watch streams.")
                .add(watches.streams());
        text.gauge("etcd_debugging_mvcc_watcher_total", "Number of active watches.")
                .add(watches.watchers());
        text.gauge(
                        "etcd_debugging_mvcc_slow_watcher_total",
                        "Number of lagging watches, which are catching up from the history or waiting for a slow client.")
                .add(watches.slowWatchers());
        text.counter("etcd_debugging_mvcc_events_total", "Number of events sent to watches.")
                .add(watches.eventsSent());
    }

    private static void leases(MetricsText text, DatastoreCounts counts) {
        text.counter("etcd_debugging_lease_granted_total", "Number of leases granted.")
                .add(counts.leasesGranted());
        text.counter("etcd_debugging_lease_revoked_total", "Number of leases revoked, including expired leases.")
                .add(counts.leasesRevoked());
        text.counter(
                        "etcd_debugging_lease_renewed_total",
                        "Number of lease renewals served by this member as the leader.")
                .add(counts.leasesRenewed());
        text.counter(
                        "etcd_debugging_server_lease_expired_total",
                        "Number of leases that this member expired as the leader.")
                .add(counts.leasesExpired());
    }

    private void network(MetricsText text, DatastoreStatus status, List<PeerCounts> peers) {
        text.counter("etcd_network_client_grpc_received_bytes_total", "Bytes of gRPC messages received from clients.")
                .add(calls.receivedBytes());
        text.counter("etcd_network_client_grpc_sent_bytes_total", "Bytes of gRPC messages sent to clients.")
                .add(calls.sentBytes());
        MetricsText.Metric active =
                text.gauge("etcd_network_active_peers", "Whether this member is connected to the peer (1) or not (0).");
        String self = hex(status.replication().memberId());
        peers.forEach(peer -> active.add(peer.connected(), "Local", self, "Remote", hex(peer.memberId())));
        MetricsText.Metric known = text.gauge("etcd_network_known_peers", "The members that this member knows (1).");
        store.members().forEach(member -> known.add(1, "Local", self, "Remote", hex(member.id())));
        MetricsText.Metric sent = text.counter("etcd_network_peer_sent_bytes_total", "Bytes sent to each peer.");
        peers.forEach(peer -> sent.add(peer.sentBytes(), "To", hex(peer.memberId())));
        MetricsText.Metric received =
                text.counter("etcd_network_peer_received_bytes_total", "Bytes received from each peer.");
        peers.forEach(peer -> received.add(peer.receivedBytes(), "From", hex(peer.memberId())));
        MetricsText.Metric failures = text.counter(
                "etcd_network_peer_sent_failures_total",
                "Number of connections to each peer that failed or were lost.");
        peers.forEach(peer -> failures.add(peer.failures(), "To", hex(peer.memberId())));
        MetricsText.Metric roundTrips = text.histogram(
                "etcd_network_peer_round_trip_time_seconds", "Round-trip time of pings to each peer, in seconds.");
        peers.forEach(peer -> roundTrips.add(peer.roundTrips(), "To", hex(peer.memberId())));
    }

    private void methods(MetricsText text) {
        List<CallCounts.Method> methods = calls.methods();
        MetricsText.Metric started = text.counter("grpc_server_started_total", "Number of RPCs started on the server.");
        methods.forEach(method -> started.add(method.started(), labels(method)));
        MetricsText.Metric handled =
                text.counter("grpc_server_handled_total", "Number of RPCs completed on the server, by status code.");
        for (CallCounts.Method method : methods) {
            for (Status.Code code : Status.Code.values()) {
                handled.add(method.handled(code), labels(method, "grpc_code", CODES.get(code.value())));
            }
        }
        MetricsText.Metric received =
                text.counter("grpc_server_msg_received_total", "Number of gRPC messages received by the server.");
        methods.forEach(method -> received.add(method.messagesReceived(), labels(method)));
        MetricsText.Metric sent =
                text.counter("grpc_server_msg_sent_total", "Number of gRPC messages sent by the server.");
        methods.forEach(method -> sent.add(method.messagesSent(), labels(method)));
        MetricsText.Metric handling =
                text.histogram("grpc_server_handling_seconds", "Latency of RPCs handled by the server, in seconds.");
        methods.forEach(method -> handling.add(method.handling(), labels(method)));
    }

    private static String[] labels(CallCounts.Method method, String... more) {
        String[] labels = { // same label order as etcd, for scripts that grep /metrics
            "grpc_method", method.name(), "grpc_service", method.service(), "grpc_type", type(method.type())
        };
        if (more.length == 0) {
            return labels;
        }
        return new String[] {more[0], more[1], labels[0], labels[1], labels[2], labels[3], labels[4], labels[5]};
    }

    private static String type(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
            case UNKNOWN -> type.name().toLowerCase(Locale.ROOT);
        };
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
