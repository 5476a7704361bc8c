package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of SQLite's own date functions with the current time in one query, where a tuple, a subquery or a
 * conditional expression encloses either. Both become text in one zone, so that the result equals that of the plain
 * {@link DateComparison}.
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
        return Operands.resultsOf(side).anyMatch(DateExpressions::derivesFromNow);
    }

    /** Returns whether one of a comparison's sides encloses a call or the current time. */
    static boolean isNested(List<Expression> sides) {
        return sides.stream()
                .filter(side -> !DateExpressions.isNativeText(side) && !DateExpressions.derivesFromNow(side))
                .flatMap(side -> Operands.rowsOf(side).stream().flatMap(List::stream))
                .anyMatch(value -> yieldsCall(value) || yieldsNow(value));
    }

    /** Marks the calls and the current times that meet in a condition, and returns whether there are any. */
    boolean markComparisons(List<Expression> sides) {
        boolean found = false;
        int leftRows = Operands.rowsOf(sides.get(0)).size();
        for (List<Expression> position : Operands.positionsOf(sides)) {
            if (position.stream().anyMatch(NestedCalls::yieldsCall)
                    && position.stream().anyMatch(NestedCalls::yieldsNow)
                    && DateExpressions.recognizesUtcText(dates.storage())) {
                List<Expression> left = valuesOf(position.subList(0, leftRows));
                List<Expression> right = valuesOf(position.subList(leftRows, position.size()));
                mark(left, right);
                mark(right, left);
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

    /**
     * Marks one side's values. A call that reads UTC's day must meet UTC's today, so the call moves by the difference
     * from the local today, row by row. If the call must also match a local value, the current date moves instead.
     */
    private void mark(List<Expression> own, List<Expression> opposite) {
        boolean inUtc = convertsToUtc(own, opposite);
        Expression today = isOnlyNow(opposite) && !opposite.isEmpty() ? opposite.get(0) : null;
        for (Expression value : own) {
            if (DateExpressions.isNativeText(value)) {
                marked.put(value, () -> dates.nativeCallBeside(value, inUtc, today));
            } else if (DateExpressions.derivesFromNow(value)) {
                // Current dates on both sides move together or not at all.
                boolean moves = !isOnlyNow(own)
                        && !isOnlyNow(opposite)
                        && isUtcDay(opposite, own, value)
                        && (opposite.stream().noneMatch(DateExpressions::derivesFromNow)
                                || isUtcDay(own, opposite, value));
                marked.put(value, () -> (moves ? dates.withUtcText() : dates).text(value, Kind.of(value), true));
            }
        }
    }

    private static boolean isOnlyNow(List<Expression> side) {
        return side.stream().allMatch(DateExpressions::derivesFromNow);
    }

    /** Returns whether one side's calls get their timestamps in UTC, because the opposite side is in UTC. */
    private static boolean convertsToUtc(List<Expression> own, List<Expression> opposite) {
        return opposite.stream().anyMatch(DateExpressions::mentionsNow)
                || (own.stream().filter(DateExpressions::derivesFromNow).anyMatch(DateExpressions::mentionsNow)
                        && opposite.stream().anyMatch(NestedCalls::hasDriversForm));
    }

    /** Returns whether each of one side's values is the current time, or a call that is known to read UTC's day. */
    private boolean isUtcDay(List<Expression> own, List<Expression> opposite, Expression today) {
        return own.stream()
                .filter(value -> !DateExpressions.derivesFromNow(value))
                .allMatch(value -> {
                    String condition = dates.readsUtcDay(List.of(value, today), convertsToUtc(own, opposite));
                    return DateExpressions.ALWAYS.equals(condition)
                            || (condition != null
                                    && DateExpressions.termsOf(value).anyMatch(mixed::includes));
                });
    }

    private static boolean hasDriversForm(Expression value) {
        return value instanceof SqmParameterInterpretation
                || (Kind.of(value) != null && !DateExpressions.derivesFromNow(value));
    }

    /**
     * Returns a {@linkplain #markComparisons marked} comparison with its other dates as text too, or null if it
     * compares tuples.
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
        Supplier<String> sql = marked.get(value);
        return sql == null ? null : sql.get();
    }
}
