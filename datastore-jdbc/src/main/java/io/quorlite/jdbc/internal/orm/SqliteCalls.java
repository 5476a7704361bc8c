package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.orm.DateExpressions.derivesFromNow;
import static io.quorlite.jdbc.internal.orm.DateExpressions.hasDateArgument;
import static io.quorlite.jdbc.internal.orm.DateExpressions.isGeneratedDate;
import static io.quorlite.jdbc.internal.orm.DateExpressions.isTimestamp;
import static io.quorlite.jdbc.internal.orm.DateExpressions.nameOf;
import static io.quorlite.jdbc.internal.orm.DateExpressions.recognizesUtcText;
import static io.quorlite.jdbc.internal.orm.DateExpressions.termsOf;
import static io.quorlite.jdbc.internal.orm.DateExpressions.typeOf;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Format;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.Over;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The translation of a query's calls of SQLite's own date functions, such as {@code function('date', created)}.
 *
 * <p>Such a call returns text without a zone. The text is in UTC if SQLite reads the stored value in UTC, as it did in
 * release 0.5. The dialect cannot know in which zone the application means the strings and parameters beside that text,
 * so it warns.
 */
record SqliteCalls(DateExpressions dates, MixedDates mixed, DateColumns columns) {
    /** The SQL condition that every row meets. */
    static final String ALWAYS = "true";

    /** The remedy for a call whose result may be in an unexpected zone. */
    static final String ADVICE = "use JPQL's own date expressions instead, such as cast(... as LocalDate)";

    /** The modifiers with which a query itself may convert a Julian day to a local time. */
    private static final Pattern JULIAN_MODIFIER =
            Pattern.compile("localtime|julianday|.* (hour|minute)s?|[-+]\\d+:\\d+");

    /** The modifiers that cannot convert a time to another zone. */
    private static final Pattern WHOLE_DAYS =
            Pattern.compile("(?i).* (day|month|year)s?|start of .*|weekday .*|subsec.*|floor|ceiling|auto");

    private static final Set<String> TEXT_FUNCTIONS = Set.of("date", "time", "datetime", "strftime");

    /** The formats with which {@code strftime} returns an epoch or a Julian day. */
    private static final String NUMBER_FORMAT = ".*%[sJ].*";

    /** Returns the translation for a row that SQLite reads in UTC. */
    SqliteCalls withUtcText() {
        return new SqliteCalls(dates.withUtcText(), mixed, columns);
    }

    /** Translates a call with a date among its arguments. Returns null for any other expression. */
    @Nullable String translate(SqlAstNode node) {
        warnIfInUtc(node);
        return nameOf(node).matches("strftime|date|time|datetime|julianday|unixepoch")
                        && hasDateArgument((FunctionExpression) node)
                ? nativeCall((FunctionExpression) node, false)
                : null;
    }

    /** Returns whether an expression is a call with a modifier that may add a zone's offset. */
    static boolean mayAddOffset(SqlAstNode node) {
        return argumentsOfCall(node)
                .skip(nameOf(node).equals("strftime") ? 2 : 1)
                .anyMatch(modifier -> !(modifier instanceof Literal literal
                        && WHOLE_DAYS
                                .matcher(String.valueOf(literal.getLiteralValue()))
                                .matches()));
    }

    /** Returns whether an expression calls one of SQLite's own date functions that return text. */
    static boolean isNativeText(SqlAstNode node) {
        return TEXT_FUNCTIONS.contains(nameOf(node))
                && ((FunctionExpression) node).getArguments().stream().noneMatch(Format.class::isInstance);
    }

    /**
     * Returns whether an expression derives from the current time, or is a call that reads the current date or time of
     * day.
     */
    static boolean isCurrent(SqlAstNode node) {
        return derivesFromNow(node)
                || argumentsOfCall(node)
                        .anyMatch(argument -> derivesFromNow(argument) && !isTimestamp(Kind.of(argument)));
    }

    /**
     * Returns whether an expression is a call that reads an {@code Instant} or {@code 'now'} without
     * {@code 'localtime'}.
     */
    static boolean readsInstant(SqlAstNode node) {
        return (argumentsOfCall(node)
                                .anyMatch(argument -> Kind.of(argument) == Kind.INSTANT || isLiteral(argument, "now"))
                        || impliesNow(node))
                && !isLocalized(node);
    }

    /** Returns whether an expression may be text whose zone the dialect cannot convert. */
    static boolean mayBeString(SqlAstNode node) {
        return node instanceof SqmParameterInterpretation
                || (Kind.of(node) == null && argumentsOfCall(node).allMatch(argument -> Kind.of(argument) == null));
    }

