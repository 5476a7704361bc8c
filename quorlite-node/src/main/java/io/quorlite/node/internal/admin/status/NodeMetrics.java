package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.datastore.internal.DatastoreCounts;
import io.quorlite.datastore.internal.DiskStatus;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.datastore.internal.replication.ReplicationCounts;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.host.config.MemoryProfile;
import io.quorlite.node.internal.observe.tracing.Traces;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.server.internal.metrics.MetricsText;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Renders the {@code quorlite_*} metrics, which have no equivalent in etcd. */
public final class NodeMetrics {
    private NodeMetrics() {}

    public static String text(LocalNode node, RunningServer clients) {
        MetricsText text = new MetricsText();
        text.gauge("quorlite_build_info", "Always 1; the version label is the running Quorlite version.")
                .add(1, "version", node.version());
        text.gauge("quorlite_profile_info", "Always 1; the profile label is the node's memory profile.")
                .add(1, "profile", MemoryProfile.current());
        raftRole(text, node);
        certificates(text, node);
        ExternalCertificateReport.metrics(text, node.records(), Instant.now());
        disk(text, node);
        impairments(text, node);
        IndexMemory index = node.store().indexMemory();
        text.gauge("quorlite_key_index_bytes", "Estimated heap used by the key index and leases, in bytes.")
                .add(index.usedBytes());
        text.gauge(
                        "quorlite_key_index_limit_bytes",
                        "Size of the in-memory key index at which puts are rejected, in bytes.")
                .add(index.limitBytes());
        text.gauge("quorlite_data_damaged", "Whether this node has corrupt data that is not repaired yet.")
                .add(node.store().counts().isDamaged());
        text.counter(
                        "quorlite_rebuilds_total",
                        "Number of times this node's corrupt data was replaced by a snapshot from another node.")
                .add(node.store().counts().rebuilds());
        databases(text, node.store().databases().status(), node.store().counts().sqlRebuilds());
        sqlQuota(text, node.store().databases());
        backups(text, BackupStatus.of(node.records(), Instant.now()));
        continuousBackup(text, ContinuousStatus.of(node.records(), Instant.now()));
        log(text, node);
        clients(text, clients);
        prefixQuotas(text, node);
        return text.toString();
    }

    private static void raftRole(MetricsText text, LocalNode node) {
        ReplicationStatus group = node.store().status().replication();
        MetricsText.Metric role =
                text.gauge("quorlite_role", "Raft role of this node: 1 for the current role, 0 for the others.");
        for (ReplicationStatus.Role one : ReplicationStatus.Role.values()) {
            role.add(one == group.role(), "role", labelValue(one));
        }
        List<Member> members = node.members().all();
        text.gauge("quorlite_votes", "Whether this node is a voter.")
                .add(members.stream().anyMatch(member -> member.id() == group.memberId() && !member.learner()));
        text.gauge("quorlite_voters", "Number of voters in the cluster.")
                .add(members.stream().filter(member -> !member.learner()).count());
        text.gauge("quorlite_term", "Current Raft term.").add(group.term());
    }

    private static void impairments(MetricsText text, LocalNode node) {
        List<Impairment> found = node.store().impairments();
        MetricsText.Metric stalls = text.gauge(
                "quorlite_stalled_seconds",
                "Time for which this node's disk, apply thread or log has been stalled, or 0.");
        for (Impairment.Kind kind : Impairment.Kind.values()) {
            if (kind.isStall()) {
                long seconds = found.stream()
                        .filter(each -> each.kind() == kind)
                        .mapToLong(each -> each.age().toSeconds())
                        .sum();
                stalls.add(seconds, "kind", labelValue(kind));
            }
        }
        MetricsText.Metric links = text.gauge(
                "quorlite_link_impaired", "Whether this node's link to another member has a problem of this kind.");
        for (Member member : node.members().all()) {
            for (Impairment.Kind kind : Impairment.Kind.values()) {
                if (!kind.isStall()
                        && member.id() != node.store().recentReplication().memberId()) {
                    boolean impaired =
                            found.stream().anyMatch(each -> each.kind() == kind && each.peerId() == member.id());
                    links.add(impaired, "member", member.name(), "kind", labelValue(kind));
                }
            }
        }
    }

    private static void certificates(MetricsText text, LocalNode node) {
        MetricsText.Metric ends = text.gauge(
                "quorlite_certificate_not_after_timestamp_seconds",
                "Expiry time of the node or CA certificate, in Unix seconds.");
        Instant own = node.certificateEnd().get();
        if (own != null) {
            ends.addSeconds(nanos(own), "certificate", "node");
        }
        new CaRecords(node.records())
                .trusted().stream()
                        .findFirst()
                        .ifPresent(signing ->
                                ends.addSeconds(nanos(signing.getNotAfter().toInstant()), "certificate", "authority"));
    }

