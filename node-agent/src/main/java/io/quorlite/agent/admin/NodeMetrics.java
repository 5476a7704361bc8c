package io.quorlite.agent.admin;

import io.quorlite.agent.backup.BackupStatus;
import io.quorlite.agent.pki.AuthorityRecords;
import io.quorlite.agent.tracing.Traces;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.Databases;
import io.quorlite.datastore.DatastoreCounts;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.disk.DiskStatus;
import io.quorlite.etcd.EtcdServer;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationCounts;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.MetricsText;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Renders the {@code quorlite_*} metrics, which have no equivalent in etcd. */
final class NodeMetrics {
    private NodeMetrics() {}

    static String text(LocalNode node, EtcdServer clients) {
        MetricsText text = new MetricsText();
        text.gauge("quorlite_build_info", "The version that runs.").add(1, "version", node.version());
        part(text, node);
        certificates(text, node);
        disk(text, node);
        IndexMemory index = node.store().indexMemory();
        text.gauge("quorlite_key_index_bytes", "The estimated heap that the key index and the leases take.")
                .add(index.usedBytes());
        text.gauge("quorlite_key_index_limit_bytes", "The size of the key index from which puts are rejected.")
                .add(index.limitBytes());
        text.gauge("quorlite_data_damaged", "Whether data of this node is damaged, and not mended yet.")
                .add(node.store().counts().isDamaged());
        text.counter("quorlite_rebuilds_total", "How often its data was damaged, and replaced by the others'.")
                .add(node.store().counts().rebuilds());
        databases(text, node.store().databases().status(), node.store().counts().sqlRebuilds());
        sqlQuota(text, node.store().databases());
        backups(text, BackupStatus.of(node.records(), Instant.now()));
        log(text, node);
        clients(text, clients);
        return text.toString();
    }

    private static void part(MetricsText text, LocalNode node) {
        ReplicationStatus group = node.store().status().replication();
        MetricsText.Metric role =
                text.gauge("quorlite_role", "What Raft has this node do: 1 for that, 0 for the others.");
        for (ReplicationStatus.Role one : ReplicationStatus.Role.values()) {
            role.add(one == group.role(), "role", word(one));
        }
        List<Member> members = node.members().all();
        text.gauge("quorlite_votes", "Whether this node has a vote.")
                .add(members.stream().anyMatch(member -> member.id() == group.memberId() && !member.learner()));
        text.gauge("quorlite_voters", "Nodes of the cluster that have a vote.")
                .add(members.stream().filter(member -> !member.learner()).count());
        text.gauge("quorlite_term", "Raft's term, which each election makes higher.")
                .add(group.term());
    }

    private static void certificates(MetricsText text, LocalNode node) {
        MetricsText.Metric ends =
                text.gauge("quorlite_certificate_not_after_timestamp_seconds", "When a certificate ends, since 1970.");
        Instant own = node.certificateEnd().get();
        if (own != null) {
            ends.addSeconds(nanos(own), "certificate", "node");
        }
        new AuthorityRecords(node.records())
                .believed().stream()
                        .findFirst()
                        .ifPresent(signing ->
                                ends.addSeconds(nanos(signing.getNotAfter().toInstant()), "certificate", "authority"));
    }

    private static void disk(MetricsText text, LocalNode node) {
        DiskStatus disk = node.store().disk();
        text.gauge("quorlite_disk_free_bytes", "What is free on the disk of the data.")
                .add(disk.freeBytes());
        text.gauge("quorlite_disk_size_bytes", "The size of that disk.").add(disk.totalBytes());
        text.gauge("quorlite_disk_reserve_bytes", "Room that the node keeps for when the disk is full.")
                .add(node.store().counts().diskReserveBytes());
        MetricsText.Metric room = text.gauge(
                "quorlite_disk_room", "How much room there is: writes are refused where it is full or none.");
        for (DiskStatus.Room one : DiskStatus.Room.values()) {
            room.add(one == disk.room(), "room", word(one));
        }
    }