    /** Returns whether an expression or a native call has the current timestamp, which is in UTC for SQLite. */
    static boolean mentionsNow(SqlAstNode node) {
        if (isNativeText(node)) {
            return impliesNow(node) || (argumentsOfCall(node).anyMatch(SqliteCalls::mentionsNow) && !isLocalized(node));
        }
        return isLiteral(node, "now") || (derivesFromNow(node) && isTimestamp(Kind.of(node)));
    }

    /** Returns whether an expression is a call without a time value, which SQLite takes for {@code 'now'}. */
    private static boolean impliesNow(SqlAstNode node) {
        return isNativeText(node)
                && argumentsOfCall(node).count() == (nameOf(node).equals("strftime") ? 1 : 0);
    }

    /** Returns the format of a call of {@code strftime}, or null if the format is not a literal. */
    private static @Nullable String formatOf(SqlAstNode call) {
        return argumentsOfCall(call).findFirst().orElse(null) instanceof Literal format
                ? String.valueOf(format.getLiteralValue())
                : null;
    }

    /** Returns whether an expression is a call of {@code strftime} whose format has a pattern, or is unknown. */
    private static boolean mayFormat(SqlAstNode node, String pattern) {
        String format = formatOf(node);
        return isNativeText(node) && nameOf(node).equals("strftime") && (format == null || format.matches(pattern));
    }

    /** Returns the stored local timestamp that a call reads, or null for any other expression. */
    static @Nullable SqlAstNode localSourceOf(SqlAstNode call) {
        return argumentsOfCall(call)
                .filter(argument -> Kind.of(argument) == Kind.TIMESTAMP && !derivesFromNow(argument))
                .findFirst()
                .orElse(null);
    }

    static boolean isLocalized(SqlAstNode call) {
        return argumentsOfCall(call).anyMatch(argument -> isLiteral(argument, "localtime"));
    }

    private static boolean isLiteral(SqlAstNode node, String text) {
        return node instanceof Literal literal && text.equalsIgnoreCase(String.valueOf(literal.getLiteralValue()));
    }

    private static Stream<? extends SqlAstNode> argumentsOfCall(SqlAstNode node) {
        return isNativeText(node) ? ((FunctionExpression) node).getArguments().stream() : Stream.empty();
    }

    /**
     * Returns the condition that one of SQLite's own date functions reads UTC in a comparison with the current date or
     * time of day, or null if no row can meet that condition.
     *
     * @param inUtc whether the functions get their timestamps converted to UTC
     */
    @Nullable String readsUtcDay(List<Expression> sides, boolean inUtc) {
        if (!recognizesUtcText(dates.storage())
                || sides.stream()
                        .flatMap(DateExpressions::termsOf)
                        .noneMatch(term ->
                                derivesFromNow(term) && (Kind.of(term) == Kind.DATE || Kind.of(term) == Kind.TIME))) {
            return null;
        }
        boolean readsOnlyNow = sides.stream().anyMatch(side -> isNativeText(side) && mentionsNow(side))
                && sides.stream().allMatch(side -> mentionsNow(side) || isCurrent(side));
        return sides.stream()
                .filter(side -> isNativeText(side) && !isLocalized(side))
                .flatMap(SqliteCalls::argumentsOfCall)
                .filter(source ->
                        (isTimestamp(Kind.of(source)) || Kind.of(source) == Kind.DATE) && !derivesFromNow(source))
                .findFirst()
                .map(source -> isReadInUtc(source, inUtc))
                .orElse(readsOnlyNow ? ALWAYS : null);
    }

    /** Returns the condition that SQLite's own date functions get a stored date or timestamp in UTC. */
    private String isReadInUtc(SqlAstNode source, boolean inUtc) {
        if (Kind.of(source) == Kind.DATE) {
            return isGeneratedDate(dates.operands().apply(source));
        }
        return inUtc
                        || Kind.of(source) == Kind.INSTANT
                        || (dates.storage().isNumeric() && !dates.storesMillis() && !isJulianMidnight(source))
                ? ALWAYS
                : dates.isForeignText(dates.operands().apply(source));
    }

    /**
     * Returns whether an argument may be the Julian day of a local midnight, which is the day before in UTC in zones
     * east of UTC.
     */
    private boolean isJulianMidnight(SqlAstNode argument) {
        return dates.storage().dateClass() == DateStorage.DateClass.REAL
                && termsOf(argument).anyMatch(term -> Kind.of(term) == Kind.DATE);
    }

