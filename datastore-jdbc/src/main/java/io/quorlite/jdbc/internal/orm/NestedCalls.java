package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons with SQLite's own date functions in one query that {@link DateComparison} cannot translate, for
 * example because a tuple, a subquery or a conditional expression encloses one side. The calls, the current times and
 * the stored dates become text in one zone.
 */
final class NestedCalls {
    private final DateExpressions dates;
    private final MixedDates mixed;
    private final SqliteCalls calls;

    /** The SQL of each marked call, current time and selection of a subquery. */
    private final Map<SqlAstNode, Supplier<String>> marked = new IdentityHashMap<>();

    /** Returns the SQL that stands for a range within the {@link RangeBudget}. */
    private final UnaryOperator<String> optional;

    NestedCalls(SqliteCalls calls, UnaryOperator<String> optional) {
        this.optional = optional;
        this.calls = calls;
        dates = calls.dates();
        mixed = calls.mixed();
    }

    IndexBounds boundsOf(List<Expression> sides) {
        return new IndexBounds(dates, mixed, sides, optional);
    }

    static boolean yieldsCall(Expression side) {
        return Operands.resultsOf(side).anyMatch(SqliteCalls::isNativeText);
    }

    /** Returns whether a side of a comparison has a call at any position of its rows. */
    static boolean hasCall(Expression side) {
        return Operands.rowsOf(side).stream().flatMap(List::stream).anyMatch(NestedCalls::yieldsCall);
    }

    private static boolean yieldsNow(Expression side) {
        return Operands.resultsOf(side).anyMatch(SqliteCalls::isCurrent);
    }

    /** Returns whether one of a comparison's sides encloses a call or the current time. */
    static boolean isNested(List<Expression> sides) {
        return sides.stream()
                .filter(side -> !SqliteCalls.isNativeText(side) && !DateExpressions.derivesFromNow(side))
                .flatMap(side -> Operands.rowsOf(side).stream().flatMap(List::stream))
                .anyMatch(value -> yieldsCall(value) || yieldsNow(value));
    }

    /**
     * Translates a comparison, or returns null if the caller must render its sides.
     *
     * @param format the comparison's SQL, with {@code %s} for each side
     */
    @Nullable String compare(List<Expression> sides, String format) {
        List<Expression> values = valuesOf(sides);
        if (!(isNested(sides) || isIso() || (sides.size() > 2 && isLocalTime(values))) || !markComparisons(sides)) {
            return new DateComparison(dates, mixed, calls, sides, format).translate(boundsOf(sides));
        }
        List<List<String>> texts = sidesAsText(sides);
        // A select list takes a tuple's items without parentheses.
        String sql = format.replaceAll("(?<!select )%s", "(%s)")
                .formatted(texts.stream().map(row -> String.join(",", row)).toArray());
        return boundsOf(sides)
                .narrow(sql, format, texts.stream().map(row -> row.get(0)).toList());
    }

    /** Marks a comparison with the rows of a subquery, and returns the SQL of the value, or null if it is unchanged. */
    @Nullable String compareWithRows(Expression value, SelectStatement query) {
        List<Expression> sides = List.of(value, query);
        return markComparisons(sides)
                ? "(" + String.join(",", sidesAsText(sides).get(0)) + ")"
                : null;
    }

    /** Returns the values of each side, in which the stored dates beside a call become text. */
    private List<List<String>> sidesAsText(List<Expression> sides) {
        List<List<String>> sql = new ArrayList<>();
        for (Expression side : sides) {
            if (side instanceof SelectStatement query) {
                query.getQueryPart().visitQuerySpecs(part -> markSelections(part, sides, query));
                sql.add(List.of(dates.operands().apply(query)));
            } else {
                List<Expression> row = Operands.rowsOf(side).get(0);
                sql.add(IntStream.range(0, row.size())
                        .mapToObj(i -> Objects.requireNonNullElseGet(
                                storedAsText(row.get(i), i, side, sides),
                                () -> dates.operands().apply(row.get(i))))
                        .toList());
            }
        }
        return sql;
    }

    private void markSelections(QuerySpec part, List<Expression> sides, SelectStatement side) {
        List<SqlSelection> selections = part.getSelectClause().getSqlSelections();
        for (int i = 0; i < selections.size(); i++) {
            String text = storedAsText(selections.get(i).getExpression(), i, side, sides);
            if (text != null) {
                marked.put(selections.get(i), () -> text);
            }
        }
    }

