package io.quorlite.internal.system;

import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects and restores the system records that describe the SQL databases in a backup: each database's name, and its
 * number of commit groups. Stateless.
 */
public final class DatabaseBackup {
    private DatabaseBackup() {}

    /** Returns the names of the SQL databases in {@code records}, by id. */
    public static SortedMap<Long, String> names(List<SystemRecord> records) {
        TreeMap<Long, String> names = new TreeMap<>();
        for (SystemRecord record : records) {
            if (record.name().startsWith(DatabaseRecord.PREFIX)) {
                DatabaseRecord database = DatabaseRecord.decode(record);
                names.put(database.id(), database.name());
            }
        }
        return names;
    }

    /**
     * Returns how many commit groups each SQL database has according to {@code records}, by database id. Databases with
     * none are omitted.
     */
    public static SortedMap<Long, Long> commitGroupCounts(List<SystemRecord> records) {
        TreeMap<Long, Long> commitGroupCounts = new TreeMap<>();
        for (SystemRecord record : records) {
            if (record.name().startsWith(DatabaseRecord.COUNT_PREFIX)) {
                String id = record.name().substring(DatabaseRecord.COUNT_PREFIX.length());
                commitGroupCounts.put(Long.parseUnsignedLong(id, 16), record.version());
            }
        }
        return commitGroupCounts;
    }

    /**
     * Returns the system records that describe the SQL databases in a backup.
     *
     * @param records all metadata records of the store
     * @param commitGroupCounts by database id, the number of commit groups in each database file of the backup. A count
     *     may exceed that in {@code records}, because the files are copied slightly later. Databases that are not
     *     listed are left out.
     */
    public static List<SystemRecord> of(List<SystemRecord> records, SortedMap<Long, Long> commitGroupCounts) {
        List<SystemRecord> kept = new ArrayList<>();
        for (SystemRecord record : records) {
            boolean isKept = record.name().startsWith(DatabaseRecord.PREFIX)
                    && commitGroupCounts.containsKey(
                            DatabaseRecord.decode(record).id());
            if (isKept || record.name().equals(DatabaseRecord.LAST_ID)) {
                kept.add(record);
            }
        }
        if (names(kept).isEmpty()) {
            return List.of();
        }
        commitGroupCounts.forEach((id, count) -> addCount(kept, id, count));
        return kept;
    }

    private static void addCount(List<SystemRecord> records, long id, long count) {
        if (count > 0) {
            records.add(new SystemRecord(DatabaseRecord.countOf(id), Bytes.EMPTY, count));
        }
    }

    /**
     * Returns the offset that a restore adds to the id of each SQL database in the backup. The offset is the last
     * database id that the store assigned before the restore. Database files are named by id, so no restored file gets
     * the name of an existing file.
     *
     * @param former all system records of the store before the restore
     */
    public static long idOffset(List<SystemRecord> former) {
        return former.stream()
                .filter(record -> record.name().equals(DatabaseRecord.LAST_ID))
                .mapToLong(record -> DatabaseRecord.decodeId(record.value()))
                .findFirst()
                .orElse(0);
    }

    /**
     * Returns the system records that a store has after a restore: its own records, with the backup's SQL databases
     * replacing the existing ones. If the backup has no SQL databases, the existing ones are kept.
     *
     * @param former all metadata records of the store before the restore
     * @param backup the metadata records in the backup
     */
    public static List<SystemRecord> restored(List<SystemRecord> former, List<SystemRecord> backup) {
        SortedMap<Long, String> names = names(backup);
        if (names.isEmpty()) {
            return former;
        }
        SortedMap<Long, Long> commitGroupCounts = commitGroupCounts(backup);
        long shift = idOffset(former);
        List<SystemRecord> restored = new ArrayList<>(former.stream()
                .filter(record -> !isDatabaseRecord(record.name()))
                .toList());
        names.forEach((id, name) -> {
            DatabaseRecord database = new DatabaseRecord(name, id + shift);
            restored.add(new SystemRecord(DatabaseRecord.recordOf(name), database.value(), 1));
            addCount(restored, database.id(), commitGroupCounts.getOrDefault(id, 0L));
        });
        long last = Math.max(idOffset(backup), names.lastKey()) + shift;
        long version = former.stream()
                .filter(record -> record.name().equals(DatabaseRecord.LAST_ID))
                .mapToLong(SystemRecord::version)
                .findFirst()
                .orElse(0);
        restored.add(new SystemRecord(DatabaseRecord.LAST_ID, DatabaseRecord.encodeId(last), version + 1));
        return restored;
    }

    private static boolean isDatabaseRecord(String name) {
        return name.startsWith(DatabaseRecord.PREFIX)
                || name.startsWith(DatabaseRecord.COUNT_PREFIX)
                || name.equals(DatabaseRecord.LAST_ID);
    }
}
