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
    Backup with(Collection<String> names, Collection<String> without) {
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
                List.copyOf(without));
    }

    /**
     * Returns whether the backup was converted from an etcd snapshot, which does not identify its cluster or member.
     */
    public boolean isFromEtcd() {
        return clusterId == 0;
    }

    Map<String, String> describe() {
        Map<String, String> about = new TreeMap<>();
        about.put("format", databases.isEmpty() ? FORMAT : FORMAT_WITH_DATABASES);
        about.put("cluster_id", String.format("%016x", clusterId));
        about.put("cluster_name", clusterName);
        about.put("member", member);
        about.put("revision", Long.toString(revision));
        about.put("compact_revision", Long.toString(compactRevision));
        about.put("hash", Integer.toUnsignedString(hash));
        about.put("version", version);
        about.put("created", created.toString());
        if (!databases.isEmpty()) {
            about.put(DATABASES, String.join(" ", databases)); // database names contain no spaces
        }
        if (!leftOut.isEmpty()) {
            about.put(LEFT_OUT, String.join(" ", leftOut));
        }
        return about;
    }

    /**
     * Parses the rows of the table {@code backup}.
     *
     * @throws DamagedBackupException if the metadata is missing or malformed, or has a newer format
     */
    static Backup of(Map<String, String> about) throws DamagedBackupException {
        String format = about.get("format");
        if (format == null) {
            throw new DamagedBackupException("the file is a Quorlite database, but not a backup");
        }
        if (!format.equals(FORMAT) && !format.equals(FORMAT_WITH_DATABASES)) {
            throw new DamagedBackupException("the backup has the unsupported format '" + format
                    + "'; this version supports '" + FORMAT + "' and '" + FORMAT_WITH_DATABASES + "'");
        }
        try {
            return new Backup(
                    Long.parseUnsignedLong(text(about, "cluster_id"), 16),
                    text(about, "cluster_name"),
                    text(about, "member"),
                    Long.parseLong(text(about, "revision")),
                    Long.parseLong(text(about, "compact_revision")),
                    Integer.parseUnsignedInt(text(about, "hash")),
                    text(about, "version"),
                    Instant.parse(text(about, "created")),
                    names(about, DATABASES),
                    names(about, LEFT_OUT));
        } catch (NumberFormatException | DateTimeException e) {
            throw new DamagedBackupException("the backup's metadata is malformed: " + e.getMessage());
        }
    }

    private static List<String> names(Map<String, String> about, String name) {
        String names = about.getOrDefault(name, "");
        return names.isEmpty() ? List.of() : List.of(names.split(" "));
    }

    private static String text(Map<String, String> about, String name) throws DamagedBackupException {
        String value = about.get(name);
        if (value == null) {
            throw new DamagedBackupException("the backup's metadata lacks the field " + name);
        }
        return value;
    }
}
