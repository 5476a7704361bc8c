package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.orm.DateExpressions.Kind;
import io.quorlite.jdbc.internal.value.DateStorage;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.community.dialect.SQLiteSqlAstTranslator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.query.sqm.ComparisonOperator;
import org.hibernate.query.sqm.sql.internal.SqmParameterInterpretation;
import org.hibernate.sql.ast.SqlAstNodeRenderingMode;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.AbstractUpdateOrDeleteStatement;
import org.hibernate.sql.ast.tree.MutationStatement;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.Statement;
import org.hibernate.sql.ast.tree.cte.CteMaterialization;
import org.hibernate.sql.ast.tree.expression.AggregateFunctionExpression;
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
import org.hibernate.sql.ast.tree.expression.QueryLiteral;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.expression.SqlTuple;
import org.hibernate.sql.ast.tree.expression.SqlTupleContainer;
import org.hibernate.sql.ast.tree.insert.InsertSelectStatement;
import org.hibernate.sql.ast.tree.insert.Values;
import org.hibernate.sql.ast.tree.predicate.BetweenPredicate;
import org.hibernate.sql.ast.tree.predicate.ComparisonPredicate;
import org.hibernate.sql.ast.tree.predicate.InListPredicate;
import org.hibernate.sql.ast.tree.predicate.InSubQueryPredicate;
import org.hibernate.sql.ast.tree.predicate.LikePredicate;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.select.SortSpecification;
import org.hibernate.sql.ast.tree.update.Assignment;
import org.hibernate.sql.exec.spi.JdbcOperation;
import org.hibernate.sql.model.ast.ColumnValueBinding;
import org.hibernate.sql.model.ast.ColumnWriteFragment;
import org.hibernate.sql.model.ast.TableInsert;
import org.hibernate.sql.model.ast.TableMutation;
import org.hibernate.sql.model.ast.TableUpdate;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The SQL of one Hibernate query. SQLite has no date or decimal type, so this class adds the conversions that other
 * databases apply implicitly.
 */
final class QueryTranslator<T extends JdbcOperation> extends SQLiteSqlAstTranslator<T> {
    /** The delimiter of an operand's index in an SQL fragment. */
    private static final String MARK = "\0";

    private final List<SqlAstNode> operands = new ArrayList<>();
    private final Map<SqlAstNode, Kind> neededKinds = new IdentityHashMap<>();
    private final Set<SqlAstNode> numbers = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<SqlAstNode> sortKeys = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<SqlAstNode> windowed = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The expressions that are used as strings, so that the current time must be SQLite's text there. */
    private final Set<SqlAstNode> strings = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The parts of conditions that compare stored UTC text with the current time. */
    private final Set<SqlAstNode> besideNow = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The {@linkplain Operands#filtersOf subqueries} whose conditions only filter rows. */
    private final Set<SqlAstNode> filters = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The {@linkplain DateColumns#name name} of the date column that receives each assigned value. */
    private final Map<SqlAstNode, String> targets = new IdentityHashMap<>();

    private final RangeBudget ranges = new RangeBudget();
    private final Statement statement;
    private final DateColumns columns;
    private final DateExpressions dates;
    private final MixedDates mixed;
    private final SqliteCalls sqlite;
    private final NestedCalls calls;
    private final CallLists lists;

    QueryTranslator(SessionFactoryImplementor factory, Statement statement, DateStorage storage, DateColumns columns) {
        super(factory, statement);
        this.statement = statement;
        this.columns = columns;
        mixed = new MixedDates(columns);
        TimeZone zone = factory.getSessionFactoryOptions().getJdbcTimeZone();
        dates = new DateExpressions(
                storage,
                zone == null || storage.isNumeric() ? ZoneId.systemDefault() : zone.toZoneId(),
                zone == null ? ZoneId.systemDefault() : zone.toZoneId(),
                this::operand,
                false,
                mixed::hasMixedTable);
        sqlite = new SqliteCalls(dates, mixed, columns);
        calls = new NestedCalls(
                sqlite,
                range -> operand(walker -> ranges.append(() -> append(range), getSqlBuffer(), getParameterBinders())));
        lists = new CallLists(dates, calls);
        if (statement instanceof MutationStatement mutation) {
            mixed.enter(mutation.getTargetTable());
        }
        if (statement instanceof AbstractUpdateOrDeleteStatement mutation) {
            Operands.filtersOf(mutation.getRestriction()).forEach(filters::add);
        }
    }

    private String operand(SqlAstNode node) {
        String column = lists.columnOf(node);
        if (column != null) {
            return column;
        }
        operands.add(node);
        return "(" + MARK + (operands.size() - 1) + MARK + ")";
    }

    /** Returns whether an SQL fragment stands for an unconverted expression. */
    static boolean isOperand(String fragment) {
        return fragment.matches("\\(+" + MARK + "\\d+" + MARK + "\\)+");
    }

    private void append(String fragment) {
        String[] parts = fragment.split(MARK, -1);
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 0) {
                appendSql(parts[i]);
            } else {
                operands.get(Integer.parseInt(parts[i])).accept(this);
            }
        }
    }

