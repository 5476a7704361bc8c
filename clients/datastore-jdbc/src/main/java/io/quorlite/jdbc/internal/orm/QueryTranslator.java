package io.quorlite.jdbc.internal.orm;

import static io.quorlite.jdbc.internal.orm.DateExpressions.kindOf;

import io.quorlite.jdbc.internal.value.JavaTypes;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.community.dialect.SQLiteSqlAstTranslator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.query.sqm.ComparisonOperator;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.MutationStatement;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.expression.Any;
import org.hibernate.sql.ast.tree.expression.BinaryArithmeticExpression;
import org.hibernate.sql.ast.tree.expression.CaseSearchedExpression;
import org.hibernate.sql.ast.tree.expression.CaseSimpleExpression;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.Every;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.JdbcParameter;
import org.hibernate.sql.ast.tree.expression.Over;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.insert.InsertSelectStatement;
import org.hibernate.sql.ast.tree.insert.Values;
import org.hibernate.sql.ast.tree.predicate.BetweenPredicate;
import org.hibernate.sql.ast.tree.predicate.ComparisonPredicate;
import org.hibernate.sql.ast.tree.predicate.InListPredicate;
import org.hibernate.sql.ast.tree.predicate.InSubQueryPredicate;
import org.hibernate.sql.ast.tree.predicate.LikePredicate;
import org.hibernate.sql.ast.tree.select.QueryGroup;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.update.Assignment;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.exec.spi.JdbcParameterBinding;
import org.hibernate.sql.model.ast.ColumnValueParameter;
import org.hibernate.sql.model.ast.ColumnWriteFragment;
import org.hibernate.sql.model.ast.TableMutation;
import org.hibernate.type.internal.BasicTypeImpl;
import org.jspecify.annotations.Nullable;

/**
 * The SQL of one Hibernate statement. This class finds the places at which values are computed, compared, stored or
 * selected, and adds the conversions that other databases apply implicitly. It never changes Hibernate's tree, which
 * may be translated again.
 */
final class QueryTranslator<T extends JdbcOperation> extends SQLiteSqlAstTranslator<T> {
    private final Statement statement;
    private final QuorliteDialect dialect;
    private final Conversions conversions = new Conversions();
    private final DecimalExpressions decimals = new DecimalExpressions(this::asText, this::over);

    /**
     * The replacements of the windows' aggregates. A window cannot be copied, because its enums moved in Hibernate 7.
     */
    private final Map<Expression, Expression> aggregates = new IdentityHashMap<>();

    QueryTranslator(SessionFactoryImplementor factory, Statement statement, QuorliteDialect dialect) {
        super(factory, statement);
        this.statement = statement;
        this.dialect = dialect;
        if (statement instanceof SelectStatement query) {
            conversions.replaceSelections(
                    query.getQueryPart(),
                    (value, position) -> selected(value, query.getQueryPart() instanceof QuerySpec));
        }
    }

    /** Returns a result in the form in which Hibernate reads it. A union compares its rows, so it needs numbers. */
    private Expression selected(Expression value, boolean allowsText) {
        return allowsText && DecimalExpressions.isDecimal(value) && value.getColumnReference() == null
                ? decimals.text(value)
                : DateExpressions.convert(value, DateKind.of(Operands.typeOf(value)));
    }

    /** Returns a value in the form in which a column of the statement's table stores it. */
    private Expression stored(Expression value, List<ColumnReference> columns, int position) {
        if (position >= columns.size() || !(statement instanceof MutationStatement mutation)) {
            return value;
        }
        ColumnReference column = columns.get(position);
        String table = mutation.getTargetTable().getTableExpression();
        return DecimalColumn.replaces(column.getJdbcMapping())
                ? decimals.stored(value, DecimalColumn.typeQuery(table, column.getColumnExpression()))
                : DateExpressions.convert(value, DateKind.of(column.getJdbcMapping()));
    }

    private Expression asText(JdbcParameter parameter) {
        return SqlTemplate.of("?1", walker -> {
            appendSql('?');
            getParameterBinders().add((sql, position, values, context) -> {
                Object value = values.getBinding(parameter).getBindValue();
                sql.setString(position, value == null ? null : value.toString());
            });
        });
    }

