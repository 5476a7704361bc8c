package io.quorlite.jdbc.internal.orm;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.cte.CteTableGroup;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.NamedTableReference;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.from.TableReference;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/** The expressions of one query that may yield the text of a {@linkplain DateColumns mixed column}. */
final class MixedDates {
    /** The functions that return one of their arguments. */
    static final Set<String> CHOICES = Set.of("coalesce", "ifnull", "nullif", "least", "greatest", "min", "max");

    private final Set<String> columns;
    private final Map<String, String> tablesByAlias = new HashMap<>();
    private final Set<String> derivedAliases = new HashSet<>();

    MixedDates(DateColumns columns) {
        this.columns = columns.mixed();
    }

    /** Records the aliases of a query's tables. */
    void enter(QuerySpec query) {
        if (!columns.isEmpty() && query.getFromClause() != null) {
            query.getFromClause().visitRoots(this::enter);
        }
    }

    void enter(NamedTableReference table) {
        tablesByAlias.put(table.getIdentificationVariable(), table.getTableExpression());
    }

    /** Returns whether one of the tables that the query has named so far has a mixed column. */
    boolean hasMixedTable() {
        return tablesByAlias.values().stream()
                .map(table -> DateColumns.name(table, ""))
                .anyMatch(prefix -> columns.stream().anyMatch(column -> column.startsWith(prefix)));
    }

    static boolean isCase(SqlAstNode node) {
        return node instanceof CaseSearchedExpression || node instanceof CaseSimpleExpression;
    }

    private void enter(TableGroup group) {
        if (!group.isInitialized()) {
            return;
        }
        TableReference reference = group.getPrimaryTableReference();
        if (reference instanceof NamedTableReference table && !(group instanceof CteTableGroup)) {
            enter(table);
        } else if (reference != null) {
            derivedAliases.add(reference.getIdentificationVariable());
        }
        group.visitTableGroupJoins(join -> enter(join.getJoinedGroup()));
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
            return isCase(node);
        }
        if (column.isColumnExpressionFormula() || derivedAliases.contains(column.getQualifier())) {
            return true;
        }
        String table = tablesByAlias.get(column.getQualifier());
        return table == null || table.startsWith("(") // unknown, or a union of subclasses
                ? columns.stream().anyMatch(known -> known.endsWith(DateColumns.name("", column.getColumnExpression())))
                : columns.contains(DateColumns.name(table, column.getColumnExpression()));
    }
}