    private static boolean isColumn(Expression expression) {
        return expression.getColumnReference() != null;
    }

    private @Nullable Kind neededKind(SqlAstNode node) {
        return neededKinds.getOrDefault(node, Kind.of(node));
    }

    /**
     * Makes a date function, such as {@code current_timestamp}, yield the form of the column or expression that
     * receives its value.
     */
    private void assign(SqlAstNode target, @Nullable SqlAstNode value) {
        if (isString(target)) {
            strings.add(value);
        }
        Kind kind = neededKind(target);
        if (kind == null || value == null) {
            return;
        }
        neededKinds.put(value, kind);
        String column = target instanceof ColumnReference reference && statement instanceof MutationStatement mutation
                ? columns.target(mutation.getTargetTable().getTableExpression(), reference.getColumnExpression())
                : targets.get(target);
        if (column != null) {
            targets.put(value, column);
            boolean isCall = value instanceof Expression result
                    && Operands.resultsOf(result)
                            .anyMatch(call -> SqliteCalls.isNativeText(call) && !sqlite.mayReturnDriversForm(call))
                    && DateExpressions.recognizesUtcText(dates.storage());
            if (isCall || (!MixedDates.isCase(value) && mixed.includes(value))) {
                discardPlansIf(columns.addMixed(column));
            }
            if (!DateExpressions.derivesFromNow(value)) {
                discardPlansIf(columns.addBound(column));
            }
        }
    }

    private boolean isString(SqlAstNode node) {
        return strings.contains(node) || SqlTypes.isCharacterType(DateExpressions.typeOf(node));
    }

    /** Makes Hibernate translate its cached queries again, because a column gets values in a second form. */
    private void discardPlansIf(boolean outdated) {
        if (outdated) {
            getSessionFactory().getQueryEngine().getInterpretationCache().close(); // only empties the cache
        }
    }

    /** Returns a value that must be stored or used as text, or null if the value takes the driver's form. */
    private @Nullable String asText(SelfRenderingExpression value) {
        String compared = calls.translate(value);
        if (compared != null) {
            return compared;
        }
        Kind own = Kind.of(value);
        if (own != null
                && strings.contains(value)
                && DateExpressions.derivesFromNow(value)
                && dates.storage().dateClass() != DateStorage.DateClass.ISO) {
            return dates.asUtcText(own, value);
        }
        String column = targets.get(value);
        Kind kind = neededKinds.get(value);
        if (column == null || kind == null || kind == Kind.UTC_TIME) {
            return null;
        }
        if (DateExpressions.derivesFromNow(value)) {
            String text = prepareText(column) ? dates.asUtcText(kind, value) : null;
            // Entities may have filled a column that was empty at the start.
            return text != null && columns.isEmpty(column)
                    ? "iif(%s,%s,%s)".formatted(columns.hasOnlyDriversForm(column), dates.as(kind, value), text)
                    : text;
        }
        // The zone of stored text is unknown, so the result of arithmetic stays text, as a copy does.
        return value instanceof FunctionExpression call
                        && call.getFunctionName().equals("timestampadd")
                        && mixed.includes(call)
                ? "iif(%s,%s,%s)"
                        .formatted(
                                dates.isForeignText(operand(DateExpressions.baseOf(call))),
                                dates.asForeignText(kind, value),
                                dates.as(kind, value))
                : null;
    }

