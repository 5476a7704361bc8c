package io.quorlite.sql;

import io.quorlite.command.SqlStatement;
import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Description;
import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StorageException;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;

/**
 * The one connection that changes a database, set up alike on every member: what it runs has the same effect everywhere. Not
 * thread-safe, but for {@link #interrupt}.
 */
final class SqlWriter implements AutoCloseable {
    /** Of one value or row, whatever a function makes of others. */
    static final int VALUE_BYTES_MAX = 64 << 20;

    /** Some milliseconds of work. */
    static final int INSTRUCTIONS_BETWEEN_LOOKS = 100_000;

    private static final String SAVEPOINT = RoundTable.NAME;

    private static final String TABLES = "SELECT '\"' || replace(name, '\"', '\"\"') || '\"' FROM sqlite_schema"
            + " WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> '" + RoundTable.NAME
            + "' ORDER BY name";

    private static final String DEFERRED_KEYS =
            "SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE sql LIKE '%DEFERRED%')";

    private static final String INSERTED = "temp." + RoundTable.NAME + "_inserted";
    private static final String CHANGED = "temp." + RoundTable.NAME + "_changed";

    /** Whoever asks wants to know whether there were any; for more there would have to be as many rows. */
    private static final long CHANGES_RECALLED_MAX = 1_000_000;

    private final SQLiteConnection connection;
    private final Circumstances circumstances = new Circumstances();
    private final SqlFunctions functions;
    private final StatementClassifier classifier;
    private final PreparedStatements statements;
    private final RoundTable position;
    private final StackGuard stack;
    private final StatementLimits limits;
    private final PreparedStatement lastRowid;
    private final PreparedStatement pages;
    private final long pageBytes;
    private @Nullable Boolean deferredKeys; // null where the schema may have changed
    private boolean schemaChanges; // maybe, in what is not committed
    private boolean keys = true;
    private volatile boolean unwanted;
    private long begunNanos; // the client's statement
    private boolean interruptible; // written by who writes, under the lock of circumstances
    private boolean repeatable; // written by who writes
    private @Nullable Supplier<@Nullable WriteRefusal> growing; // the same
    private @Nullable WriteRefusal refusal; // the same
    private @Nullable FileLimit fileLimit; // of statements that may grow
    private volatile boolean ending;

