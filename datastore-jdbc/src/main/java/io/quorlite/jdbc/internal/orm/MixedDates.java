package io.quorlite.jdbc.internal.orm;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.NamedTableReference;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/**
 * The expressions of one query that may yield text which the driver did not write, beside the driver's own dates.
 * Release 0.5, column defaults and SQL scripts write such text. A query converts it only to compare or sort it, and
 * never changes a stored value.
 */
final class MixedDates {
    /** The functions that return one of their arguments. */
    static final Set<String> CHOICES = Set.of("coalesce", "ifnull", "nullif", "least", "greatest", "min", "max");

    private final Set<String> columns;
    private final Map<String, String> tablesByAlias = new HashMap<>();

    /** Takes the {@link #name names} of the columns in which the start found such text. */
    MixedDates(Set<String> columns) {
        this.columns = columns;
    }

    static String name(String table, String column) {
        return (table + "." + column).replaceAll("[\"`]", "").toLowerCase(Locale.ROOT);
    }

    /** Records the aliases of a query's tables. */
    void enter(QuerySpec query) {
        if (!columns.isEmpty() && query.getFromClause() != null) {
            query.getFromClause().visitRoots(this::enter);
        }
    }

    private void enter(TableGroup group) {
        if (group.isInitialized() && group.getPrimaryTableReference() instanceof NamedTableReference table) {
            tablesByAlias.put(table.getIdentificationVariable(), table.getTableExpression());
            group.visitTableGroupJoins(join -> enter(join.getJoinedGroup()));
        }
    }

    /** Returns whether an expression may yield such text. */
    boolean includes(@Nullable SqlAstNode node) {
        if (columns.isEmpty() || !(node instanceof Expression expression)) {
            return false;
        }
        DateExpressions.Kind kind = DateExpressions.Kind.of(node);
        if (kind == null || kind == DateExpressions.Kind.UTC_TIME) {
            return false;
        }
        if (node instanceof SqlSelectionExpression selected) {
            return includes(selected.getSelection().getExpression());
        }
        if (node instanceof SelectStatement query) {
            enter(query.getQuerySpec());
            return includes(query.getQuerySpec()
                    .getSelectClause()
                    .getSqlSelections()
                    .get(0)
                    .getExpression());
        }
        if (node instanceof FunctionExpression call) {
            return (CHOICES.contains(call.getFunctionName())
                            || call.getFunctionName().equals("timestampadd"))
                    && call.getArguments().stream().anyMatch(this::includes);
        }
        ColumnReference column = expression.getColumnReference();
        if (column == null) {
            return node instanceof CaseSearchedExpression || node instanceof CaseSimpleExpression;
        }
        String table = tablesByAlias.get(column.getQualifier());
        return table == null || table.startsWith("(") // unknown, or a union of subclasses
                ? columns.stream().anyMatch(known -> known.endsWith(name("", column.getColumnExpression())))
                : columns.contains(name(table, column.getColumnExpression()));
    }
}
