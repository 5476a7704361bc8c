package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.Literal;
import org.hibernate.sql.ast.tree.predicate.InListPredicate;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/**
 * The {@code IN} lists of one query that involve SQLite's own date functions.
 *
 * <p>The SQL that converts a date lists the transitions of a time zone, so a conversion of each item would make a long
 * list exceed the limit of a statement. Constants of the same types therefore share one conversion.
 */
final class CallLists {
    /** The key of the items that are converted one by one. */
    private static final String SEPARATE = "separate";

    /**
     * The key of the items that need no conversion, because no call is compared with them. It sorts first, so that the
     * other groups have not yet marked the tested value.
     */
    private static final String PLAIN = "-";

    private final DateExpressions dates;
    private final NestedCalls calls;

    /** The column of a {@code VALUES} list for which each constant stands while its conversion is built. */
    private final Map<SqlAstNode, String> columns = new IdentityHashMap<>();

    CallLists(DateExpressions dates, NestedCalls calls) {
        this.dates = dates;
        this.calls = calls;
    }

    /** Returns the SQL that replaces a constant in a shared conversion, or null for any other node. */
    @Nullable String columnOf(SqlAstNode node) {
        return columns.get(node);
    }

    /**
     * Appends a list's SQL, or returns false if the caller must render the list.
     *
     * @param sides the tested value, followed by the list's items
     */
    boolean append(InListPredicate list, List<Expression> sides, Consumer<String> out) {
        String not = list.isNegated() ? "not " : "";
        if (sides.size() == 1 || !DateExpressions.recognizesUtcText(dates.storage())) {
            String sql = calls.compare(sides, "%s " + not + "in (" + placeholders(sides.size() - 1) + ")");
            if (sql != null) {
                out.accept(sql);
            }
            return sql != null;
        }
        Expression value = sides.get(0);
        Map<String, List<Expression>> groups = list.getListExpressions().stream()
                .collect(Collectors.groupingBy(item -> groupOf(value, item), TreeMap::new, Collectors.toList()));
        String before = "(" + not + "(";
        // Each group may convert the tested value differently, so its SQL is rendered before the next is translated.
        for (Map.Entry<String, List<Expression>> group : groups.entrySet()) {
            String sql = switch (group.getKey()) {
                case PLAIN -> dates.operands().apply(new InListPredicate(value, group.getValue()));
                case SEPARATE -> separately(value, group.getValue());
                default -> shared(value, group.getValue());
            };
            out.accept(before + Objects.requireNonNull(sql, "a comparison with a call is always translated"));
            before = " or ";
        }
        out.accept("))");
        return true;
    }

    /** Returns a key that is equal for the items that one condition can test. */
    private static String groupOf(Expression value, Expression item) {
        List<Expression> row = Operands.rowsOf(item).get(0);
        if (!row.stream().allMatch(CallLists::isConstant)
                || item instanceof SelectStatement
                || DateExpressions.derivesFromNow(value)) {
            return SEPARATE;
        }
        if (!NestedCalls.hasCall(value)) {
            return PLAIN;
        }
        return row.stream()
                .map(constant ->
                        constant instanceof Literal ? "literal " + Kind.of(constant) : "parameter " + Kind.of(constant))
                .collect(Collectors.joining(","));
    }

    private static boolean isConstant(Expression value) {
        return value instanceof SqmParameterInterpretation || value instanceof Literal;
    }

    private @Nullable String separately(Expression value, List<Expression> items) {
        List<Expression> sides = new ArrayList<>(items);
        sides.add(0, value);
        return calls.compare(sides, "%s in (" + placeholders(items.size()) + ")");
    }

    private @Nullable String shared(Expression value, List<Expression> items) {
        String rows = items.stream()
                .map(item -> Operands.rowsOf(item).get(0).stream()
                        .map(dates.operands())
                        .collect(Collectors.joining(",", "(", ")")))
                .collect(Collectors.joining(","));
        for (Expression constant : Operands.rowsOf(items.get(0)).get(0)) {
            columns.put(constant, "column" + (columns.size() + 1));
        }
        String sql = calls.compare(List.of(value, items.get(0)), "%s in (select %s from (values " + rows + "))");
        columns.clear();
        return sql;
    }

    private static String placeholders(int count) {
        return String.join(",", Collections.nCopies(count, "%s"));
    }
}
