package io.quorlite.internal.backup;

import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.bundle.BundleWriter;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.system.DatabaseBackup;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The SQL database files that belong to a member's snapshot, one file per database. Used while the databases are being
 * added to a backup, or restored from one.
 */
final class SnapshotSqlFiles implements Closeable {
    private final SortedMap<Long, String> names;
    private final SortedMap<Long, Path> files = new TreeMap<>();
    private final List<String> leftOut = new ArrayList<>();
    private final boolean temporary;

    /**
     * Lists the SQL databases that the key-value snapshot {@code copy} names.
     *
     * @param temporary whether the database files are temporary, so that {@link #close} deletes them
     */
    private SnapshotSqlFiles(Path copy, boolean temporary) {
        this.temporary = temporary;
        names = DatabaseBackup.names(StoreFile.records(copy));
        names.keySet().forEach(id -> files.put(id, DatabaseFiles.sibling(copy, ".sql-" + Long.toHexString(id))));
    }

    /**
     * Extracts the SQL databases appended to the snapshot {@code copy}, and truncates that file to the key-value store.
     */
    static SnapshotSqlFiles of(Path copy, Throttle throttle) throws IOException {
        SnapshotSqlFiles databases = new SnapshotSqlFiles(copy, true);
        boolean complete = false;
        try {
            if (!databases.files.isEmpty()) {
                Bundle bundle = Bundle.read(copy, DatabaseCopies.length(copy), Files.size(copy));
                for (long id : List.copyOf(databases.files.keySet())) {
                    if (!bundle.names().contains(Long.toHexString(id))) {
                        databases.leaveOut(id);
                    }
                }
                bundle.unpack(copy, id -> databases.file(Long.parseUnsignedLong(id, 16)), throttle::step);
            }
            complete = true;
            return databases;
        } finally {
            if (!complete) {
                databases.close();
            }
        }
    }

    /**
     * Returns the SQL databases that the key-value snapshot {@code copy} lists, using their files in {@code directory}.
     * The files are not deleted, so an interrupted backup can be retried. If the directory does not exist, the backup
     * gets no SQL databases. A database is left out of the backup if its file is missing although it has committed
     * transactions.
     */
    static SnapshotSqlFiles in(Path directory, Path copy) throws IOException {
        SnapshotSqlFiles databases = new SnapshotSqlFiles(copy, false);
        if (!Files.isDirectory(directory)) {
            databases.names.clear();
            databases.files.clear();
            return databases;
        }
        databases.files.replaceAll((id, beside) -> DatabaseFiles.sqlFile(directory, id));
        SortedMap<Long, Long> commitGroupCounts = DatabaseBackup.commitGroupCounts(StoreFile.records(copy));
        for (Map.Entry<Long, Path> each : Map.copyOf(databases.files).entrySet()) {
            if (Files.exists(each.getValue())) {
                continue;
            }
            if (commitGroupCounts.getOrDefault(each.getKey(), 0L) > 0) {
                databases.leaveOut(each.getKey());
            } else {
                SqlFile.create(each.getValue());
            }
        }
        return databases;
    }

    private Path file(long id) {
        Path file = files.get(id);
        if (file == null) {
            throw new IllegalStateException("the snapshot contains SQL database " + id
                    + ", which its system records (cluster metadata) do" + " not list");
        }
        return file;
    }

    private void leaveOut(long id) {
        files.remove(id);
        String name = names.remove(id);
        if (name != null) {
            leftOut.add(name);
        }
    }

    Collection<String> names() {
        return names.values();
    }

    /** Returns the names of the databases that the snapshot lists but does not contain. */
    Collection<String> leftOut() {
        return leftOut;
    }

    /**
     * Resets the applied log index and term in each SQL database file, so that the file can be restored under another
     * Raft log. Returns, by database ID, how many commit groups each database has applied.
     */
    SortedMap<Long, Long> detach() throws IOException {
        TreeMap<Long, Long> commitGroupCounts = new TreeMap<>();
        for (Map.Entry<Long, Path> each : files.entrySet()) {
            commitGroupCounts.put(
                    each.getKey(),
                    temporary ? SqlFile.detach(each.getValue()) : SqlFile.detachDurably(each.getValue()));
        }
        return commitGroupCounts;
    }

    /** Gives each SQL database file of a backup the format of page replication; see {@link SqlFile#attach}. */
    void attach() throws IOException {
        for (Path file : files.values()) {
            SqlFile.attach(file);
        }
    }

    void appendTo(Path backup, Throttle throttle) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        try (BundleWriter writer = new BundleWriter(backup)) {
            for (Map.Entry<Long, Path> each : files.entrySet()) {
                try (InputStream content = Files.newInputStream(each.getValue())) {
                    writer.add(Long.toHexString(each.getKey()), content, throttle::step);
                }
                if (temporary) {
                    Files.delete(each.getValue()); // the next database may need the disk space
                }
            }
            writer.finish();
        }
    }

    @Override
    public void close() throws IOException {
        if (temporary) {
            for (Path file : files.values()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
