package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * Creates copies of a live database, and opens and checks such copies. Stateless.
 *
 * <p>A copy is made with SQLite's online backup in a single step, inside one read transaction, which in WAL mode sees a
 * consistent snapshot and does not block writers. With several steps, the backup would restart after every write.
 * {@code VACUUM INTO} would give a smaller file, but rebuilds every B-tree and uses several times as much CPU, which
 * the node needs to serve clients. The WAL cannot be reset while a copy is being made.
 */
public final class DatabaseCopies {
    /** The URI parameter for a file that never changes. SQLite then uses no locks and creates no WAL or other files. */
    private static final String IMMUTABLE = "?immutable=1";

    /**
     * A database is copied only if 1/{@code FREE_SPACE_DIVISOR} of its size stays free on the disk afterwards, because
     * the member keeps writing meanwhile.
     */
    private static final int FREE_SPACE_DIVISOR = 16;

    /**
     * The number of SQLite bytecode instructions between two calls of the {@link Throttle} that slows down background
     * work on a database copy. Corresponds to some tens of microseconds.
     */
    private static final int STEP_INSTRUCTIONS = 1_000;

    // The size of SQLite's file header, and offsets in it. The page count is valid only if the counters at CHANGES_AT
    // and COUNTED_AT match.
    private static final int HEAD_BYTES = 100;
    private static final int PAGE_BYTES_AT = 16;
    private static final int CHANGES_AT = 24;
    private static final int PAGES_AT = 28;
    private static final int COUNTED_AT = 92;

    /** Matches the findings of {@code PRAGMA quick_check} about pages that no table uses. */
    private static final Pattern UNREACHABLE_PAGES = Pattern.compile("never used|max rootpage");

    /**
     * Matches table names that start like a number. {@code PRAGMA quick_check(name)} cannot check such a table, because
     * SQLite parses the argument as the maximum number of errors.
     */
    private static final Pattern LIKE_A_NUMBER = Pattern.compile("[+-]?[0-9]");

    private DatabaseCopies() {}

