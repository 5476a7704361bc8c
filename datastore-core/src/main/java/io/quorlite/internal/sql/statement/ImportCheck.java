package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteOpenMode;

/**
 * Checks an untrusted database file before its pages replace a database. Once replicated, a corrupt page or a schema
 * that SQLite cannot load would be on every member, and no snapshot could repair it. Single-use; {@link #cancel} may be
 * called from any thread.
 */
public final class ImportCheck {
    private static final Logger log = Loggers.getLogger(ImportCheck.class);
    private static final byte[] MAGIC = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);

    // Offsets in the database header: https://sqlite.org/fileformat2.html
    private static final int HEADER_BYTES = 100;
    private static final int PAGE_BYTES_AT = 16;
    private static final int VERSIONS_AT = 18;
    private static final int PAGE_COUNT_AT = 28;
    private static final int LARGEST_ROOT_AT = 52;
    private static final int ENCODING_AT = 56;
    private static final int INCREMENTAL_AT = 64;

    /**
     * The header's write and read version bytes in a file that is not in WAL mode. To read a file in WAL mode, SQLite
     * would create {@code -wal} and {@code -shm} files.
     */
    private static final short ROLLBACK_JOURNAL_VERSIONS = 0x0101;

    private static final int UTF_8 = 1;
    private static final int STEPS_PER_CANCEL_CHECK = 10_000;

    /**
     * Finds rows of the schema that SQLite accepts but would never write, and that {@link SchemaObject} would misread.
     */
    private static final String IRREGULAR_OBJECTS = """
        SELECT count(*) FROM main.sqlite_schema
        WHERE type IS NULL OR type NOT IN ('table', 'index', 'view', 'trigger')
            OR typeof(name) <> 'text' OR typeof(tbl_name) <> 'text' OR typeof(sql) NOT IN ('text', 'null')
            OR type = 'table' AND (typeof(rootpage) <> 'integer' OR (rootpage = 0) <> (sql LIKE 'CREATE VIRTUAL %'))
        """;

    private static final Pattern MISSING_EXTENSION =
            Pattern.compile("(no such|unknown) (module|function|collation|tokenizer)");

    private static final String TABLES_BY_ROOT =
            "SELECT name FROM main.sqlite_schema WHERE type = 'table' AND rootpage ";

    private final SqlExtensions extensions;
    private final SpaceLedger disk;
    private final long collationBytesMax;
    private volatile boolean cancelled;
    private boolean restricted;
    private boolean dateRecord;
    private List<StaleIndex> staleIndexes = List.of();

    /** @param disk the disk of the file, which grows if an index is rebuilt */
    public ImportCheck(SqlExtensions extensions, SpaceLedger disk) {
        this(extensions, disk, CollationGuard.RETAINED_BYTES_MAX);
    }

    ImportCheck(SqlExtensions extensions, SpaceLedger disk, long collationBytesMax) {
        this.disk = disk;
        this.collationBytesMax = collationBytesMax;
        this.extensions = extensions;
    }

    /** Sets whether a file with an FTS5 table is rejected, because its client is not an administrator. */
    public void setRestricted(boolean restrictedClient) {
        restricted = restrictedClient;
    }

    /** Returns whether the checked file has a {@link DatabaseDates} record. */
    public boolean hasDateRecord() {
        return dateRecord;
    }

    /** Returns the indexes of the checked file that differed from their tables. */
    public List<StaleIndex> staleIndexes() {
        return staleIndexes;
    }

    public void cancel() {
        cancelled = true;
    }

    /**
     * Reads the whole file, and changes it only to {@linkplain IndexRepair rebuild stale indexes}.
     *
     * @param restores whether the file comes back from a backup. Its content is then accepted as it was, for example
     *     with rows that violate foreign keys
     * @throws SqlFailure if the file must not be imported; never reported as corruption of this member
     */
    public void run(Path file, boolean restores) throws SqlFailure {
        try {
            checkHeader(file);
        } catch (IOException e) {
            throw diskFailure(e);
        }
        LargeStack.run(() -> {
            try {
                checkContent(file, restores);
            } catch (SQLException e) {
                throw cancelled
                        ? SqlFailure.cancelled()
                        : rejected(SqliteError.of(e).message());
            }
        });
    }

    private static void checkHeader(Path file) throws IOException, SqlFailure {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(HEADER_BYTES);
        }
        if (bytes.length < HEADER_BYTES || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw rejected("it is not a SQLite database");
        }
        ByteBuffer header = ByteBuffer.wrap(bytes);
        int encoding = header.getInt(ENCODING_AT); // 0 if the database has never had a table
        if (header.getShort(PAGE_BYTES_AT) != DatabasePages.BYTES
                || header.getShort(VERSIONS_AT) != ROLLBACK_JOURNAL_VERSIONS
                || (encoding != UTF_8 && encoding != 0)
                || header.getInt(LARGEST_ROOT_AT) == 0
                || header.getInt(INCREMENTAL_AT) == 0) {
            throw rejected("it must have page_size " + DatabasePages.BYTES
                    + ", encoding UTF-8 and auto_vacuum INCREMENTAL, and must not be in WAL mode");
        }
        long expected = Integer.toUnsignedLong(header.getInt(PAGE_COUNT_AT)) * DatabasePages.BYTES;
        if (Files.size(file) != expected) {
            throw rejected("it has " + Files.size(file) + " bytes, but its header says " + expected);
        }
    }

    private void checkContent(Path file, boolean restores) throws SQLException, SqlFailure {
        // Open the file like a write connection, with the same functions, so that its schema loads here only if it will
        // load there. A read-only connection would not even parse CHECK constraints.
        String url = "jdbc:sqlite:file:" + file.toAbsolutePath().toUri().getRawPath() + "?mode=rw";
        SQLiteConfig config = new SQLiteConfig();
        config.setOpenMode(SQLiteOpenMode.NOMUTEX);
        try (SQLiteConnection connection = (SQLiteConnection) config.createConnection(url);
                SqlWriter writer = new SqlWriter(connection, SqlExtensions.NONE, new WriterFlags());
                Statement statement = writer.connection().createStatement()) {
            CollationGuard collations = new CollationGuard(connection, writer.limits(), collationBytesMax);
            extensions.register(connection, collations);
            ProgressHandler.setHandler(connection, STEPS_PER_CANCEL_CHECK, new ProgressHandler() {
                @Override
                protected int progress() {
                    return cancelled ? 1 : 0;
                }
            });
            // SqlWriter has loaded the schema before it registered the functions, so load it again.
            statement.execute("PRAGMA writable_schema = RESET");
            statement.execute("PRAGMA query_only = ON");
            statement.execute("PRAGMA cell_size_check = ON");
            // A violated CHECK does not endanger the database, and may call a function that only the application has.
            statement.execute("PRAGMA ignore_check_constraints = ON");
            if (restricted) {
                Fts5Tables.rejectImport(connection); // the later checks open the tables
            }
            checkSchema(connection);
            if (restores) {
                StackGuard.rejectTooDeep(connection); // a backup's full-text tables must load on every SQLite
            } else {
                SchemaCheck.requireSafe(connection);
            }
            // SQLite checks all pages before the rows, whose order may need an application's collation.
            if (!completes(collations, writer.limits(), () -> checkPages(connection, restores))) {
                log.warn(
                        "the rows of the imported file were checked only in part, because a function or a collation reached its heap limit");
            }
            checkRoots(connection, file);
            writer.limits().limitDisk(disk);
            writer.limits().setUse(SpaceLedger.Use.GROWTH);
            staleIndexes = new IndexRepair(connection, collations, writer.limits(), restores).run();
            if (!restores) {
                checkReadable(connection);
                if (!completes(collations, writer.limits(), () -> checkForeignKeys(connection))) {
                    throw rejected(
                            SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY,
                            "its foreign keys cannot be checked, because their comparisons with an application's collation"
                                    + " need more than " + collationBytesMax + " bytes; increase the leader's heap");
                }
            }
        }
    }

    /** Runs a check, and returns false if it reaches a heap limit before it finds a fault. */
    static boolean completes(CollationGuard collations, StatementLimits limits, Check check)
            throws SQLException, SqlFailure {
        try {
            collations.beforeStep();
            try {
                check.run();
            } finally {
                collations.afterStep();
            }
            return true;
        } catch (SQLException e) {
            SqlFailure limit = limits.explain(SqliteError.of(e));
            if (limit == null || limit.kind() != SqlFailure.Kind.TOO_LARGE) {
                throw e;
            }
            return false;
        }
    }

    interface Check {
        void run() throws SQLException, SqlFailure;
    }

    /** Rejects a virtual table or a value that the cluster could store, but that no client could read. */
    private static void checkReadable(Connection connection) throws SQLException, SqlFailure {
        for (String table : texts(connection, TABLES_BY_ROOT + "= 0")) {
            connection
                    .prepareStatement("SELECT 1 FROM main." + quoted(table, "\""))
                    .close();
        }
        requireReadableValues(connection);
    }

    /**
     * Rejects a stored value above the size limit. Evaluates nothing in the schema, so any connection gives the same
     * result.
     */
    private static void requireReadableValues(Connection connection) throws SQLException, SqlFailure {
        for (String table : texts(connection, TABLES_BY_ROOT + "> 0")) {
            List<String> columns =
                    texts(connection, "SELECT name FROM pragma_table_info(" + quoted(table, "'") + ", 'main')");
            String largest = columns.stream()
                    .map(column -> "max(octet_length(" + quoted(column, "\"") + "))")
                    .collect(Collectors.joining(", "));
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT " + largest + " FROM main." + quoted(table, "\""))) {
                for (int i = 0; i < columns.size(); i++) {
                    long bytes = row.getLong(i + 1);
                    if (bytes > StatementLimits.VALUE_BYTES_MAX) {
                        throw rejected(
                                SQLiteErrorCode.SQLITE_TOOBIG,
                                "a value in column " + columns.get(i) + " of table " + table + " is too large: " + bytes
                                        + " bytes, and the limit is " + StatementLimits.VALUE_BYTES_MAX
                                        + "; split it across several rows");
                    }
                }
            }
        }
    }

    private static void checkForeignKeys(Connection connection) throws SQLException, SqlFailure {
        if (SqliteDatabase.queryLong(connection, DatabaseForeignKeys.IS_ON) == 0) {
            return;
        }
        try (Statement statement = connection.createStatement();
                ResultSet violation = statement.executeQuery("PRAGMA main.foreign_key_check")) {
            if (violation.next()) {
                throw rejected(
                        SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY,
                        "table " + violation.getString("table")
                                + " violates a foreign key: some rows reference rows that do not exist in "
                                + violation.getString("parent"));
            }
        }
    }

    static String quoted(String text, String quote) {
        return quote + text.replace(quote, quote + quote) + quote;
    }

    private void checkSchema(Connection connection) throws SQLException, SqlFailure {
        if (SqliteDatabase.queryLong(connection, IRREGULAR_OBJECTS) != 0) {
            throw rejected("its sqlite_schema table has rows that SQLite did not write");
        }
        // An export or a backup contains the objects that hold the database's settings.
        String others = " FROM main.sqlite_schema WHERE NOT (name IN (" + ReservedNames.SETTINGS
                + ") AND tbl_name = name"
                + " AND sql IS iif(name = '" + DatabaseForeignKeys.VIEW + "', 'CREATE VIEW ' || name || ' AS SELECT 1',"
                + " 'CREATE TABLE ' || name || '(x)'))";
        dateRecord = DatabaseDates.read(connection) != DatabaseDates.Form.NONE;
        for (String name : texts(connection, "SELECT name" + others)) {
            ReservedNames.rejectName(name);
        }
        for (String sql : texts(connection, "SELECT sql" + others + " AND sql IS NOT NULL")) {
            ReservedNames.reject(sql);
        }
    }

    private void checkPages(Connection connection, boolean restores) throws SQLException, SqlFailure {
        try {
            SchemaCheck.requireConsistent(connection, finding -> restores && IndexRepair.isIndexFinding(finding));
        } catch (SqlFailure e) {
            // Keep only SQLite's finding. The text before it describes a rolled-back schema edit.
            throw cancelled
                    ? SqlFailure.cancelled()
                    : IndexRepair.rejectedFinding(e.getMessage()
                            .substring(e.getMessage().indexOf(':') + 1)
                            .strip());
        }
    }

    /**
     * Rejects a root page that is also free. SQLite's check misses that if it skips the free list. For the other pages
     * of a tree, the pointer map reveals it.
     */
    private static void checkRoots(Connection connection, Path file) throws SQLException, SqlFailure {
        Set<Integer> roots = texts(
                        connection,
                        "SELECT CAST(rootpage AS INTEGER) & 0x7fffffff FROM main.sqlite_schema WHERE rootpage > 0")
                .stream()
                .map(Integer::valueOf)
                .collect(Collectors.toSet());
        try {
            OptionalInt free = FreeList.findAny(file, roots);
            if (free.isPresent()) {
                throw rejected("page " + free.getAsInt() + " is in use, but is also on the free list");
            }
        } catch (IOException e) {
            throw diskFailure(e);
        }
    }

    static List<String> texts(Connection connection, String query) throws SQLException {
        List<String> texts = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
        }
        return texts;
    }

    /** Rejects the file if SQLite's error {@code message} says that the node lacks an extension. */
    static void rejectIfExtensionIsMissing(String message) throws SqlFailure {
        if (MISSING_EXTENSION.matcher(message).find()) {
            throw rejected(message);
        }
    }

    static SqlFailure rejected(String reason) {
        String advice = MISSING_EXTENSION.matcher(reason).find()
                ? "; add it to every node, with storage.sqlExtensions or in the embedding application"
                : "";
        return rejected(SQLiteErrorCode.SQLITE_ERROR, reason + advice);
    }

    private static SqlFailure rejected(SQLiteErrorCode code, String reason) {
        return SqlFailure.ofStatement(code.code, "cannot import the file: " + reason);
    }

    /** Returns the client's error for a failed write or read of an uploaded file. */
    public static SqlFailure diskFailure(IOException cause) {
        // The message of a FileSystemException contains the path, which is hidden from clients.
        String reason =
                String.valueOf(cause instanceof FileSystemException named ? named.getReason() : cause.getMessage());
        SQLiteErrorCode code = reason.contains("No space") ? SQLiteErrorCode.SQLITE_FULL : SQLiteErrorCode.SQLITE_IOERR;
        return SqlFailure.ofStatement(
                code.code,
                "cannot store the uploaded file on the leader: "
                        + cause.getClass().getSimpleName() + ", " + reason);
    }
}
