package io.quorlite.jdbc.session;

import io.quorlite.common.internal.Utf8;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.internal.DecimalText;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteException;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.SafeStmtPtr;

/**
 * The reference implementation of a session, on plain SQLite. It deviates from {@link Session} in one way: SQLite rolls
 * back the whole transaction if a write in it is cancelled.
 */
final class SqliteSession implements Session {
    private static final Pattern WRAPPED = Pattern.compile("\\[SQLITE_\\w+]\\s+.*?\\((.*)\\)", Pattern.DOTALL);
    private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "timeouts");
        thread.setDaemon(true);
        return thread;
    });

    private final Connection connection;
    private final Map<Long, Open> cursors = new HashMap<>();
    private long lastCursor;
    private volatile boolean inTransaction;
    private volatile boolean closed;

    SqliteSession(Connection connection) {
        this.connection = connection;
    }

    /** An open cursor. */
    private record Open(PreparedStatement statement, Deque<@Nullable Object[]> read, ResultSet unread) {
        Page page(long cursor, int rows) throws SQLException {
            List<@Nullable Object[]> page = new ArrayList<>();
            while (page.size() < rows && !read.isEmpty()) {
                page.add(read.remove());
                if (read.isEmpty()) {
                    advance();
                }
            }
            if (read.isEmpty()) {
                statement.close();
            }
            return new Page(page, read.isEmpty() ? Page.END : cursor);
        }

        /** Reads the next row, if there is one. */
        boolean advance() throws SQLException {
            boolean another = !unread.isClosed() && unread.next();
            if (another) {
                @Nullable Object[] row = new Object[unread.getMetaData().getColumnCount()];
                for (int i = 0; i < row.length; i++) {
                    Object value = unread.getObject(i + 1);
                    if (value instanceof String && Utf8.decode(unread.getBytes(i + 1)) == null) {
                        value = unread.getBytes(i + 1);
                    }
                    row[i] = value instanceof Integer number ? Long.valueOf(number) : value;
                }
                read.add(row);
            }
            return another;
        }
    }

    /**
     * Interrupts SQLite repeatedly until the call ends, because SQLite ignores an interrupt that arrives before the
     * statement starts.
     */
    private final class Interrupts {
        private static final int AGAIN_MILLIS = 10;

        private @Nullable ScheduledFuture<?> next;
        private boolean over;

        synchronized void after(int millis) {
            next = TIMER.schedule(this::now, millis, TimeUnit.MILLISECONDS);
        }

        private synchronized void now() {
            if (!over) {
                cancel();
                after(AGAIN_MILLIS);
            }
        }

        synchronized void end() {
            over = true;
            if (next != null) {
                next.cancel(false);
            }
        }
    }

    private interface Call<T> {
        T run() throws SQLException, SessionException;
    }

    private <T> T call(int timeoutMillis, Call<T> call) throws SessionException {
        if (closed) {
            throw new SessionException(Condition.CLOSED, "the session is closed");
        }
        Interrupts timeout = new Interrupts();
        if (timeoutMillis > 0) {
            timeout.after(timeoutMillis);
        }
        try {
            return call.run();
        } catch (SQLException e) {
            SessionException failure = failure(e);
            if (inTransaction) {
                inTransaction = !failure.is(Condition.CONFLICT) && stillOpen();
                if (!inTransaction) {
                    quietly("ROLLBACK");
                }
            }
            throw failure;
        } finally {
            timeout.end();
        }
    }

    private static SessionException failure(SQLException e) {
        Matcher wrapped = WRAPPED.matcher(String.valueOf(e.getMessage()));
        String message = wrapped.matches() ? wrapped.group(1) : String.valueOf(e.getMessage());
        return SessionException.ofSqlite(
                e instanceof SQLiteException sqlite ? sqlite.getResultCode().code : 21, message);
    }

    /** Returns whether a transaction is still open. SQLite rolls back on its own after some errors. */
    private boolean stillOpen() {
        if (quietly("BEGIN")) {
            return !quietly("ROLLBACK");
        }
        return true;
    }

    private boolean quietly(String sql) {
        try {
            run(sql);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public Results execute(Request request) throws SessionException {
        List<SqlText> texts = SqlText.split(request.sql());
        boolean whole = texts.size() * request.parameters().size() > 1
                && texts.stream()
                        .noneMatch(text ->
                                endsTransaction(text.verb()) || text.verb().equals("BEGIN"));
        return call(request.timeoutMillis(), () -> {
            boolean readOnly = !inTransaction && request.transaction().readOnly();
            if (readOnly) {
                run("PRAGMA query_only = ON");
            }
            boolean withoutKeys = !inTransaction && !request.transaction().foreignKeys();
            if (withoutKeys) {
                run("PRAGMA foreign_keys = OFF");
            }
            if (whole) {
                run("SAVEPOINT whole");
            }
            try {
                List<Result> results = new ArrayList<>();
                for (@Nullable Object[] values : request.parameters()) {
                    int used = 0;
                    for (SqlText text : texts) {
                        used = one(text, values, used, request.pageRows(), results);
                    }
                    if (used < values.length) {
                        throw new SessionException(
                                Condition.PARAMETERS,
                                "there are " + values.length + " values for " + used + " parameters");
                    }
                }
                return new Results(request.rowids() || !inTransaction ? results : withoutRowids(results));
            } catch (SQLException | SessionException e) {
                if (whole) {
                    quietly("ROLLBACK TO whole");
                }
                throw e;
            } finally {
                if (whole) {
                    quietly("RELEASE whole");
                }
                if (readOnly) {
                    run("PRAGMA query_only = OFF");
                }
                if (withoutKeys) {
                    run("PRAGMA foreign_keys = ON"); // has no effect if the request left a transaction open
                }
            }
        });
    }

    /** Removes the rowids, so that the driver cannot rely on values that a session may omit. */
    private static List<Result> withoutRowids(List<Result> results) {
        return results.stream()
                .map(result -> new Result(result.rows(), result.changes(), null))
                .toList();
    }

    private static boolean endsTransaction(String verb) {
        return verb.equals("COMMIT") || verb.equals("END") || verb.equals("ROLLBACK");
    }

    /** Runs a statement with the values starting at {@code from}. Returns the index of the first unused value. */
    private int one(SqlText text, @Nullable Object[] values, int from, int rows, List<Result> results)
            throws SQLException, SessionException {
        PreparedStatement statement = connection.prepareStatement(text.sql());
        int parameters = statement.getParameterMetaData().getParameterCount();
        if (from + parameters > values.length) {
            statement.close();
            throw new SessionException(
                    Condition.PARAMETERS,
                    "there are " + values.length + " values for " + (from + parameters) + " parameters");
        }
        for (int i = 0; i < parameters; i++) {
            Object value = values[from + i];
            statement.setObject(
                    i + 1,
                    value instanceof DecimalText decimal
                            ? Objects.requireNonNullElse(decimal.toNumber(), decimal.text())
                            : value);
        }
        Rows given = null;
        try {
            if (statement.execute()) {
                given = rows(text, statement, rows);
            }
        } finally {
            if (given == null || given.first().last()) {
                statement.close();
            }
        }
        if (text.verb().equals("BEGIN")) {
            inTransaction = true;
        } else if (endsTransaction(text.verb()) && !text.sql().matches("(?is)rollback\\s+(transaction\\s+)?to\\b.*")) {
            inTransaction = false;
        } else if (text.verb().equals("SAVEPOINT") || text.verb().equals("RELEASE")) {
            inTransaction = stillOpen(); // the outermost savepoint may begin or end the transaction
        }
        long changes = text.changesRows()
                ? ((SQLiteConnection) connection).getDatabase().changes()
                : 0;
        results.add(new Result(given, changes, text.inserts() && changes > 0 && setsRowid(text) ? lastRowid() : null));
        return from + parameters;
    }

    /**
     * Returns whether the table of an insert has rowids. EXPLAIN would show that too, but it resets {@code changes()}.
     */
    private boolean setsRowid(SqlText text) {
        List<String> tokens = SqlTokens.first(text.sql(), Integer.MAX_VALUE);
        int name = tokens.stream()
                        .map(token -> token.toUpperCase(Locale.ROOT))
                        .toList()
                        .indexOf("INTO")
                + 1;
        String table = String.join(
                "", tokens.subList(name, name + (tokens.get(name + 1).equals(".") ? 3 : 1)));
        try (PreparedStatement unused = connection.prepareStatement("SELECT _rowid_ FROM " + table)) {
            return true;
        } catch (SQLException withoutRowids) {
            return false;
        }
    }

    private Rows rows(SqlText text, PreparedStatement statement, int rows) throws SQLException, SessionException {
        ResultSet unread = statement.getResultSet();
        List<Column> columns = columns(statement, unread.getMetaData());
        Open open = new Open(statement, new ArrayDeque<>(), unread);
        while (open.advance() && text.changesRows()) {
            // run a write to completion
        }
        long cursor = ++lastCursor;
        cursors.put(cursor, open);
        return new Rows(columns, page(cursor, rows), true);
    }

    /**
     * Returns the result columns. {@code constraints} is null before execution, when sqlite-jdbc does not know them.
     */
    private static List<Column> columns(PreparedStatement prepared, @Nullable ResultSetMetaData constraints)
            throws SQLException {
        SafeStmtPtr statement = ((CoreStatement) prepared).pointer;
        List<Column> columns = new ArrayList<>();
        int count = statement.safeRunInt((database, pointer) -> database.column_count(pointer));
        for (int i = 0; i < count; i++) {
            int index = i;
            columns.add(new Column(
                    statement.safeRun((database, pointer) -> database.column_name(pointer, index)),
                    statement.safeRun((database, pointer) -> database.column_decltype(pointer, index)),
                    statement.safeRun((database, pointer) -> database.column_table_name(pointer, index)),
                    constraints != null && constraints.isNullable(i + 1) == ResultSetMetaData.columnNoNulls,
                    constraints != null && constraints.isAutoIncrement(i + 1)));
        }
        return columns;
    }

    private long lastRowid() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rowid = statement.executeQuery("SELECT last_insert_rowid()")) {
            return rowid.getLong(1);
        }
    }

    private Page page(long cursor, int rows) throws SQLException, SessionException {
        Open open = cursors.get(cursor);
        if (open == null) {
            throw new SessionException(Condition.CURSOR_ENDED, "the cursor is over");
        }
        Page page = open.page(cursor, rows);
        if (page.last()) {
            cursors.remove(cursor);
        }
        return page;
    }

    @Override
    public Description describe(String sql) throws SessionException {
        List<SqlText> texts = SqlText.split(sql);
        if (texts.isEmpty()) {
            return new Description(0, List.of());
        }
        return call(0, () -> {
            try (PreparedStatement statement =
                    connection.prepareStatement(texts.get(0).sql())) {
                int parameters = statement.getParameterMetaData().getParameterCount();
                return new Description(parameters, columns(statement, null));
            }
        });
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        return call(0, () -> page(cursor, rows));
    }

    @Override
    public void discard(long cursor) {
        Open open = cursors.remove(cursor);
        try {
            if (open != null) {
                open.statement().close();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        call(0, () -> {
            run("PRAGMA query_only = " + (transaction.readOnly() ? "ON" : "OFF"));
            run("PRAGMA foreign_keys = " + (transaction.foreignKeys() ? "ON" : "OFF"));
            run(transaction.immediate() ? "BEGIN IMMEDIATE" : "BEGIN");
            inTransaction = true;
            return true;
        });
    }

    @Override
    public void commit() throws SessionException {
        end("COMMIT");
    }

    @Override
    public void rollback() throws SessionException {
        end("ROLLBACK");
    }

    private void end(String sql) throws SessionException {
        if (inTransaction) {
            call(0, () -> {
                run(sql);
                inTransaction = false;
                run("PRAGMA query_only = OFF");
                run("PRAGMA foreign_keys = ON");
                return true;
            });
        }
    }

    @Override
    public boolean inTransaction() {
        return inTransaction;
    }

    @Override
    public void cancel() {
        try {
            ((SQLiteConnection) connection).getDatabase().interrupt();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean answers(int timeoutMillis) {
        return quietly("SELECT 1");
    }

    @Override
    public void close() {
        closed = true;
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
