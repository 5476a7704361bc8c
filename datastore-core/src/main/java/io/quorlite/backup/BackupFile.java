package io.quorlite.backup;

import io.quorlite.bundle.DamagedBundleException;
import io.quorlite.directory.DataDirectory;
import io.quorlite.directory.MemberSettings;
import io.quorlite.directory.StoppedDirectory;
import io.quorlite.files.DurableFile;
import io.quorlite.history.DatabasesBehind;
import io.quorlite.history.IndexSize;
import io.quorlite.history.StoreFile;
import io.quorlite.history.StorePosition;
import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.Pace;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup as a file: a SQLite database with the clients' data, a table {@code backup} that says what it is, and a last
 * line that shows whether the file is whole. Its name means nothing. Stateless.
 */
public final class BackupFile {
    /** More than any cluster has written after the backup; as etcd recommends. */
    public static final long REVISIONS_SKIPPED = 1_000_000_000;

    private static final Logger log = LoggerFactory.getLogger(BackupFile.class);
    private static final String UNFINISHED = ".part";

    private BackupFile() {}

    /** @param sha256 over all but the file's last line, which says the same */
    public record Verified(Backup backup, long bytes, String sha256) {}

    /**
     * Makes a backup, readable for its owner alone. It is there under its name when it is whole and on the disk.
     *
     * @param copy of a member's data, with its SQL databases behind the key-value store; it is used up
     * @param backup what it is, SQL databases aside
     * @param pace of the work
     * @return what it is
     * @throws FileAlreadyExistsException if there is something of that name
     */
    public static Backup write(Path copy, Path file, Backup backup, Pace pace) throws IOException {
        requireNew(file);
        return write(DatabaseFilesOfCopy.of(copy, pace), copy, file, backup, pace);
    }

    /** The same where the SQL databases are files already, in {@code directory}: after an interruption it can be done again. */
    public static Backup write(Path copy, Path directory, Path file, Backup backup, Pace pace) throws IOException {
        requireNew(file);
        return write(DatabaseFilesOfCopy.in(directory, copy), copy, file, backup, pace);
    }

