package io.quorlite.agent.admin.api;

import io.quorlite.agent.observe.activity.Fsyncs;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.replication.Impairment;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A node's own status; the response to {@code GET /v1/node}.
 *
 * @param part the Raft role: leader, follower, candidate, learner or stopped
 * @param ready whether a linearizable read succeeded while this status was collected
 * @param certNotAfter the expiry time of the node's certificate in RFC 3339, or null if it has none
 * @param addresses the addresses that the node serves on
 * @param progress the replication progress of the other members; empty except on the leader
 * @param disk the node's disk space; null if the node runs a version that does not report it
 * @param databases the node's SQL databases, or null if there are none
 * @param sqlRoom the SQL storage quota and its usage, or null if there is no quota
 * @param indexMemory the heap usage of the in-memory key index; null if the node runs a release before 0.3
 * @param fsyncs the recent fsyncs of the Raft log; null if the node is starting or runs a release before 0.3
 * @param impairments the partial failures that the node observes; null if there are none, or if the node runs a release
 *     before 0.4
 */
public record NodeStatus(
        String apiVersion,
        String kind,
        String clusterId,
        String id,
        String name,
        String version,
        long pid,
        String part,
        boolean ready,
        @Nullable String leaderId,
        long term,
        long revision,
        long compactRevision,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        long dbSizeBytes,
        long dbSizeInUseBytes,
        long quotaBytes,
        List<String> alarms,
        @Nullable String certNotAfter,
        Addresses addresses,
        List<Progress> progress,
        @Nullable Disk disk,
        @Nullable List<DatabaseStatus> databases,
        @Nullable SqlQuotaUsage sqlRoom,
        @Nullable IndexMemory indexMemory,
        @Nullable Fsyncs fsyncs,
        @Nullable List<Impaired> impairments) {
    public static final String KIND = "NodeStatus";

    /** Creates a status without information on disk space, SQL databases, the key index or fsyncs. */
    public NodeStatus(
            String apiVersion,
            String kind,
            String clusterId,
            String id,
            String name,
            String version,
            long pid,
            String part,
            boolean ready,
            @Nullable String leaderId,
            long term,
            long revision,
            long compactRevision,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            long dbSizeBytes,
            long dbSizeInUseBytes,
            long quotaBytes,
            List<String> alarms,
            @Nullable String certNotAfter,
            Addresses addresses,
            List<Progress> progress) {
        this(
                apiVersion,
                kind,
                clusterId,
                id,
                name,
                version,
                pid,
                part,
                ready,
                leaderId,
                term,
                revision,
                compactRevision,
                commitIndex,
                appliedIndex,
                lastIndex,
                dbSizeBytes,
                dbSizeInUseBytes,
                quotaBytes,
                alarms,
                certNotAfter,
                addresses,
                progress,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    public List<Impaired> impairmentsOrNone() {
        return impairments == null ? List.of() : impairments;
    }

    /**
     * A partial failure of the node's disk, apply thread or link to another member.
     *
     * @param kind the name of an {@link Impairment.Kind} in lower case
     * @param peerId the member at the other end of the link; null if the failure does not concern a link
     * @param seconds how long the failure has lasted
     */
    public record Impaired(String kind, @Nullable String peerId, long seconds, String message) {
        public static Impaired of(Impairment found) {
            return new Impaired(
                    found.kind().name().toLowerCase(Locale.ROOT),
                    found.peerId() == 0 ? null : NodeRecord.hex(found.peerId()),
                    found.age().toSeconds(),
                    found.description());
        }

        public boolean is(Impairment.Kind wanted) {
            return kind.equalsIgnoreCase(wanted.name());
        }
    }

    public List<DatabaseStatus> databasesOrNone() {
        return databases == null ? List.of() : databases;
    }

    /**
     * The free space on a node's disk.
     *
     * @param room the free-space level: {@code enough}, {@code scarce} (low, but writes are accepted), {@code full}
     *     (writes that grow the data are rejected) or {@code none} (all writes are rejected)
     */
    public record Disk(String room, long freeBytes, long totalBytes) {
        public boolean isScarce() {
            return room.equals("scarce");
        }

        public boolean isFull() {
            return room.equals("full") || room.equals("none");
        }
    }

    /**
     * A node's addresses.
     *
     * @param admin null if the admin API has no TCP port
     */
    public record Addresses(
            List<String> client, String peer, @Nullable String admin) {}

    /**
     * A member's replication progress as the leader sees it.
     *
     * @param silentMillis the time since the leader last heard from the member, or null if it has not in this term
     */
    public record Progress(
            String id, long matchIndex, @Nullable Long silentMillis, boolean copying) {}

    public boolean leads() {
        return part.equals("leader");
    }
}