    /** Returns a side's value at a position of its rows as text, or null if the value needs no conversion. */
    private @Nullable String storedAsText(Expression value, int index, Expression side, List<Expression> sides) {
        List<List<Expression>> positions = Operands.positionsOf(sides);
        List<Expression> position = index < positions.size() ? positions.get(index) : List.of();
        if (position.stream().noneMatch(NestedCalls::yieldsCall)
                || Operands.resultsOf(value).noneMatch(NestedCalls::mayHaveDriversForm)
                || (DateExpressions.isTimestamp(Kind.of(value)) && mixed.isGeneratedText(value))) {
            return null;
        }
        List<Expression> values = valuesOf(position);
        int leftRows = Operands.rowsOf(sides.get(0)).size();
        List<Expression> opposite = valuesOf(
                side == sides.get(0) ? position.subList(leftRows, position.size()) : position.subList(0, leftRows));
        boolean inUtc =
                values.stream().anyMatch(NestedCalls::isCurrentTimestamp) ? !isLocalTime(values) : isOnlyNow(opposite);
        return calls.asText(value, values, kindOf(values), inUtc);
    }

    /** Returns whether each of a side's values is the current timestamp, or a call that reads it in UTC. */
    private static boolean isOnlyNow(List<Expression> side) {
        return !side.isEmpty() && side.stream().allMatch(SqliteCalls::mentionsNow);
    }

    /** Returns the kind of a comparison's untyped values, or null if they need not be dates. */
    private static @Nullable Kind kindOf(List<Expression> values) {
        return Stream.concat(values.stream().filter(DateExpressions::derivesFromNow), values.stream())
                .map(Kind::of)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(SqliteCalls.kindOfCalls(values));
    }

    /** Marks the calls and the current times of a condition, and returns whether its other dates must become text. */
    private boolean markComparisons(List<Expression> sides) {
        boolean found = false;
        int leftRows = Operands.rowsOf(sides.get(0)).size();
        for (List<Expression> position : Operands.positionsOf(sides)) {
            if (position.stream().noneMatch(NestedCalls::yieldsCall)) {
                continue;
            }
            List<Expression> left = valuesOf(position.subList(0, leftRows));
            List<Expression> right = valuesOf(position.subList(leftRows, position.size()));
            if (isIso() && (comparesInstantWithNow(left, right) || comparesInstantWithNow(right, left))) {
                requireOneZone(left, right);
                requireOneZone(right, left);
                valuesOf(position).stream()
                        .flatMap(DateExpressions::termsOf)
                        .filter(DateExpressions::derivesFromNow)
                        .forEach(now -> marked.put(now, () -> dates.currentInUtc(now)));
            } else if (DateExpressions.recognizesUtcText(dates.storage())) {
                boolean isLocal = isLocalTime(valuesOf(position));
                mark(left, right, isLocal);
                mark(right, left, isLocal);
                found = true;
            }
        }
        return found;
    }

    private static List<Expression> valuesOf(List<Expression> side) {
        return side.stream()
                .flatMap(Operands::resultsOf)
                .filter(value -> !(value instanceof Literal literal && literal.getLiteralValue() == null))
                .toList();
    }

    private boolean isIso() {
        return dates.storage().dateClass() == DateStorage.DateClass.ISO;
    }

    /** Returns whether one side has a call that reads an instant, and the opposite side has the current time. */
    private static boolean comparesInstantWithNow(List<Expression> side, List<Expression> opposite) {
        return opposite.stream().anyMatch(SqliteCalls::isCurrent)
                && side.stream().anyMatch(SqliteCalls::readsInstant);
    }

    /**
     * Rejects a comparison that may need the current time both in UTC and in the local zone. Only {@code iso} can be so
     * strict, because no query of release 0.5 ran with it.
     */
    private void requireOneZone(List<Expression> side, List<Expression> opposite) {
        if (dates.isInUtc() || !comparesInstantWithNow(side, opposite)) {
            return;
        }
        boolean isLocalNow = opposite.stream()
                .flatMap(DateExpressions::termsOf)
                .map(DateExpressions::nameOf)
                .anyMatch(name -> name.matches("local.*|current_(date|time)"));
        if (side.stream()
                .anyMatch(value -> SqliteCalls.readsInstant(value)
                        ? isLocalNow && SqliteCalls.mayAddOffset(value)
                        : !SqliteCalls.isCurrent(value) && readsLocalTime(value))) {
            throw new IllegalArgumentException("Quorlite cannot tell whether the current time is local or in UTC,"
                    + " because the query compares it with SQLite's date function of an instant, and also with a local"
                    + " date or an offset; " + SqliteCalls.ADVICE);
        }
    }

