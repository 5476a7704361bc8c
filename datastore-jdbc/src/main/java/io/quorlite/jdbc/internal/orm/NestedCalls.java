package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of SQLite's own date functions with the current time in one query, where a tuple, a subquery or a
 * conditional expression encloses either. Both become text in one zone, so that the result equals that of the plain
 * {@link DateComparison}.
 */
final class NestedCalls {
    private final DateExpressions dates;
    private final MixedDates mixed;

    /** The current time with which each call is compared. A current time maps to itself. */
    private final Map<SqlAstNode, Expression> comparedTimes = new IdentityHashMap<>();

    /** The current dates that count from UTC's today, because a call may read UTC text. */
    private final Set<SqlAstNode> utcDates = Collections.newSetFromMap(new IdentityHashMap<>());

    NestedCalls(DateExpressions dates, MixedDates mixed) {
        this.dates = dates;
        this.mixed = mixed;
    }

    static boolean yieldsCall(Expression side) {
        return Operands.resultsOf(side).anyMatch(DateExpressions::isNativeText);
    }

    static boolean yieldsNow(Expression side) {
        return Operands.resultsOf(side).anyMatch(DateExpressions::derivesFromNow);
    }

    /** Returns whether one of a comparison's sides encloses a call or the current time. */
    static boolean isNested(List<Expression> sides) {
        return sides.stream()
                .filter(side -> !DateExpressions.isNativeText(side) && !DateExpressions.derivesFromNow(side))
                .flatMap(side -> Operands.rowsOf(side).stream().flatMap(List::stream))
                .anyMatch(value -> yieldsCall(value) || yieldsNow(value));
    }

    /** Marks the calls and the current times that a condition compares, and returns whether there are any. */
    boolean match(List<Expression> sides) {
        boolean matched = false;
        for (List<Expression> position : Operands.positionsOf(sides)) {
            List<Expression> values =
                    position.stream().flatMap(Operands::resultsOf).toList();
            List<Expression> calls =
                    values.stream().filter(DateExpressions::isNativeText).toList();
            List<Expression> times =
                    values.stream().filter(DateExpressions::derivesFromNow).toList();
            if (calls.isEmpty() || times.isEmpty() || !DateExpressions.recognizesUtcText(dates.storage())) {
                continue;
            }
            matched = true;
            calls.forEach(call -> comparedTimes.put(call, times.get(0)));
            times.forEach(time -> comparedTimes.put(time, time));
            // Beside UTC's today, a local day moves too, and then matches no other value. Known UTC text does not move.
            if (dates.readsUtcDay(values) != null
                    && (calls.size() + times.size() == values.size()
                            || (values.stream().noneMatch(NestedCalls::hasDriversForm)
                                    && calls.stream()
                                            .flatMap(DateExpressions::termsOf)
                                            .anyMatch(mixed::includes)))) {
                utcDates.addAll(times);
            }
        }
        return matched;
    }

    private static boolean hasDriversForm(Expression value) {
        return value instanceof SqmParameterInterpretation
                || (Kind.of(value) != null && !DateExpressions.derivesFromNow(value));
    }

    /**
     * Returns a {@linkplain #match matched} comparison with its other dates as text too, or null if it compares tuples.
     *
     * @param format the comparison's SQL, with {@code %s} for each side
     */
    @Nullable String compare(List<Expression> sides, String format) {
        if (Operands.positionsOf(sides).size() > 1) {
            return null;
        }
        Kind kind = Kind.of(sides.stream()
                .flatMap(Operands::resultsOf)
                .filter(DateExpressions::derivesFromNow)
                .findFirst()
                .orElseThrow());
        return format.formatted(sides.stream()
                .map(side -> Operands.resultsOf(side).anyMatch(NestedCalls::hasDriversForm)
                        ? dates.text(
                                side, Kind.of(side) == null ? kind : Kind.of(side), DateExpressions.isTimestamp(kind))
                        : dates.operands().apply(side))
                .toArray());
    }

    /** Returns the SQL of a marked call or current time, or null for any other expression. */
    @Nullable String translate(Expression value) {
        Expression now = comparedTimes.get(value);
        if (now == null) {
            return null;
        }
        return DateExpressions.isNativeText(value)
                ? dates.nativeCallBeside(value, now, utcDates.contains(now))
                : (utcDates.contains(now) ? dates.withUtcText() : dates).text(now, Kind.of(now), true);
    }
}
