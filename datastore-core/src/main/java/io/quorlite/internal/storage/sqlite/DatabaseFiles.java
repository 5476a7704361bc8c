package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;

/**
 * Replaces a database file atomically: a crash at any point leaves either the old or the new file intact. Stateless.
 *
 * <p>The danger is that SQLite would replay the old database's WAL into the new file. One rename is therefore the
 * commit point, after which start-up always rolls forward:
 *
 * <pre>
 *  1. copy -> X.install        atomic rename, directory synced: the commit point
 *  2. X-wal, X-shm, X-journal  deleted, directory synced: nothing is left to replay
 *  3. X.install -> X           atomic rename over the old file, directory synced: done
 * </pre>
 */
public final class DatabaseFiles {
    private static final Logger log = Loggers.getLogger(DatabaseFiles.class);

    /** The suffix of a file that is being copied from another file system, and may be incomplete. */
    private static final String PARTIAL_SUFFIX = ".coming";

    /**
     * The offset of the read version in SQLite's file header. See
     * https://sqlite.org/fileformat.html#file_format_version_numbers
     */
    private static final int READ_VERSION_AT = 19;

    private static final int READ_VERSION_OF_WAL = 2;

    private DatabaseFiles() {}

    /** Throws if the format versions in a database's header are corrupt. SQLite would open such a file read-only. */
    static void requireValidVersions(Path file) throws IOException {
        if (file.toFile().length() > READ_VERSION_AT) {
            try (InputStream in = Files.newInputStream(file)) {
                if (Byte.toUnsignedInt(in.readNBytes(READ_VERSION_AT)[READ_VERSION_AT - 1]) > READ_VERSION_OF_WAL) {
                    throw new CorruptDatabaseException("the header of " + file + " is corrupt");
                }
            }
        }
    }

    /**
     * Returns whether the header of the database {@code file} specifies WAL mode. Only in that mode can a caller detect
     * that the database is open, by the presence of its {@code -wal} file.
     */
    public static boolean isWalMode(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] header = in.readNBytes(READ_VERSION_AT + 1);
            return header.length > READ_VERSION_AT && header[READ_VERSION_AT] == READ_VERSION_OF_WAL;
        }
    }

    /** Returns the path of {@code file} with {@code suffix} appended to its name. */
    public static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    /** Returns the directory of the SQL databases that belong to the key-value database {@code file}. */
    public static Path sqlDirectory(Path file) {
        return file.resolveSibling("sql");
    }

    /** Returns the path of the database with this id in {@code directory}. */
    public static Path sqlFile(Path directory, long id) {
        return directory.resolve(Long.toHexString(id) + ".db");
    }

    /**
     * Replaces {@code file}, which must not be open, with the verified {@code copy}. This is a rename within one file
     * system; across file systems the data is copied first.
     */
    public static void replace(Path copy, Path file) throws IOException {
        Path installFile = sibling(file, ".install");
        sync(copy);
        try {
            Files.move(copy, installFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            Path partialCopy = sibling(file, PARTIAL_SUFFIX);
            Files.copy(copy, partialCopy, StandardCopyOption.REPLACE_EXISTING);
            sync(partialCopy);
            Files.move(partialCopy, installFile, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(copy);
        }
        syncDirectory(file);
        finishInstall(file);
    }

    /**
     * Returns whether the database file exists, or will exist once an interrupted {@link #replace} is completed from
     * its {@code .install} file.
     */
    public static boolean exists(Path file) {
        return Files.exists(file) || Files.exists(sibling(file, ".install"));
    }

    /**
     * Completes a {@link #replace} that a crash interrupted after the new file was renamed to {@code .install}. Must be
     * called before every open.
     */
    static void finishInstall(Path file) throws IOException {
        Files.deleteIfExists(sibling(file, PARTIAL_SUFFIX)); // an incomplete copy left by an interrupted replace()
        Path installFile = sibling(file, ".install");
        if (!Files.exists(installFile)) {
            return;
        }
        for (String suffix : new String[] {"-wal", "-shm", "-journal"}) {
            Files.deleteIfExists(sibling(file, suffix));
        }
        syncDirectory(file);
        Files.move(installFile, file, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(file);
        log.info("installed database {} bytes={}", file, Files.size(file));
    }

    /** Creates {@code target} as a hard link to {@code file}, or as a synced copy if the file system has no links. */
    static void linkOrCopy(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException noHardLinks) {
            Files.copy(file, target);
            sync(target);
        }
    }

    static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Syncs the directory that contains {@code file}, so that its directory entry survives a crash. */
    public static void syncDirectory(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(file + " has no parent directory");
        }
        DurableFile.syncDirectory(directory);
    }
}