    /**
     * Writes a synced copy of a database to {@code target}, which must not exist.
     *
     * @param source a dedicated read connection, which stays open
     */
    static void copy(SQLiteConnection source, Path target) throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        try {
            requireSpace(new DatabasePages(source).size().totalBytes(), directoryOf(target));
            int code = source.getDatabase()
                    .backup("main", target.toAbsolutePath().toString(), null, 0, 0, /* pagesPerStep= */ -1);
            if (code != SQLiteErrorCode.SQLITE_OK.code) {
                throw new StorageException("copying the database failed: " + SQLiteErrorCode.getErrorCode(code));
            }
            DatabaseFiles.sync(target);
            DatabaseFiles.syncDirectory(target);
        } catch (SQLException e) {
            Files.deleteIfExists(target);
            throw StorageException.of("copying the database", e);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    /**
     * Checks that the disk has space for a copy. Skips the check on a file system that reports a total size of 0.
     *
     * @throws InsufficientSpaceException if a copy of {@code length} bytes would fill the disk
     */
    public static void requireSpace(long length, Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        long free = store.getUsableSpace();
        if (free < length + length / FREE_SPACE_DIVISOR && store.getTotalSpace() > 0) {
            throw new InsufficientSpaceException("not enough disk space to copy the database: the copy needs " + length
                    + " bytes plus a reserve of " + length / FREE_SPACE_DIVISOR + ", and " + free + " are free");
        }
    }

    /**
     * Returns a database's length in bytes according to its header. Other data may follow it in the same file, which
     * SQLite never reads.
     *
     * @param copy a database file without a WAL
     */
    public static long length(Path copy) throws IOException {
        byte[] head;
        try (InputStream in = Files.newInputStream(copy)) {
            head = in.readNBytes(HEAD_BYTES);
        }
        ByteBuffer numbers = ByteBuffer.wrap(head);
        if (head.length < HEAD_BYTES
                || numbers.getInt(PAGES_AT) == 0
                || numbers.getInt(CHANGES_AT) != numbers.getInt(COUNTED_AT)) {
            return Files.size(copy); // no valid page count in the header; use the file size, as SQLite does
        }
        int pageBytes = numbers.getShort(PAGE_BYTES_AT) & 0xffff;
        return (pageBytes == 1 ? 1L << 16 : pageBytes) * (numbers.getInt(PAGES_AT) & 0xffffffffL);
    }

    /**
     * Opens a copy of a database read-only and without locking, so no other connection may have the file open. The
     * caller closes the connection.
     */
    public static Connection open(Path copy) throws SQLException {
        return SqliteDatabase.connectReader(copy, IMMUTABLE);
    }

    /** Opens a copy read-only, with all its queries throttled by {@code throttle}. The caller closes the connection. */
    public static Connection open(Path copy, Throttle throttle) throws SQLException {
        Connection connection = open(copy);
        try {
            setProgressHandler(connection, new Steps(throttle::step));
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private static void setProgressHandler(Connection connection, Steps steps) throws SQLException {
        ProgressHandler.setHandler(connection, STEP_INSTRUCTIONS, steps);
    }

    /**
     * An SQLite progress handler that periodically runs a callback, such as a throttle, during a long statement. An
     * exception must not propagate through SQLite's C code, so it is stored and the statement is aborted.
     */
    private static final class Steps extends ProgressHandler {
        private final Step step;
        private @Nullable IOException failure;

        interface Step {
            void run() throws IOException;
        }

        Steps(Step step) {
            this.step = step;
        }

        @Override
        protected int progress() {
            try {
                step.run();
                return 0; // continue
            } catch (IOException e) {
                failure = e;
                return 1;
            }
        }
    }

    /**
     * Opens a copy for writing, without a WAL or crash safety. After a crash the copy must be recreated. The caller
     * closes the connection.
     */
    public static Connection openForChange(Path copy) throws SQLException {
        return openExclusively(copy, "MEMORY", "OFF");
    }

    /**
     * Opens a copy for atomic, durable writes, for a file that cannot be recreated. The caller closes the connection.
     */
    public static Connection openDurably(Path copy) throws SQLException {
        return openExclusively(copy, "DELETE", "FULL");
    }

    private static Connection openExclusively(Path copy, String journalMode, String synchronous) throws SQLException {
        Connection connection = SqliteDatabase.connect(copy, "", false, SqliteDatabase.COPY_CACHE_KIB);
        try (Statement statement = connection.createStatement()) {
            // set this first, so that reading an existing WAL creates no shared-memory file
            statement.execute("PRAGMA locking_mode = EXCLUSIVE");
            statement.execute("PRAGMA journal_mode = " + journalMode);
            statement.execute("PRAGMA synchronous = " + synchronous);
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Creates a database with its tables, and opens it like {@link #openForChange}. The caller closes the connection.
     *
     * @param file a missing or empty file
     */
    public static Connection create(Path file, Tables<?> tables) throws SQLException {
        Connection connection = openForChange(file);
        try {
            SqliteDatabase.prepare(connection, tables);
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Syncs a copy to disk.
     *
     * @param copy a copy whose connection is closed
     */
    public static void sync(Path copy) throws IOException {
        DatabaseFiles.sync(copy);
    }

    /**
     * Writes all rows to a new file with {@code VACUUM INTO}, which leaves no trace of deleted rows. The file is synced
     * periodically while it grows, but the caller must do the final sync.
     *
     * @param target a missing or empty file
     */
    public static void vacuumInto(Connection source, Path target, Throttle throttle) throws IOException, SQLException {
        requireSpace(vacuumedBytes(source), directoryOf(target));
        try (PreparedStatement statement = source.prepareStatement("VACUUM INTO ?");
                IncrementalSync growth = IncrementalSync.of(target)) {
            Steps steps = new Steps(() -> {
                growth.syncIfDue();
                throttle.step();
            });
            setProgressHandler(source, steps);
            statement.setString(1, target.toAbsolutePath().toString());
            execute(statement, steps);
        } finally {
            ProgressHandler.clearHandler(source);
        }
    }

    /**
     * Estimates the size of the file that {@code VACUUM INTO} would write: the bytes of the pages in use. Free pages
     * must not be counted, because after an online restore they can take as much space as the data.
     */
    static long vacuumedBytes(Connection source) throws SQLException {
        return new DatabasePages(source).size().inUseBytes();
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    private static void execute(PreparedStatement statement, Steps steps) throws IOException, SQLException {
        try {
            statement.execute();
        } catch (SQLException e) {
            if (steps.failure != null) {
                throw steps.failure;
            }
            throw e;
        }
    }

    /**
     * Checks the B-trees of a database copy with {@code PRAGMA quick_check}. Skips virtual tables: a full-text index
     * reports corruption if a client has merely changed its external content table.
     *
     * @throws CorruptDatabaseException if a B-tree is corrupt
     */
    public static void checkTrees(Connection connection) throws SQLException {
        if (SqliteDatabase.queryLong(
                        connection, "SELECT count(*) FROM sqlite_schema WHERE type = 'table' AND rootpage = 0")
                == 0) {
            check(connection, "1");
            return;
        }
        checkEachTable(connection);
    }

    /**
     * Opens a copy and checks its B-trees like {@link #checkTrees(Connection)}. Uses a {@link TreeReadAhead} for the
     * table {@code largeTable}.
     */
    public static void checkTrees(Path copy, String largeTable, Throttle throttle) throws IOException, SQLException {
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "r");
                Connection connection = open(copy)) {
            long root = SqliteDatabase.queryLong(
                    connection,
                    "SELECT coalesce(max(rootpage), 0) FROM sqlite_schema WHERE name = '" + largeTable + "'");
            TreeReadAhead ahead = new TreeReadAhead(file, (int) DatabasePages.bytes(connection), root);
            // During a B-tree check, SQLite's progress handler counts each page as one instruction, so this callback
            // runs every STEP_INSTRUCTIONS pages.
            Steps steps = new Steps(() -> {
                throttle.step();
                var unused = ahead.advance(STEP_INSTRUCTIONS);
            });
            steps.step.run();
            setProgressHandler(connection, steps);
            try {
                checkTrees(connection);
            } catch (SQLException | CorruptDatabaseException e) {
                if (steps.failure != null) {
                    throw steps.failure;
                }
                throw e;
            }
        }
    }

    /**
     * Checks the B-trees like {@link #checkTrees(Connection)}, but accepts pages that no table uses. A client leaves
     * such pages if it removes a table with {@code PRAGMA writable_schema}.
     */
    public static void checkReachableTrees(Connection connection) throws SQLException {
        try {
            checkTrees(connection);
        } catch (CorruptDatabaseException e) {
            if (!UNREACHABLE_PAGES.matcher(String.valueOf(e.getMessage())).find()) {
                throw e;
            }
            checkEachTable(connection);
        }
    }

    private static void checkEachTable(Connection connection) throws SQLException {
        check(connection, "sqlite_schema");
        for (String table : tables(connection)) {
            String name = table.replace("\"", "\"\"");
            if (LIKE_A_NUMBER.matcher(table).lookingAt()) {
                SqliteDatabase.queryLong(connection, "SELECT count(*) FROM \"" + name + "\" NOT INDEXED");
            } else {
                check(connection, '"' + name + '"');
            }
        }
    }

    private static List<String> tables(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0")) {
            List<String> tables = new ArrayList<>();
            while (rows.next()) {
                tables.add(rows.getString(1));
            }
            return tables;
        }
    }

    /**
     * Runs {@code PRAGMA quick_check}.
     *
     * @param what a table name, or the maximum number of errors to report, which checks the whole database
     */
    private static void check(Connection connection, String what) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("PRAGMA quick_check(" + what + ")")) {
            if (!row.next() || !row.getString(1).equals("ok")) {
                throw new CorruptDatabaseException(
                        "the database file is corrupt according to SQLite's quick_check: " + row.getString(1));
            }
        }
    }
}
