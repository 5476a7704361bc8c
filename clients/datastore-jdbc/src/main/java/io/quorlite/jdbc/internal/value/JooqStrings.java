package io.quorlite.jdbc.internal.value;

import io.quorlite.jdbc.session.Condition;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The strings as which jOOQ's SQLite dialect binds and reads dates and decimals. A string gets its type back if it
 * determines the value. Otherwise the call fails.
 *
 * <p>jOOQ has no extension point that a driver could register with, and the text alone does not tell a date from a
 * string. This class therefore finds jOOQ's binding on the call stack. A search takes microseconds, so it happens only
 * if jOOQ is on the class path, and only for text in the shape of a number or a time. An instance remembers the
 * searches of one statement or one result set. Not thread-safe.
 */
public final class JooqStrings {
    private static final boolean PRESENT = hasJooq(JooqStrings.class.getClassLoader())
            || hasJooq(Thread.currentThread().getContextClassLoader());

    private static final String PACKAGE = "org.jooq.";
    private static final String BINDING = PACKAGE + "impl.DefaultBinding$";

    /** The prefix of the wrappers through which jOOQ runs its own statements. */
    private static final String WRAPPER = PACKAGE + "tools.jdbc.Default";

    /** The number of frames that are searched, which allows for the wrappers of pools and of tracing libraries. */
    private static final int FRAMES_MAX = 48;

    /** The text of a decimal, of a time of day, or of a date with a time. */
    private static final Pattern NUMBER_OR_TIME =
            Pattern.compile("-?\\d++(\\.\\d++)?(E[-+]\\d++)?|([-+]?\\d++-\\d\\d-\\d\\d[ T])?\\d\\d:\\d\\d.{0,40}");

    private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[ T]\\d\\d:\\d\\d.*");

    /** An inlined timestamp. A built-in binding writes a fraction or an offset, and any other binding ISO's T. */
    private static final Pattern LITERAL =
            Pattern.compile("'\\d{4}-\\d\\d-\\d\\d( \\d\\d:\\d\\d:\\d\\d[-+.]|T\\d\\d:\\d)[-+.:Z\\d]{1,24}'");

    private static final String USE_BINDING = ". Give the field a jOOQ Binding that calls setObject and getObject, as"
            + " in \"Dates and decimals in frameworks\" in the manual";

    /** Whether jOOQ may bind the statement's parameters; null before the first search. */
    private @Nullable Boolean boundByJooq;

    /** The results of {@link #callingBinding} by column. jOOQ reads a column with the same binding in every row. */
    private final Map<Integer, String> readers = new HashMap<>();

    private static boolean hasJooq(@Nullable ClassLoader loader) {
        return loader != null && loader.getResource("org/jooq/Binding.class") != null;
    }

    /** Returns the value that the argument of {@code setString} stands for, which is usually that argument. */
    static @Nullable Object parameter(Setters statement, @Nullable String text) throws SQLException {
        if (!PRESENT
                || text == null
                || !startsLikeNumber(text)
                || !NUMBER_OR_TIME.matcher(text).matches()) {
            return text;
        }
        String binding = statement.jooqStrings().writer();
        if (isDecimal(binding)) {
            return new BigDecimal(text);
        }
        if (!(statement.dates() instanceof UtcDates)) {
            return text;
        }
        return switch (binding) {
            case "DefaultOffsetDateTimeBinding", "DefaultOffsetTimeBinding", "DefaultLocalTimeBinding" -> date(text);
            case "DefaultTimestampBinding" -> {
                requireUtc("bind", text);
                yield date(text);
            }
            case "DefaultTimeBinding" -> {
                if (nearestFrame(BINDING + "DelegatingBinding").isEmpty()) {
                    yield text; // a java.sql.Time
                }
                throw refusal("cannot bind the LocalTime " + text + ", because jOOQ drops the fraction of a second"
                        + USE_BINDING);
            }
            default -> text;
        };
    }

    /** Returns the result of {@code getString} for a stored value. */
    static @Nullable String result(Getters row, int column) throws SQLException {
        Object value = row.value(column);
        if (PRESENT) {
            if (JavaTypes.isFinite(value)
                    && row.declaredScale(column) > 0
                    && isDecimal(row.jooqStrings().reader(column))) {
                return String.valueOf(row.getBigDecimal(column));
            }
            if (value instanceof String text
                    && row.dates() instanceof UtcDates
                    && startsLikeNumber(text)
                    && TIMESTAMP.matcher(text).matches()
                    && !isUtc()
                    && row.jooqStrings().reader(column).equals("DefaultTimestampBinding")) {
                requireUtc("read", text);
            }
        }
        return Storage.toText(value);
    }

    /** Throws if jOOQ has written a timestamp into an SQL string, which no binding can prevent. */
    public static void rejectInlined(String sql, DateForm dates) throws SQLException {
        if (!PRESENT || !(dates instanceof UtcDates) || sql.indexOf('\'') < 0) {
            return;
        }
        Matcher literal = LITERAL.matcher(sql);
        if (literal.find() && !nearestFrame(WRAPPER).isEmpty()) {
            throw refusal("cannot run jOOQ's SQL with the literal " + literal.group() + ", because jOOQ does not inline"
                    + " a timestamp in the database's form, utc. Bind the value instead. jOOQ inlines values for"
                    + " inline(), for a batch of several queries, for static statements, and for a statement with too"
                    + " many parameters");
        }
    }

    /** Returns the binding that sets a parameter. It is not cached, because the rows of a batch can differ in type. */
    private String writer() {
        if (boundByJooq == null) {
            boundByJooq = !nearestFrame(PACKAGE).isEmpty();
        }
        return boundByJooq ? callingBinding() : "";
    }

    private String reader(int column) {
        return readers.computeIfAbsent(column, unused -> callingBinding());
    }

    private static boolean startsLikeNumber(String text) {
        return !text.isEmpty() && "+-0123456789".indexOf(text.charAt(0)) >= 0;
    }

    private static boolean isDecimal(String binding) {
        return binding.equals("DefaultBigDecimalBinding") || binding.equals("DefaultBigIntegerBinding");
    }

    private static Object date(String text) throws SQLException {
        try {
            return DateTimes.parse(text);
        } catch (DateTimeException e) {
            throw refusal("cannot bind the date " + text + ", because jOOQ's text is not in ISO format" + USE_BINDING);
        }
    }

    private static boolean isUtc() {
        return ZoneId.systemDefault().normalized().equals(ZoneOffset.UTC);
    }

    /** Throws outside UTC. jOOQ's text then has no offset, and a local time that the zone skips is already shifted. */
    private static void requireUtc(String action, String text) throws SQLException {
        if (!isUtc()) {
            throw refusal("cannot " + action + " the timestamp " + text + ", because jOOQ converts a Timestamp or a"
                    + " LocalDateTime with the JVM's zone, " + ZoneId.systemDefault() + ", which can change the value"
                    + USE_BINDING);
        }
    }

    /** Returns the simple name of jOOQ's built-in binding that calls the driver, or an empty string. */
    private static String callingBinding() {
        String nearest = nearestFrame(BINDING);
        return nearest.isEmpty() ? "" : nearest.substring(BINDING.length());
    }

    /** Returns the innermost calling class whose name starts with {@code prefix}, or an empty string. */
    private static String nearestFrame(String prefix) {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(FRAMES_MAX)
                        .map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith(prefix))
                        .findFirst())
                .orElse("");
    }

    private static SQLException refusal(String message) {
        return SqlExceptions.of(Condition.DATE_CLASS, message);
    }
}
