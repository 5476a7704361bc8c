package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.backup.checksum.ChecksumTrailer;
import io.quorlite.internal.etcdformat.bolt.BoltFile;
import io.quorlite.internal.kvstore.file.AppendedDatabases;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.bundle.CorruptBundleException;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.directory.MemberSettings;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.SideTask;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * Writes, verifies and restores backup files. A backup file is a SQLite database with the clients' data and a metadata
 * table {@code backup}, followed by a line with a SHA-256 checksum. The file name has no significance. Stateless.
 */
public final class BackupFiles {
    /** See {@link RestoreRevision#REVISIONS_SKIPPED}. */
    public static final long REVISIONS_SKIPPED = RestoreRevision.REVISIONS_SKIPPED;

    /** The end of a backup's name while the backup is being written. */
    public static final String TEMPORARY_SUFFIX = ".part";

    private static final Logger log = Loggers.getLogger(BackupFiles.class);
    private static final int COPY_BYTES = 1 << 16;

    private BackupFiles() {}

    /** A verified backup. {@code sha256} covers the file without its checksum trailer. */
    public record Verified(Backup backup, long bytes, String sha256) {}

    /**
     * Writes a backup file with owner-only permissions. The file gets its final name only after it is complete and
     * synced.
     *
     * @param copy a snapshot of a member's key-value store with the SQL databases appended; this method modifies the
     *     snapshot, so it cannot be used again
     * @param backup the metadata, without the list of SQL databases
     * @param throttle throttles the work
     * @return the metadata, with the list of SQL databases
     * @throws FileAlreadyExistsException if {@code file} exists
     */
    public static Backup write(Path copy, Path file, Backup backup, Throttle throttle) throws IOException {
        requireNew(file);
        return write(SnapshotSqlFiles.of(copy, throttle), copy, file, backup, throttle);
    }

    /**
     * Writes a backup from the key-value snapshot {@code copy} and the SQL database files in {@code directory}. Can be
     * retried after an interruption.
     */
    public static Backup write(Path copy, Path directory, Path file, Backup backup, Throttle throttle)
            throws IOException {
        requireNew(file);
        return write(SnapshotSqlFiles.in(directory, copy), copy, file, backup, throttle);
    }

    private static Backup write(SnapshotSqlFiles sqlFiles, Path copy, Path file, Backup backup, Throttle throttle)
            throws IOException {
        Path unfinished = temporaryPath(DataDirectory.checkedAbsolutePath(file));
        try (SnapshotSqlFiles databases = sqlFiles) {
            createPrivate(unfinished);
            Backup completeMetadata = BackupMetadata.withDatabases(backup, databases.names(), databases.leftOut());
            StoreFile.toBackup(copy, unfinished, BackupMetadata.toRows(completeMetadata), databases.detach(), throttle);
            databases.appendTo(unfinished, throttle);
            ChecksumTrailer.append(unfinished, throttle);
            DurableFile.rename(unfinished, file);
            return completeMetadata;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    public static void requireNew(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
    }

    /** Returns the temporary path that a backup has while it is being written. */
    public static Path temporaryPath(Path file) {
        return file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
    }

    /** Creates an empty file with owner-only permissions, replacing any file left by an interrupted attempt. */
    public static void createPrivate(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file, FileModes.of("rw-------"));
    }

    /** Returns whether the file starts like a backup: plain, compressed or encrypted. */
    public static boolean looksLikeBackup(Path file) throws IOException {
        return isDatabase(file) || BackupHeader.isPresent(file);
    }

    /**
     * Returns whether a file starts like a backup of any format, an etcd snapshot or etcd's database.
     *
     * @param head at least the first 128 bytes of the file, or the whole file if it is shorter
     */
    public static boolean startsLikeBackupOrSnapshot(byte[] head) {
        return BackupHeader.isStartOf(head)
                || StoreFile.isStoreFile(Arrays.copyOf(head, StoreFile.HEAD_LENGTH))
                || BoltFile.isBoltFile(Arrays.copyOf(head, BoltFile.HEAD_LENGTH));
    }

    /**
     * Returns whether the file starts with the header of a Quorlite database. Such a file may be a backup, possibly a
     * corrupt one.
     */
    public static boolean isDatabase(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return StoreFile.isStoreFile(in.readNBytes(StoreFile.HEAD_LENGTH));
        }
    }

