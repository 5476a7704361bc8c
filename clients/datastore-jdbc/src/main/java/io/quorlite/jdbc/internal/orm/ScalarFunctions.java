package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.orm.Operands.argument;
import static io.quorlite.jdbc.internal.orm.Operands.argumentsOf;

import java.util.Map;
import java.util.Set;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.predicate.LikePredicate;
import org.jspecify.annotations.Nullable;

/** The translation of the text and number functions whose namesakes in SQLite give other results than JPQL defines. */
final class ScalarFunctions {
    /** The SQL of a function, by its name and number of arguments. */
    private static final Map<String, String> PATTERNS = Map.of(
            "upper/1", "quorlite_upper(?1)",
            "lower/1", "quorlite_lower(?1)",
            "right/2", "substr(?1,-(?2),?2)",
            "lpad/2", "substr(padl(?1,?2),1,?2)",
            "rpad/2", "substr(padr(?1,?2),1,?2)",
            "lpad/3", "substr(substr(replicate(?3,?2),1,(?2)-length(?1))||?1,1,?2)",
            "rpad/3", "substr(?1||replicate(?3,?2),1,?2)",
            "mod/2", "((?1)%quorlite_divisor(?2))",
            "locate/3", "(instr(substr(?2,?3),?1)+sign(instr(substr(?2,?3),?1))*((?3)-1))",
            // SQLite ignores a negative number of digits.
            "round/2", "iif((?2)<0,round((?1)/pow(10,-(?2)))*pow(10,-(?2)),round(?1,?2))");

    /** The server's name for each class of numbers to which SQLite would cast any text, as 0. */
    private static final Map<Class<?>, String> NUMBERS = Map.of(
            Byte.class, "integer",
            Short.class, "integer",
            Integer.class, "integer",
            Long.class, "integer",
            Float.class, "real",
            Double.class, "real");

    /** The functions whose result in SQLite is NULL for a number outside their domain. */
    private static final Set<String> PARTIAL =
            Set.of("sqrt/1", "ln/1", "log10/1", "asin/1", "acos/1", "log/2", "power/2");

    private ScalarFunctions() {}

    /** Translates a call. Returns null if SQLite's function is right. */
    static @Nullable Expression translate(FunctionExpression call, DecimalExpressions decimals) {
        String name = call.getFunctionName();
        int arguments = argumentsOf(call).size();
        String pattern = PARTIAL.contains(name + "/" + arguments)
                ? "coalesce(%1$s(%2$s),quorlite_undefined(?1,?%3$d,'%1$s'))"
                        .formatted(name, arguments == 1 ? "?1" : "?1,?2", arguments)
                : PATTERNS.get(name + "/" + arguments);
        if (pattern != null) {
            return new SqlTemplate(pattern, argumentsOf(call), null);
        }
        if (name.equals("concat")) {
            return argumentsOf(call).stream()
                    .map(part -> text((Expression) part, decimals))
                    .reduce((left, right) -> SqlTemplate.of("(?1||?2)", left, right))
                    .orElseThrow();
        }
        return name.equals("cast") ? cast(argument(call, 0), Operands.classOf(call), decimals) : null;
    }

    private static @Nullable Expression cast(Expression value, Class<?> to, DecimalExpressions decimals) {
        Class<?> from = Operands.classOf(value);
        if (NUMBERS.containsKey(to) && from != Boolean.class) {
            return SqlTemplate.of("quorlite_cast(?1,'" + NUMBERS.get(to) + "')", value);
        }
        if (to == Boolean.class && from == String.class) {
            return SqlTemplate.of("quorlite_cast(?1,'boolean')", value);
        }
        Expression text = to == String.class ? text(value, decimals) : value;
        return text == value ? null : text;
    }

    /** Returns a date or a decimal as the text that other databases show, and any other expression unchanged. */
    private static Expression text(Expression value, DecimalExpressions decimals) {
        return DecimalExpressions.isDecimal(value) ? decimals.text(value) : DateExpressions.fieldsOf(value);
    }

    /** Translates {@code like} to {@code GLOB}, which is case-sensitive. */
    static Expression like(LikePredicate like) {
        SqlAstNode escape = like.getEscapeCharacter() == null ? SqlTemplate.of("''") : like.getEscapeCharacter();
        String pattern = like.isCaseSensitive()
                ? "?1%s glob quorlite_glob(?2,?3)"
                : folded("?1") + "%s glob quorlite_glob(" + folded("?2") + "," + folded("?3") + ")";
        return SqlTemplate.of(
                pattern.formatted(like.isNegated() ? " not" : ""),
                like.getMatchExpression(),
                like.getPattern(),
                escape);
    }

    /** Returns the SQL for a text in lower case, with one form of the Greek sigma. */
    private static String folded(String text) {
        return "replace(quorlite_lower(" + text + "),char(962),char(963))";
    }

    /** Returns a divisor that fails if it is zero. SQLite's quotient would be NULL. */
    static Expression divisor(Expression value) {
        boolean isSafe = value instanceof Literal literal
                && literal.getLiteralValue() instanceof Number number
                && number.doubleValue() != 0;
        return isSafe ? value : SqlTemplate.of("quorlite_divisor(?1)", value);
    }
}
