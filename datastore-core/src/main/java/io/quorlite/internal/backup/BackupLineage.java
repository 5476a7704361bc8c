package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The random IDs of the backup files that a state descends from, newest first. A cluster commits a backup's ID after it
 * has copied the data, so every state that lists the ID descends from that backup. A copy or a rollback of a disk lacks
 * the IDs of the backups that have other writes. A backup's own lineage starts with its own ID. Pure.
 *
 * @param text the IDs, separated by spaces
 */
public record BackupLineage(String text) {
    /** The name of the system record with the cluster's lineage. */
    public static final String RECORD = "backup/lineage";

    /** The number of IDs that the cluster remembers. */
    public static final int CLUSTER_IDS_MAX = 4_096;

    /** The number of IDs in a backup. With more, the header would not fit into the first read of a listing. */
    private static final int BACKUP_IDS_MAX = 256;

    public static BackupLineage of(Backup backup) {
        return new BackupLineage(backup.lineage());
    }

    /** Returns the cluster's lineage, as applied on this member. */
    public static BackupLineage of(ClusterRecords records) {
        return of(records.get(RECORD));
    }

    /** Parses the system record {@link #RECORD}. */
    public static BackupLineage of(Optional<SystemRecord> stored) {
        return new BackupLineage(stored.map(record -> new String(record.value().unsafeArray(), StandardCharsets.UTF_8))
                .orElse(""));
    }

    /** Returns the value of the system record {@link #RECORD} after a backup with this ID. */
    public Bytes recordAfter(String id) {
        return Bytes.utf8(after(id, CLUSTER_IDS_MAX));
    }

    /** Returns the {@link Backup#lineage} of a backup with this ID, whose data descends from this lineage. */
    public String ofBackup(String id) {
        return after(id, BACKUP_IDS_MAX);
    }

    private String after(String id, int max) {
        int end = -1;
        for (int kept = 1; kept < max; kept++) {
            end = text.indexOf(' ', end + 1);
            if (end < 0) {
                return (id + " " + text).strip();
            }
        }
        return id + " " + text.substring(0, end);
    }

    private List<String> ids() {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    /**
     * Returns the test whether one of the states with the given lineages is proven to descend from a backup.
     *
     * @param backups the backups to be tested. Their own lineages extend the proof to older backups
     */
    public static Predicate<Backup> ancestorsOf(List<BackupLineage> descendants, Collection<Backup> backups) {
        Map<String, BackupLineage> byId = new HashMap<>();
        backups.forEach(backup -> byId.put(idOf(backup), of(backup)));
        Set<String> ancestors = new HashSet<>();
        for (Deque<BackupLineage> open = new ArrayDeque<>(descendants); !open.isEmpty(); ) {
            for (String id : open.pop().ids()) {
                BackupLineage earlier = byId.get(id);
                if (ancestors.add(id) && earlier != null) {
                    open.push(earlier);
                }
            }
        }
        return backup -> ancestors.contains(idOf(backup));
    }

    /**
     * Returns whether a backup of the cluster with this lineage is proven to be from another history, so that it may
     * have writes that the cluster lacks.
     */
    public boolean hasDivergedFrom(Backup backup) {
        Set<String> listed = new HashSet<>(ids());
        List<String> theirs = of(backup).ids();
        // An ancestor's ID would still be listed if no ID was dropped, or if the ID of an earlier backup is listed.
        return !theirs.isEmpty()
                && !listed.contains(theirs.get(0))
                && (listed.size() < CLUSTER_IDS_MAX || theirs.stream().anyMatch(listed::contains));
    }

    private static String idOf(Backup backup) {
        return backup.lineage().split(" ", 2)[0];
    }
}
