package io.quorlite.jdbc.internal.orm;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.Distinct;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Over;
import org.hibernate.sql.ast.tree.expression.SqlTupleContainer;
import org.hibernate.sql.ast.tree.expression.UnaryOperation;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/** Accessors for the parts of Hibernate's expressions. */
final class Operands {
    /** The functions that return one of their arguments. {@code least} and {@code greatest} have both names. */
    static final Set<String> CHOICES = Set.of(
            "coalesce",
            "ifnull",
            "nullif",
            "min",
            "max",
            "least",
            "greatest",
            "lag",
            "lead",
            "first_value",
            "last_value",
            "nth_value");

    private Operands() {}

    /** Returns the name of a called function, or an empty string for any other expression. */
    static String nameOf(SqlAstNode node) {
        return node instanceof FunctionExpression call ? call.getFunctionName() : "";
    }

    static List<? extends SqlAstNode> argumentsOf(SqlAstNode node) {
        return node instanceof FunctionExpression call ? call.getArguments() : List.of();
    }

    static Expression argument(SqlAstNode call, int index) {
        return (Expression) argumentsOf(call).get(index);
    }

    /** Returns the JDBC parameter for a query's parameter, and any other expression unchanged. */
    static Expression resolved(Expression node) {
        return node instanceof SqmParameterInterpretation parameter ? parameter.getResolvedExpression() : node;
    }

    /** Returns the type that Hibernate gives an expression, or null if it has none or several columns. */
    static @Nullable JdbcMapping typeOf(SqlAstNode node) {
        JdbcMappingContainer type = node instanceof Expression expression && SqlTupleContainer.getSqlTuple(node) == null
                ? expression.getExpressionType()
                : null;
        return type == null || type.getJdbcTypeCount() != 1 ? null : type.getSingleJdbcMapping();
    }

    /** Returns the class in which an expression's value is bound and read; {@code Object} if that is unknown. */
    static Class<?> classOf(SqlAstNode node) {
        JdbcMapping type = typeOf(node);
        return type == null ? Object.class : type.getJdbcJavaType().getJavaTypeClass();
    }

    /** Returns the numbers from which an expression is computed, or which it may return. */
    static Stream<? extends SqlAstNode> termsOf(SqlAstNode node) {
        if (node instanceof BinaryArithmeticExpression arithmetic) {
            return Stream.of(arithmetic.getLeftHandOperand(), arithmetic.getRightHandOperand());
        }
        if (node instanceof UnaryOperation signed) {
            return Stream.of(signed.getOperand());
        }
        return nameOf(node).equals("sum") || nameOf(node).equals("abs") ? argumentsOf(node).stream() : resultsOf(node);
    }

    /**
     * Returns the expressions whose value a conditional, a window or a subquery may return; none for any other node.
     */
    static Stream<? extends SqlAstNode> resultsOf(SqlAstNode node) {
        if (node instanceof SelectStatement query) {
            return query.getQueryPart().getFirstQuerySpec().getSelectClause().getSqlSelections().stream()
                    .map(selection -> selection.getExpression());
        }
        if (node instanceof CaseSearchedExpression choice) {
            return Stream.concat(
                    choice.getWhenFragments().stream().map(CaseSearchedExpression.WhenFragment::getResult),
                    Stream.ofNullable(choice.getOtherwise()));
        }
        if (node instanceof CaseSimpleExpression choice) {
            return Stream.concat(
                    choice.getWhenFragments().stream().map(CaseSimpleExpression.WhenFragment::getResult),
                    Stream.ofNullable(choice.getOtherwise()));
        }
        if (node instanceof Over<?> window) {
            return Stream.of(window.getExpression());
        }
        if (node instanceof Distinct distinct) {
            return Stream.of(distinct.getExpression());
        }
        return CHOICES.contains(nameOf(node)) ? argumentsOf(node).stream() : Stream.empty();
    }
}
