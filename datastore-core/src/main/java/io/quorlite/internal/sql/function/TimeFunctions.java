package io.quorlite.internal.sql.function;

import io.quorlite.internal.sql.common.SqlFailure;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Implementations of SQLite's date and time functions that use the statement's timestamp instead of the system clock.
 * They substitute it for {@code 'now'} and delegate to SQLite's built-ins. Not thread-safe.
 */
final class TimeFunctions {
    private static final DateTimeFormatter SQLITE =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The most characters that one substitution of {@code strftime} yields, such as a Julian day. */
    private static final int SUBSTITUTION_CHARS_MAX = 24;

    private final DeterministicContext context;
    private final PlainSqlite sqlite;

    TimeFunctions(DeterministicContext context, PlainSqlite sqlite) {
        this.context = context;
        this.sqlite = sqlite;
    }

    @Nullable Object evaluate(TimeFunction function, SqlFunction call) throws SQLException, SqlFailure {
        @Nullable Object[] given = new Object[call.argumentCount()];
        for (int i = 0; i < given.length; i++) {
            Object argument = call.argument(i);
            given[i] = argument instanceof byte[] ? call.text(i) : argument; // SQLite reads a BLOB as text too
        }
        if (function == TimeFunction.STRFTIME && given.length > 0 && given[0] instanceof String format) {
            call.memory().reserveResult(formattedCharsMax(format), CallMemory.isAscii(format));
        }
        List<@Nullable Object> arguments = new ArrayList<>(given.length + 1);
        for (int i = 0; i < given.length; i++) {
            boolean isTime = i == function.timeArgument() || function == TimeFunction.TIMEDIFF;
            if (isTime && given[i] instanceof String text) {
                addTime(function, text, arguments);
            } else {
                rejectLocalTime(given[i]);
                arguments.add(given[i]);
            }
        }
        if (given.length == function.timeArgument()) {
            arguments.add(now(function));
        }
        return sqlite.call(function.sqlName(), arguments.toArray());
    }

    /**
     * Evaluates {@code CURRENT_TIMESTAMP}, {@code CURRENT_DATE} or {@code CURRENT_TIME} at the statement's timestamp.
     * This method need not reject their use in an index, because SQLite already does.
     */
    @Nullable Object current(TimeFunction function) throws SQLException {
        return sqlite.call(function.sqlName(), text());
    }

    private static long formattedCharsMax(String format) {
        long chars = format.length();
        for (int at = format.indexOf('%'); at >= 0; at = format.indexOf('%', at + 2)) {
            chars += SUBSTITUTION_CHARS_MAX;
        }
        return chars;
    }

    private void addTime(TimeFunction function, String text, List<@Nullable Object> arguments) throws SqlFailure {
        if (text.equalsIgnoreCase("now")) {
            arguments.add(now(function));
            return;
        }
        if (text.equalsIgnoreCase("subsec") || text.equalsIgnoreCase("subsecond")) {
            arguments.add(now(function)); // these words also mean 'now', with millisecond precision
        }
        arguments.add(text);
    }

    private String now(TimeFunction function) throws SqlFailure {
        if (context.isTimeless(function)) {
            throw SqlFailure.refused("non-deterministic use of " + function.sqlName()
                    + "() in an index, a CHECK constraint or a generated column");
        }
        return text();
    }

    private String text() {
        return SQLITE.format(Instant.ofEpochMilli(context.timeMillis()));
    }

    private void rejectLocalTime(@Nullable Object modifier) throws SqlFailure {
        if (context.isReplicated()
                && modifier instanceof String text
                && (text.equalsIgnoreCase("localtime") || text.equalsIgnoreCase("utc"))) {
            throw SqlFailure.refused(
                    "the '" + text.toLowerCase(Locale.ROOT) + "' modifier is not supported in a replicated statement");
        }
    }
}
