package io.quorlite.node.internal.admin.api;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.observe.activity.Fsyncs;
import io.quorlite.node.internal.support.http.Inlined;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's own status; the response to {@code GET /v1/node}. On the wire, the {@link Inlined} groups are one flat
 * object.
 *
 * @param certNotAfter the expiry time of the node's certificate in RFC 3339, or null if it has none
 * @param addresses the addresses that the node serves on
 * @param progress the replication progress of the other members; empty except on the leader
 */
public record NodeStatus(
        Identity identity,
        Raft raft,
        Position position,
        Size size,
        List<String> alarms,
        @Nullable String certNotAfter,
        Addresses addresses,
        List<Progress> progress,
        Resources resources) {
    public static final String KIND = "NodeStatus";

    /**
     * The fields that identify a status response: its API version and kind, and the cluster, member and process that it
     * describes.
     */
    public record Identity(
            String apiVersion, String kind, String clusterId, String id, String name, String version, long pid)
            implements Inlined {
        public Identity(String clusterId, String id, String name, String version, long pid) {
            this(Configuration.API_VERSION, KIND, clusterId, id, name, version, pid);
        }
    }

    /**
     * The node's Raft status.
     *
     * @param part the Raft role: leader, follower, candidate, learner or stopped
     * @param ready whether a linearizable read succeeded while this status was collected
     * @param leaderId null if the node knows no leader
     */
    public record Raft(String part, boolean ready, @Nullable String leaderId, long term) implements Inlined {}

    /** The revisions of the key-value store and the indexes of the Raft log. */
    public record Position(long revision, long compactRevision, long commitIndex, long appliedIndex, long lastIndex)
            implements Inlined {}

    /** The size and the quota of the key-value database. */
    public record Size(long dbSizeBytes, long dbSizeInUseBytes, long quotaBytes) implements Inlined {}

    /**
     * The state of the node's disk, SQL databases, heap and links.
     *
     * @param disk the node's disk space; null if the node runs a version that does not report it
     * @param databases the node's SQL databases, or null if there are none
     * @param sqlRoom the SQL storage quota and its usage, or null if there is no quota
     * @param indexMemory the heap usage of the in-memory key index; null if it is unknown
     * @param fsyncs the recent fsyncs of the Raft log; null if the node is starting
     * @param impairments the partial failures that the node observes; null if there are none
     * @param limitsReached the labels of the client limits that were reached recently; null if there are none
     * @param sqlExtensions the node's SQLite extensions, functions and collations; null if there are none
     * @param corruption null if the node knows of no corrupt data, or runs a release before 0.6
     * @param clockMillis the node's wall clock, since the epoch; null if the node runs a release before 0.6
     * @param scheduledBackups whether the node may take scheduled backups; null if the node is starting or runs a
     *     release before 0.7
     */
    public record Resources(
            @Nullable Disk disk,
            @Nullable List<DatabaseStatus> databases,
            @Nullable SqlQuotaUsage sqlRoom,
            @Nullable IndexMemory indexMemory,
            @Nullable Fsyncs fsyncs,
            @Nullable List<Impaired> impairments,
            @Nullable List<String> limitsReached,
            @Nullable List<String> sqlExtensions,
            @Nullable Corruption corruption,
            @Nullable Long clockMillis,
            @Nullable Boolean scheduledBackups)
            implements Inlined {}

    /**
     * The node's corrupt data.
     *
     * @param rows the first few corrupt rows, with their keys if those are intact
     * @param salvage the instructions for a salvage, which depend on how the node is launched
     */
    public record Corruption(List<String> rows, String salvage) {
        public static final Advice BY_COMMAND = Advice.of(Step.of("stop"), "; ", Step.of("recover salvage"));

        /** Returns the steps for data that no other member can repair, with the least destructive step first. */
        public String advice() {
            return "A salvage keeps all intact data, and lists any loss before it changes anything: " + salvage
                    + ". Restore only the lost parts from a backup, because a full restore loses all later writes";
        }
    }

    public Corruption corruptionOrUnknown() {
        return Objects.requireNonNullElse(
                resources.corruption(), new Corruption(List.of(), Corruption.BY_COMMAND.text()));
    }

    public String clusterId() {
        return identity.clusterId();
    }

    public String id() {
        return identity.id();
    }

    public String name() {
        return identity.name();
    }

    public boolean ready() {
        return raft.ready();
    }

    public @Nullable String leaderId() {
        return raft.leaderId();
    }

    public boolean leads() {
        return raft.part().equals("leader");
    }

    public long revision() {
        return position.revision();
    }

    public List<DatabaseStatus> databasesOrNone() {
        return Objects.requireNonNullElse(resources.databases(), List.of());
    }

    public List<Impaired> impairmentsOrNone() {
        return Objects.requireNonNullElse(resources.impairments(), List.of());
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
}
