package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.FlippedBit;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.storage.sqlite.WalFrames;
import io.quorlite.internal.storage.sqlite.WalRecovery;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies the newest intact version of each of a stopped member's SQL databases. Only reads the member's files.
 * Stateless.
 */
public final class SqlSalvage {
    private static final Logger log = Loggers.getLogger(SqlSalvage.class);

    private SqlSalvage() {}

    /** Returns the ids of the database files in {@code directory}. */
    public static List<Long> idsIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("[0-9a-f]{1,15}\\.db"))
                    .map(name -> Long.parseLong(name.replace(".db", ""), 16))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Copies a database from one directory to another, if a version with a commit group passes verification.
     *
     * @param reported the checksum that the members have reported for a restored database without a stamp; null if
     *     there is none
     * @param committed the number of commit groups that the database is known to have had. After a forced recovery, a
     *     file that was set aside may have more, from a history that the cluster has abandoned.
     * @return the tables that the readable schemas name, from the newest version down to the copied one
     */
    public static SortedSet<String> copy(Path from, Path to, long id, @Nullable Long reported, long committed)
            throws IOException {
        Path file = DatabaseFiles.sqlFile(from, id);
        Path target = DatabaseFiles.sqlFile(to, id);
        Path attempt = DatabaseFiles.sibling(target, ".copy");
        SortedSet<String> tables = new TreeSet<>();
        long best = 0;
        for (Map.Entry<Path, Path> source : filesAndWals(file)) {
            if (best > 0 && best >= committed) {
                break;
            }
            long groupsMax = source.getValue().equals(WalRecovery.keptWal(file)) ? committed : Long.MAX_VALUE;
            try (WalFrames frames = WalFrames.of(source.getKey(), source.getValue())) {
                for (DatabaseImage image : frames.candidates()) {
                    CommitGroupPosition stamp = FlippedBit.stampOf(image.page(1));
                    if (image.pageCount() == 0 || (best > 0 && stamp != null && stamp.sequence() <= best)) {
                        continue;
                    }
                    image.copyTo(attempt);
                    FlippedBit.correct(image, attempt);
                    LargeStack.run(() -> addTables(attempt, tables));
                    long groups = verifiedGroups(attempt, image);
                    if (groups > best && groups <= groupsMax && hasChecksum(attempt, reported)) {
                        best = groups;
                        DatabaseFiles.replace(attempt, target);
                    }
                }
            }
        }
        Files.deleteIfExists(attempt);
        return tables;
    }

    /**
     * Returns the pairs of a database file and a WAL that may have data, including the files that a start set aside.
     */
    private static List<Map.Entry<Path, Path>> filesAndWals(Path file) {
        List<Map.Entry<Path, Path>> pairs = new ArrayList<>();
        Path kept = WalRecovery.keptWal(file);
        for (Path source : List.of(file, OpenDatabase.quarantinePath(file))) {
            pairs.add(Map.entry(source, DatabaseFiles.sibling(source, "-wal")));
            if (Files.exists(source) && Files.exists(kept)) {
                pairs.add(Map.entry(source, kept));
            }
        }
        return pairs;
    }

    private static boolean hasChecksum(Path copy, @Nullable Long reported) throws IOException {
        return reported == null || DatabaseHeader.positionOf(copy) != null || PageChecksums.ofBase(copy) == reported;
    }

    /** Returns the number of commit groups in the copy of {@code image}, or 0 if the copy is corrupt. */
    private static long verifiedGroups(Path copy, DatabaseImage image) throws IOException {
        try { // Without a stamp, nothing could verify a page that comes from an invalid frame or follows one.
            return DatabaseHeader.positionOf(copy) != null || image.isRecoveredBySqlite()
                    ? SqlFile.verify(copy, Throttle.none())
                    : 0;
        } catch (StorageException e) {
            if (e.getCause() instanceof SQLException sql
                    && !(StorageException.ofOpening(copy, sql) instanceof CorruptDatabaseException)) {
                throw e;
            }
            log.debug("a version of {} is corrupt", copy, e);
            return 0;
        }
    }

    private static void addTables(Path copy, Set<String> tables) {
        try (Connection connection = DatabaseCopies.open(copy);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA writable_schema = ON"); // tolerates a truncated file
            try (ResultSet row = statement.executeQuery(
                    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '"
                            + ReservedNames.PREFIX + "*'")) {
                while (row.next()) {
                    tables.add(row.getString(1));
                }
            }
        } catch (SQLException e) {
            log.debug("the schema of {} is unreadable", copy, e);
        }
    }
}