    /** Adds the metrics of the SQL databases, if there are any. */
    private static void databases(MetricsText text, List<DatabaseStatus> databases, long rebuilds) {
        if (databases.isEmpty()) {
            return;
        }
        text.counter("quorlite_sql_rebuilds_total", "How often an SQL database was replaced by another node's copy.")
                .add(rebuilds);
        MetricsText.Metric size = text.gauge("quorlite_sql_database_size_bytes", "What an SQL database takes here.");
        databases.forEach(one -> size.add(one.bytes(), "database", one.name()));
        MetricsText.Metric lag = text.gauge(
                "quorlite_sql_database_lag_entries", "Entries of the log that the database has yet to do here.");
        databases.forEach(one -> lag.add(one.lagEntries(), "database", one.name()));
        MetricsText.Metric lacking = text.gauge(
                "quorlite_sql_database_needs_copy", "Whether it is not served here until it has another node's copy.");
        databases.forEach(one -> lacking.add(one.needsCopy(), "database", one.name()));
        MetricsText.Metric roomless = text.gauge(
                "quorlite_sql_database_needs_room",
                "Whether this node has paused the database, because its disk is full or after an error.");
        databases.forEach(one -> roomless.add(one.lacksRoom(), "database", one.name()));
    }

    /** Adds the SQL quota metrics, if a quota is set. */
    private static void sqlQuota(MetricsText text, Databases databases) {
        if (databases.quotaBytes() > 0) {
            text.gauge("quorlite_sql_files_bytes", "What the files of all SQL databases take, of their quota.")
                    .add(databases.fileBytes());
            text.gauge("quorlite_sql_quota_bytes", "What these may take before only what frees space is taken.")
                    .add(databases.quotaBytes());
        }
    }

    /** Adds the backup metrics. They are the same on all members, so any member can be scraped. */
    private static void backups(MetricsText text, BackupStatus backup) {
        if (backup.lastSuccess() != null && backup.sizeBytes() != null) {
            text.gauge(
                            "quorlite_backup_last_success_timestamp_seconds",
                            "When the newest backup was made that the cluster made by itself, since 1970.")
                    .add(Instant.parse(backup.lastSuccess()).getEpochSecond());
            text.gauge("quorlite_backup_last_size_bytes", "The size of that backup.")
                    .add(backup.sizeBytes());
        }
        if (backup.everySeconds() != null) {
            text.gauge("quorlite_backup_interval_seconds", "The time from one backup to the next.")
                    .add(backup.everySeconds());
        }
        text.gauge("quorlite_backup_failing", "Whether the newest attempt to make a backup failed.")
                .add(backup.failure() != null);
    }

    private static void log(MetricsText text, LocalNode node) {
        DatastoreCounts counts = node.store().counts();
        ReplicationCounts log = counts.replication();
        text.gauge("quorlite_log_entries", "Entries that the Raft log has.").add(log.entries());
        text.gauge("quorlite_log_held", "Whether the log is not cut because a member has yet to come to its end.")
                .add(log.isHeld());
        List<MemberProgress> progress = node.members().progress();
        if (progress.isEmpty()) {
            return; // only the leader tracks progress
        }
        text.gauge("quorlite_copies_sending", "Members that are being sent the database; of the leader.")
                .add(progress.stream().filter(MemberProgress::copying).count());
        long last = node.store().status().replication().lastIndex();
        MetricsText.Metric lag =
                text.gauge("quorlite_member_lag_entries", "Entries that a member's log lacks; of the leader.");
        for (MemberProgress one : progress) {
            lag.add(Math.max(0, last - one.matchIndex()), "member", name(node, one.memberId()));
        }
    }

    private static void clients(MetricsText text, EtcdServer clients) {
        text.gauge("quorlite_client_connections", "Connections to the etcd port over TCP.")
                .add(clients.connections());
        text.gauge("quorlite_unread_answer_bytes", "Answers that clients have yet to take.")
                .add(clients.unreadBytes());
        text.gauge("quorlite_unread_event_bytes", "Events that wait for the clients of watches.")
                .add(clients.queuedWatchBytes());
        if (clients.calls().listener() instanceof Traces traces) {
            text.counter("quorlite_trace_spans_total", "Calls that were traced, and what became of that.")
                    .add(traces.sent(), "outcome", "sent")
                    .add(traces.dropped(), "outcome", "dropped");
        }
        ClientLimits limits = clients.clientLimits();
        text.gauge("quorlite_client_limit_bytes", "How many bytes of answers and events may wait for all clients.")
                .add(limits.answerBytesMax(), "of", "answers")
                .add(limits.watchBytesMax(), "of", "events");
    }

    /** Returns a member's name, or its hex ID if it has none, as commands accept it. */
    private static String name(LocalNode node, long memberId) {
        return node.members().all().stream()
                .filter(member -> member.id() == memberId && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElseGet(() -> NodeRecord.hex(memberId));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond());
    }
}
