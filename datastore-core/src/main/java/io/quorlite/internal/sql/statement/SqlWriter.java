package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Description;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;

/**
 * A write connection of a database. Only one write connection of a database has an open transaction at a time. Not
 * thread-safe, except for {@link #interrupt} and the methods that say so.
 */
public final class SqlWriter implements AutoCloseable {

    /**
     * The number of SQLite bytecode instructions between two calls of the progress handler: a few milliseconds of work.
     */
    static final int PROGRESS_INSTRUCTIONS = 100_000;

    private static final String SAVEPOINT = ReservedNames.PREFIX;

    private static final String DEFERRED_KEYS =
            "SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE sql LIKE '%DEFERRED%')";

    private static final String NOT_SQLITES = " WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\'";
    private static final String WRITABLE_SCHEMA = "writable_schema";
    private static final String INSERTED = "temp." + ReservedNames.PREFIX + "_inserted";
    private static final String CHANGED = "temp." + ReservedNames.PREFIX + "_changed";

    /**
     * The largest value of SQL's {@code changes()} that is restored for a session on the shared write connection.
     * Restoring a value n requires changing n rows of a temporary table, and SQL code mostly only tests the value for
     * zero.
     */
    private static final long RESTORED_CHANGES_MAX = 1_000_000;

    private final SQLiteConnection connection;
    private final DeterministicContext context = new DeterministicContext();
    private final SqlFunctions functions;
    private final StatementClassifier classifier;
    private final PreparedStatements statements;
    private final WriterFlags flags;
    private final SqlExtensions extensions;
    private final Set<String> changedSettings = new HashSet<>(); // the pragmas whose values differ from the defaults
    private final WriterDeadline deadline;
    private final StackGuard stack;
    private final StatementLimits limits;
    private final CollationGuard collations;
    private final PreparedStatement lastRowid;
    private final DatabaseDates dates;

    private @Nullable Boolean deferredKeys; // null if the schema may have changed
    private @Nullable Boolean fts4Tables; // null if the schema may have changed
    private @Nullable Boolean databaseForeignKeysOff; // null if the schema may have changed
    private boolean schemaChanges; // the open transaction may have changed the schema
    private boolean schemaWasWritable; // writable_schema has been on during the open transaction
    private long reservedObjects; // the number of internal objects in the schema before it became writable
    private long totalChangesBeforeWrite;
    private boolean foreignKeysOn = true;

    private boolean applyingLog; // written by the write lock's holder
    private @Nullable FileLimit fileLimit; // limits statements that may grow the file

    /** Configures a write connection, and takes ownership of it. */
    public SqlWriter(SQLiteConnection connection, SqlExtensions extensions, WriterFlags flags) throws SQLException {
        this.flags = flags;
        this.extensions = extensions;
        this.connection = connection;
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, StatementLimits.VALUE_BYTES_MAX);
        configure(connection);
        execute(connection, "CREATE TABLE " + INSERTED + "(x)");
        execute(connection, "CREATE TABLE " + CHANGED + "(x)");
        ReservedNames.createViews(connection);
        functions = SqlFunctions.on(connection, context);
        limits = new StatementLimits(connection);
        collations = new CollationGuard(connection, limits);
        extensions.register(connection, collations);
        classifier = new StatementClassifier(connection);
        statements = new PreparedStatements(connection, collations);

