package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.slf4j.Logger;

/**
 * Validates the WAL of a killed process before SQLite checkpoints it. SQLite keeps only the frames before the first
 * invalid one. If a checkpoint had already copied later frames, SQLite would write old pages over newer ones.
 */
public final class WalRecovery {
    private static final Logger log = Loggers.getLogger(WalRecovery.class);

    private WalRecovery() {}

    /**
     * Returns the path at which the last WAL with invalid frames is kept. That WAL may have the only copy of the
     * commits that the recovery omitted, but it may also be much older than the database.
     */
    public static Path keptWal(Path file) {
        return DatabaseFiles.sibling(file, ".damaged-frames");
    }

    /** Renames the kept WAL of {@code file}, so that no salvage reads commits that a new history has replaced. */
    public static void retireKeptWal(Path file) throws IOException {
        Path kept = keptWal(file);
        if (Files.exists(kept)) {
            Path retired = DatabaseFiles.sibling(kept, "-old");
            DurableFile.rename(kept, retired);
            log.warn("{} may have commits that the new cluster abandons, so it is now {}", kept, retired);
        }
    }

    /**
     * Leaves a WAL that is safe to checkpoint. Reads the whole database only if the WAL has a gap or seems stale.
     *
     * @throws CorruptDatabaseException if no version of the database is intact; both files are then unchanged
     */
    static void prepare(Path file, Tables<?> tables) throws IOException {
        Path wal = DatabaseFiles.sibling(file, "-wal");
        if (wal.toFile().length() <= WalFrames.HEADER_BYTES) {
            return;
        }
        if (file.toFile().length() <= 1) { // SQLite takes such a file for a new database, and deletes the WAL
            throw new CorruptDatabaseException(file + " is missing or empty, although it has a WAL");
        }
        try (WalFrames frames = WalFrames.of(file)) {
            DatabaseImage recovered = frames.recovered();
            long checkpointed = progress(tables, frames.checkpointed());
            long reached = progress(tables, recovered);
            if (!frames.hasGap() && (reached > checkpointed || !recovered.differsFromFile())) {
                if (frames.hidesCommits()) {
                    replaceWal(file, recovered);
                }
                return;
            }
            for (DatabaseImage image : frames.candidates()) {
                boolean unchanged = image.equals(recovered);
                if (progress(tables, image) >= Math.max(0, checkpointed) && isIntact(tables, image, !unchanged)) {
                    if (!unchanged || frames.hidesCommits()) {
                        replaceWal(file, image);
                    }
                    return;
                }
            }
            throw new CorruptDatabaseException(
                    file + " or its WAL is corrupt: no combination of their pages passes verification");
        }
    }

    private static void replaceWal(Path file, DatabaseImage image) throws IOException {
        Path wal = DatabaseFiles.sibling(file, "-wal");
        Path kept = keptWal(file);
        Path next = DatabaseFiles.sibling(file, "-wal.new");
        try {
            image.writeWal(next);
            Files.deleteIfExists(kept);
            DatabaseFiles.linkOrCopy(wal, kept);
        } catch (IOException e) {
            Files.deleteIfExists(next);
            if (!image.isRecoveredBySqlite() || image.source().hasGap()) {
                throw e;
            }
            // A full disk must not prevent the ordinary recovery from a torn write, which hides no valid commit.
            log.warn("cannot keep the torn WAL of {}: {}", file, e.toString());
            return;
        }
        DatabaseFiles.sync(next);
        Files.deleteIfExists(DatabaseFiles.sibling(file, "-shm"));
        DurableFile.rename(next, wal);
        log.warn("the WAL of {} was torn or corrupt; continuing with its usable pages. The original is {}", file, kept);
    }

    /** Returns the progress of a version, or -1 if it is unreadable. */
    private static long progress(Tables<?> tables, DatabaseImage image) throws IOException {
        try {
            return tables.progress(image);
        } catch (SQLException | CorruptDatabaseException e) {
            requireCorruption(image, e);
            return -1;
        }
    }

    private static boolean isIntact(Tables<?> tables, DatabaseImage image, boolean reassembled) throws IOException {
        try {
            tables.verify(image, reassembled);
            return true;
        } catch (SQLException | CorruptDatabaseException e) {
            requireCorruption(image, e);
            return false;
        }
    }

    private static void requireCorruption(DatabaseImage image, Exception failure) {
        if (failure instanceof SQLException sql) {
            StorageException mapped = StorageException.ofOpening(image.source().file(), sql);
            if (!(mapped instanceof CorruptDatabaseException)) {
                throw mapped;
            }
        }
        log.debug("a version of {} is not intact", image.source().file(), failure);
    }
}
