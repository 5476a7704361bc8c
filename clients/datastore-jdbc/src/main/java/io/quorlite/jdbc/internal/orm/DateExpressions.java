package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.orm.Operands.argument;
import static io.quorlite.jdbc.internal.orm.Operands.argumentsOf;
import static io.quorlite.jdbc.internal.orm.Operands.nameOf;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Format;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.jspecify.annotations.Nullable;

/**
 * The translation of a query's date expressions. Each has a {@link DateKind}, and is converted with the JVM's zone if
 * it meets a date of another kind. SQLite's own functions have no kind, except for {@code date}, {@code time} and
 * {@code datetime} of a {@code Timestamp}.
 */
final class DateExpressions {
    /** The statement's time in UTC, in the driver's form, which omits a fraction of zero. */
    static final String NOW = "replace(datetime('now','subsec'),'.000','')";

    private static final Pattern CURRENT =
            Pattern.compile("(current_|local_?|offset_)(date|time|timestamp|datetime)|(current_)?instant");
    private static final Set<String> CALENDAR_UNITS = Set.of("YEAR", "QUARTER", "MONTH", "WEEK", "DAY");

    /** The kinds that SQLite's functions return for the local fields of a {@code Timestamp}. */
    private static final Map<String, DateKind> PARTS =
            Map.of("date", DateKind.DATE, "time", DateKind.TIME, "datetime", DateKind.LOCAL);

    private DateExpressions() {}

    /**
     * Returns the kind of an expression's SQL, or null if it is not a date. Hibernate's type of a computed expression
     * does not tell, because Hibernate may infer that type from the other side of a comparison.
     */
    static @Nullable DateKind kindOf(SqlAstNode node) {
        if (node instanceof SqlTemplate template) {
            return template.kind();
        }
        List<? extends SqlAstNode> results = Operands.resultsOf(node).toList();
        if (!results.isEmpty()) {
            return commonKind(results);
        }
        String name = nameOf(node);
        if (name.equals("timestampadd")) {
            DateKind kind = operandKind(argument(node, 2));
            return kind == DateKind.DATE && !CALENDAR_UNITS.contains(unitOf(node)) ? DateKind.LOCAL : kind;
        }
        if (isPart(node) && kindOf(argument(node, 0)) == DateKind.TIMESTAMP) {
            return PARTS.get(name);
        }
        boolean isTyped =
                name.isEmpty() || name.equals("cast") || CURRENT.matcher(name).matches();
        return isTyped ? DateKind.of(Operands.typeOf(node)) : null;
    }

    private static boolean isPart(SqlAstNode call) {
        return PARTS.containsKey(nameOf(call)) && argumentsOf(call).size() == 1;
    }

    /** Returns the kind as which a date function reads an argument, which may be one of SQLite's own functions. */
    private static DateKind operandKind(Expression operand) {
        DateKind kind = kindOf(operand);
        return kind != null ? kind : Objects.requireNonNullElse(DateKind.of(Operands.typeOf(operand)), DateKind.LOCAL);
    }

    /**
     * Returns the kind in which values are compared or combined, or null if none is a date. A timestamp column keeps
     * its kind, so that its index stays usable. Otherwise, a local value makes all values local.
     */
    static @Nullable DateKind commonKind(Collection<? extends SqlAstNode> values) {
        DateKind common = null;
        for (SqlAstNode value : values) {
            DateKind kind = kindOf(value);
            if (kind != null && kind.inUtc && value instanceof Expression side && side.getColumnReference() != null) {
                return kind;
            }
            if (kind != null && kind != common) {
                common = common == null ? kind : widen(common, kind);
            }
        }
        return common;
    }

    private static DateKind widen(DateKind first, DateKind second) {
        if (first.isTime() || second.isTime()) {
            return first == DateKind.UTC_TIME || second == DateKind.UTC_TIME ? DateKind.UTC_TIME : DateKind.TIME;
        }
        return first.inUtc && second.inUtc ? first : DateKind.LOCAL;
    }

    /**
     * Returns a date in another kind. Returns an expression that is no date or parameter, or has no target kind,
     * unchanged.
     */
    static Expression convert(Expression value, @Nullable DateKind to) {
        DateKind from = kindOf(value);
        if (from == null && to == DateKind.LOCAL) {
            return bindLocally(value);
        }
        if (from == null || to == null || (from.form.equals(to.form) && from.inUtc == to.inUtc)) {
            return value;
        }
        if (from != DateKind.DATE && CURRENT.matcher(nameOf(value)).matches()) {
            return now(to); // avoids a local time that occurs twice
        }
        if (from.isTime() && (!to.isTime() || !from.zone().equals(to.zone()))) {
            throw new IllegalArgumentException("Quorlite cannot convert a time of day to a date or to another offset;"
                    + " give both values the same Java type");
        }
        return convert(value, from, to);
    }

    private static SqlTemplate convert(Expression value, DateKind from, DateKind to) {
        return SqlTemplate.of("quorlite_date(?1,'%s','%s','%s')".formatted(to.form, from.zone(), to.zone()), value)
                .yielding(to);
    }

    static Expression now(DateKind kind) {
        return convert(SqlTemplate.of(NOW).yielding(DateKind.INSTANT), kind);
    }