    /** Renders a parameter that binds an instant as a local date and time. */
    void renderLocally(JdbcParameter parameter) {
        appendSql('?');
        getParameterBinders().add((sql, position, values, context) -> {
            JdbcParameterBinding binding = values.getBinding(parameter);
            Object value = binding == null ? null : binding.getBindValue();
            if (value instanceof Date date && !JavaTypes.LOCALS.contains(date.getClass())) {
                value = date.toInstant();
            } else if (value instanceof Calendar calendar) {
                value = calendar.toInstant();
            }
            if (value instanceof Temporal time && time.isSupported(ChronoField.INSTANT_SECONDS)) {
                sql.setObject(position, LocalDateTime.ofInstant(Instant.from(time), ZoneId.systemDefault()));
            } else {
                parameter.getParameterBinder().bindParameterValue(sql, position, values, context);
            }
        });
    }

    private Expression over(Over<?> window, Expression aggregate) {
        return SqlTemplate.of("?1", walker -> {
            aggregates.put(window.getExpression(), aggregate);
            super.visitOver(window);
        });
    }

    @Override
    public void visitSqlSelection(SqlSelection selection) {
        if (conversions.isReplaced(selection)) {
            renderSelectExpression(conversions.expressionOf(selection));
        } else {
            super.visitSqlSelection(selection);
        }
    }

    /** Sorts and groups by the value of a converted result. A decimal's text would not sort. */
    @Override
    public void visitSqlSelectionExpression(SqlSelectionExpression reference) {
        if (conversions.isReplaced(reference.getSelection())
                && getQueryPartStack().getCurrent() instanceof QuerySpec) {
            reference.getSelection().getExpression().accept(this);
        } else {
            super.visitSqlSelectionExpression(reference);
        }
    }

    @Override
    public void visitQueryGroup(QueryGroup union) {
        conversions.align(union);
        super.visitQueryGroup(union);
    }

    @Override
    protected void visitSetAssignment(Assignment assignment) {
        List<ColumnReference> columns = assignment.getAssignable().getColumnReferences();
        Expression value =
                conversions.replace(assignment.getAssignedValue(), (item, position) -> stored(item, columns, position));
        super.visitSetAssignment(new Assignment(assignment.getAssignable(), value));
    }

    @Override
    protected void visitInsertStatementOnly(InsertSelectStatement insert) {
        if (insert.getSourceSelectStatement() != null) {
            conversions.replaceSelections(
                    insert.getSourceSelectStatement(),
                    (value, position) -> stored(value, insert.getTargetColumns(), position));
        }
        super.visitInsertStatementOnly(insert);
    }

    @Override
    protected void visitValuesList(List<Values> rows) {
        List<ColumnReference> columns =
                statement instanceof InsertSelectStatement insert && insert.getValuesList() == rows
                        ? insert.getTargetColumns()
                        : List.of();
        super.visitValuesList(rows.stream()
                .map(row -> new Values(
                        Conversions.map(row.getExpressions(), (value, position) -> stored(value, columns, position))))
                .toList());
    }

    /** Translates a value that an entity writes: a generated timestamp, or a decimal. */
    @Override
    public void visitColumnWriteFragment(ColumnWriteFragment value) {
        JdbcMapping type = value.getExpressionType();
        DateKind kind = DateKind.of(type);
        if (kind != null && value.getFragment().equals(DateExpressions.NOW)) {
            DateExpressions.now(kind).accept(this);
        } else if (DecimalColumn.replaces(type)
                && value.getFragment().equals("?")
                && statement instanceof TableMutation<?> write) {
            ColumnValueParameter parameter = value.getParameters().iterator().next();
            String column = parameter.getColumnReference().getColumnExpression();
            JdbcMapping rounding =
                    new BasicTypeImpl<>(type.getJdbcJavaType(), dialect.decimalColumn(write.getTableName(), column));
            visitParameterAsParameter(new ColumnValueParameter(
                    new ColumnReference((String) null, column, false, null, rounding), parameter.getUsage()));
        } else {
            super.visitColumnWriteFragment(value);
        }
    }