    /**
     * Returns the sides of a comparison with one of SQLite's own date functions, with dates as text in one zone. After
     * {@link #withUtcText}, the current date is UTC's.
     */
    Stream<String> besideNativeText(List<Expression> sides) {
        boolean inUtc = dates.utcText() || sides.stream().anyMatch(SqliteCalls::mentionsNow);
        Kind untyped = kindOfCalls(sides);
        List<Expression> known = sides.stream()
                .filter(side -> !(side instanceof SqmParameterInterpretation))
                .toList();
        return sides.stream().map(side -> {
            if (isNativeText(side) && hasDateArgument((FunctionExpression) side)) {
                return nativeCall((FunctionExpression) side, inUtc);
            }
            return asText(side, known, side instanceof SqmParameterInterpretation ? untyped : null, inUtc);
        });
    }

    /**
     * Returns a value in the form of the calls' results.
     *
     * @param values the values of the comparison, including the calls; parameters may be omitted
     * @param untyped the kind of the value if Hibernate does not know its type
     */
    String asText(Expression value, List<Expression> values, @Nullable Kind untyped, boolean inUtc) {
        String stored = dates.operands().apply(value);
        if ((!derivesFromNow(value) && values.stream().anyMatch(this::mayReturnDriversForm))
                || isWindowOverText(value)) {
            return stored;
        }
        boolean hasNumber = values.stream()
                .anyMatch(other -> SqlTypes.isNumericType(typeOf(other))
                        || (other instanceof Literal literal && literal.getLiteralValue() instanceof Number));
        Kind kind = kindBeside(value, values, hasNumber ? null : untyped);
        String text = dates.text(value, kind, inUtc);
        if (Kind.of(value) == null && untyped != null && dates.storage().dateClass() == DateStorage.DateClass.TEXT) {
            // SQLite would take a shorter string, such as a year, for a Julian day.
            return "iif(length(%s)=%s,%s,%1$s)"
                    .formatted(stored, DateStorage.DEFAULT.pattern().length(), text);
        }
        // As text, a date sorts before its midnight, so both get the calls' form.
        List<Kind> results = values.stream()
                .map(SqliteCalls::kindOfCall)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (results.equals(List.of(Kind.DATE)) && kind != null && value instanceof SqmParameterInterpretation) {
            return "replace(" + text + ",' 00:00:00','')";
        }
        return results.equals(List.of(Kind.TIMESTAMP))
                        && kind == Kind.DATE
                        && !derivesFromNow(value)
                        && recognizesUtcText(dates.storage())
                ? "coalesce(datetime(%s),%s)".formatted(text, stored)
                : text;
    }

    /** Returns whether a value is a window function that may return SQLite's text. */
    private boolean isWindowOverText(SqlAstNode value) {
        return value instanceof Over<?> window
                && termsOf(window.getExpression()).anyMatch(mixed::includes);
    }

    /** Returns whether a call may format a date as the driver stores it, as applications did with release 0.5. */
    boolean mayReturnDriversForm(Expression call) {
        return mayFormat(call, dates.storage().isNumeric() ? NUMBER_FORMAT : NUMBER_FORMAT + "|.*(%f|\\.\\d+)");
    }

