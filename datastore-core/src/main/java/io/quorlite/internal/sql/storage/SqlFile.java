package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.write.SqlTables;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StoppedDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Operations on an SQL database file that is not in use, such as a snapshot or backup. Stateless. */
public final class SqlFile {
    /**
     * Matches SQLite's errors for a schema that uses a function or collation of the embedding application, which is not
     * available here.
     */
    private static final Pattern UNKNOWN_EXTENSION =
            Pattern.compile("no such collation|no such function|unknown function");

    private SqlFile() {}

    /** Creates an empty database file, in the state of a database that was never used. */
    public static void create(Path file) throws IOException {
        try (Connection made = DatabaseCopies.create(file, new SqlTables(SqlExtensions.NONE))) {
            made.clearWarnings();
        } catch (SQLException e) {
            throw StorageException.of("creating " + file, e);
        }
        DatabaseCopies.sync(file);
    }

    /**
     * Returns the position of a database that has no WAL, or null if it can only be learned by opening the database.
     */
    static @Nullable CommitGroupPosition position(Path file) throws IOException {
        if (Files.exists(DatabaseFiles.sibling(file, ".install"))) {
            return null;
        }
        CommitGroupPosition stamped = DatabaseHeader.positionOf(file);
        return stamped != null
                ? stamped
                : LargeStack.call(() -> Optional.ofNullable(StoppedDatabase.read(file, CommitGroupTable::read)))
                        .orElse(null);
    }

    /**
     * Verifies the file's pages against their checksum. If the database is not replicated by pages yet, verifies its
     * B-trees instead.
     *
     * @return the number of commit groups that it has applied
     * @throws CorruptDatabaseException if the file is corrupt or is not a Quorlite database
     */
    public static long verify(Path file, Throttle throttle) throws IOException {
        CommitGroupPosition stamped = DatabaseHeader.positionOf(file);
        if (stamped == null) {
            return LargeStack.call(() -> verifyTrees(file, throttle));
        }
        PageChecksums.verify(file, stamped.hash(), throttle::step);
        return stamped.sequence();
    }

    private static long verifyTrees(Path file, Throttle throttle) {
        DeterministicContext context = new DeterministicContext();
        try (Connection connection = DatabaseCopies.open(file, throttle);
                SqlFunctions functions = SqlFunctions.on(connection, context)) {
            long groupCount = CommitGroupTable.read(connection).sequence();
            try (Statement statement = connection.createStatement()) {
                // Skip users' CHECK constraints: existing rows may violate them without the file being corrupt.
                statement.execute("PRAGMA ignore_check_constraints = ON");
                DatabaseCopies.checkReachableTrees(connection);
            } catch (SQLException e) {
                if (!UNKNOWN_EXTENSION.matcher(SqliteError.of(e).message()).find()) {
                    throw e;
                }
            }
            return groupCount;
        } catch (SQLException e) {
            throw StorageException.of("verifying the database copy " + file, e);
        }
    }

    /**
     * Prepares a copy of an SQL database for a backup, which may be restored under another Raft log. Stores the number
     * of commit groups in a {@link CommitGroupTable}, with a log index of 0, and reclaims free pages. Can be repeated.
     *
     * @return the number of commit groups that the database has applied
     */
    public static long detach(Path copy) throws IOException {
        return LargeStack.call(() -> detachHere(copy, false));
    }

    /** Prepares a file like {@link #detach}, but with a journal, because the file is the only copy of its data. */
    public static long detachDurably(Path file) throws IOException {
        return LargeStack.call(() -> detachHere(file, true));
    }

    /**
     * Reverses {@link #detach}: gives a database from a backup the format of page replication, with a checksum. The
     * resulting bytes depend on SQLite's version, so all members must get the result of one call.
     *
     * @param copy a file whose checksum in the backup was verified; a failure leaves the file unusable
     */
    public static void attach(Path copy) throws IOException {
        LargeStack.run(() -> {
            long sequence;
            try (Connection connection = DatabaseCopies.openForChange(copy)) {
                sequence = CommitGroupTable.read(connection).sequence();
                CommitGroupTable.drop(connection);
            } catch (SQLException e) {
                throw StorageException.of("restoring the SQL database " + copy, e);
            }
            if (sequence > 0) {
                DatabaseHeader.addStamp(copy, sequence);
            } else { // a member may create the file of an unwritten database by itself, so that file must be blank
                Files.delete(copy);
                create(copy);
                DatabaseFiles.syncDirectory(copy);
            }
        });
    }

    /**
     * Does {@link #attach} atomically for a stopped member's file, if release 0.5 or earlier restored that file and no
     * write has changed it. Needs disk space for a copy.
     *
     * @param groupCount the number of commit groups that the file must have
     * @param confirmed tests the checksum of the file's pages; the file stays unchanged if the test fails
     */
    public static void attachIfRestored(Path file, long groupCount, LongPredicate confirmed) throws IOException {
        if (!Files.exists(file)
                || DatabaseFiles.sibling(file, "-wal").toFile().length() > 0
                || DatabaseHeader.positionOf(file) != null) {
            return;
        }
        CommitGroupPosition position = position(file);
        if (position == null || !position.isRestored() || position.sequence() != groupCount) {
            return;
        }
        Path copy = DatabaseFiles.sibling(file, ".copy");
        try {
            DatabaseCopies.requireSpace(Files.size(file), file.toAbsolutePath().resolveSibling(""));
            Files.deleteIfExists(copy);
            Files.copy(file, copy);
            if (confirmed.test(PageChecksums.ofBase(copy))) {
                var unused = verify(copy, Throttle.none());
                attach(copy);
                DatabaseFiles.replace(copy, file);
            }
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private static Connection open(Path file, boolean durable) throws SQLException {
        return durable ? DatabaseCopies.openDurably(file) : DatabaseCopies.openForChange(file);
    }

    private static long detachHere(Path copy, boolean durable) throws IOException {
        CommitGroupPosition position;
        try {
            open(copy, durable).close(); // checkpoints a leftover WAL
            CommitGroupPosition stamped = DatabaseHeader.positionOf(copy);
            try (Connection connection = open(copy, durable);
                    Statement statement = connection.createStatement()) {
                position = stamped != null ? stamped : CommitGroupTable.read(connection);
                CommitGroupTable.create(
                        connection, new CommitGroupPosition(position.sequence(), position.hash(), 0, 0));
                statement.executeUpdate("PRAGMA incremental_vacuum");
            }
        } catch (SQLException e) {
            throw StorageException.of("preparing the backup of " + copy, e);
        }
        DatabaseHeader.removeStamp(copy);
        DatabaseCopies.sync(copy);
        return position.sequence();
    }
}