    /** @param connection of a database that has the table of {@link RoundTable}; is closed by its owner, after this */
    SqlWriter(SQLiteConnection connection) throws SQLException {
        this.connection = connection;
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, VALUE_BYTES_MAX);
        settle(connection);
        execute(connection, "CREATE TABLE " + INSERTED + "(x)");
        execute(connection, "CREATE TABLE " + CHANGED + "(x)");
        OwnNames.hide(connection);
        functions = SqlFunctions.on(connection, circumstances);
        classifier = new StatementClassifier(connection);
        statements = new PreparedStatements(connection);
        position = new RoundTable(connection);
        stack = new StackGuard(connection);
        limits = new StatementLimits(connection);
        circumstances.limitBy(limits);
        lastRowid = connection.prepareStatement("SELECT last_insert_rowid()");
        pages = connection.prepareStatement("PRAGMA page_count");
        pageBytes = SqliteDatabase.number(connection, "PRAGMA page_size");
    }

    /**
     * Has all of this process's databases sort beside {@code file} what is large: elsewhere there may be no room, or only memory.
     * Operators decide otherwise by {@code SQLITE_TMPDIR}.
     */
    static void sortBeside(Path file, SQLiteConnection connection) throws SQLException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && System.getenv("SQLITE_TMPDIR") == null) {
            execute(
                    connection,
                    "PRAGMA temp_store_directory = '" + directory.toString().replace("'", "''") + "'");
        }
    }

    /** Settings that every connection has, on every member: some change what statements do. */
    static void settle(SQLiteConnection connection) throws SQLException {
        execute(connection, "PRAGMA foreign_keys = ON");
        execute(connection, "PRAGMA recursive_triggers = OFF");
        execute(connection, "PRAGMA temp_store = FILE"); // an index may be larger than a member's memory
        execute(connection, "PRAGMA synchronous = NORMAL");
    }

    StatementTraits traits(String sql) throws SqlFailure {
        return classifier.traits(sql);
    }

    StatementLimits limits() {
        return limits;
    }

    StackGuard stack() {
        return stack;
    }

    Circumstances circumstances() {
        return circumstances;
    }

    RoundPosition position() throws SQLException {
        return position.read();
    }

    void write(RoundPosition reached) throws SQLException {
        position.write(reached);
    }

    /** @param withoutKeys whether foreign keys are neither checked nor followed up to the end */
    void begin(boolean withoutKeys) throws SQLException {
        if (withoutKeys == keys) {
            execute(connection, "PRAGMA foreign_keys = " + (withoutKeys ? "OFF" : "ON"));
            keys = !withoutKeys;
            classifier.schemaChanged(); // their checks are part of what a statement does
        }
        begin();
    }

    void begin() throws SQLException {
        run("BEGIN IMMEDIATE", List.of(), Answers.UNREAD);
    }

    void commit() throws SQLException {
        run("COMMIT", List.of(), Answers.UNREAD);
        schemaChanges = false;
    }

    /** Whether SQLite has rolled back by itself. Where it has, a new transaction is open now. */
    boolean beginsAgain() {
        try {
            begin();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** Undoes the open transaction, if SQLite has not done so itself. */
    void rollback() {
        liftFileLimit(); // what runs again had its room
        try {
            run("ROLLBACK", List.of(), Answers.UNREAD);
        } catch (SQLException e) {
            if (SqliteError.of(e).isMachines()) {
                throw StorageException.of("rolling back", e);
            }
        }
        if (schemaChanges) { // and may again: what is undone may be repeated next
            schemaChanged();
        }
    }

    /** Begins a part that can be undone by itself. On every member alike: some virtual tables write at each savepoint. */
    void savepoint() throws SQLException {
        run("SAVEPOINT " + SAVEPOINT, List.of(), Answers.UNREAD);
    }

    void release() throws SQLException {
        run("RELEASE " + SAVEPOINT, List.of(), Answers.UNREAD);
    }

    void undo() throws SQLException {
        run("ROLLBACK TO " + SAVEPOINT, List.of(), Answers.UNREAD);
        release();
    }

    /** Statements may mean something else now, and once more if the open transaction is undone. */
    void schemaChanged() {
        schemaChanges = true;
        deferredKeys = null;
        classifier.schemaChanged();
        stack.invalidate();
    }

    /** Runs one statement with one set of parameters, to its end. */
    void run(String sql, List<SqlValue> parameters, Answers answers) throws SQLException {
        if (sql.equals(StatementClassifier.VACUUM)) {
            execute(connection, sql); // it would give one page back with each row that is asked for
        } else {
            statements.run(sql, parameters, answers);
        }
    }

    Description describe(String sql) throws SqlFailure {
        return statements.describe(traits(sql));
    }

    /** @throws SqlFailure where {@code values} is not the number of parameters that the statement has */
    void requireParameters(StatementTraits traits, List<SqlValue> values) throws SqlFailure {
        statements.requireParameters(traits, values);
    }

    /** How many rows the last {@code INSERT}, {@code UPDATE} or {@code DELETE} changed. */
    long changes() throws SQLException {
        return connection.getDatabase().changes();
    }

    /** How many rows this connection has changed, with those of triggers. */
    long totalChanges() throws SQLException {
        return connection.getDatabase().total_changes();
    }

    /** Of all pages, in the file or still in the WAL. */
    long bytes() throws SQLException {
        try (ResultSet row = pages.executeQuery()) {
            return row.getLong(1) * pageBytes;
        }
    }

    long lastRowid() throws SQLException {
        try (ResultSet row = lastRowid.executeQuery()) {
            return row.getLong(1);
        }
    }

    /**
     * Has {@code last_insert_rowid()} and {@code changes()} say what a session has in mind: this connection is everybody's. As
     * SQLite has no call for it, rows come and go in tables that nobody sees.
     */
    void recall(SqlStatement.@Nullable Memory memory) throws SQLException {
        if (memory == null) {
            return;
        }
        run("DELETE FROM " + INSERTED, List.of(), Answers.UNREAD);
        if (memory.changes() > 0) {
            List<SqlValue> rows = List.of(new SqlValue.Int(Math.min(memory.changes(), CHANGES_RECALLED_MAX)));
            run(
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)" + " INSERT INTO "
                            + CHANGED + " SELECT i FROM n",
                    rows,
                    Answers.UNREAD);
        }
        List<SqlValue> last = List.of(new SqlValue.Int(memory.lastRowid()));
        run("INSERT INTO " + INSERTED + "(rowid) VALUES (?)", last, Answers.UNREAD);
        run("DELETE FROM " + CHANGED, List.of(), Answers.UNREAD);
    }

    /** Ends a client's statement that runs for longer: the other members would take as long for it. */
    void limitStatements(long nanos) throws SQLException {
        ProgressHandler.setHandler(connection, INSTRUCTIONS_BETWEEN_LOOKS, new ProgressHandler() {
            @Override
            protected int progress() {
                boolean tooLong = interruptible && System.nanoTime() - begunNanos > nanos;
                return tooLong || interruptible && isRefused() || repeatable && (ending || isDiskSpent()) ? 1 : 0;
            }
        });
    }

    private boolean isRefused() {
        Supplier<@Nullable WriteRefusal> asked = growing;
        if (asked != null && refusal == null) {
            refusal = asked.get();
        }
        return refusal != null;
    }

    /** @param limit of the file, for statements that may make it longer */
    void limitFile(FileLimit limit) {
        fileLimit = limit;
    }

    /** @param asked while a statement runs that may write much, and is ended where it is refused by then; null for none */
    void setGrowing(@Nullable Supplier<@Nullable WriteRefusal> asked) {
        growing = asked;
        refusal = null;
        if (asked == null) {
            liftFileLimit();
        } else if (fileLimit != null) {
            fileLimit.setForClient();
        }
    }

    private void liftFileLimit() {
        if (fileLimit != null) {
            fileLimit.lift();
        }
    }

    /** Why that failed, where it was for want of room; else null. */
    @Nullable WriteRefusal refusal(SqlFailure failure) {
        if (failure.kind() == SqlFailure.Kind.CANCELLED) {
            return refusal;
        }
        if (growing == null || !SqliteError.isFull(failure.code())) {
            return null;
        }
        return isRefused() || fileLimit == null ? refusal : fileLimit.refusal(); // a full disk says more
    }

    /**
     * Whether what runs from now on comes again from the log: then nobody who ends this waits for it. It ends by itself where the disk
     * has no room for it.
     */
    void setRepeatable(boolean again) {
        repeatable = again;
        if (!again) {
            liftFileLimit();
        } else if (fileLimit != null) {
            fileLimit.setForLog();
        }
    }

    /** Whether the disk has no room any more for what the log brings. */
    boolean isDiskSpent() {
        return fileLimit != null && fileLimit.isDiskSpent();
    }

    /** Nothing is kept from now on of what comes again. Any thread. */
    void end() {
        ending = true;
    }

    /** Whether what runs from now on may be interrupted: what others wait for may not. */
    void setInterruptible(boolean may) {
        begunNanos = System.nanoTime();
        synchronized (circumstances) {
            interruptible = may;
        }
    }

    /** Whether nobody wants any more what the open transaction does. Any thread. */
    void setUnwanted(boolean now) {
        unwanted = now;
    }

    boolean isEnding() {
        return ending;
    }

    boolean isUnwanted() {
        return unwanted;
    }

    /** Ends a client's statement that runs, if one does. SQLite may answer with a rollback of everything. Any thread. */
    void interrupt() throws SQLException {
        synchronized (circumstances) {
            if (interruptible) {
                connection.getDatabase().interrupt();
            }
        }
    }

    /** The client's tables by name, quoted as it has to be. */
    List<String> tables() throws SqlFailure {
        Answers.Kept names = new Answers.Kept();
        try {
            run(TABLES, List.of(), names);
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
        SqlRows rows = names.rows();
        return rows == null
                ? List.of()
                : rows.rows().stream().map(row -> String.valueOf(row[0])).toList();
    }

    /** Whether there may be constraints that wait for the commit. */
    boolean hasDeferredKeys() throws SQLException {
        Boolean known = deferredKeys;
        if (known == null) {
            known = SqliteDatabase.number(connection, DEFERRED_KEYS) != 0;
            deferredKeys = known;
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
        statements.clear();
        functions.close();
    }
}
