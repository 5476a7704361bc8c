package io.quorlite.jdbc.internal.orm;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.SqlTuple;
import org.hibernate.sql.ast.tree.expression.SqlTupleContainer;
import org.hibernate.sql.ast.tree.select.QueryGroup;
import org.hibernate.sql.ast.tree.select.QueryPart;
import org.hibernate.sql.ast.tree.select.SelectStatement;

/**
 * The conversions of rows in one statement. A row is a single value, a tuple, or the select list of a query. A query is
 * not copied: this class remembers the replacements of its selections.
 */
final class Conversions {
    private final Map<SqlSelection, Expression> replacements = new IdentityHashMap<>();

    /** A conversion of the value at a zero-based position of a row. */
    interface Conversion {
        Expression apply(Expression value, int position);
    }

    boolean isReplaced(SqlSelection selection) {
        return expressionOf(selection) != selection.getExpression();
    }

    Expression expressionOf(SqlSelection selection) {
        return replacements.getOrDefault(selection, selection.getExpression());
    }

    /** Returns the sides of a comparison, with the dates at each position converted so that they compare as text. */
    List<Expression> align(List<Expression> sides) {
        Map<Integer, List<Expression>> columns = new TreeMap<>();
        sides.forEach(side -> replace(side, (value, position) -> {
            columns.computeIfAbsent(position, key -> new ArrayList<>()).add(value);
            return value;
        }));
        var conversions =
                columns.values().stream().map(DateExpressions::comparing).toList();
        Conversion conversion = (value, position) -> conversions.get(position).apply(value);
        return sides.stream().map(side -> replace(side, conversion)).toList();
    }

    /** Converts the dates in each column of a union to the kind in its first query, as which Hibernate reads them. */
    void align(QueryGroup union) {
        List<SqlSelection> first = union.getFirstQuerySpec().getSelectClause().getSqlSelections();
        replaceSelections(
                union,
                (value, position) ->
                        DateExpressions.convert(value, DateExpressions.kindOf(expressionOf(first.get(position)))));
    }

    /** Returns a row with converted values. */
    Expression replace(Expression row, Conversion conversion) {
        if (row instanceof SelectStatement query) {
            replaceSelections(query.getQueryPart(), conversion);
            return row;
        }
        SqlTuple tuple = SqlTupleContainer.getSqlTuple(row);
        return tuple == null
                ? conversion.apply(row, 0)
                : new SqlTuple(map(tuple.getExpressions(), conversion), tuple.getExpressionType());
    }

    void replaceSelections(QueryPart part, Conversion conversion) {
        part.visitQuerySpecs(query -> {
            List<SqlSelection> selections = query.getSelectClause().getSqlSelections();
            for (int i = 0; i < selections.size(); i++) {
                replacements.put(selections.get(i), conversion.apply(expressionOf(selections.get(i)), i));
            }
        });
    }

    static List<Expression> map(List<? extends Expression> values, Conversion conversion) {
        return IntStream.range(0, values.size())
                .mapToObj(position -> conversion.apply(values.get(position), position))
                .toList();
    }
}
