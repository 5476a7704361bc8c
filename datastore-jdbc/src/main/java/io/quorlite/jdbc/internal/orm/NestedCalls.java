package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of SQLite's own date functions with the current time in one query that {@link DateComparison} cannot
 * translate, for example because a tuple, a subquery or a conditional expression encloses one side. The calls and the
 * current times become text in one zone.
 */
final class NestedCalls {
    private final DateExpressions dates;
    private final MixedDates mixed;

    /** The SQL of each marked call and current time. */
    private final Map<SqlAstNode, Supplier<String>> marked = new IdentityHashMap<>();

    NestedCalls(DateExpressions dates, MixedDates mixed) {
        this.dates = dates;
        this.mixed = mixed;
    }

    static boolean yieldsCall(Expression side) {
        return Operands.resultsOf(side).anyMatch(DateExpressions::isNativeText);
    }

    static boolean yieldsNow(Expression side) {
        return Operands.resultsOf(side).anyMatch(DateExpressions::isCurrent);
    }

    /** Returns whether one of a comparison's sides encloses a call or the current time. */
    static boolean isNested(List<Expression> sides) {
        return sides.stream()
                .filter(side -> !DateExpressions.isNativeText(side) && !DateExpressions.derivesFromNow(side))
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
            return new DateComparison(dates, mixed, sides, format).translate();
        }
        if (Operands.positionsOf(sides).size() > 1) {
            return null;
        }
        Kind kind = kindOf(values);
        boolean inUtc = values.stream().anyMatch(NestedCalls::isCurrentTimestamp) && !isLocalTime(values);
        return format.formatted(sides.stream()
                .map(side -> Operands.resultsOf(side).anyMatch(NestedCalls::mayHaveDriversForm)
                        ? dates.text(side, DateExpressions.kindBeside(side, values, kind), inUtc)
                        : dates.operands().apply(side))
                .toArray());
    }

    /** Returns the kind of a comparison's untyped values, or null if they need not be dates. */
    private static @Nullable Kind kindOf(List<Expression> values) {
        return Stream.concat(values.stream().filter(DateExpressions::derivesFromNow), values.stream())
                .map(Kind::of)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(DateExpressions.kindOfCalls(values));
    }

    /** Marks the calls and the current times of a condition, and returns whether its other dates must become text. */
    boolean markComparisons(List<Expression> sides) {
        boolean found = false;
        int leftRows = Operands.rowsOf(sides.get(0)).size();
        for (List<Expression> position : Operands.positionsOf(sides)) {
            if (position.stream().noneMatch(NestedCalls::yieldsCall)
                    || position.stream().noneMatch(NestedCalls::yieldsNow)) {
                continue;
            }
            List<Expression> left = valuesOf(position.subList(0, leftRows));
            List<Expression> right = valuesOf(position.subList(leftRows, position.size()));
            if (isIso() && (comparesInstantWithNow(left, right) || comparesInstantWithNow(right, left))) {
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

    /** Returns whether one side's calls all read an instant, and the opposite side has the current time. */
    private static boolean comparesInstantWithNow(List<Expression> side, List<Expression> opposite) {
        return opposite.stream().anyMatch(DateExpressions::isCurrent)
                && side.stream().anyMatch(DateExpressions::readsInstant)
                && side.stream()
                        .allMatch(value -> DateExpressions.readsInstant(value) || DateExpressions.isCurrent(value));
    }

    /**
     * Returns whether the current timestamp must be a local time, because the calls read local times and are also
     * compared with a value that may be a string.
     */
    private boolean isLocalTime(List<Expression> values) {
        List<Expression> calls =
                values.stream().filter(DateExpressions::isNativeText).toList();
        return values.stream().anyMatch(NestedCalls::isCurrentTimestamp)
                && values.stream().anyMatch(DateExpressions::mayBeString)
                && (!dates.storage().isNumeric() || dates.storesMillis())
                && calls.stream().anyMatch(call -> !DateExpressions.mayBeString(call))
                && calls.stream()
                        .noneMatch(call -> DateExpressions.mentionsNow(call) || DateExpressions.readsInstant(call))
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
            } else if (DateExpressions.isCurrent(value)) {
                // If both sides have the current date, it is in one zone on both.
                boolean isUtc = !isOnlyToday(own)
                        && !opposite.stream().allMatch(DateExpressions::isCurrent)
                        && readsUtc(opposite, own, value)
                        && (opposite.stream().noneMatch(DateExpressions::isCurrent) || readsUtc(own, opposite, value));
                DateExpressions zone = isUtc ? dates.withUtcText() : dates;
                marked.put(
                        value,
                        () -> DateExpressions.isNativeText(value)
                                ? zone.nativeCallBeside(value, true, null)
                                : zone.text(value, Kind.of(value), true));
            } else if (DateExpressions.isNativeText(value)) {
                marked.put(value, () -> dates.nativeCallBeside(value, inUtc, today));
            }
        }
    }

    private static boolean isOnlyToday(List<Expression> side) {
        return side.stream()
                .allMatch(value -> DateExpressions.isCurrent(value)
                        && DateExpressions.termsOf(value).anyMatch(term -> Kind.of(term) == Kind.DATE));
    }

    /**
     * Returns whether one side's calls get their timestamps in UTC, because the comparison has the current timestamp.
     */
    private static boolean convertsToUtc(List<Expression> own, List<Expression> opposite) {
        return opposite.stream().anyMatch(DateExpressions::mentionsNow)
                || own.stream().anyMatch(NestedCalls::isCurrentTimestamp);
    }

    /** Returns whether each of one side's values is the current time, or a call that is known to read UTC. */
    private boolean readsUtc(List<Expression> own, List<Expression> opposite, Expression today) {
        return own.stream().filter(value -> !DateExpressions.isCurrent(value)).allMatch(value -> {
            String condition = dates.readsUtcDay(List.of(value, today), convertsToUtc(own, opposite));
            return DateExpressions.ALWAYS.equals(condition)
                    || (condition != null && DateExpressions.termsOf(value).anyMatch(mixed::includes));
        });
    }

    /** Returns whether a value is a parameter, or a date other than the current time. */
    private static boolean mayHaveDriversForm(Expression value) {
        return value instanceof SqmParameterInterpretation
                || (Kind.of(value) != null && !DateExpressions.derivesFromNow(value));
    }

    /** Returns the SQL of a marked call or current time, or null for any other expression. */
    @Nullable String translate(Expression value) {
        Supplier<String> sql = marked.get(value);
        return sql == null ? null : sql.get();
    }
}
