package io.quorlite.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The metadata of a backup, as stored in its table {@code backup}. Immutable.
 *
 * @param clusterId the ID of the source cluster; 0 if the backup was converted from an etcd snapshot
 * @param clusterName the cluster token that the source cluster's members share
 * @param member the name of the member that created the backup
 * @param revision the newest main revision in the backup
 * @param compactRevision the revision up to which the history was compacted; -1 if it never was
 * @param hash the hash of the history up to {@code revision}, as HashKV returns it on members with the same compact
 *     revision
 * @param version the Quorlite version that created the backup
 * @param created the creation time
 * @param databases the names of the SQL databases in the backup
 * @param leftOut the names of the cluster's SQL databases that are missing from the backup
 */
public record Backup(
        long clusterId,
        String clusterName,
        String member,
        long revision,
        long compactRevision,
        int hash,
        String version,
        Instant created,
        List<String> databases,
        List<String> leftOut) {
    /**
     * The format identifier in the metadata of a backup without SQL databases. A release cannot restore a backup whose
     * identifier it does not know.
     */
    static final String FORMAT = "quorlite-backup 1";

    /**
     * The format identifier of a backup with SQL databases. It differs so that an older version rejects the backup and
     * does not silently drop them.
     */
    static final String FORMAT_WITH_DATABASES = "quorlite-backup 2";

    private static final String DATABASES = "sql_databases";
    private static final String LEFT_OUT = "sql_databases_left_out";

    public Backup {
        databases = List.copyOf(databases);
        leftOut = List.copyOf(leftOut);
    }

    /** Creates the metadata of a backup without SQL databases. */
    public Backup(
            long clusterId,
            String clusterName,
            String member,
            long revision,
            long compactRevision,
            int hash,
            String version,
            Instant created) {
        this(clusterId, clusterName, member, revision, compactRevision, hash, version, created, List.of(), List.of());
    }

    /**
     * Returns a copy of this metadata that lists the SQL databases {@code names} as included and {@code without} as
     * missing.
     */
    Backup with(Collection<String> names, Collection<String> missingNames) {
        return new Backup(
                clusterId,
                clusterName,
                member,
                revision,
                compactRevision,
                hash,
                version,
                created,
                List.copyOf(names),
                List.copyOf(missingNames));
    }

    /**
     * Returns whether the backup was converted from an etcd snapshot, which does not identify its cluster or member.
     */
    public boolean isFromEtcd() {
        return clusterId == 0;
    }

    Map<String, String> describe() {
        Map<String, String> metadata = new TreeMap<>();
        metadata.put("format", databases.isEmpty() ? FORMAT : FORMAT_WITH_DATABASES);
        metadata.put("cluster_id", String.format("%016x", clusterId));
        metadata.put("cluster_name", clusterName);
        metadata.put("member", member);
        metadata.put("revision", Long.toString(revision));
        metadata.put("compact_revision", Long.toString(compactRevision));
        metadata.put("hash", Integer.toUnsignedString(hash));
        metadata.put("version", version);
        metadata.put("created", created.toString());
        if (!databases.isEmpty()) {
            metadata.put(DATABASES, String.join(" ", databases)); // database names contain no spaces
        }
        if (!leftOut.isEmpty()) {
            metadata.put(LEFT_OUT, String.join(" ", leftOut));
        }
        return metadata;
    }

    /**
     * Parses the rows of the table {@code backup}.
     *
     * @throws DamagedBackupException if the metadata is missing or malformed, or has a newer format
     */
    static Backup of(Map<String, String> metadata) throws DamagedBackupException {
        String format = metadata.get("format");
        if (format == null) {
            throw new DamagedBackupException("the file is a Quorlite database, but not a backup");
        }
        if (!format.equals(FORMAT) && !format.equals(FORMAT_WITH_DATABASES)) {
            throw new DamagedBackupException("the backup has the unsupported format '" + format
                    + "'; this version supports '" + FORMAT + "' and '" + FORMAT_WITH_DATABASES + "'");
        }
        try {
            return new Backup(
                    Long.parseUnsignedLong(text(metadata, "cluster_id"), 16),
                    text(metadata, "cluster_name"),
                    text(metadata, "member"),
                    Long.parseLong(text(metadata, "revision")),
                    Long.parseLong(text(metadata, "compact_revision")),
                    Integer.parseUnsignedInt(text(metadata, "hash")),
                    text(metadata, "version"),
                    Instant.parse(text(metadata, "created")),
                    names(metadata, DATABASES),
                    names(metadata, LEFT_OUT));
        } catch (NumberFormatException | DateTimeException e) {
            throw new DamagedBackupException("the backup's metadata is malformed: " + e.getMessage());
        }
    }

    private static List<String> names(Map<String, String> metadata, String name) {
        String names = metadata.getOrDefault(name, "");
        return names.isEmpty() ? List.of() : List.of(names.split(" "));
    }

    private static String text(Map<String, String> metadata, String name) throws DamagedBackupException {
        String value = metadata.get(name);
        if (value == null) {
            throw new DamagedBackupException("the backup's metadata lacks the field " + name);
        }
        return value;
    }
}
