package io.quorlite.agent.admin;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.datastore.IndexMemory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a node stands, as it knows itself; {@code GET /v1/node}.
 *
 * @param part what Raft has it do: leader, follower, candidate, learner or stopped
 * @param ready whether a linearizable read succeeded a moment ago
 * @param certNotAfter when its certificate ends, RFC 3339; null where it has none
 * @param addresses where it serves what
 * @param progress how far the others are; of a leader only
 * @param disk what room it has; null from a version that does not say
 * @param databases its SQL databases; null where there are none
 * @param sqlRoom what these may take; null where they have no quota
 * @param indexMemory the heap that its key index takes; null from a release before 0.3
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
        @Nullable SqlRoom sqlRoom,
        @Nullable IndexMemory indexMemory) {
    static final String KIND = "NodeStatus";

    /** Without what room its disk has, and SQL databases. */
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
                null);
    }

    List<DatabaseStatus> databasesOrNone() {
        return databases == null ? List.of() : databases;
    }

    /** @param room enough, scarce, full or none */
    public record Disk(String room, long freeBytes, long totalBytes) {
        boolean isScarce() {
            return room.equals("scarce");
        }

        boolean isFull() {
            return room.equals("full") || room.equals("none");
        }
    }

    /** @param admin null where there is no TCP port for it */
    public record Addresses(
            List<String> client, String peer, @Nullable String admin) {}

    /** @param silentMillis since when nothing was heard of it; null for never in this term */
    public record Progress(
            String id, long matchIndex, @Nullable Long silentMillis, boolean copying) {}

    public boolean leads() {
        return part.equals("leader");
    }
}
