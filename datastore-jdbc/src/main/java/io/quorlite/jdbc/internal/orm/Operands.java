package io.quorlite.jdbc.internal.orm;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Any;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.SqlTuple;
import org.hibernate.sql.ast.tree.expression.SqlTupleContainer;
import org.hibernate.sql.ast.tree.predicate.ComparisonPredicate;
import org.hibernate.sql.ast.tree.predicate.GroupedPredicate;
import org.hibernate.sql.ast.tree.predicate.InSubQueryPredicate;
import org.hibernate.sql.ast.tree.predicate.Junction;
import org.hibernate.sql.ast.tree.predicate.Predicate;
import org.hibernate.sql.ast.tree.select.QueryPart;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/** Finds the values that a condition compares inside tuples, subqueries and conditional expressions. */
final class Operands {
    private Operands() {}

    /** Returns the selected expressions of a query, or of each query of a union. */
    static List<List<Expression>> selectionsOf(QueryPart part) {
        List<List<Expression>> rows = new ArrayList<>();
        part.visitQuerySpecs(query -> rows.add(query.getSelectClause().getSqlSelections().stream()
                .map(SqlSelection::getExpression)
                .toList()));
        return rows;
    }

    /** Returns the selections of a subquery, the items of a tuple, or else the expression itself. */
    static List<List<Expression>> rowsOf(Expression side) {
        if (side instanceof SelectStatement query) {
            return selectionsOf(query.getQueryPart());
        }
        SqlTuple tuple = SqlTupleContainer.getSqlTuple(side);
        return List.of(tuple == null ? List.of(side) : List.copyOf(tuple.getExpressions()));
    }

    /** Returns the values that a condition compares with each other, for each position of its tuples. */
    static List<List<Expression>> positionsOf(List<Expression> sides) {
        List<List<Expression>> rows =
                sides.stream().flatMap(side -> rowsOf(side).stream()).toList();
        return IntStream.range(0, rows.stream().mapToInt(List::size).min().orElse(0))
                .mapToObj(
                        position -> rows.stream().map(row -> row.get(position)).toList())
                .toList();
    }

    /**
     * Returns the subqueries of the {@code IN} and {@code ANY} conditions in a {@code WHERE} or {@code ON} clause for
     * which null and false have the same effect.
     */
    static Stream<SelectStatement> filtersOf(@Nullable Predicate where) {
        if (where instanceof Junction junction) {
            return junction.getPredicates().stream().flatMap(Operands::filtersOf);
        }
        if (where instanceof GroupedPredicate group) {
            return filtersOf(group.getSubPredicate());
        }
        if (where instanceof ComparisonPredicate comparison && comparison.getRightHandExpression() instanceof Any any) {
            return Stream.of(any.getSubquery());
        }
        return where instanceof InSubQueryPredicate in ? Stream.of(in.getSubQuery()) : Stream.empty();
    }

    /** Returns the innermost expressions whose value a subquery or a conditional expression may return. */
    static Stream<Expression> resultsOf(Expression value) {
        Stream<? extends SqlAstNode> results;
        if (value instanceof SelectStatement) {
            results = rowsOf(value).stream().filter(row -> row.size() == 1).map(row -> row.get(0));
        } else if (value instanceof CaseSearchedExpression choice) {
            results = Stream.concat(
                    choice.getWhenFragments().stream().map(CaseSearchedExpression.WhenFragment::getResult),
                    Stream.ofNullable(choice.getOtherwise()));
        } else if (value instanceof CaseSimpleExpression choice) {
            results = Stream.concat(
                    choice.getWhenFragments().stream().map(CaseSimpleExpression.WhenFragment::getResult),
                    Stream.ofNullable(choice.getOtherwise()));
        } else if (value instanceof FunctionExpression call && MixedDates.CHOICES.contains(call.getFunctionName())) {
            results = call.getArguments().stream().limit(call.getFunctionName().equals("nullif") ? 1 : Long.MAX_VALUE);
        } else {
            return Stream.of(value);
        }
        return results.flatMap(result -> result instanceof Expression inner ? resultsOf(inner) : Stream.empty());
    }
}
