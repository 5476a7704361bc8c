package io.quorlite.agent.data.restore;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.admin.routes.KeyRestoreRoutes;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes an {@link UndoFile} into a new directory that only the current user can read. The directory is deleted on
 * close unless {@link #finish} was called. Not thread-safe.
 */
public final class UndoWriter implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /** The TTL that is saved for a lease that expired after the comparison. Its keys were about to expire too. */
    private static final long EXPIRED_TTL_SECONDS = 1;

    private final Path directory;
    private final Path unfinished;
    private final Connection connection;
    private final PreparedStatement insertKey;
    private boolean finished;

    private UndoWriter(Path directory, long clusterId) throws IOException, SQLException {
        this.directory = directory;
        this.unfinished = directory.resolve(UndoFile.NAME + ".part");
        BackupFiles.createPrivate(unfinished);
        this.connection = DatabaseCopies.openForChange(unfinished);
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(UndoFile.SCHEMA + "INSERT INTO cluster VALUES (" + clusterId + ")");
        }
        this.insertKey = connection.prepareStatement("INSERT INTO keys VALUES (?, ?, ?, ?)");
    }

    /** Creates the directory {@code undo-TIME} in {@code parent}. */
    public static UndoWriter in(Path parent, Instant now, long clusterId) throws IOException, SQLException {
        for (int number = 1; ; number++) {
            Path directory = parent.toAbsolutePath()
                    .normalize()
                    .resolve("undo-" + TIME.format(now) + (number == 1 ? "" : "-" + number));
            try {
                Files.createDirectory(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } catch (FileAlreadyExistsException e) {
                continue;
            }
            try {
                return new UndoWriter(directory, clusterId);
            } catch (IOException | SQLException | RuntimeException e) {
                FileTrees.delete(directory);
                throw e;
            }
        }
    }

    void addPrefixes(List<Bytes> scanned, List<String> etcdPrefixes) throws SQLException {
        for (Bytes prefix : scanned) {
            update("INSERT INTO scanned_prefixes VALUES (?)", KeyText.of(prefix));
        }
        for (String prefix : etcdPrefixes) {
            update("INSERT INTO etcd_prefixes VALUES (?)", prefix);
        }
    }

    /** Saves a key's state. {@code current} is null if the key does not exist. */
    void addKey(Bytes key, @Nullable KeyValue current) throws SQLException {
        insertKey.clearParameters();
        insertKey.setBytes(1, key.unsafeArray());
        if (current != null) {
            insertKey.setLong(2, current.createRevision());
            insertKey.setLong(3, current.lease());
            insertKey.setBytes(4, current.value().unsafeArray());
        }
        insertKey.executeUpdate();
    }

    /** Saves the TTLs of the leases to which the saved keys are attached. */
    void addLeases(RestoreTarget cluster) throws SQLException, InterruptedException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT DISTINCT lease FROM keys WHERE lease <> 0")) {
            for (boolean more = rows.next(); more; ) {
                List<Long> ids = new ArrayList<>();
                for (; more && ids.size() < KeyRestoreRoutes.ITEMS_MAX; more = rows.next()) {
                    ids.add(rows.getLong(1));
                }
                List<Long> ttls = cluster.leaseTtls(ids);
                for (int i = 0; i < ids.size(); i++) {
                    update("INSERT INTO leases VALUES (?, ?)", ids.get(i), Math.max(EXPIRED_TTL_SECONDS, ttls.get(i)));
                }
            }
        }
    }

    /** Records that an SQL database does not exist. */
    public void addMissingDatabase(String name) throws SQLException {
        update("INSERT INTO databases VALUES (?, 0)", name);
    }

    /** Records that an SQL database exists, and returns the file to which the caller must export it durably. */
    public Path addDatabase(String name) throws SQLException {
        update("INSERT INTO databases VALUES (?, 1)", name);
        return UndoFile.databaseFile(directory, name);
    }

    private void update(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.executeUpdate();
        }
    }

    /** Makes the undo file durable, and returns its path. */
    public Path finish() throws SQLException, IOException {
        connection.commit();
        connection.close();
        Path file = directory.resolve(UndoFile.NAME);
        DatabaseCopies.sync(unfinished);
        DurableFile.rename(unfinished, file);
        DatabaseFiles.syncDirectory(directory);
        finished = true;
        return file;
    }

    @Override
    public void close() throws SQLException, IOException {
        try {
            connection.close();
        } finally {
            if (!finished) {
                FileTrees.delete(directory);
            }
        }
    }
}