    @Override
    public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
        Expression translated = expression instanceof FunctionExpression call ? translate(call) : null;
        if (translated == null) {
            super.visitSelfRenderingExpression(expression);
        } else {
            translated.accept(this);
        }
    }

    private @Nullable Expression translate(FunctionExpression call) {
        Expression translated = aggregates.containsKey(call) ? aggregates.get(call) : DateExpressions.translate(call);
        translated = translated == null ? decimals.translate(call) : translated;
        return translated == null ? ScalarFunctions.translate(call, decimals) : translated;
    }

    @Override
    public void visitOver(Over<?> window) {
        Expression sum = decimals.translate(window);
        if (sum == null) {
            super.visitOver(window);
        } else {
            sum.accept(this);
        }
    }

    @Override
    public void visitBinaryArithmeticExpression(BinaryArithmeticExpression arithmetic) {
        Expression decimal = decimals.translate(arithmetic);
        if (decimal != null) {
            decimal.accept(this);
            return;
        }
        boolean divides = "/%".indexOf(arithmetic.getOperator().getOperatorSqlText()) >= 0;
        super.visitBinaryArithmeticExpression(new BinaryArithmeticExpression(
                arithmetic.getLeftHandOperand(),
                arithmetic.getOperator(),
                divides ? ScalarFunctions.divisor(arithmetic.getRightHandOperand()) : arithmetic.getRightHandOperand(),
                arithmetic.getExpressionType()));
    }

    @Override
    protected void visitAnsiCaseSearchedExpression(CaseSearchedExpression choice, Consumer<Expression> renderer) {
        DateKind kind = kindOf(choice);
        super.visitAnsiCaseSearchedExpression(choice, result -> renderer.accept(DateExpressions.convert(result, kind)));
    }

    @Override
    protected void visitAnsiCaseSimpleExpression(CaseSimpleExpression choice, Consumer<Expression> renderer) {
        if (kindOf(choice) == null && kindOf(choice.getFixture()) == null) {
            super.visitAnsiCaseSimpleExpression(choice, renderer);
            return;
        }
        CaseSearchedExpression searched = new CaseSearchedExpression(choice.getExpressionType());
        for (CaseSimpleExpression.WhenFragment branch : choice.getWhenFragments()) {
            searched.when(
                    new ComparisonPredicate(choice.getFixture(), ComparisonOperator.EQUAL, branch.getCheckValue()),
                    branch.getResult());
        }
        searched.otherwise(choice.getOtherwise());
        visitAnsiCaseSearchedExpression(searched, renderer);
    }

    @Override
    protected void renderComparison(Expression left, ComparisonOperator operator, Expression right) {
        SelectStatement rows =
                right instanceof Any any ? any.getSubquery() : right instanceof Every all ? all.getSubquery() : null;
        List<Expression> sides = conversions.align(List.of(left, rows == null ? right : rows));
        String pattern = rows == null ? "?1" + operator.sqlText() + "?2" : quantified(operator, right instanceof Every);
        new SqlTemplate(pattern, sides, null).accept(this);
    }

    /** Emulates {@code ALL} and {@code ANY}. The superclass swaps their operands. */
    private static String quantified(ComparisonOperator operator, boolean all) {
        if (operator == (all ? ComparisonOperator.NOT_EQUAL : ComparisonOperator.EQUAL)) {
            return all ? "?1 not in ?2" : "?1 in ?2";
        }
        String aggregate = "(with quorlite_rows(v) as ?2 select %s from quorlite_rows)";
        List<String> conditions = List.of(
                "?1" + operator.sqlText() + aggregate.formatted("min(v)"),
                "?1" + operator.sqlText() + aggregate.formatted("max(v)"),
                aggregate.formatted("iif(count(v)=count(*)," + all + ",null)"));
        return "iif(exists ?2," + String.join(all ? " and " : " or ", conditions) + "," + all + ")";
    }

    @Override
    public void visitBetweenPredicate(BetweenPredicate range) {
        List<Expression> sides =
                conversions.align(List.of(range.getExpression(), range.getLowerBound(), range.getUpperBound()));
        super.visitBetweenPredicate(new BetweenPredicate(
                sides.get(0), sides.get(1), sides.get(2), range.isNegated(), range.getExpressionType()));
    }

    @Override
    public void visitInListPredicate(InListPredicate list) {
        List<Expression> sides =
                conversions.align(Stream.concat(Stream.of(list.getTestExpression()), list.getListExpressions().stream())
                        .toList());
        super.visitInListPredicate(new InListPredicate(
                sides.get(0), sides.subList(1, sides.size()), list.isNegated(), list.getExpressionType()));
    }

    @Override
    public void visitInSubQueryPredicate(InSubQueryPredicate in) {
        Expression tested = conversions
                .align(List.of(in.getTestExpression(), in.getSubQuery()))
                .get(0);
        super.visitInSubQueryPredicate(
                new InSubQueryPredicate(tested, in.getSubQuery(), in.isNegated(), in.getExpressionType()));
    }

    @Override
    public void visitLikePredicate(LikePredicate like) {
        ScalarFunctions.like(like).accept(this);
    }

    /** Omits the cast of a date, which SQLite would turn into its year. */
    @Override
    protected void renderCasted(Expression expression) {
        if (kindOf(expression) == null) {
            super.renderCasted(expression);
        } else {
            render(expression, SqlAstNodeRenderingMode.DEFAULT);
        }
    }

    /** Overrides Hibernate 6.6, which has this method of the dialect here. */
    protected boolean supportsSimpleQueryGrouping() {
        return false;
    }
}