    private static Backup write(DatabaseFilesOfCopy taken, Path copy, Path file, Backup backup, Pace pace)
            throws IOException {
        Path unfinished = unfinished(DataDirectory.located(file));
        try (DatabaseFilesOfCopy databases = taken) {
            createPrivate(unfinished);
            Backup whole = backup.with(databases.names(), databases.leftOut());
            StoreFile.detach(copy, unfinished, whole.describe(), databases.detach(), pace);
            databases.putBehind(unfinished, pace);
            Seal.put(unfinished, pace);
            DurableFile.rename(unfinished, file);
            return whole;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    public static void requireNew(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
    }

    /** Where a backup is until it is whole. */
    public static Path unfinished(Path file) {
        return file.resolveSibling(file.getFileName() + UNFINISHED);
    }

    /** Makes an empty file that is its owner's alone, in the place of what an interrupted attempt left. */
    public static void createPrivate(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Whether a file begins as a backup does, encrypted or not. */
    public static boolean isLikely(Path file) throws IOException {
        return isDatabase(file) || EncryptedBackup.isOne(file);
    }

    /** Whether a file begins as a database of this store, and so may be a backup, or have been one. */
    public static boolean isDatabase(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return StoreFile.isOne(in.readNBytes(StoreFile.HEAD_LENGTH));
        }
    }

    /**
     * What a file says that it is, at once, encrypted or not. That it is not cut off is looked at, and nothing else.
     *
     * @throws DamagedBackupException if it is no backup, or cut off
     */
    public static Backup read(Path file) throws IOException {
        if (EncryptedBackup.isOne(file)) {
            return EncryptedBackup.read(file);
        }
        Seal.requirePresent(file);
        return described(file);
    }

    /**
     * Reads all of it: the file is as it was made, and each record in it is sound.
     *
     * @throws DamagedBackupException if not
     */
    public static Verified verify(Path file) throws IOException {
        return verify(file, Pace.full());
    }

    /** The same, at a pace. */
    public static Verified verify(Path file, Pace pace) throws IOException {
        String hash = Seal.check(file, pace);
        Backup backup = described(file);
        try {
            StorePosition position = StoreFile.verify(file, pace).position();
            if (position.revision() != backup.revision()) {
                throw new DamagedBackupException("it says that its revision is " + backup.revision()
                        + ", and has revision " + position.revision());
            }
            DatabasesBehind.in(file, Files.size(file) - Seal.LENGTH).verify(file, pace::step);
        } catch (DamagedBundleException e) {
            throw new DamagedBackupException("its SQL databases are damaged: " + e.getMessage());
        } catch (StorageException e) {
            throw new DamagedBackupException("its records are damaged: " + e.getMessage());
        }
        return new Verified(backup, Files.size(file), hash);
    }

    /**
     * Returns the facts of a backup or an etcd snapshot. Takes time in proportion to the number of keys.
     *
     * @throws DamagedBackupException if the file is neither, or is truncated
     */
    public static BackupFacts facts(Path file) throws IOException {
        if (EtcdSnapshot.isOne(file)) {
            return EtcdSnapshot.facts(file);
        }
        Backup backup = read(file);
        long bytes = Files.size(file) - Seal.LENGTH;
        try {
            Path located = DataDirectory.located(file);
            return new BackupFacts(
                    backup.clusterId(),
                    backup.revision(),
                    bytes,
                    StoreFile.schema(located),
                    IndexSize.ofFile(located),
                    backup.created().getEpochSecond());
        } catch (StorageException e) {
            throw new DamagedBackupException("its records are damaged: " + e.getMessage());
        }
    }

    /** How many keys there are in a backup. Takes time with its size. */
    public static long keys(Path file) throws IOException {
        return StoreFile.keys(file);
    }

    /**
     * Makes the directory of a member that is the only one of a new cluster with the data of a backup. The member is
     * then opened with the same settings, and others join it. Revisions continue as {@link RestoreRevision} chooses, with all before
     * compacted: who watched the old cluster is told so, and reads everything again.
     *
     * @param file a backup, or a snapshot of etcd; stays as it is
     * @param directory has no member's data in it; an interruption leaves one that no member opens
     * @param settings without peers or invitation
     * @param seen the newest revision that clients may have, as far as is known; 0 if nothing is
     * @throws DamagedBackupException if the backup is damaged
     */
    public static Verified restore(Path file, Path directory, MemberSettings settings, long seen) throws IOException {
        return restore(file, directory, settings, seen, 0);
    }

    /**
     * Restores a backup into a new directory.
     *
     * @param bump the number of revisions to add to the backup's revision; 0 chooses it from the clock
     */
    public static Verified restore(Path file, Path directory, MemberSettings settings, long seen, long bump)
            throws IOException {
        Verified[] verified = new Verified[1];
        try (StoppedDirectory made = StoppedDirectory.create(directory, settings, database -> {
            copy(file, database);
            verified[0] = verify(database); // the copy, as that is what will be used
            Seal.remove(database);
            Backup backup = verified[0].backup();
            long revision =
                    new RestoreRevision(Instant.now(), bump).ofNewCluster(backup.revision(), backup.created(), seen);
            StoreFile.attach(database, revision - backup.revision());
        })) {
            log.info("{} has the data of {} in {}", made.identity().name(), file, directory);
        }
        return verified[0];
    }

    /**
     * Returns the first revision of a restored cluster if the clock does not give a higher one: {@code revision} plus as many times
     * {@link #REVISIONS_SKIPPED} as it takes to be far above {@code seen}.
     *
     * @param revision the backup's revision
     */
    public static long firstRevision(long revision, long seen) {
        long since = Math.max(0, seen - revision);
        long times = 1 + (since + REVISIONS_SKIPPED / 2) / REVISIONS_SKIPPED;
        return revision + times * REVISIONS_SKIPPED;
    }

    /** With permissions of its own: a backup may be one that nobody changes. */
    private static void copy(Path file, Path database) throws IOException {
        DatabaseCopies.requireRoom(Files.size(file), database.resolveSibling(""));
        if (EtcdSnapshot.isOne(file)) {
            var unused = EtcdSnapshot.toBackup(file, database);
            return;
        }
        createPrivate(database);
        try (OutputStream out = Files.newOutputStream(database)) {
            Files.copy(file, out);
        }
    }

    private static Backup described(Path file) throws IOException {
        try {
            return Backup.of(StoreFile.about(DataDirectory.located(file)));
        } catch (StorageException e) {
            throw new DamagedBackupException("it cannot be read as a database: " + e.getMessage());
        }
    }
}
