package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.sql.ast.spi.AbstractSqlAstWalker;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/**
 * The redundant ranges that keep an index usable if a comparison with one of SQLite's own date functions converts a
 * column. A range includes all stored text that meets the comparison, so the comparison still selects the rows.
 *
 * @param sides the sides of the comparison
 * @param optional returns the SQL that stands for a range within the {@link RangeBudget}
 */
record IndexBounds(DateExpressions dates, MixedDates mixed, List<Expression> sides, UnaryOperator<String> optional) {
    /** The longest {@code IN} list that gets a range for each item. SQLite limits the depth of an expression. */
    private static final int ITEMS_MAX = 100;

    /**
     * Returns a comparison together with its ranges.
     *
     * @param format the comparison's SQL, with {@code %s} for each side
     * @param texts the SQL of each side as text, or of a tuple's first item
     */
    String narrow(String comparison, String format, List<String> texts) {
        List<String> ranges = new ArrayList<>();
        // The format without its placeholders is the operator.
        switch (format.replaceAll("%s,?", "").strip()) {
            case "<", "<=" -> addOrder(ranges, texts, 0, 1);
            case ">", ">=" -> addOrder(ranges, texts, 1, 0);
            case "between  and" -> {
                addRange(ranges, texts, 0, 1, 2);
                addRange(ranges, texts, 1, -1, 0);
                addRange(ranges, texts, 2, 0, -1);
            }
            case "=" -> {
                addRange(ranges, texts, 0, 1, 1);
                addRange(ranges, texts, 1, 0, 0);
            }
            case "in ()" -> {
                List<String> items = new ArrayList<>();
                IntStream.range(1, Math.min(sides.size(), ITEMS_MAX + 1)).forEach(i -> addRange(items, texts, 0, i, i));
                if (!items.isEmpty() && items.size() == sides.size() - 1) {
                    ranges.add(items.stream().collect(Collectors.joining(" or ", "(", ")")));
                }
            }
            default -> {} // no range is implied by a negation, or known for another operator
        }
        return ranges.isEmpty()
                ? comparison
                : "(" + optional.apply(String.join(" and ", ranges)) + " and " + comparison + ")";
    }

    /**
     * Returns the range from the least to the greatest row of the subquery that is the second side, or null if no index
     * can help. The range may be false where {@code IN} is null, so it suits only a filter.
     *
     * @param text the SQL of the first side as text
     * @param rows the SQL of the subquery
     */
    @Nullable String spanOfRows(String text, String rows) {
        Expression column = sides.get(0);
        if (!isConverted(column, text) || !isIndependent(sides.get(1), column)) {
            return null;
        }
        String bound = "(with quorlite_rows(v) as %s select %s from quorlite_rows)";
        return optional.apply(
                range(column, bound.formatted(rows, lower("min(v)")), bound.formatted(rows, upper(column, "max(v)"))));
    }

    private void addOrder(List<String> ranges, List<String> texts, int less, int greater) {
        addRange(ranges, texts, less, -1, greater);
        addRange(ranges, texts, greater, less, -1);
    }

    /** Adds the range of one side, if it is a converted column, between two other sides. A missing side is -1. */
    private void addRange(List<String> ranges, List<String> texts, int side, int from, int to) {
        Expression column = Operands.rowsOf(sides.get(side)).get(0).get(0);
        if (sides.get(side) instanceof SelectStatement || !isConverted(column, texts.get(side))) {
            return;
        }
        String lower = isBound(from, column) ? lower(texts.get(from)) : null;
        String upper = isBound(to, column) ? upper(column, texts.get(to)) : null;
        if (lower != null || upper != null) {
            ranges.add(range(column, lower, upper));
        }
    }

    private boolean isBound(int side, Expression column) {
        return side >= 0
                && !(sides.get(side) instanceof SelectStatement query
                        && Operands.rowsOf(query).get(0).size() > 1)
                && isIndependent(sides.get(side), column);
    }

    /** Returns whether a value is a column that may hold text, and that the comparison converts. */
    private boolean isConverted(Expression value, String text) {
        Kind kind = Kind.of(value);
        return value.getColumnReference() != null
                && kind != null
                && !QueryTranslator.isOperand(text)
                && (dates.storage().isNumeric()
                        ? mixed.includes(value) || mixed.wasEmpty(value)
                        : kind == Kind.DATE || DateExpressions.isTimestamp(kind));
    }

    /** Returns the columns and the functions of a side, at any depth. */
    private static List<Expression> nodesOf(Expression side) {
        List<Expression> nodes = new ArrayList<>();
        side.accept(new AbstractSqlAstWalker() {
            @Override
            public void visitColumnReference(ColumnReference column) {
                nodes.add(column);
            }

            @Override
            public void visitSelfRenderingExpression(SelfRenderingExpression call) {
                nodes.add(call);
                super.visitSelfRenderingExpression(call);
            }

            @Override
            public void visitSqlSelectionExpression(SqlSelectionExpression alias) {
                // The superclass recurses without end, and the select clause has the same nodes.
            }
        });
        return nodes;
    }

    /** Returns whether a side is text that SQLite can compute repeatedly, and before it reads the column's row. */
    private static boolean isIndependent(Expression side, Expression column) {
        String alias = column.getColumnReference().getQualifier();
        return nodesOf(side).stream()
                        .noneMatch(node -> node instanceof ColumnReference other
                                ? Objects.equals(other.getQualifier(), alias)
                                : DateExpressions.nameOf(node).matches("(?i)rand.*|sql"))
                && Operands.resultsOf(side)
                        .noneMatch(value -> value instanceof Literal literal
                                && literal.getLiteralValue() instanceof Number number
                                && number.doubleValue() != 0);
    }

    private String range(Expression column, @Nullable String lower, @Nullable String upper) {
        String stored = dates.operands().apply(column);
        String range = lower == null
                ? stored + "<=" + upper
                : upper == null ? stored + ">=" + lower : stored + " between " + lower + " and " + upper;
        // Numbers sort before all text, so an upper bound alone includes them. SQLite's planner prefers a range
        // with two ends.
        return dates.storage().isNumeric() && lower != null
                ? "(%s between -9e999 and 9e999 or %s)".formatted(stored, range)
                : range;
    }

    /**
     * Returns a lower bound for stored text. With {@code date_class=text}, the comparison may shift that text to
     * another zone. Otherwise, the text may only lack the zeros of a midnight.
     */
    private String lower(String text) {
        return dates.storage().isNumeric() ? "rtrim(" + text + ",' 0:.')" : day(text, "'floor','-1 day'", "");
    }

    /** Returns an upper bound for stored text. A stored date may continue with a time of day. */
    private String upper(Expression column, String text) {
        if (!dates.storage().isNumeric()) {
            return day(text, "'+2 days'", "~");
        }
        return (Kind.of(column) == Kind.DATE ? "(substr(%s,1,10)||'~')" : "((%s)||'~')").formatted(text);
    }

    /** Returns a day near a date, a month or a year, and {@code unbounded} for any other string. */
    private static String day(String text, String modifiers, String unbounded) {
        return "coalesce(date(substr((%1$s)||'-01-01',1,10)||' 00:00',%2$s),substr(%1$s,1,0)||'%3$s')"
                .formatted(text, modifiers, unbounded);
    }
}