    private static boolean readsLocalTime(Expression value) {
        return SqliteCalls.isLocalized(value)
                || DateExpressions.termsOf(value)
                        .filter(term -> !(term instanceof SqmParameterInterpretation))
                        .map(Kind::of)
                        .anyMatch(kind -> kind == Kind.DATE || kind == Kind.TIME || kind == Kind.TIMESTAMP);
    }

    /**
     * Returns whether the current timestamp must be a local time, because the calls read local times and are also
     * compared with a value that may be a string.
     */
    private boolean isLocalTime(List<Expression> values) {
        List<Expression> calls =
                values.stream().filter(SqliteCalls::isNativeText).toList();
        return values.stream().anyMatch(NestedCalls::isCurrentTimestamp)
                && values.stream().anyMatch(SqliteCalls::mayBeString)
                && (!dates.storage().isNumeric() || dates.storesMillis())
                && calls.stream().anyMatch(call -> !SqliteCalls.mayBeString(call))
                && calls.stream().noneMatch(call -> SqliteCalls.mentionsNow(call) || SqliteCalls.readsInstant(call))
                && calls.stream().flatMap(DateExpressions::termsOf).noneMatch(mixed::includes);
    }

    private static boolean isCurrentTimestamp(Expression value) {
        return DateExpressions.derivesFromNow(value) && DateExpressions.isTimestamp(Kind.of(value));
    }

    /**
     * Marks one side's values. If a call reads UTC and the opposite side is only the current date, each row's result is
     * shifted by the days between the UTC date and the local date. If the opposite side has other values too, the
     * current date is taken in UTC instead.
     */
    private void mark(List<Expression> own, List<Expression> opposite, boolean isLocal) {
        boolean inUtc = !isLocal && convertsToUtc(own, opposite);
        Expression today = isOnlyToday(opposite) && !opposite.isEmpty() ? opposite.get(0) : null;
        for (Expression value : own) {
            if (isLocal && isCurrentTimestamp(value)) {
                marked.put(value, () -> dates.asLocalText(value));
            } else if (SqliteCalls.isCurrent(value)) {
                // If both sides have the current date, it is in one zone on both.
                boolean isUtc = !isOnlyToday(own)
                        && !opposite.stream().allMatch(SqliteCalls::isCurrent)
                        && readsUtc(opposite, own, value)
                        && (opposite.stream().noneMatch(SqliteCalls::isCurrent) || readsUtc(own, opposite, value));
                SqliteCalls zone = isUtc ? calls.withUtcText() : calls;
                marked.put(
                        value,
                        () -> SqliteCalls.isNativeText(value)
                                ? zone.nativeCallBeside(value, true, null)
                                : zone.dates().text(value, Kind.of(value), true));
            } else if (SqliteCalls.isNativeText(value)) {
                marked.put(value, () -> calls.nativeCallBeside(value, inUtc, today));
            }
        }
    }

    private static boolean isOnlyToday(List<Expression> side) {
        return side.stream()
                .allMatch(value -> SqliteCalls.isCurrent(value)
                        && DateExpressions.termsOf(value).anyMatch(term -> Kind.of(term) == Kind.DATE));
    }

    /**
     * Returns whether one side's calls get their timestamps in UTC, because the comparison has the current timestamp.
     */
    private static boolean convertsToUtc(List<Expression> own, List<Expression> opposite) {
        if (Stream.concat(own.stream(), opposite.stream()).noneMatch(SqliteCalls::isCurrent)) {
            return isOnlyNow(opposite); // any other value may be a local time
        }
        return opposite.stream().anyMatch(SqliteCalls::mentionsNow)
                || own.stream().anyMatch(NestedCalls::isCurrentTimestamp);
    }

    /** Returns whether each of one side's values is the current time, or a call that is known to read UTC. */
    private boolean readsUtc(List<Expression> own, List<Expression> opposite, Expression today) {
        return own.stream().filter(value -> !SqliteCalls.isCurrent(value)).allMatch(value -> {
            String condition = calls.readsUtcDay(List.of(value, today), convertsToUtc(own, opposite));
            return SqliteCalls.ALWAYS.equals(condition)
                    || (condition != null && DateExpressions.termsOf(value).anyMatch(mixed::includes));
        });
    }

    /** Returns whether a value is a parameter, or a date other than the current time. */
    private static boolean mayHaveDriversForm(Expression value) {
        return value instanceof SqmParameterInterpretation
                || (Kind.of(value) != null && !DateExpressions.derivesFromNow(value));
    }

    /** Returns the SQL of a marked node, or null for any other node. */
    @Nullable String translate(SqlAstNode value) {
        Supplier<String> sql = marked.get(value);
        return sql == null ? null : sql.get();
    }
}