    /** Returns the kind of the first call's result, or null if no call returns a date or a time. */
    static @Nullable Kind kindOfCalls(List<Expression> values) {
        return values.stream()
                .map(SqliteCalls::kindOfCall)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Kind kindOfCall(Expression call) {
        return switch (nameOf(call).equals("strftime") ? String.valueOf(formatOf(call)) : nameOf(call)) {
            case "date", "%F", "%Y-%m-%d" -> Kind.DATE;
            case "time", "%T", "%H:%M:%S" -> Kind.TIME;
            case "datetime", "%F %T", "%Y-%m-%d %H:%M:%S" -> Kind.TIMESTAMP;
            default -> null;
        };
    }

    /**
     * Returns the kind of a value that is compared with SQLite's own date functions, or null if it is not a date.
     * Hibernate infers a local timestamp for a parameter beside the current time, even if the functions read an
     * instant.
     *
     * @param untyped the kind of a value whose type Hibernate does not know
     */
    private static @Nullable Kind kindBeside(Expression value, List<Expression> others, @Nullable Kind untyped) {
        Kind kind = Kind.of(value) == null ? untyped : Kind.of(value);
        return kind == Kind.TIMESTAMP
                        && value instanceof SqmParameterInterpretation
                        && (Kind.of(value) == null || others.stream().anyMatch(DateExpressions::derivesFromNow))
                        && others.stream()
                                .flatMap(SqliteCalls::argumentsOfCall)
                                .anyMatch(source -> Kind.of(source) == Kind.INSTANT)
                ? Kind.INSTANT
                : kind;
    }

    /**
     * Translates one of SQLite's own date functions for a {@linkplain NestedCalls nested comparison} with the current
     * time. The current time cannot follow each row's form there, so the call adapts instead.
     *
     * @param inUtc whether the call gets its timestamps converted to UTC
     * @param today the current date, if a result in UTC must be shifted by the days between the UTC date and the local
     *     date; otherwise null
     */
    String nativeCallBeside(Expression call, boolean inUtc, @Nullable Expression today) {
        String sql = nativeCall((FunctionExpression) call, inUtc || mentionsNow(call));
        String isUtc = today == null ? null : readsUtcDay(List.of(call, today), inUtc);
        return isUtc == null
                ? sql
                : "%s,iif(%s,%s,0)||' days')"
                        .formatted(sql.substring(0, sql.length() - 1), isUtc, dates.daysAheadOfUtc());
    }

    /** Translates a call of one of SQLite's own date functions, which cannot read milliseconds. */
    private String nativeCall(FunctionExpression call, boolean besideNow) {
        warnIfInUtc(call);
        // SQLite reads seconds only if the first modifier says so, and then in UTC.
        SqlAstNode modifier = call.getArguments().stream()
                .skip(nameOf(call).equals("strftime") ? 2 : 1)
                .findFirst()
                .orElse(null);
        boolean hasBareSeconds = dates.storage().dateClass() == DateStorage.DateClass.INTEGER
                && !dates.storesMillis()
                && (modifier == null || !(isLiteral(modifier, "unixepoch") || isLiteral(modifier, "auto")));
        boolean inUtc = besideNow || hasBareSeconds || call.getFunctionName().matches("julianday|unixepoch");
        boolean converts = dates.storage().isNumeric() ? dates.storesMillis() || hasBareSeconds : inUtc;
        boolean convertsDates = isNativeText(call)
                && call.getArguments().stream()
                        .noneMatch(argument -> argument instanceof Literal literal
                                && JULIAN_MODIFIER
                                        .matcher(String.valueOf(literal.getLiteralValue()))
                                        .matches());
        return call.getArguments().stream()
                .map(argument -> {
                    String stored = dates.operands().apply(argument);
                    if ((isWindowOverText(argument)
                                    && !dates.localZone().getRules().isFixedOffset())
                            || !(converts
                                    || derivesFromNow(argument)
                                    || (convertsDates && isJulianMidnight(argument)))) {
                        return stored;
                    }
                    String text = dates.text(argument, Kind.of(argument), inUtc);
                    return hasBareSeconds
                                    && Kind.of(argument) != null
                                    && modifier != null
                                    && !(modifier instanceof Literal)
                            ? "iif(lower(%s) in ('unixepoch','auto'),%s,%s)"
                                    .formatted(dates.operands().apply(modifier), stored, text)
                            : text;
                })
                .collect(Collectors.joining(",", call.getFunctionName() + "(", ")"));
    }

    private void warnIfInUtc(SqlAstNode call) {
        boolean returnsUtc = (impliesNow(call)
                        || argumentsOfCall(call)
                                .flatMap(DateExpressions::termsOf)
                                .anyMatch(this::mayBeReadInUtc))
                && !isLocalized(call)
                && !(formatOf(call) != null && mayFormat(call, NUMBER_FORMAT));
        if (returnsUtc && !dates.isInUtc()) {
            columns.warnOnce(
                    "functions",
                    "a query calls SQLite's " + nameOf(call) + "() on a time that SQLite reads in UTC, so the result"
                            + " may not match a local date or time in " + dates.localZone() + "; " + ADVICE
                            + ", and date_class=iso");
        }
    }

    private boolean mayBeReadInUtc(SqlAstNode source) {
        if (derivesFromNow(source)) {
            return isTimestamp(Kind.of(source))
                    && (Kind.of(source) == Kind.INSTANT || recognizesUtcText(dates.storage()));
        }
        return isLiteral(source, "now")
                || (Kind.of(source) == Kind.TIME && dates.storage().dateClass() == DateStorage.DateClass.REAL)
                || (isTimestamp(Kind.of(source))
                        && (ALWAYS.equals(isReadInUtc(source, false)) || mixed.includes(source)));
    }
}