        dates = new DatabaseDates(connection);
        stack = new StackGuard(connection);
        deadline = new WriterDeadline(connection);
        context.setLimits(limits, deadline::isCancelled);
        lastRowid = connection.prepareStatement("SELECT last_insert_rowid()");
    }

    /**
     * Puts SQLite's temporary files, for the whole process, in the directory of {@code file}. The default location may
     * be small or in memory. Operators can override this with {@code SQLITE_TMPDIR}.
     */
    public static void setTempDirectory(Path file, SQLiteConnection connection) throws SQLException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && System.getenv("SQLITE_TMPDIR") == null) {
            execute(
                    connection,
                    "PRAGMA temp_store_directory = '" + directory.toString().replace("'", "''") + "'");
        }
    }

    /** Applies the settings with which every connection starts. */
    static void configure(SQLiteConnection connection) throws SQLException {
        // Sets only sqlite-jdbc's flag. With auto-commit on, sqlite-jdbc would attempt a BEGIN after every statement.
        connection.getConnectionConfig().setAutoCommit(false);
        execute(connection, "PRAGMA foreign_keys = ON");
        execute(connection, "PRAGMA recursive_triggers = OFF");
        execute(connection, "PRAGMA temp_store = FILE"); // sorting an index may need more than the available memory
        execute(connection, "PRAGMA synchronous = NORMAL");
    }

    public StatementTraits traits(String sql) throws SqlFailure {
        return classifier.traits(sql);
    }

    public SQLiteConnection connection() {
        return connection;
    }

    public SqlExtensions extensions() {
        return extensions;
    }

    public StatementLimits limits() {
        return limits;
    }

    public WriterDeadline deadline() {
        return deadline;
    }

    public DatabaseDates dates() {
        return dates;
    }

    public StackGuard stack() {
        return stack;
    }

    public DeterministicContext context() {
        return context;
    }

    /**
     * Begins a write transaction.
     *
     * @param foreignKeysOff whether foreign key checks and actions are disabled in it
     */
    public void begin(boolean foreignKeysOff) throws SQLException {
        if (foreignKeysOff == foreignKeysOn) {
            execute(connection, "PRAGMA foreign_keys = " + (foreignKeysOff ? "OFF" : "ON"));
            foreignKeysOn = !foreignKeysOff;
            classifier.schemaChanged(); // cached statements were compiled with the old foreign key setting
        }
        begin();
        var unused =
                hasDeferredKeys(); // also makes SQLite reload a schema that has changed, which EXPLAIN alone would not
        if (schemaWasWritable) {
            reservedObjects = ReservedNames.countInSchema(connection);
        }
    }

    public void begin() throws SQLException {
        run("BEGIN IMMEDIATE", List.of(), RowSink.DISCARD);
    }

    public void commit() throws SQLException {
        run("COMMIT", List.of(), RowSink.DISCARD);
        schemaChanges = false;
        schemaWasWritable = changedSettings.contains(WRITABLE_SCHEMA);
    }

    /**
     * Begins a new SQLite transaction if SQLite has rolled back the previous one on its own, and returns whether it
     * had.
     */
    public boolean restartIfRolledBack() {
        try {
            begin();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** Rolls back the open transaction, unless SQLite already has. */
    public void rollback() {
        liftFileLimit(); // replaying the rolled-back statements must not hit the size limit
        try {
            run("ROLLBACK", List.of(), RowSink.DISCARD);
        } catch (SQLException e) {
            if (SqliteError.of(e).isMachineSpecific()) {
                throw StorageException.of("rolling back a transaction", e);
            }
        }
        if (schemaWasWritable) {
            discardEditedSchema();
        }
        if (schemaChanges) {
            // do not clear schemaChanges: replaying the rolled-back statements may change the schema again
            schemaChanged();
        }
    }

    /**
     * Makes SQLite forget a schema that it may have parsed from edits that are now rolled back. SQLite would keep that
     * schema, because an edit does not change the version number, and a later write would then corrupt the database.
     */
    private void discardEditedSchema() {
        try {
            resetSchema();
            restoreWritableSchema();
            schemaWasWritable = changedSettings.contains(WRITABLE_SCHEMA);
        } catch (SQLException e) {
            throw StorageException.of("discarding an edited schema", e);
        }
    }

    /** Restores the client's {@code writable_schema} setting, which {@link #resetSchema} turns off. */
    private void restoreWritableSchema() throws SQLException {
        if (changedSettings.contains(WRITABLE_SCHEMA)) {
            execute(connection, "PRAGMA writable_schema = ON");
        }
    }

    /**
     * Runs a pragma that returns a number, even if the open transaction has left the schema invalid. SQLite would
     * report that as corruption, although only the client's transaction is at fault.
     */
    long queryPragma(String pragma) throws SQLException {
        try {
            return SqliteDatabase.queryLong(connection, pragma);
        } catch (SQLException e) {
            if (!schemaWasWritable) {
                throw e;
            }
        }
        execute(connection, "PRAGMA writable_schema = ON"); // makes SQLite skip invalid definitions
        try {
            return SqliteDatabase.queryLong(connection, pragma);
        } finally {
            resetSchema();
            restoreWritableSchema();
        }
    }

    /** Opens the SQLite savepoint that encloses one client transaction within a commit group. */
    public void savepoint() throws SQLException {
        run("SAVEPOINT " + SAVEPOINT, List.of(), RowSink.DISCARD);
    }

    public void release() throws SQLException {
        run("RELEASE " + SAVEPOINT, List.of(), RowSink.DISCARD);
    }

    public void undo() throws SQLException {
        run("ROLLBACK TO " + SAVEPOINT, List.of(), RowSink.DISCARD);
        release();
    }

    /**
     * Invalidates everything cached about the schema. The caches are invalidated a second time if the open transaction
     * is rolled back.
     */
    public void schemaChanged() {
        schemaChanges = true;
        deferredKeys = null;
        fts4Tables = null;
        databaseForeignKeysOff = null;
        dates.schemaChanged();
        classifier.schemaChanged();
        statements.invalidate();
        stack.invalidate();
    }

    /** Runs a statement to completion with one set of parameters. */
    public void run(String sql, List<SqlValue> parameters, RowSink sink) throws SQLException {
        Pragma pragma = Pragma.of(sql);
        if (pragma != null && pragma.name().equals("incremental_vacuum")) {
            execute(connection, sql); // if run as a query, this pragma would free only one page for each row fetched
        } else {
            statements.run(sql, parameters, sink);
        }
    }

    /**
     * Runs a statement that writes, and returns its outcome.
     *
     * @throws SQLException if it fails for a reason specific to this machine, such as an I/O error, which leaves its
     *     effects unknown
     */
    public StatementOutcome write(String sql, List<SqlValue> parameters, RowSink sink, boolean countsChanges)
            throws SQLException {
        totalChangesBeforeWrite = connection.getDatabase().total_changes();
        try {
            run(sql, parameters, sink);
            return new StatementOutcome(countsChanges ? changes() : 0, null, false);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            return new StatementOutcome(0, error, restartIfRolledBack());
        }
    }

    /** Notes that this connection now belongs to one session, which may change its settings and create TEMP objects. */
    public void dedicate() {
        classifier.dedicate();
    }

    /** Notes that a statement with the role {@link StatementTraits.Role#SETTING} has run. */
    public void settingChanged(String sql) throws SQLException {
        Pragma pragma = Objects.requireNonNull(Pragma.of(sql));
        if (pragma.restoresDefault()) {
            changedSettings.remove(pragma.name());
        } else {
            changedSettings.add(pragma.name());
            if (pragma.name().equals(WRITABLE_SCHEMA) && !schemaWasWritable) {
                schemaWasWritable = true;
                reservedObjects = ReservedNames.countInSchema(connection);
            }
        }
        schemaChanged(); // settings are compiled into the statements
    }

    /** Returns whether a client has changed a setting of this connection, or has TEMP objects in it. */
    public boolean hasSessionState() throws SQLException {
        return !changedSettings.isEmpty()
                || SqliteDatabase.queryLong(
                                connection, "SELECT count(*) FROM " + ReservedNames.TEMP_SCHEMA + NOT_SQLITES)
                        > 0;
    }

    /**
     * Makes SQLite parse the schema again on next use. Needed if the schema may have changed although its version
     * number is the same.
     */
    public void resetSchema() throws SQLException {
        execute(connection, "PRAGMA writable_schema = RESET");
        schemaChanged();
    }

    /**
     * Checks the schema after a client has edited it directly, and raises its version number so that all connections
     * reload it.
     *
     * @param versionBefore the schema's version number before the transaction
     */
    public void finishSchemaEdit(long versionBefore) throws SQLException, SqlFailure {
        resetSchema();
        try {
            collations.beforeStep();
            try {
                SchemaCheck.requireValidEdit(connection);
            } finally {
                collations.afterStep(); // the check runs CHECK constraints, which may call Java collations
            }
            if (schemaWasWritable && ReservedNames.countInSchema(connection) > reservedObjects) {
                throw SchemaCheck.inconsistent(
                        "the name prefix " + ReservedNames.PREFIX + " is reserved for internal use");
            }
            execute(connection, "PRAGMA main.schema_version = " + (int) (versionBefore + 1));
        } finally {
            restoreWritableSchema();
        }
    }

    /** Raises the schema's version number, so that all connections load the schema and the statistics again. */
    public void raiseSchemaVersion() throws SQLException {
        execute(connection, "PRAGMA main.schema_version = " + (int) (schemaVersion() + 1));
        schemaChanged();
        var unused = hasDeferredKeys(); // this query makes SQLite reload the schema; EXPLAIN would not
    }

    public long schemaVersion() throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA main.schema_version");
    }

    /** Writes a compacted copy of the committed database to {@code target}. No transaction may be open. */
    public void vacuumInto(Path target) throws SQLException {
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 1);
        collations.beforeStep();
        try (PreparedStatement vacuum = connection.prepareStatement("VACUUM INTO ?")) {
            vacuum.setString(1, target.toAbsolutePath().toString());
            vacuum.execute();
        } finally {
            connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
            collations.afterStep();
        }
    }

    public Description describe(String sql) throws SqlFailure {
        return statements.describe(traits(sql));
    }

    /** Returns the values to bind; see {@link PreparedStatements#bindable}. */
    public List<SqlValue> bindable(StatementTraits traits, List<SqlValue> values) throws SqlFailure {
        return statements.bindable(traits, values);
    }

    /** Returns the number of rows that the last {@code INSERT}, {@code UPDATE} or {@code DELETE} changed. */
    public long changes() throws SQLException {
        return connection.getDatabase().changes();
    }

    /**
     * Returns the number of rows that the last {@link #write} changed, including those changed by triggers and foreign
     * key actions.
     */
    public long changesWithTriggers() throws SQLException {
        return connection.getDatabase().total_changes() - totalChangesBeforeWrite;
    }

    public long lastRowid() throws SQLException {
        try (ResultSet row = lastRowid.executeQuery()) {
            return row.getLong(1);
        }
    }

    /**
     * Restores a session's values of {@code last_insert_rowid()} and {@code changes()} on this shared connection.
     * SQLite has no API for that, so rows are inserted into and deleted from hidden temporary tables. Does nothing if
     * {@code sessionState} is null.
     */
    public void restoreSessionState(SqlStatement.@Nullable SessionState sessionState) throws SQLException {
        if (sessionState == null) {
            return;
        }
        context.setTotalChanges(sessionState.totalChanges());
        run("DELETE FROM " + INSERTED, List.of(), RowSink.DISCARD);
        if (sessionState.changes() > 0) {
            List<SqlValue> rows = List.of(new SqlValue.Int(Math.min(sessionState.changes(), RESTORED_CHANGES_MAX)));
            run(
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)" + " INSERT INTO "
                            + CHANGED + " SELECT i FROM n",
                    rows,
                    RowSink.DISCARD);
        }
        List<SqlValue> last = List.of(new SqlValue.Int(sessionState.lastRowid()));
        run("INSERT INTO " + INSERTED + "(rowid) VALUES (?)", last, RowSink.DISCARD);
        run("DELETE FROM " + CHANGED, List.of(), RowSink.DISCARD);
    }

    /** Sets the timeout, in nanoseconds, for clients' statements on this write connection. */
    public void limitStatements(LongSupplier nanos) throws SQLException {
        deadline.setTimeout(nanos);
        ProgressHandler.setHandler(connection, PROGRESS_INSTRUCTIONS, new ProgressHandler() {
            @Override
            protected int progress() {
                boolean aborted = deadline.isCancelled() || (deadline.isRunning() && isWriteRejected());
                return aborted || applyingLog && (isEnding() || isDiskFull()) ? 1 : 0;
            }
        });
    }

    private boolean isWriteRejected() {
        return fileLimit != null && fileLimit.isWriteRejected();
    }

    /** Sets the file size limit for statements that may grow the database. */
    public void limitFile(FileLimit limit) {
        fileLimit = limit;
    }

    /** Returns the limit that {@link #limitFile} has set. */
    public FileLimit fileLimit() {
        return Objects.requireNonNull(fileLimit);
    }

    private void liftFileLimit() {
        if (fileLimit != null) {
            fileLimit.lift();
        }
    }

    /**
     * Sets whether the following statements come from a committed log entry instead of a client. Such statements are
     * aborted if the database closes or the disk is full, which is safe because the entry can be applied again later.
     */
    public void setApplyingLog(boolean applying) {
        applyingLog = applying;
        limits.setApplyingLog(applying);
        if (!applying) {
            liftFileLimit();
        } else if (fileLimit != null) {
            fileLimit.setForLog();
        }
    }

    /** Returns whether the disk is too full to continue applying log entries. */
    public boolean isDiskFull() {
        return fileLimit != null && fileLimit.isDiskFull();
    }

    /**
     * Sets whether the next statement may be cancelled or time out, and starts its timeout. Only a statement that a
     * client is running for the first time may be interrupted; internal replays and commits may not.
     */
    public void setInterruptible(boolean may) {
        deadline.setRunning(may);
    }

    public boolean isEnding() {
        return flags.isEnding();
    }

    public boolean isDiscarding() {
        return flags.isDiscarding();
    }

    /**
     * Interrupts the running client statement, if any. SQLite may then roll back the whole transaction. May be called
     * from any thread.
     */
    public void interrupt() throws SQLException {
        deadline.interrupt();
    }

    /** Returns whether the database has no tables, views or other objects of a client. */
    public boolean isEmpty() throws SQLException {
        return SqliteDatabase.queryLong(connection, "SELECT count(*) FROM " + ReservedNames.SCHEMA + NOT_SQLITES) == 0;
    }

    /** Returns whether the schema may have an FTS3 or FTS4 table. */
    public boolean hasFts4Tables() throws SQLException {
        Boolean known = fts4Tables;
        if (known == null) {
            known = SchemaObject.readMentioning(connection, "fts[34]").stream()
                    .anyMatch(object -> object.is("virtual"));
            fts4Tables = known;
        }
        return known;
    }

    /** Returns whether the schema may have deferred constraints. */
    public boolean hasDeferredKeys() throws SQLException {
        Boolean known = deferredKeys;
        if (known == null) {
            known = SqliteDatabase.queryLong(connection, DEFERRED_KEYS) != 0;
            deferredKeys = known;
        }
        return known;
    }

    /**
     * Returns whether the database's {@link DatabaseForeignKeys} setting is off, including changes of the open
     * transaction.
     */
    public boolean isDatabaseForeignKeysOff() throws SQLException {
        Boolean known = databaseForeignKeysOff;
        if (known == null) {
            known = SqliteDatabase.queryLong(connection, DatabaseForeignKeys.IS_ON) == 0;
            databaseForeignKeysOff = known;
        }
        return known;
    }

    private static void execute(SQLiteConnection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        try (connection) {
            statements.clear();
            functions.close();
        }
    }
}