    /**
     * Reads the metadata of a plain, compressed or encrypted backup. Fast: it checks only that the file is not
     * truncated.
     *
     * @throws DamagedBackupException if the file is not a backup, or is truncated
     */
    public static Backup read(Path file) throws IOException {
        BackupHeader header = BackupHeader.read(file);
        if (header != null) {
            return header.backup();
        }
        ChecksumTrailer.requirePresent(file);
        return readMetadata(file);
    }

    /**
     * Reads the whole backup and verifies the file's checksum and every record.
     *
     * @throws DamagedBackupException if the backup is corrupt
     */
    public static Verified verify(Path file) throws IOException {
        return verify(file, Throttle.none());
    }

    /** Verifies the checksum and every record of a backup. Without a throttle, both checks run at the same time. */
    public static Verified verify(Path file, Throttle throttle) throws IOException {
        if (!throttle.isNone()) {
            String hash = ChecksumTrailer.check(file, throttle);
            return new Verified(verifyRecords(file, throttle), Files.size(file), hash);
        }
        ChecksumTrailer.requirePresent(file);
        SideTask<String, IOException> hash = SideTask.start("checksum", () -> ChecksumTrailer.check(file, throttle));
        try {
            return new Verified(verifyRecords(file, throttle), Files.size(file), hash.result());
        } catch (IOException | RuntimeException e) {
            var unused = hash.result(); // a wrong checksum explains any other failure
            throw e;
        }
    }

    private static Backup verifyRecords(Path file, Throttle throttle) throws IOException {
        Backup backup = readMetadata(file);
        try {
            StorePosition position = StoreFile.verify(file, throttle).position();
            if (position.revision() != backup.revision()) {
                throw new DamagedBackupException("the backup's metadata states revision " + backup.revision()
                        + ", but its data is at revision " + position.revision());
            }
            AppendedDatabases.in(file, Files.size(file) - ChecksumTrailer.LENGTH)
                    .verify(file, throttle::step);
        } catch (CorruptBundleException e) {
            throw new DamagedBackupException("the backup's SQL databases are corrupt: " + e.getMessage());
        } catch (StorageException e) {
            throw new DamagedBackupException("the backup's records are corrupt: " + e.getMessage());
        }
        return backup;
    }

    /**
     * Reads the cluster ID, revision, sizes and schema version of a backup or an etcd snapshot. Members check these
     * values before an online restore. Takes time in proportion to the number of keys.
     *
     * @throws DamagedBackupException if the file is neither a backup nor an etcd snapshot, or is truncated
     */
    public static BackupFacts facts(Path file) throws IOException {
        if (EtcdSnapshot.isEtcdSnapshot(file)) {
            return EtcdSnapshot.facts(file);
        }
        Backup backup = read(file);
        long bytes = Files.size(file) - ChecksumTrailer.LENGTH;
        try {
            Path located = DataDirectory.checkedAbsolutePath(file);
            return new BackupFacts(
                    backup.clusterId(),
                    backup.revision(),
                    bytes,
                    StoreFile.schema(located),
                    IndexSize.ofFile(located),
                    backup.created().getEpochSecond());
        } catch (StorageException e) {
            throw new DamagedBackupException("the backup's records are corrupt: " + e.getMessage());
        }
    }

    /** Counts the keys in a backup. Takes time in proportion to its size. */
    public static long keys(Path file) throws IOException {
        return StoreFile.keys(file);
    }

