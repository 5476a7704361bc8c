package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.kvstore.table.SqliteStaging;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;

/**
 * Completes an online restore: replaces a key-value database with the backup whose chunks were replicated through the
 * Raft log and stored (staged) in that same database. The database holds all the input, so the operation can be
 * repeated after a crash at any point, and by a member that received the database as a snapshot. The result is
 * deterministic. Stateless.
 */
public final class StagedBackup {
    private static final Logger log = Loggers.getLogger(StagedBackup.class);

    private StagedBackup() {}

    /**
     * Replaces the key-value database {@code file} with the backup that an online restore has stored in it.
     *
     * @param file must be closed and have no WAL; its SQL databases must be closed too
     */
    public static void load(Path file, Staging staging) throws IOException {
        Path loading = DatabaseFiles.sibling(file, ".loading");
        Files.deleteIfExists(loading);
        DatabaseCopies.requireSpace(
                staging.bytes(), Objects.requireNonNull(file.toAbsolutePath().getParent()));
        PositionRow old;
        boolean replacesDatabases;
        try (Connection connection = DatabaseCopies.open(file)) {
            requireCheckpointed(connection, staging);
            old = MetaTable.read(connection);
            write(connection, staging, loading);
            List<SystemRecord> records = SqliteRecords.load(connection, new RecordSum());
            replacesDatabases = AppendedDatabases.extract(
                    loading, DatabaseFiles.sqlDirectory(file), DatabaseBackup.idOffset(records));
            StoreFile.load(loading, old, records, staging.revision());
        } catch (SQLException e) {
            throw StorageException.of("loading a backup into " + file, e);
        }
        Path former = ReplacedDatabases.nameOf(file, staging.revision());
        keep(file, former);
        if (replacesDatabases) {
            keepDatabases(DatabaseFiles.sqlDirectory(file), ReplacedDatabases.databasesOf(former));
        }
        DatabaseFiles.replace(loading, file);
        log.info("restored the database from a backup; the previous data is kept in {}", former);
    }

    /**
     * Checks that the main database file, read without its WAL, contains the final state {@code staging} of the online
     * restore. The newest transactions could still be in the WAL if another process blocked the checkpoint. The
     * restored database would then get too low an applied index, and entries from before the restore would be applied
     * to it.
     */
    private static void requireCheckpointed(Connection connection, Staging staging) throws SQLException {
        if (!staging.equals(SqliteStaging.read(connection))) {
            throw new StorageException(
                    "cannot load the staged backup: the database file lacks the latest transactions; another"
                            + " process may have it open and block the WAL checkpoint");
        }
    }

    private static void write(Connection from, Staging staging, Path to) throws IOException, SQLException {
        try (OutputStream out = Files.newOutputStream(to)) {
            SqliteStaging.readChunks(from, staging, chunk -> {
                try {
                    out.write(chunk);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Preserves the SQL databases that a restore is about to replace, by linking or copying them from {@code databases}
     * into the directory {@code former}. Includes their WALs, so that no committed data is missing.
     */
    private static void keepDatabases(Path databases, Path former) throws IOException {
        ReplacedDatabases.deleteDirectory(former); // left by an interrupted attempt
        DurableFile.createDirectories(former);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(databases, "*.db{,-wal}")) {
            for (Path file : files) {
                keep(file, former.resolve(file.getFileName()));
            }
        }
    }

    /**
     * Preserves {@code file} as {@code former} with a hard link, which keeps the old content when the file is replaced.
     * Copies the file if hard links are unsupported.
     */
    private static void keep(Path file, Path former) throws IOException {
        Files.deleteIfExists(former); // left by an interrupted attempt
        try {
            if (FileModes.POSIX) { // Windows cannot delete a file while another link to it is open
                Files.createLink(former, file);
                return;
            }
        } catch (UnsupportedOperationException | FileSystemException e) {
            log.info("cannot create a hard link to {}; copying the file instead", file);
        }
        DatabaseCopies.requireSpace(
                Files.size(file), Objects.requireNonNull(file.toAbsolutePath().getParent()));
        Files.copy(file, former);
        DatabaseCopies.sync(former);
    }
}
