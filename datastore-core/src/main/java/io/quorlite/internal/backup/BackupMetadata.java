package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Converts between a {@link Backup} and the rows of the table {@code backup} in a backup file. */
public final class BackupMetadata {
    /**
     * The format identifier in the metadata of a backup without SQL databases. A release cannot restore a backup whose
     * identifier it does not know.
     */
    private static final String FORMAT = "quorlite-backup 1";

    /**
     * The format identifier of a backup with SQL databases. It differs from {@code FORMAT}, so that an older version
     * rejects the backup instead of silently dropping the databases.
     */
    private static final String FORMAT_WITH_DATABASES = "quorlite-backup 2";

    private static final String DATABASES = "sql_databases";

    private static final String LEFT_OUT = "sql_databases_left_out";
    private static final String LINEAGE = "lineage";

    private BackupMetadata() {}

    /** Returns a copy of {@code backup} that lists the included and the missing SQL databases. */
    public static Backup withDatabases(Backup backup, Collection<String> names, Collection<String> missingNames) {
        return new Backup(
                backup.clusterId(),
                backup.clusterName(),
                backup.member(),
                backup.revision(),
                backup.compactRevision(),
                backup.hash(),
                backup.version(),
                backup.created(),
                List.copyOf(names),
                List.copyOf(missingNames),
                backup.lineage());
    }

    public static Map<String, String> toRows(Backup backup) {
        Map<String, String> metadata = new TreeMap<>();
        metadata.put("format", backup.databases().isEmpty() ? FORMAT : FORMAT_WITH_DATABASES);
        metadata.put("cluster_id", String.format("%016x", backup.clusterId()));
        metadata.put("cluster_name", backup.clusterName());
        metadata.put("member", backup.member());
        metadata.put("revision", Long.toString(backup.revision()));
        metadata.put("compact_revision", Long.toString(backup.compactRevision()));
        metadata.put("hash", Integer.toUnsignedString(backup.hash()));
        metadata.put("version", backup.version());
        metadata.put("created", backup.created().toString());
        if (!backup.databases().isEmpty()) {
            metadata.put(DATABASES, String.join(" ", backup.databases())); // database names contain no spaces
        }
        if (!backup.leftOut().isEmpty()) {
            metadata.put(LEFT_OUT, String.join(" ", backup.leftOut()));
        }
        if (!backup.lineage().isEmpty()) {
            metadata.put(LINEAGE, backup.lineage());
        }
        return metadata;
    }

    /**
     * Parses the rows of the table {@code backup}.
     *
     * @throws DamagedBackupException if the metadata is missing or malformed, or has a newer format
     */
    public static Backup parse(Map<String, String> metadata) throws DamagedBackupException {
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
                    names(metadata, LEFT_OUT),
                    metadata.getOrDefault(LINEAGE, ""));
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