    /** Marks a column as mixed, and returns true, if the column gets the current time as text. */
    private boolean prepareText(String column) {
        boolean isText = columns.takesCurrentTimeAsText(column);
        discardPlansIf(isText && columns.addMixed(column));
        return isText;
    }

    /** Prepares a value that a conditional expression may return. */
    private void yields(Expression conditional, @Nullable SqlAstNode value) {
        assign(conditional, value);
        markNumber(value);
    }

    private void markNumber(@Nullable SqlAstNode node) {
        markNumber(node, node);
    }

    /** Makes a parameter a number if the expression {@code typed} is a decimal. */
    private void markNumber(@Nullable SqlAstNode node, @Nullable SqlAstNode typed) {
        if (typed != null && SqlTypes.isNumericOrDecimal(DateExpressions.typeOf(typed))) {
            numbers.add(
                    node instanceof SqmParameterInterpretation parameter ? parameter.getResolvedExpression() : node);
        }
    }

    @Override
    public void visitQuerySpec(QuerySpec query) {
        mixed.enter(query);
        Operands.filtersOf(query.getWhereClauseRestrictions()).forEach(filters::add);
        if (query.getFromClause() != null) {
            query.getFromClause()
                    .visitTableGroupJoins(
                            join -> Operands.filtersOf(join.getPredicate()).forEach(filters::add));
        }
        super.visitQuerySpec(query);
    }

    @Override
    protected void renderMaterializationHint(CteMaterialization hint) {
        if (hint == CteMaterialization.NOT_MATERIALIZED) {
            ranges.exhaust(); // each copy of a bound would evaluate the table again, possibly to other rows
        }
        super.renderMaterializationHint(hint);
    }

    @Override
    public void visitOver(Over<?> window) {
        windowed.add(window.getExpression());
        super.visitOver(window);
    }

    @Override
    public void visitSortSpecification(SortSpecification sort) {
        SqlTuple tuple = SqlTupleContainer.getSqlTuple(sort.getSortExpression());
        for (Expression key : tuple == null ? List.of(sort.getSortExpression()) : tuple.getExpressions()) {
            // A union can sort only by its result columns.
            if (mixed.hasBothForms(key) && getQueryPartStack().getCurrent() instanceof QuerySpec) {
                sortKeys.add(
                        isColumn(key) && !(key instanceof SqlSelectionExpression) ? key.getColumnReference() : key);
            }
        }
        super.visitSortSpecification(sort);
        sortKeys.clear();
    }

    /** Appends a converted value, and returns true, if the node is a sort key with dates in two forms. */
    private boolean appendSortKey(Expression node, Expression value) {
        if (!sortKeys.remove(node)) {
            return false;
        }
        append(dates.withUtcText().as(Kind.INSTANT, value));
        return true;
    }

    @Override
    public void visitColumnReference(ColumnReference column) {
        if (!appendSortKey(column, column)) {
            super.visitColumnReference(column);
        }
    }

    @Override
    public void visitSelectStatement(SelectStatement query) {
        if (strings.contains(query)) {
            Operands.rowsOf(query).forEach(strings::addAll);
        }
        if (!appendSortKey(query, query)) {
            super.visitSelectStatement(query);
        }
    }

