package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.jspecify.annotations.Nullable;

/**
 * A comparison whose sides may be dates in different forms. A column stays unconverted if possible, so that SQLite can
 * use its index.
 *
 * @param format the comparison's SQL, with {@code %s} for each side
 */
record DateComparison(
        DateExpressions dates, MixedDates mixed, SqliteCalls calls, List<Expression> sides, String format) {

    /** Returns the SQL, or null if the sides need no conversion. */
    @Nullable String translate(IndexBounds bounds) {
        if (sides.stream().anyMatch(this::isGenerated)
                && sides.stream().allMatch(side -> isGenerated(side) || isConstant(side))) {
            return withGeneratedText();
        }
        if (sides.stream().anyMatch(SqliteCalls::isNativeText)) {
            return readsUtcDay() != null
                    ? converted()
                    : bounds.narrow(
                            converted(), format, calls.besideNativeText(sides).toList());
        }
        List<Kind> kinds = sides.stream().map(Kind::of).filter(Objects::nonNull).toList();
        if (kinds.size() < sides.size()) {
            return null;
        }
        return dates.storage().isNumeric() ? withNumbers() : withText(kinds);
    }

    private String with(Function<Expression, String> form) {
        return format.formatted(sides.stream().map(form).toArray());
    }

    private String stored(Expression side) {
        return dates.operands().apply(side);
    }

    private String converted() {
        if (sides.stream().noneMatch(SqliteCalls::isNativeText)) {
            return with(side -> dates.comparing(sides).as(Kind.INSTANT, side));
        }
        String local = format.formatted(calls.besideNativeText(sides).toArray());
        String isUtc = readsUtcDay();
        return isUtc == null
                ? local
                : "iif(%s,%s,%s)"
                        .formatted(
                                isUtc,
                                format.formatted(calls.withUtcText()
                                        .besideNativeText(sides)
                                        .toArray()),
                                local);
    }

    private @Nullable String readsUtcDay() {
        return calls.readsUtcDay(sides, sides.stream().anyMatch(SqliteCalls::mentionsNow));
    }

    private List<Expression> columns() {
        return sides.stream().filter(side -> side.getColumnReference() != null).toList();
    }

    private boolean isMixed(Expression side) {
        return DateExpressions.partsOf(side).anyMatch(mixed::includes);
    }

    private boolean isGenerated(Expression side) {
        return DateExpressions.isTimestamp(Kind.of(side)) && mixed.isGeneratedText(side);
    }

    private static boolean isConstant(Expression side) {
        if (SqliteCalls.isNativeText(side)) {
            return ((FunctionExpression) side)
                    .getArguments().stream()
                            .allMatch(argument -> argument instanceof Literal && Kind.of(argument) == null);
        }
        return (DateExpressions.isTimestamp(Kind.of(side)) || Kind.of(side) == Kind.DATE)
                && (side instanceof SqmParameterInterpretation
                        || side instanceof Literal
                        || DateExpressions.derivesFromNow(side));
    }

    /** Converts the constants to the form of generated timestamps. */
    private String withGeneratedText() {
        List<Expression> generated = sides.stream().filter(this::isGenerated).toList();
        Expression first = generated.get(0);
        String text = with(side -> isGenerated(side) || SqliteCalls.isNativeText(side)
                ? stored(side)
                : dates.comparing(sides).asTextOf(first, side));
        // Native SQL may still bind a number, which sorts before all text. A join needs a plain comparison.
        return dates.storage().isNumeric() && generated.size() == 1
                ? "(%1$s and +%2$s>='' or %2$s<'' and %3$s)".formatted(text, stored(first), converted())
                : text;
    }

    private @Nullable String withNumbers() {
        List<Expression> columns = columns();
        boolean hasNow = sides.stream().flatMap(DateExpressions::partsOf).anyMatch(DateExpressions::derivesFromNow);
        if (sides.stream()
                .anyMatch(side ->
                        side.getColumnReference() == null && (isMixed(side) || (hasNow && mixed.wasEmpty(side))))) {
            return converted();
        }
        boolean checksForText = sides.stream().anyMatch(side -> isMixed(side) || side instanceof FunctionExpression)
                || (columns.size() == 1 && mixed.checksForText(columns.get(0)));
        if (columns.isEmpty() || !checksForText) {
            return null;
        }
        // SQL's current_timestamp writes text, which sorts after all numbers. Two ranges keep an index usable.
        String hasText = columns.stream().map(column -> stored(column) + ">=''").collect(Collectors.joining(" or "));
        return "(%1$s and (%2$s) is not true or (%2$s) and %3$s)".formatted(with(this::stored), hasText, converted());
    }

    private @Nullable String withText(List<Kind> kinds) {
        if (sides.stream().anyMatch(this::isMixed)
                || (sides.stream().anyMatch(DateExpressions::derivesFromNow)
                        && sides.stream().anyMatch(this::mayHaveGotUtcText))) {
            return converted();
        }
        if (Set.copyOf(kinds).size() == 1) {
            return null;
        }
        // Prefer the form of a column. A date cannot hold the other side's time.
        Kind common = columns().stream()
                .map(Kind::of)
                .filter(kind -> kind != Kind.DATE)
                .findFirst()
                .orElse(Collections.max(kinds));
        return with(side -> Kind.of(side) == common ? stored(side) : dates.as(common, side));
    }

    /**
     * Returns whether another instance may have stored the current time in a form that the driver's text does not
     * match.
     */
    private boolean mayHaveGotUtcText(Expression side) {
        boolean isUtc = Kind.of(side) == Kind.INSTANT
                || (Kind.of(side) == Kind.TIMESTAMP
                        && dates.localZone().normalized().equals(ZoneOffset.UTC));
        return !isUtc && DateExpressions.recognizesUtcText(dates.storage()) && mixed.wasEmpty(side);
    }
}