    private static void disk(MetricsText text, LocalNode node) {
        DiskStatus disk = node.store().disk();
        text.gauge("quorlite_disk_free_bytes", "Free space on the data directory's disk, in bytes.")
                .add(disk.freeBytes());
        text.gauge("quorlite_disk_size_bytes", "Total size of the data directory's disk, in bytes.")
                .add(disk.totalBytes());
        text.gauge(
                        "quorlite_disk_reserve_bytes",
                        "Disk space that the node reserves for use when the disk is full, in bytes.")
                .add(node.store().counts().diskReserveBytes());
        MetricsText.Metric spaceLevel = text.gauge(
                "quorlite_disk_room",
                "Free disk space level: 1 for the current level, 0 for the others. Writes are rejected at"
                        + " levels full (except those that free space or change cluster metadata) and none (no"
                        + " space left).");
        for (DiskStatus.Room one : DiskStatus.Room.values()) {
            spaceLevel.add(one == disk.room(), "room", labelValue(one));
        }
    }

    /** Adds the metrics of the SQL databases, if there are any. */
    private static void databases(MetricsText text, List<DatabaseStatus> databases, long rebuilds) {
        if (databases.isEmpty()) {
            return;
        }
        text.counter(
                        "quorlite_sql_rebuilds_total",
                        "Number of times an SQL database was replaced by a snapshot from another node.")
                .add(rebuilds);
        MetricsText.Metric size =
                text.gauge("quorlite_sql_database_size_bytes", "Size of the SQL database on this node, in bytes.");
        databases.forEach(one -> size.add(one.bytes(), "database", one.name()));
        MetricsText.Metric lag = text.gauge(
                "quorlite_sql_database_lag_entries",
                "Number of Raft log entries not yet applied to the SQL database on this node.");
        databases.forEach(one -> lag.add(one.lagEntries(), "database", one.name()));
        MetricsText.Metric needsSnapshot = text.gauge(
                "quorlite_sql_database_needs_copy",
                "Whether the SQL database is unavailable on this node until a snapshot from another node"
                        + " is installed.");
        databases.forEach(one -> needsSnapshot.add(one.needsCopy(), "database", one.name()));
        MetricsText.Metric needsSpace = text.gauge(
                "quorlite_sql_database_needs_room",
                "Whether this node has suspended the SQL database because of a full disk or an error, or a statement hangs in it.");
        databases.forEach(one -> needsSpace.add(one.lacksRoom(), "database", one.name()));
    }

    /** Adds the SQL quota metrics, if a quota is set. */
    private static void sqlQuota(MetricsText text, MemberDatabases databases) {
        if (databases.quotaBytes() > 0) {
            text.gauge(
                            "quorlite_sql_files_bytes",
                            "Total size of all SQL database files that counts against the SQL quota, in bytes.")
                    .add(databases.fileBytes());
            text.gauge(
                            "quorlite_sql_quota_bytes",
                            "Quota for all SQL databases, in bytes. At the quota, only writes that free space are accepted.")
                    .add(databases.quotaBytes());
        }
    }

    /** Adds the backup metrics. They are the same on all members, so any member can be scraped. */
    private static void backups(MetricsText text, BackupStatus backup) {
        if (backup.lastSuccess() != null && backup.sizeBytes() != null) {
            text.gauge(
                            "quorlite_backup_last_success_timestamp_seconds",
                            "Time of the latest successful automatic backup, in Unix seconds.")
                    .add(Instant.parse(backup.lastSuccess()).getEpochSecond());
            text.gauge("quorlite_backup_last_size_bytes", "Size of the latest successful automatic backup, in bytes.")
                    .add(backup.sizeBytes());
        }
        if (backup.everySeconds() != null) {
            text.gauge("quorlite_backup_interval_seconds", "Interval between automatic backups, in seconds.")
                    .add(backup.everySeconds());
        }
        text.gauge("quorlite_backup_failing", "Whether the latest automatic backup attempt failed.")
                .add(backup.failure() != null);
    }

    /** Adds the metrics of the continuous backup, unless it is off. They are the same on all members. */
    private static void continuousBackup(MetricsText text, @Nullable ContinuousStatus backup) {
        if (backup == null) {
            return;
        }
        text.gauge("quorlite_continuous_backup_failing", "Whether the latest upload of the continuous backup failed.")
                .add(backup.failure() != null);
        text.gauge(
                        "quorlite_continuous_backup_pending_seconds",
                        "Age of the oldest change whose upload is overdue, or 0.")
                .add(backup.pendingSeconds());
        text.gauge("quorlite_continuous_backup_revision", "Newest revision that the continuous backup can restore.")
                .add(backup.revision());
        text.gauge(
                        "quorlite_continuous_backup_unready_nodes",
                        "Number of nodes that could not upload, or whose passphrase file or clock is wrong.")
                .add(backup.nodeProblems() == null ? 0 : backup.nodeProblems().size());
        text.gauge("quorlite_continuous_backup_forked", "Whether another timeline in the target awaits a decision.")
                .add(backup.fork() != null);
        ContinuousStatus.Drill drill = backup.drill();
        if (drill != null) {
            text.gauge("quorlite_continuous_backup_drill_failing", "Whether the latest restore drill failed.")
                    .add(drill.failure() != null);
            text.gauge(
                            "quorlite_continuous_backup_drill_interval_seconds",
                            "Time between two restore drills, or 0 if none are scheduled.")
                    .add(drill.everySeconds());
            text.gauge(
                            "quorlite_continuous_backup_proven_timestamp_seconds",
                            "Start of the latest successful restore drill, in Unix seconds, or 0.")
                    .add(
                            drill.proven() == null
                                    ? 0
                                    : Instant.parse(drill.proven()).getEpochSecond());
        }
        if (backup.earliest() != null && backup.latest() != null) {
            text.gauge(
                            "quorlite_continuous_backup_earliest_timestamp_seconds",
                            "Earliest time that the continuous backup can restore, in Unix seconds.")
                    .add(Instant.parse(backup.earliest()).getEpochSecond());
            text.gauge(
                            "quorlite_continuous_backup_latest_timestamp_seconds",
                            "Time of the newest change in the continuous backup, in Unix seconds.")
                    .add(Instant.parse(backup.latest()).getEpochSecond());
        }
    }