    /**
     * Creates the data directory of a new single-node cluster from a backup. Open the member afterwards with the same
     * {@code settings}; other members can then join it. {@link RestoreRevision} chooses the first revision. All earlier
     * revisions are compacted, so watchers of the old cluster get a compaction error and relist.
     *
     * @param file a backup or an etcd snapshot; not modified
     * @param directory must not contain a member's data; if the restore is interrupted, no member can open the
     *     directory
     * @param settings must name neither peers nor a cluster to join
     * @param newestSeenRevision the newest revision that clients are known to have seen; 0 if unknown
     * @param bump the number of revisions to add to the backup's revision; 0 derives the number from the wall clock
     * @throws DamagedBackupException if the backup is corrupt
     */
    public static Backup restore(Path file, Path directory, MemberSettings settings, long newestSeenRevision, long bump)
            throws IOException {
        Backup[] restored = new Backup[1];
        try (StoppedDirectory made = StoppedDirectory.create(directory, settings, database -> {
            copy(file, database);
            // Verify the copy, because that is the file the member will use.
            Backup backup = verify(database).backup();
            ChecksumTrailer.remove(database);
            long revision = new RestoreRevision(Instant.now(), bump)
                    .ofNewCluster(backup.revision(), backup.created(), newestSeenRevision);
            StoreFile.toNewClusterDatabase(database, revision - backup.revision());
            try (SnapshotSqlFiles databases = SnapshotSqlFiles.in(DatabaseFiles.sqlDirectory(database), database)) {
                databases.attach();
            }
            restored[0] = backup;
        })) {
            log.info(
                    "member {} was restored from the backup {} into the data directory {}",
                    made.identity().name(),
                    file,
                    directory);
        }
        return restored[0];
    }

    /**
     * Writes the form of a backup that an online restore sends to the members. Members only unpack that form, so they
     * get the same bytes whichever release they run.
     *
     * @param pages whether the cluster replicates pages, so that the SQL databases need their checksums
     * @param keepUsers whether to omit the users, the roles and the authentication setting, so that the members keep
     *     their own
     * @param verified the result of verifying {@code file}
     * @param target the file to write, which the caller deletes
     * @throws DamagedBackupException if {@code file} has changed since it was verified
     */
    public static Verified forMembers(Path file, Verified verified, boolean pages, boolean keepUsers, Path target)
            throws IOException {
        createPrivate(target);
        try (BackupChunkReader chunks = new BackupChunkReader(
                        file, verified.bytes() - ChecksumTrailer.LENGTH, verified.sha256(), COPY_BYTES);
                OutputStream out = Files.newOutputStream(target)) {
            while (chunks.hasNext()) {
                out.write(chunks.next().unsafeArray());
            }
        }
        rewrite(
                target,
                pages,
                records -> records.stream()
                        .filter(record -> !keepUsers || !AuthState.isOneOf(record.name()))
                        .toList());
        return verify(target);
    }

    /** Changes the system records of a backup that lacks its checksum trailer, and appends the trailer. */
    static void rewrite(Path backup, boolean pages, UnaryOperator<List<SystemRecord>> change) throws IOException {
        try (SnapshotSqlFiles databases = SnapshotSqlFiles.of(backup, Throttle.none())) {
            if (pages) {
                databases.attach();
            }
            StoreFile.changeRecords(backup, change);
            databases.appendTo(backup, Throttle.none());
        }
        ChecksumTrailer.append(backup, Throttle.none());
    }

    /**
     * Copies a backup, or converts an etcd snapshot, to {@code database}. Does not copy the permissions, because the
     * backup may be read-only.
     */
    private static void copy(Path file, Path database) throws IOException {
        DatabaseCopies.requireSpace(Files.size(file), database.resolveSibling(""));
        if (EtcdSnapshot.isEtcdSnapshot(file)) {
            var unused = EtcdSnapshot.toBackup(file, database);
            return;
        }
        createPrivate(database);
        try (OutputStream out = Files.newOutputStream(database)) {
            Files.copy(file, out);
        }
    }

    private static Backup readMetadata(Path file) throws IOException {
        try {
            return BackupMetadata.parse(StoreFile.backupMetadata(DataDirectory.checkedAbsolutePath(file)));
        } catch (StorageException e) {
            throw new DamagedBackupException("the file cannot be read as a database: " + e.getMessage());
        }
    }
}
