package io.quorlite.node.internal.data.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupHeader;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.data.backup.targets.S3Settings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A listing of the backups in one directory or S3 prefix. It reads only the backups' metadata; for an S3 object, it
 * downloads only the header.
 */
public final class BackupCatalog implements AutoCloseable {
    /** The start of the default name of a manual backup. */
    public static final String MANUAL_PREFIX = "quorlite-";

    /** The start of the default name of a backup in the format of etcd. */
    public static final String ETCD_PREFIX = "etcd-snapshot-";

    /**
     * The maximum number of S3 objects whose headers one listing reads. It is twice the largest number of backups that
     * a schedule may retain.
     */
    private static final int HEADERS_MAX = 2 * BackupSettings.KEEP_MAX;

    /**
     * The size of the first read of an object. It is enough for the header of a backup with dozens of SQL databases.
     */
    private static final int HEADER_BYTES_USUAL = 4 << 10;

    private static final int HEADER_BYTES_MAX = 1 << 20;

    private final BackupTarget target;
    private final @Nullable Path directory; // null for S3

    /**
     * A backup file or S3 object, which may be corrupt or otherwise unusable.
     *
     * @param location the path or URL
     * @param backup null if there is a problem, and for an uncompressed backup in S3, which has no header
     * @param problem why the backup cannot be used, or null if no problem is visible
     * @param archived whether the problem is an archive storage class, so that nothing is known about the content
     */
    public record Entry(
            StoredObject object,
            String location,
            @Nullable Backup backup,
            @Nullable BackupHeader header,
            @Nullable String problem,
            boolean archived) {
        public boolean encrypted() {
            return header != null && header.encrypted();
        }
    }

    BackupCatalog(BackupTarget target, @Nullable Path directory) {
        this.target = target;
        this.directory = directory;
    }

    /**
     * Opens a catalog, without any I/O.
     *
     * @param location a valid S3 URL, or a directory; the entries of a relative directory have relative paths
     */
    public static BackupCatalog open(String location, Supplier<S3Settings> s3) {
        if (BackupTargets.isS3(location)) {
            return new BackupCatalog(BackupTargets.open(location, s3.get()), null);
        }
        Path directory = Path.of(location);
        return new BackupCatalog(BackupTargets.open(directory.toAbsolutePath()), directory);
    }

    public BackupTarget target() {
        return target;
    }

    /** Returns the file of this name, or null if the catalog is in S3. */
    public @Nullable Path file(String name) {
        return directory == null ? null : directory.resolve(name);
    }

    /**
     * Returns the backups whose names pass {@code filter}, sorted by name. Unfinished backups and other files are left
     * out.
     */
    public List<Entry> entries(Predicate<String> filter) throws IOException {
        List<Entry> entries = new ArrayList<>();
        List<StoredObject> objects = new ArrayList<>(); // counted before any header is downloaded
        target.forEach("", object -> {
            if (object.name().endsWith(BackupFiles.TEMPORARY_SUFFIX) || !filter.test(object.name())) {
                return;
            }
            if (directory != null) {
                describe(object).ifPresent(entries::add);
            } else if (objects.size() < HEADERS_MAX) {
                objects.add(object);
            } else {
                throw new AgentException(
                        ErrorKind.USAGE,
                        target.location("") + " has more than " + HEADERS_MAX
                                + " objects, which is the most that can be examined; use a prefix that holds only backups");
            }
        });
        for (StoredObject object : objects) {
            describe(object).ifPresent(entries::add);
        }
        return entries;
    }

    /**
     * Returns the backups, as {@link #entries} does, but skips the files that this user may not read.
     *
     * @param problem receives one message about the skipped files, if there are any
     */
    public List<Entry> readableEntries(Consumer<String> problem) throws IOException {
        List<String> skipped = new ArrayList<>();
        List<Entry> entries = entries(name -> {
            Path file = file(name);
            if (file != null && !Files.isReadable(file) && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                skipped.add(name);
                return false;
            }
            return true;
        });
        if (!skipped.isEmpty()) {
            problem.accept("The user " + System.getProperty("user.name") + " cannot read "
                    + target.location(skipped.get(0))
                    + (skipped.size() == 1
                            ? ". If that file"
                            : " and " + (skipped.size() - 1) + " more. If such a file")
                    + " is a backup, make it readable for this user.");
        }
        return entries;
    }

    /** Describes one object. Returns nothing if the object is no backup, or was deleted since it was listed. */
    Optional<Entry> describe(StoredObject object) throws IOException {
        Path file = file(object.name());
        String location = file == null ? target.location(object.name()) : file.toString();
        try {
            Optional<Entry> entry = file == null ? readObject(object, location) : readFile(object, file);
            if (entry.isEmpty() && ScheduledFiles.isScheduledName(object.name())) {
                throw new DamagedBackupException("the file does not start like a backup");
            }
            return entry;
        } catch (DamagedBackupException e) {
            return Optional.of(new Entry(object, location, null, null, e.getMessage(), false));
        } catch (ArchivedObjectException e) {
            return Optional.of(new Entry(object, location, null, null, ArchivedObjectException.PROBLEM, true));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static Optional<Entry> readFile(StoredObject object, Path file) throws IOException {
        return BackupFiles.looksLikeBackup(file)
                ? Optional.of(new Entry(
                        object, file.toString(), BackupFiles.read(file), PackedBackup.readHeader(file), null, false))
                : Optional.empty();
    }

    private Optional<Entry> readObject(StoredObject object, String location) throws IOException {
        byte[] start = target.readStart(object.name(), HEADER_BYTES_USUAL);
        BackupHeader header;
        try {
            header = PackedBackup.readHeader(new ByteArrayInputStream(start), object.bytes());
        } catch (DamagedBackupException e) { // the header may be intact, but longer than the bytes that were read
            start = target.readStart(object.name(), HEADER_BYTES_MAX);
            header = PackedBackup.readHeader(new ByteArrayInputStream(start), object.bytes());
        }
        if (header != null) {
            return Optional.of(new Entry(object, location, header.backup(), header, null, false));
        }
        return StoreFile.isStoreFile(Arrays.copyOf(start, StoreFile.HEAD_LENGTH))
                ? Optional.of(new Entry(object, location, null, null, null, false))
                : Optional.empty();
    }

    /**
     * Uploads a backup that has a header, and checks the stored object's size and header.
     *
     * @param progress is called with the number of bytes uploaded so far
     */
    public void upload(String name, Path file, LongConsumer progress) throws IOException {
        target.put(name, file, progress);
        Optional<StoredObject> stored = target.find(name);
        Optional<Entry> entry = stored.isEmpty() ? Optional.empty() : describe(stored.get());
        if (entry.isPresent() && entry.get().archived()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "cannot verify " + target.location(name) + ", because the server archived it at once; use a bucket"
                            + " whose default storage class is readable");
        }
        if (entry.isEmpty() || !Objects.equals(entry.get().header(), PackedBackup.readHeader(file))) {
            throw new AgentException(
                    ErrorKind.CORRUPTION,
                    "the server accepted " + target.location(name) + ", but does not return the backup that was"
                            + " uploaded; check the server");
        }
    }

    @Override
    public void close() {
        target.close();
    }
}
