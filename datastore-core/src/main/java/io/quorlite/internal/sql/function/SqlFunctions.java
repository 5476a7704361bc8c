package io.quorlite.internal.sql.function;

import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/**
 * Deterministic replacements for the SQLite functions that depend on the clock, on randomness or on the C library. They
 * let the leader replay a transaction with the same results, and keep an index on an expression valid on every machine.
 * They apply everywhere: in statements, defaults, triggers, views, checks, generated columns and indexes.
 */
public final class SqlFunctions implements AutoCloseable {
    /** The maximum size of a {@code randomblob} result, the same as for a parameter. */
    static final int BLOB_BYTES_MAX = 16 << 20;

    /** The internal function behind {@code PRAGMA data_version}. */
    public static final String DATA_VERSION = "_quorlite_data_version";

    private static final int ANY_NUMBER = -1;
    private static final int PLAIN = 0;

    /**
     * The flag {@code SQLITE_INNOCUOUS}, without which {@code PRAGMA trusted_schema = OFF} would ban a function from
     * defaults, indexes and triggers.
     */
    private static final int INNOCUOUS = 0x200000;

    /**
     * A function flag that registers an SQL function for all text encodings: combined with the {@code SQLITE_UTF16}
     * that sqlite-jdbc always sets, it gives {@code SQLITE_ANY}. Without it, SQLite would prefer sqlite-jdbc's native
     * UTF-8 function of the same name.
     */
    static final int ALL_ENCODINGS = 1;

    private final DeterministicContext context;
    private final PlainSqlite sqlite;
    private final CallMemory memory;
    private final SearchFunctions search;
    private boolean timeReplaced;
    private boolean searchReplaced;

    private SqlFunctions(DeterministicContext context, CallMemory memory, PlainSqlite sqlite) {
        this.memory = memory;
        this.context = context;
        this.sqlite = sqlite;
        this.search = new SearchFunctions(sqlite, context::pollCancellation, context::isApplyingLog);
    }

    /**
     * Registers the functions on {@code connection}. The caller must close the returned object once the connection is
     * no longer used.
     */
    public static SqlFunctions on(Connection connection, DeterministicContext deterministicContext)
            throws SQLException {
        SqlFunctions functions = withNativeTime(connection, deterministicContext);
        functions.replaceTime(connection);
        functions.replaceSearch(connection);
        return functions;
    }

    /** Registers the functions like {@link #on}, but keeps SQLite's faster date, time and search functions. */
    public static SqlFunctions withNativeTime(Connection connection, DeterministicContext deterministicContext)
            throws SQLException {
        CallMemory memory = new CallMemory(connection, deterministicContext::limits);
        SqlFunctions functions = new SqlFunctions(deterministicContext, memory, new PlainSqlite());
        functions.add(connection, "total_changes", 0, PLAIN, call -> deterministicContext.totalChanges());
        functions.add(connection, DATA_VERSION, 0, PLAIN, call -> deterministicContext.dataVersion());
        functions.add(
                connection,
                "regexp",
                2,
                Function.FLAG_DETERMINISTIC,
                new Regexp(deterministicContext::pollCancellation));
        for (String name : Variance.NAMES) {
            Function.create(connection, name, new Variance(name, memory), 1, INNOCUOUS);
        }
        functions.addRandom(connection);
        // SQLite's results differ in the last bits, so a query would not find the values that writes have stored.
        functions.addMath(connection);
        functions.addExtensions(connection);
        new DialectFunctions(connection, memory).addAll();
        return functions;
    }

    /** Replaces SQLite's date and time functions permanently, except in statements that are already prepared. */
    public void replaceTime(Connection connection) throws SQLException {
        if (!timeReplaced) {
            addTime(connection);
            timeReplaced = true;
        }
    }

    /**
     * Replaces the functions of {@link NativeSearch} permanently, except in statements that are already prepared. Call
     * it at most once.
     */
    public void replaceSearch(Connection connection) throws SQLException {
        int flags = Function.FLAG_DETERMINISTIC;
        add(connection, "instr", 2, flags, search::instr);
        add(connection, "replace", 3, flags, search::replace);
        add(connection, "trim", 2, flags, call -> search.trim(call, true, true));
        add(connection, "ltrim", 2, flags, call -> search.trim(call, true, false));
        add(connection, "rtrim", 2, flags, call -> search.trim(call, false, true));
        add(connection, "unhex", 2, flags, search::unhex);
        searchReplaced = true;
    }

    public boolean hasNativeSearch() {
        return !searchReplaced;
    }

    /** Replaces one of SQLite's functions that take no arguments and return an integer. */
    public void replace(Connection connection, String name, LongSupplier value) throws SQLException {
        Function.create(connection, name, new SqlFunction(memory, call -> value.getAsLong()), 0, PLAIN);
    }

    private void addRandom(Connection connection) throws SQLException {
        add(connection, "random", 0, PLAIN, call -> random());
        add(connection, "randomblob", 1, PLAIN, call -> blob(call.number(0)));
        add(connection, "uuid", 0, PLAIN, call -> uuid());
    }

    private void addTime(Connection connection) throws SQLException {
        TimeFunctions times = new TimeFunctions(context, sqlite);
        for (TimeFunction function : TimeFunction.values()) {
            // Register the date and time functions as deterministic, because SQLite allows no others in indexes and
            // generated columns. TimeFunctions itself rejects the argument 'now' in those places.
            int arguments = function == TimeFunction.TIMEDIFF ? 2 : ANY_NUMBER;
            add(
                    connection,
                    function.sqlName(),
                    arguments,
                    Function.FLAG_DETERMINISTIC,
                    call -> times.evaluate(function, call));
        }
        add(connection, "current_date", 0, PLAIN, call -> times.current(TimeFunction.DATE));
        add(connection, "current_time", 0, PLAIN, call -> times.current(TimeFunction.TIME));
        add(connection, "current_timestamp", 0, PLAIN, call -> times.current(TimeFunction.DATETIME));
    }

