package io.quorlite.jdbc.internal.orm;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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

    private final DateColumns columns;
    private final Map<String, String> tablesByAlias = new HashMap<>();
    private final Set<String> derivedAliases = new HashSet<>();

    MixedDates(DateColumns columns) {
        this.columns = columns;
    }

    /** Records the aliases of a query's tables. */
    void enter(QuerySpec query) {
        if (query.getFromClause() != null) {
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
                .anyMatch(prefix -> columns.names().stream()
                        .filter(columns::isMixed)
                        .anyMatch(column -> column.startsWith(prefix)));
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
        return reads(node, columns::isMixed);
    }

    /** Returns whether an expression is a column that is {@linkplain DateColumns#checksForText checked for text}. */
    boolean checksForText(Expression expression) {
        ColumnReference column = expression.getColumnReference();
        return column != null && !isComputed(column) && reads(expression, columns::checksForText);
    }

    /** Returns whether an expression reads a column that was empty at the start, and so may have got text since. */
    boolean wasEmpty(SqlAstNode node) {
        return reads(node, columns::isEmpty);
    }

    /** Returns whether an expression yields only text that the database has generated. */
    boolean isGeneratedText(SqlAstNode node) {
        return includes(node) && !hasBothForms(node);
    }

    /** Returns whether an expression's values need a conversion before they are sorted. */
    boolean hasBothForms(SqlAstNode node) {
        if (node instanceof SqlSelectionExpression selected) {
            return hasBothForms(selected.getSelection().getExpression());
        }
        if (node instanceof SelectStatement query) {
            return hasBothForms(resultOf(query));
        }
        if (node instanceof FunctionExpression call
                && call.getFunctionName().matches("min|max")
                && call.getArguments().size() == 1) {
            return hasBothForms(call.getArguments().get(0));
        }
        ColumnReference column = node instanceof Expression expression ? expression.getColumnReference() : null;
        return column == null || isComputed(column) ? includes(node) : reads(node, columns::mayHaveBothForms);
    }

    private Expression resultOf(SelectStatement query) {
        enter(query.getQuerySpec());
        return query.getQuerySpec().getSelectClause().getSqlSelections().get(0).getExpression();
    }

    private boolean isComputed(ColumnReference column) {
        boolean isRenamed =
                tablesByAlias.getOrDefault(column.getQualifier(), "").startsWith("(") // by a Subselect
                        && columns.names().stream()
                                .noneMatch(known -> known.endsWith(DateColumns.name("", column.getColumnExpression())));
        return isRenamed || column.isColumnExpressionFormula() || derivedAliases.contains(column.getQualifier());
    }

    /** Returns whether an expression may yield the value of a column whose name passes a test. */
    private boolean reads(@Nullable SqlAstNode node, Predicate<String> test) {
        if (!(node instanceof Expression expression)) {
            return false;
        }
        DateExpressions.Kind kind = DateExpressions.Kind.of(node);
        if (kind == null || kind == DateExpressions.Kind.UTC_TIME) {
            return false;
        }
        if (node instanceof SqlSelectionExpression selected) {
            return reads(selected.getSelection().getExpression(), test);
        }
        if (node instanceof SelectStatement query) {
            return reads(resultOf(query), test);
        }
        if (node instanceof FunctionExpression call) {
            return (CHOICES.contains(call.getFunctionName())
                            || call.getFunctionName().equals("timestampadd"))
                    && call.getArguments().stream().anyMatch(argument -> reads(argument, test));
        }
        ColumnReference column = expression.getColumnReference();
        if (column == null || isComputed(column)) {
            return (column != null || isCase(node)) && columns.names().stream().anyMatch(test);
        }
        String table = tablesByAlias.get(column.getQualifier());
        return table == null || table.startsWith("(") // unknown, or a union of subclasses
                ? columns.names().stream()
                        .filter(test)
                        .anyMatch(known -> known.endsWith(DateColumns.name("", column.getColumnExpression())))
                : test.test(DateColumns.name(table, column.getColumnExpression()));
    }
}