    private static void log(MetricsText text, LocalNode node) {
        DatastoreCounts counts = node.store().counts();
        ReplicationCounts log = counts.replication();
        text.gauge("quorlite_log_entries", "Number of entries in the Raft log.").add(log.entries());
        text.gauge("quorlite_log_held", "Whether Raft log compaction is postponed so that a lagging node can catch up.")
                .add(log.isHeld());
        List<MemberProgress> progress = node.members().progress();
        if (progress.isEmpty()) {
            return; // only the leader tracks the other members' replication progress
        }
        text.gauge(
                        "quorlite_copies_sending",
                        "Number of nodes that are being sent a snapshot. Reported by the leader only.")
                .add(progress.stream().filter(MemberProgress::copying).count());
        long last = node.store().status().replication().lastIndex();
        MetricsText.Metric lag = text.gauge(
                "quorlite_member_lag_entries",
                "Number of Raft log entries by which a node lags behind the leader. Reported by the leader only.");
        for (MemberProgress one : progress) {
            lag.add(Math.max(0, last - one.matchIndex()), "member", name(node, one.memberId()));
        }
    }

    private static void prefixQuotas(MetricsText text, LocalNode node) {
        List<PrefixQuota> quotas = PrefixQuota.in(node.store().system().list(PrefixQuota.RECORDS));
        MetricsText.Metric limits =
                text.gauge("quorlite_prefix_quota_limit", "Quota of a key prefix; 0 means no limit.");
        for (PrefixQuota quota : quotas) {
            String prefix = KeyText.of(quota.prefix());
            limits.add(quota.bytes(), "prefix", prefix, "of", "bytes")
                    .add(quota.keys(), "prefix", prefix, "of", "keys")
                    .add(quota.writesPerSecond(), "prefix", prefix, "of", "writes_per_second");
        }
        MetricsText.Metric used = text.gauge("quorlite_prefix_quota_used", "Usage of a key prefix that has a quota.");
        for (PrefixQuota quota : quotas) {
            String prefix = KeyText.of(quota.prefix());
            SpaceUsage usage = node.store().prefixQuotas().usage(quota.prefix());
            used.add(usage.bytes(), "prefix", prefix, "of", "bytes").add(usage.keys(), "prefix", prefix, "of", "keys");
        }
    }

    private static void clients(MetricsText text, RunningServer clients) {
        text.gauge("quorlite_client_connections", "Number of open TCP connections to the etcd client port.")
                .add(clients.connections());
        text.gauge(
                        "quorlite_unread_answer_bytes",
                        "Size of buffered responses that clients have not read yet, in bytes.")
                .add(clients.unreadBytes());
        text.gauge("quorlite_unread_event_bytes", "Size of watch events queued for clients, in bytes.")
                .add(clients.queuedWatchBytes());
        text.counter(
                        "quorlite_slow_requests_total",
                        "Number of requests that exceeded the slow request threshold, whether or not they were logged.")
                .add(clients.usage().slowRequests());
        if (clients.calls().listener() instanceof Traces traces) {
            text.counter(
                            "quorlite_trace_spans_total",
                            "Number of trace spans, by outcome: sent to the collector or dropped.")
                    .add(traces.sent(), "outcome", "sent")
                    .add(traces.dropped(), "outcome", "dropped");
        }
        MetricsText.Metric reached = text.counter(
                "quorlite_limit_reached_total",
                "Number of times that a limit made a request fail or connections wait.");
        for (ReachedLimits.Limit limit : ReachedLimits.Limit.values()) {
            reached.add(clients.reachedLimits().count(limit), "limit", limit.label());
        }
        ClientLimits limits = clients.clientLimits();
        text.gauge(
                        "quorlite_client_limit_bytes",
                        "Limit on buffered responses (answers) and on queued watch events (events) over all"
                                + " clients, in bytes.")
                .add(limits.answerBytesMax(), "of", "answers")
                .add(limits.watchBytesMax(), "of", "events");
    }

    /** Returns a member's name, or its ID in hexadecimal if it has no name. CLI commands accept either form. */
    private static String name(LocalNode node, long memberId) {
        return node.members().all().stream()
                .filter(member -> member.id() == memberId && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElseGet(() -> NodeRecord.hex(memberId));
    }

    private static String labelValue(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond());
    }
}