    /** Replaces the JDBC driver's extension functions that can crash or hang the process. */
    private void addExtensions(Connection connection) throws SQLException {
        for (OrderStatistic.Kind kind : OrderStatistic.Kind.values()) {
            Function.create(
                    connection,
                    kind.name().toLowerCase(Locale.ROOT),
                    new OrderStatistic(kind, sqlite, context, memory),
                    1,
                    ALL_ENCODINGS);
        }
        for (String name : List.of("replicate", "padl", "padr", "padc")) {
            add(connection, name, 2, ALL_ENCODINGS, call -> repeatOrPad(name, call));
        }
        add(connection, "charindex", 2, ALL_ENCODINGS, search::charindex);
        add(connection, "charindex", 3, ALL_ENCODINGS, search::charindex);
        add(connection, "strfilter", 2, ALL_ENCODINGS, search::strfilter);
    }

    /**
     * Implements the SQL functions {@code replicate}, {@code padl}, {@code padr} and {@code padc}, with a limit on the
     * result's size. sqlite-jdbc's native versions allocate any size, and overflow their buffer above 4 GiB.
     */
    private @Nullable Object repeatOrPad(String name, SqlFunction call) throws SQLException, SqlFailure {
        String text = call.text(0);
        if (text == null) {
            return null;
        }
        long count = call.number(1);
        if (count < 0) {
            throw SqlFailure.refused("domain error");
        }
        int end = text.indexOf(0);
        String value = end < 0 ? text : text.substring(0, end);
        boolean repeats = name.equals("replicate");
        long bytes = SqlStatement.textBytes(value);
        long added = repeats ? 0 : Math.max(0, count - value.codePointCount(0, value.length()));
        if (repeats
                ? bytes > 0 && count > StatementLimits.VALUE_BYTES_MAX / bytes
                : added > StatementLimits.VALUE_BYTES_MAX - bytes) {
            throw new SqlFailure(SqlFailure.Kind.TOO_LARGE, SqliteError.TOO_BIG);
        }
        memory.reserveResult(repeats ? bytes * count : bytes + added, bytes == value.length());
        if (repeats) {
            return value.isEmpty()
                    ? ""
                    // like the native function, whose result ends at the first NUL
                    : value.repeat((int) (end < 0 ? count : Math.min(count, 1)));
        }
        int left = (int) (name.equals("padl") ? added : name.equals("padc") ? added / 2 : 0);
        return " ".repeat(left) + value + " ".repeat((int) added - left);
    }

    private void addMath(Connection connection) throws SQLException {
        for (PureMath function : PureMath.values()) {
            addMath(connection, function.name().toLowerCase(Locale.ROOT), function.arguments(), function::of);
        }
        addMath(connection, "log", 2, PureMath::logarithm);
    }

    private void addMath(Connection connection, String name, int arguments, DoubleBinaryOperator operator)
            throws SQLException {
        add(connection, name, arguments, Function.FLAG_DETERMINISTIC, call -> {
            Double x = real(call.argument(0));
            Double y = arguments == 2 ? real(call.argument(1)) : Double.valueOf(0);
            return x == null || y == null ? null : (Object) operator.applyAsDouble(x, y);
        });
    }

    private void add(Connection connection, String name, int arguments, int flags, SqlFunction.Body body)
            throws SQLException {
        Function.create(connection, name, new SqlFunction(memory, body), arguments, flags | INNOCUOUS);
    }

    /**
     * Returns a random number other than {@code Long.MIN_VALUE}, for which {@code abs()} would overflow. SQLite's
     * built-in does the same.
     */
    private Long random() {
        long randomBits = context.numbers().getAsLong();
        return randomBits < 0 ? -(randomBits & Long.MAX_VALUE) : randomBits;
    }

    private byte[] blob(long wanted) throws SqlFailure {
        if (wanted > BLOB_BYTES_MAX) {
            throw new SqlFailure(SqlFailure.Kind.TOO_LARGE, "randomblob() is limited to " + BLOB_BYTES_MAX + " bytes");
        }
        int length = (int) Math.max(1, wanted);
        memory.reserve(length);
        byte[] blob = new byte[length];
        long randomBits = 0;
        for (int i = 0; i < blob.length; i++) {
            randomBits = i % Long.BYTES == 0 ? context.numbers().getAsLong() : randomBits >>> Byte.SIZE;
            blob[i] = (byte) randomBits;
        }
        return blob;
    }

    /** Returns a random (version 4) UUID. */
    private String uuid() {
        long high = context.numbers().getAsLong() & 0xffffffffffff0fffL | 0x4000L;
        long low = context.numbers().getAsLong() & 0x3fffffffffffffffL | 0x8000000000000000L;
        return new UUID(high, low).toString();
    }

    /**
     * Converts an argument as SQLite's math functions do: numeric text becomes a number, and any other non-number
     * becomes null.
     */
    private @Nullable Double real(@Nullable Object argument) throws SQLException {
        if (argument instanceof Number number) {
            return number.doubleValue();
        }
        return argument instanceof String text
                ? (Double) sqlite.queryValue("SELECT iif(radians(?1) IS NULL, NULL, ?1 + 0.0)", text)
                : null;
    }

    @Override
    public void close() throws SQLException {
        sqlite.close();
    }
}