    /** Returns a date as the application sees its fields, and any other expression unchanged. */
    static Expression fieldsOf(Expression value) {
        return kindOf(value) == DateKind.TIMESTAMP ? convert(value, DateKind.LOCAL) : value;
    }

    /** Translates one of Hibernate's date functions. Returns null for any other function. */
    static @Nullable Expression translate(FunctionExpression call) {
        DateKind kind = kindOf(call);
        if (kind != null && CURRENT.matcher(nameOf(call)).matches()) {
            return now(kind);
        }
        if (isPart(call)) {
            return SqlTemplate.of(nameOf(call) + "(?1)", fieldsOf(bindLocally(argument(call, 0))));
        }
        return switch (nameOf(call)) {
            case "timestampadd" -> add(call, Objects.requireNonNull(kind));
            case "timestampdiff" -> between(unitOf(call), argument(call, 1), argument(call, 2));
            case "extract" ->
                SqlTemplate.of("quorlite_date_field(?1,'" + unitOf(call) + "')", fieldsOf(argument(call, 1)));
            case "format", "strftime" ->
                argumentsOf(call).size() == 2 && argumentsOf(call).get(1) instanceof Format pattern
                        ? SqlTemplate.of("quorlite_date_format(?1,?2)", fieldsOf(argument(call, 0)), pattern)
                        : null;
            case "cast" -> kind == null ? null : cast(argument(call, 0), kind);
            default -> kind == null ? null : choose(call, kind);
        };
    }

    /** Converts the arguments of a function such as {@code coalesce}. Returns null if none needs a conversion. */
    private static @Nullable Expression choose(FunctionExpression call, DateKind kind) {
        List<Expression> arguments = argumentsOf(call).stream()
                .map(argument -> convert((Expression) argument, kind))
                .toList();
        return arguments.equals(argumentsOf(call))
                ? null
                : new SqlTemplate(nameOf(call) + "(?1,?2...)", arguments, kind);
    }

    /** Converts a date, or parses text. Text without an offset is in the JVM's zone. */
    private static Expression cast(Expression value, DateKind to) {
        return kindOf(value) != null ? convert(value, to) : convert(bindLocally(value), DateKind.LOCAL, to);
    }

    /** Makes a parameter without a date type bind an instant by its local fields. */
    private static Expression bindLocally(Expression value) {
        return kindOf(value) == null && Operands.resolved(value) instanceof JdbcParameter parameter
                ? SqlTemplate.of("?1", walker -> ((QueryTranslator<?>) walker).renderLocally(parameter))
                : value;
    }

    /**
     * Returns the conversion for values that are compared with each other. Local timestamps that omit midnight keep
     * their order, and compare with dates as text. A date is therefore left as it is, so that its index stays usable,
     * unless it meets a timestamp column.
     */
    static UnaryOperator<Expression> comparing(List<Expression> values) {
        DateKind kind = commonKind(values);
        if (kind != DateKind.LOCAL
                || values.stream().noneMatch(value -> kindOf(value) == DateKind.DATE)
                || values.stream().anyMatch(value -> kindOf(value) == kind && value.getColumnReference() != null)) {
            return value -> convert(value, kind);
        }
        return value -> kindOf(value) == DateKind.DATE
                ? value
                : SqlTemplate.of("rtrim(replace((?1)||' ',' 00:00:00 ',''))", convert(value, kind));
    }

    /** Adds days and larger units to the fields of a date, and smaller units as elapsed time. */
    private static Expression add(FunctionExpression call, DateKind kind) {
        Expression amount = argument(call, 1);
        Expression start = argument(call, 2);
        String unit = unitOf(call).equals("SECOND") && isStoredDuration(amount) ? "NANOSECOND" : unitOf(call);
        boolean isLocal = !kind.inUtc || (kind == DateKind.TIMESTAMP && CALENDAR_UNITS.contains(unit));
        Expression sum =
                SqlTemplate.of("quorlite_date_add(?1,?2,'" + unit + "')", isLocal ? fieldsOf(start) : start, amount);
        return convert(sum, isLocal ? DateKind.LOCAL : DateKind.INSTANT, kind);
    }

    private static Expression between(String unit, Expression from, Expression to) {
        DateKind kind = commonKind(List.of(from, to));
        kind = kind == DateKind.TIMESTAMP && CALENDAR_UNITS.contains(unit) ? DateKind.LOCAL : kind;
        return SqlTemplate.of("quorlite_date_diff(?1,?2,'" + unit + "')", convert(from, kind), convert(to, kind));
    }

    /** Returns whether an amount comes from a {@code Duration} attribute. Hibernate calls its nanoseconds seconds. */
    private static boolean isStoredDuration(SqlAstNode amount) {
        return amount instanceof Expression value && value.getColumnReference() != null
                ? Operands.classOf(amount) == Duration.class
                : Operands.termsOf(amount).anyMatch(DateExpressions::isStoredDuration);
    }

    /**
     * Returns the name of the unit that is a call's first argument. The enum moved in Hibernate 7, hence reflection.
     */
    private static String unitOf(SqlAstNode call) {
        Object unit = argumentsOf(call).get(0);
        try {
            String name = unit == null
                    ? "NATIVE"
                    : ((Enum<?>) unit.getClass().getMethod("getUnit").invoke(unit)).name();
            return name.equals("NATIVE") ? "NANOSECOND" : name;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Quorlite's dialect does not support this version of Hibernate", e);
        }
    }
}