    @Override
    public void visitSqlSelection(SqlSelection selection) {
        String sql = calls.translate(selection);
        if (sql == null) {
            super.visitSqlSelection(selection);
        } else {
            append(sql);
        }
    }

    @Override
    public void visitSqlSelectionExpression(SqlSelectionExpression selected) {
        if (!appendSortKey(selected, selected.getSelection().getExpression())) {
            super.visitSqlSelectionExpression(selected);
        }
    }

    @Override
    public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
        if (appendSortKey(expression, expression)) {
            return;
        }
        Kind kind = Kind.of(expression);
        String sql = asText(expression);
        if (sql == null) {
            SqliteCalls zone = besideNow.contains(expression) ? sqlite.withUtcText() : sqlite;
            sql = zone.dates().translate(expression, neededKind(expression));
            sql = sql == null ? zone.translate(expression) : sql;
        }
        if (expression instanceof FunctionExpression call) {
            List<? extends SqlAstNode> arguments = call.getArguments();
            if (MixedDates.CHOICES.contains(call.getFunctionName())) {
                arguments.forEach(argument -> yields(expression, argument));
                if (call.getFunctionName().equals("nullif")
                        && arguments.get(0) instanceof Expression value
                        && arguments.get(1) instanceof Expression other
                        && (SqliteCalls.isNativeText(value) || SqliteCalls.isNativeText(other))
                        && !NestedCalls.isNested(List.of(value, other))) {
                    appendSql("iif(");
                    renderComparison(value, ComparisonOperator.EQUAL, other);
                    append(",null," + operand(value) + ")");
                    return;
                }
                if (kind != null
                        && call instanceof AggregateFunctionExpression aggregate
                        && aggregate.getFilter() == null
                        && !windowed.contains(call)
                        && mixed.hasBothForms(call)) {
                    sql = dates.extreme(call.getFunctionName(), kind, arguments.get(0));
                }
            } else if (call.getFunctionName().equals("locate") && arguments.size() == 3) {
                sql = "(instr(substr(%2$s,%3$s),%1$s)+sign(instr(substr(%2$s,%3$s),%1$s))*(%3$s-1))"
                        .formatted(operand(arguments.get(0)), operand(arguments.get(1)), operand(arguments.get(2)));
            } else if (call.getFunctionName().equals("round")
                    && arguments.size() == 2) { // SQLite ignores negative digits
                sql = "iif(%2$s<0,round(%1$s/pow(10,-%2$s))*pow(10,-%2$s),round(%1$s,%2$s))"
                        .formatted(operand(arguments.get(0)), operand(arguments.get(1)));
            } else if (sql == null && kind == null) {
                strings.addAll(arguments); // the function is SQLite's or the application's
            }
        }
        if (sql == null) {
            super.visitSelfRenderingExpression(expression);
        } else {
            append(sql);
        }
    }

    @Override
    protected void visitAnsiCaseSearchedExpression(CaseSearchedExpression expression, Consumer<Expression> results) {
        if (!appendSortKey(expression, expression)) {
            expression.getWhenFragments().forEach(when -> yields(expression, when.getResult()));
            yields(expression, expression.getOtherwise());
            super.visitAnsiCaseSearchedExpression(expression, results);
        }
    }

    @Override
    protected void visitAnsiCaseSimpleExpression(CaseSimpleExpression expression, Consumer<Expression> results) {
        if (appendSortKey(expression, expression)) {
            return;
        }
        Expression fixture = expression.getFixture();
        List<CaseSimpleExpression.WhenFragment> branches = expression.getWhenFragments();
        branches.forEach(when -> yields(expression, when.getResult()));
        yields(expression, expression.getOtherwise());
        if (NestedCalls.yieldsCall(fixture)
                || branches.stream().anyMatch(when -> NestedCalls.yieldsCall(when.getCheckValue()))) {
            // Each branch may need the fixture in another form.
            CaseSearchedExpression searched = new CaseSearchedExpression(expression.getExpressionType());
            branches.forEach(when -> searched.when(
                    new ComparisonPredicate(fixture, ComparisonOperator.EQUAL, when.getCheckValue()),
                    when.getResult()));
            searched.otherwise(expression.getOtherwise());
            super.visitAnsiCaseSearchedExpression(searched, results);
            return;
        }
        for (CaseSimpleExpression.WhenFragment when : branches) {
            markNumber(when.getCheckValue(), fixture);
            matchStrings(List.of(fixture, when.getCheckValue()));
        }
        super.visitAnsiCaseSimpleExpression(expression, results);
    }

    @Override
    protected void visitSetAssignment(Assignment assignment) {
        assign(assignment.getAssignable().getColumnReferences().get(0), assignment.getAssignedValue());
        super.visitSetAssignment(assignment);
    }

    @Override
    protected void visitInsertStatementOnly(InsertSelectStatement insert) {
        List<List<Expression>> rows = insert.getSourceSelectStatement() == null
                ? insert.getValuesList().stream().map(Values::getExpressions).toList()
                : Operands.selectionsOf(insert.getSourceSelectStatement());
        for (List<Expression> row : rows) {
            for (int i = 0; i < Math.min(row.size(), insert.getTargetColumns().size()); i++) {
                assign(insert.getTargetColumns().get(i), row.get(i));
            }
        }
        super.visitInsertStatementOnly(insert);
    }

    /** Translates the value of a {@code CurrentTimestamp} attribute. */
    @Override
    public void visitColumnWriteFragment(ColumnWriteFragment value) {
        Kind kind = Kind.of(value);
        if (kind != null
                && getDialect().currentTimestamp().equals(value.getFragment())
                && !prepareText(columnOf(value))) {
            append(dates.now(kind));
        } else {
            super.visitColumnWriteFragment(value);
        }
    }

    /** Returns the name of the column that an entity's insert or update sets to a value. */
    private String columnOf(ColumnWriteFragment value) {
        List<ColumnValueBinding> bindings = statement instanceof TableInsert insert
                ? insert.getValueBindings()
                : statement instanceof TableUpdate<?> update ? update.getValueBindings() : List.of();
        return bindings.stream()
                .filter(binding -> binding.getValueExpression() == value)
                .map(binding -> DateColumns.name(
                        ((TableMutation<?>) statement).getTableName(),
                        binding.getColumnReference().getColumnExpression()))
                .findFirst()
                .orElse("");
    }

    @Override
    protected void renderComparison(Expression left, ComparisonOperator operator, Expression right) {
        if (right instanceof Any any) {
            append(quantified(left, operator, any.getSubquery(), false));
        } else if (right instanceof Every every) {
            append(quantified(left, operator, every.getSubquery(), true));
        } else if ((operator == ComparisonOperator.EQUAL || operator == ComparisonOperator.NOT_EQUAL)
                && (isDecimalParameter(left) ? isColumn(right) : isDecimalParameter(right) && isColumn(left))) {
            // A TEXT column holds the parameter's text, and a computed column matches only its number.
            append("%1$s%2$s in (%3$s,0+%3$s)"
                    .formatted(
                            operand(isColumn(left) ? left : right),
                            operator == ComparisonOperator.EQUAL ? "" : " not",
                            operand(isColumn(left) ? right : left)));
        } else if (!compareDates(List.of(left, right), "%s" + operator.sqlText() + "%s")) {
            if (operator == ComparisonOperator.DISTINCT_FROM || operator == ComparisonOperator.NOT_DISTINCT_FROM) {
                append(operand(left) + operator.sqlText() + operand(right));
            } else {
                super.renderComparison(left, operator, right);
            }
        }
    }

    private static boolean isDecimalParameter(Expression side) {
        return side instanceof SqmParameterInterpretation && SqlTypes.isNumericOrDecimal(DateExpressions.typeOf(side));
    }

    @Override
    public void visitInSubQueryPredicate(InSubQueryPredicate predicate) {
        Expression tested = predicate.getTestExpression();
        String value = prepareSubquery(tested, predicate.getSubQuery());
        if (value == null) {
            super.visitInSubQueryPredicate(predicate);
        } else {
            append(in(tested, value, predicate.isNegated(), predicate.getSubQuery()));
        }
    }

    private String in(Expression tested, String value, boolean isNegated, SelectStatement query) {
        String sql = value + (isNegated ? " not in " : " in ") + rowsOf(query);
        String span = !isNegated && filters.contains(query)
                ? calls.boundsOf(List.of(tested, query)).spanOfRows(value, rowsOf(query))
                : null;
        return span == null ? sql : "(" + span + " and " + sql + ")";
    }

    private String rowsOf(SelectStatement query) {
        return operand(query).replaceAll("[()]", ""); // a subquery brings its own parentheses
    }

    /** Returns the SQL of a value that is compared with a subquery's rows, or null if it needs no conversion. */
    private @Nullable String prepareSubquery(Expression value, SelectStatement query) {
        markNumber(value);
        matchStrings(List.of(value, query));
        return calls.compareWithRows(value, query);
    }

    /** Emulates {@code ALL} and {@code ANY}. The superclass swaps their operands. */
    private String quantified(Expression left, ComparisonOperator operator, SelectStatement query, boolean all) {
        String converted = prepareSubquery(left, query);
        String value = converted == null ? operand(left) : converted;
        String rows = rowsOf(query);
        if (operator == (all ? ComparisonOperator.NOT_EQUAL : ComparisonOperator.EQUAL)) {
            return in(left, value, all, query);
        }
        return "iif(exists %1$s,%2$s%3$s min(v) %6$s %4$s %2$s%3$s max(v) %6$s %4$s %3$s iif(count(v)=count(*),%5$s,null) %6$s,%5$s)"
                .formatted(
                        rows,
                        value + operator.sqlText(),
                        "(with quorlite_rows(v) as " + rows + " select",
                        all ? "and" : "or",
                        all,
                        "from quorlite_rows)");
    }

    /** Overrides Hibernate 6.6, which has this method of the dialect here. */
    protected boolean supportsSimpleQueryGrouping() {
        return false;
    }

    @Override
    public void visitBetweenPredicate(BetweenPredicate range) {
        if (!compareDates(
                List.of(range.getExpression(), range.getLowerBound(), range.getUpperBound()),
                range.isNegated() ? "%s not between %s and %s" : "%s between %s and %s")) {
            super.visitBetweenPredicate(range);
        }
    }

    @Override
    public void visitInListPredicate(InListPredicate list) {
        List<Expression> sides = Stream.concat(Stream.of(list.getTestExpression()), list.getListExpressions().stream())
                .toList();
        prepareSides(sides);
        if (sides.stream().anyMatch(NestedCalls::hasCall)) {
            sides.stream().filter(SqmParameterInterpretation.class::isInstance).forEach(this::markNumber);
            if (lists.append(list, sides, this::append)) {
                return;
            }
        }
        if (DateExpressions.partsOf(list.getTestExpression()).anyMatch(mixed::includes)
                && list.getListExpressions().stream().anyMatch(DateExpressions::derivesFromNow)) {
            DateExpressions utc = dates.withUtcText();
            append(utc.as(Kind.INSTANT, list.getTestExpression())
                    + list.getListExpressions().stream()
                            .map(item -> utc.as(Kind.INSTANT, item))
                            .collect(Collectors.joining(",", list.isNegated() ? " not in (" : " in (", ")")));
            return;
        }
        Kind kind = Kind.of(list.getTestExpression());
        if (kind != null
                && mixed.includes(list.getTestExpression())
                && list.getListExpressions().stream().noneMatch(mixed::includes)) {
            append(dates.as(kind, list.getTestExpression())
                    + list.getListExpressions().stream()
                            .map(this::operand)
                            .collect(Collectors.joining(",", list.isNegated() ? " not in (" : " in (", ")")));
            return;
        }
        ColumnReference column = list.getTestExpression().getColumnReference();
        if (column == null || column.isColumnExpressionFormula()) {
            list.getListExpressions().forEach(this::markNumber);
        }
        super.visitInListPredicate(list);
    }

    @Override
    public void visitLikePredicate(LikePredicate like) {
        prepareSides(List.of(like.getMatchExpression(), like.getPattern()));
        super.visitLikePredicate(like);
    }

    /** Makes the current time match the strings, and the fields of stored text, that a condition compares with it. */
    private void prepareSides(List<Expression> sides) {
        matchStrings(sides);
        List<SqlAstNode> terms =
                sides.stream().flatMap(DateExpressions::termsOf).toList();
        if (terms.stream().anyMatch(DateExpressions::derivesFromNow)
                && terms.stream()
                        .anyMatch(term ->
                                mixed.includes(term) || (Kind.of(term) == Kind.TIMESTAMP && mixed.wasEmpty(term)))) {
            terms.stream().filter(term -> Kind.of(term) == null).forEach(besideNow::add);
        }
    }

    /** Marks the values that a condition compares with a string, position by position in tuples and subqueries. */
    private void matchStrings(List<Expression> sides) {
        for (List<Expression> values : Operands.positionsOf(sides)) {
            if (values.stream().anyMatch(this::isString)) {
                strings.addAll(values);
            }
        }
    }

    /** Prepares a comparison. Also appends it, and returns true, if its sides may be dates in different forms. */
    private boolean compareDates(List<Expression> sides, String format) {
        sides.stream().filter(SqmParameterInterpretation.class::isInstance).forEach(this::markNumber);
        prepareSides(sides);
        String sql = calls.compare(sides, format);
        if (sql != null) {
            append(sql);
        }
        return sql != null;
    }

    /** Converts a decimal, which the driver binds as text. SQLite converts it only beside a stored column. */
    @Override
    public void visitParameter(JdbcParameter parameter) {
        boolean isText = numbers.contains(parameter);
        appendSql(isText ? "(0+" : "");
        super.visitParameter(parameter);
        appendSql(isText ? ")" : "");
    }

    /** Avoids an integer division of decimals, which SQLite stores as integers if they have no fraction. */
    @Override
    public void visitBinaryArithmeticExpression(BinaryArithmeticExpression expression) {
        if (expression.getOperator().getOperatorSqlText() == '/'
                && Stream.of(expression.getLeftHandOperand(), expression.getRightHandOperand())
                        .anyMatch(side -> DateExpressions.typeOf(side) != SqlTypes.OTHER
                                && side.getExpressionType()
                                                .getSingleJdbcMapping()
                                                .getJdbcJavaType()
                                                .getJavaTypeClass()
                                        == BigDecimal.class)) {
            append("(1.0*" + operand(expression.getLeftHandOperand()) + "/" + operand(expression.getRightHandOperand())
                    + ")");
        } else {
            super.visitBinaryArithmeticExpression(expression);
        }
    }

    /** Binds a date literal as a parameter, so that the driver converts it. */
    @Override
    public void visitQueryLiteral(QueryLiteral<?> literal) {
        if (Kind.of(literal) == null || literal.getLiteralValue() == null) {
            super.visitQueryLiteral(literal);
        } else {
            appendSql('?');
            getParameterBinders().add(literal);
        }
    }

    /** Omits the cast of a date, which SQLite would turn into its year. */
    @Override
    protected void renderCasted(Expression expression) {
        if (Kind.of(expression) == null) {
            super.renderCasted(expression);
        } else {
            render(expression, SqlAstNodeRenderingMode.DEFAULT);
        }
    }
}
