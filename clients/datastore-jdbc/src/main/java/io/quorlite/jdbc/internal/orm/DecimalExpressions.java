package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.orm.Operands.argument;
import static io.quorlite.jdbc.internal.orm.Operands.argumentsOf;
import static io.quorlite.jdbc.internal.orm.Operands.nameOf;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.hibernate.metamodel.mapping.SqlTypedMapping;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.AggregateFunctionExpression;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.CastTarget;
import org.hibernate.sql.ast.tree.expression.Distinct;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.expression.Over;
import org.jspecify.annotations.Nullable;

/**
 * The translation of a query's arithmetic with {@code BigDecimal} and {@code BigInteger}. SQLite would compute with
 * doubles. The server's decimal functions are exact, and pass their results to each other as text. A result becomes a
 * number again before SQLite compares or stores it.
 *
 * @param asText returns an expression that binds a parameter's value as text
 * @param over returns a window with another aggregate
 */
record DecimalExpressions(
        Function<JdbcParameter, Expression> asText, BiFunction<Over<?>, Expression, Expression> over) {
    /** The scale that Hibernate gives a {@code BigDecimal} if the mapping names none. */
    private static final int DEFAULT_SCALE = 2;

    static boolean isDecimal(SqlAstNode node) {
        Class<?> type = Operands.classOf(node);
        return type == BigDecimal.class
                || type == BigInteger.class
                || (node instanceof BinaryArithmeticExpression
                        && Operands.termsOf(node).anyMatch(DecimalExpressions::isDecimal));
    }

    /** Returns a computed decimal as a number, or null for any other expression. */
    @Nullable Expression translate(Expression node) {
        Expression text = compute(node);
        return text == null ? null : SqlTemplate.of("quorlite_number(?1," + scaleOf(node) + ")", text);
    }

    /** Returns a decimal as text with at least its scale. */
    Expression text(Expression node) {
        return SqlTemplate.of("quorlite_decimal_text(?1," + scaleOf(node) + ")", exact(node));
    }

    /**
     * Returns the value that a column stores for an expression.
     *
     * @param declaredType the SQL of the column's declared type
     */
    Expression stored(Expression node, String declaredType) {
        Object scale = compute(node) == null ? null : scaleOf(node);
        return SqlTemplate.of("quorlite_decimal_store(?1,(" + declaredType + ")," + scale + ")", exact(node));
    }

    /** Returns an argument for a decimal function, which has lost no digits to a double. */
    private Expression exact(Expression node) {
        Expression value = Operands.resolved(node);
        if (value instanceof Literal literal && literal.getLiteralValue() instanceof Number number) {
            return SqlTemplate.of("'" + number + "'");
        }
        if (value instanceof JdbcParameter parameter && isDecimal(parameter)) {
            return asText.apply(parameter);
        }
        Expression computed = compute(node);
        return computed == null ? node : computed;
    }

    /** Returns a computed decimal as text, or null for any other expression. */
    private @Nullable Expression compute(Expression node) {
        if (node instanceof BinaryArithmeticExpression arithmetic && isDecimal(node)) {
            return SqlTemplate.of(
                    "quorlite_decimal(?1,'" + arithmetic.getOperator().getOperatorSqlText() + "',?2)",
                    exact(arithmetic.getLeftHandOperand()),
                    exact(arithmetic.getRightHandOperand()));
        }
        if (node instanceof Over<?> window && isSum(window.getExpression())) {
            // A function in Java cannot have a window, so SQLite's sum is rounded to the largest scale of its terms.
            AggregateFunctionExpression sum = (AggregateFunctionExpression) window.getExpression();
            return SqlTemplate.of(
                    "quorlite_decimal(?1,'round',?2)",
                    over.apply(window, aggregate("sum(?1)", argument(sum, 0), sum)),
                    over.apply(window, aggregate("max(quorlite_scale(?1))", argument(sum, 0), sum)));
        }
        if (node instanceof AggregateFunctionExpression sum && isSum(sum)) {
            return aggregate("quorlite_decimal_sum(?1)", exact(argument(sum, 0)), sum);
        }
        if (nameOf(node).equals("round") && isDecimal(argument(node, 0))) {
            Expression digits = argumentsOf(node).size() == 1 ? SqlTemplate.of("0") : argument(node, 1);
            return SqlTemplate.of("quorlite_decimal(?1,'round',?2)", exact(argument(node, 0)), digits);
        }
        return nameOf(node).equals("cast") && isDecimal(node)
                ? SqlTemplate.of("quorlite_decimal(?1,'round'," + scaleOf(node) + ")", exact(argument(node, 0)))
                : null;
    }

    private static boolean isSum(Expression node) {
        return nameOf(node).equals("sum")
                && node instanceof AggregateFunctionExpression
                && isDecimal(argument(node, 0) instanceof Distinct rows ? rows.getExpression() : argument(node, 0));
    }

    private static Expression aggregate(String call, Expression term, AggregateFunctionExpression sum) {
        return sum.getFilter() == null
                ? SqlTemplate.of(call, term)
                : SqlTemplate.of(call + " filter (where ?2)", term, sum.getFilter());
    }

    /**
     * Returns the scale that the mapping suggests for an expression. It may differ from the schema, so the dialect only
     * pads to it, and rounds to it only in a cast.
     */
    private static int scaleOf(SqlAstNode node) {
        if (node instanceof Literal literal) {
            return literal.getLiteralValue() instanceof BigDecimal number ? Math.max(0, number.scale()) : 0;
        }
        if (nameOf(node).equals("cast") && argumentsOf(node).get(1) instanceof CastTarget target) {
            return declaredScale(node, target);
        }
        if (node instanceof Expression column && column.getColumnReference() != null) {
            return column.getExpressionType() instanceof SqlTypedMapping type ? declaredScale(node, type) : 0;
        }
        boolean isProduct = node instanceof BinaryArithmeticExpression arithmetic
                && arithmetic.getOperator().getOperatorSqlText() == '*';
        return Operands.termsOf(node)
                .mapToInt(DecimalExpressions::scaleOf)
                .reduce(0, isProduct ? Integer::sum : Math::max);
    }

    private static int declaredScale(SqlAstNode node, SqlTypedMapping type) {
        if (Operands.classOf(node) != BigDecimal.class) {
            return 0;
        }
        return Objects.requireNonNullElse(type.getScale(), type.getPrecision() == null ? DEFAULT_SCALE : 0);
    }
}
