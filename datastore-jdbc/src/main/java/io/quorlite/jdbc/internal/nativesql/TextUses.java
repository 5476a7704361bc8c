package io.quorlite.jdbc.internal.nativesql;

import static io.quorlite.jdbc.internal.nativesql.SqlTerm.at;

import io.quorlite.jdbc.internal.nativesql.SqlTerm.Type;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the columns that one statement uses as a date in text form. A use counts only if its result is the
 * same for every stored number: the other side of a comparison is certainly text, or a date function would return null.
 * The idioms that rely on that result to tell numbers from text do not count. The search is incomplete, because it
 * follows no column alias and knows no other column's values.
 */
final class TextUses {
    /**
     * @param column the name as {@code table.column}, in lower case
     * @param isCompared true for a side of a comparison, false for the argument of a date function
     */
    record Use(int start, int end, String column, boolean isCompared) {}

    private static final Pattern DATE_TEXT = Pattern.compile("\\d{4}-[\\d%].*|20\\d\\d%|\\d\\d:\\d\\d.*");
    private static final Pattern DATE_FORMAT = Pattern.compile("%(Y-|F|H:|T|R).*");
    private static final Set<String> DATE_FUNCTIONS =
            Set.of("date", "time", "datetime", "strftime", "julianday", "unixepoch", "timediff");
    private static final Set<String> CHOICES = Set.of("coalesce", "ifnull", "min", "max", "iif");

    /** The functions that the search needs as groups. */
    static final Set<String> FUNCTIONS = Stream.of(
                    DATE_FUNCTIONS, CHOICES, Set.of("substr", "substring", "nullif", "cast"))
            .flatMap(Set::stream)
            .collect(Collectors.toSet());

    private final List<@Nullable Object[]> parameters;
    private final Predicate<String> isColumn;
    private final List<SqlTerm> allTerms;
    private final Map<String, String> resolved = new HashMap<>();
    private final TreeMap<Integer, Use> uses = new TreeMap<>();

    /** The offsets of the references that must keep their numbers. */
    private final Set<Integer> unchanged = new HashSet<>();

    /** The subqueries that yield values instead of a table, so that the outer query cannot name their columns. */
    private final List<SqlTerm> valueSubqueries = new ArrayList<>();

    private TextUses(List<SqlTerm> statement, List<@Nullable Object[]> parameters, Predicate<String> isColumn) {
        this.parameters = parameters;
        this.isColumn = isColumn;
        allTerms = statement.stream()
                .flatMap(SqlTerm::withDescendants)
                .filter(term -> !term.is("as"))
                .toList();
    }

    /**
     * Returns the uses in the order of their offsets.
     *
     * @param parameters the parameter sets of a batch; empty if the values are unknown
     * @param isColumn selects the columns by their names as {@code table.column}
     */
    static List<Use> find(List<SqlTerm> statement, List<@Nullable Object[]> parameters, Predicate<String> isColumn) {
        TextUses search = new TextUses(statement, parameters, isColumn);
        search.findValueSubqueries(statement);
        search.visit(statement);
        search.uses.keySet().removeAll(search.unchanged);
        return List.copyOf(search.uses.values());
    }

    /** Returns false if an SQL string has no date in text form and no date function. Faster than {@link #find}. */
    static boolean mentionsDates(String sql) {
        int previous = 0;
        int previousEnd = 0;
        for (SqlTokens tokens = new SqlTokens(sql); tokens.next(); ) {
            int start = tokens.start();
            if (sql.regionMatches(true, start, "current_", 0, "current_".length())
                    || (sql.charAt(start) == '\'' && isDateText(tokens.name()))
                    || (tokens.is('(')
                            && DATE_FUNCTIONS.contains(
                                    sql.substring(previous, previousEnd).toLowerCase(Locale.ROOT)))) {
                return true;
            }
            previous = start;
            previousEnd = tokens.end();
        }
        return false;
    }

    static boolean isDateText(@Nullable Object value) {
        return value instanceof String text && DATE_TEXT.matcher(text).matches();
    }

    private void findValueSubqueries(List<SqlTerm> terms) {
        for (int i = 0; i < terms.size(); i++) {
            List<SqlTerm> inner = terms.get(i).children();
            if (at(inner, 0).is("select") && !at(terms, i - 1).is("from", "join", "as", "materialized", ",")) {
                valueSubqueries.add(terms.get(i));
            }
            findValueSubqueries(inner);
        }
    }

    private void visit(List<SqlTerm> terms) {
        boolean inSetClause = false;
        boolean inConflictTarget = false; // must match the definition of an index
        for (int i = 0; i < terms.size(); i++) {
            SqlTerm term = terms.get(i);
            boolean endsSetClause =
                    term.is("where", "from", "returning") && !at(terms, i - 1).is("distinct");
            inSetClause = term.is("set") || (inSetClause && !endsSetClause);
            inConflictTarget =
                    (term.is("conflict") && at(terms, i - 1).is("on")) || (inConflictTarget && !term.is("do"));
            if (inConflictTarget
                    || (inSetClause && term.is("=", "==") && at(terms, i - 2).is("set", ","))) {
                continue;
            }
            if (term.is("<", "<=", ">", ">=", "=", "==", "<>", "!=", "is", "like", "glob", "between", "in")) {
                visitComparison(terms, i);
            } else if (term.type() == Type.GROUP) {
                visit(term.children());
                if (DATE_FUNCTIONS.contains(term.text())) {
                    visitDateFunction(term);
                }
                if (term.isGroup("coalesce", "ifnull") || choosesByDateFunction(term)) {
                    keepFallbacks(term);
                } else if (isTestedForNull(terms, i) && !at(term.children(), 0).is("select")) {
                    uses.subMap(term.start(), term.end()).values().removeIf(use -> !use.isCompared());
                }
            }
        }
    }

    /** Returns whether a {@code CASE} or {@code iif} has a date function alone as its first condition. */
    private static boolean choosesByDateFunction(SqlTerm choice) {
        int condition = choice.isGroup("case") ? 1 : 0;
        return choice.isGroup("case", "iif")
                && at(choice.children(), condition).type() == Type.GROUP
                && DATE_FUNCTIONS.contains(at(choice.children(), condition).text())
                && at(choice.children(), condition + 1).is("then", ",");
    }

    private static boolean isTestedForNull(List<SqlTerm> terms, int index) {
        SqlTerm next = at(terms, index + 1);
        return next.is("isnull", "notnull")
                || (next.is("is", "not")
                        && at(terms, index + (at(terms, index + 2).is("not") ? 3 : 2))
                                .is("null"));
    }

    /** Drops the uses in the idiom {@code coalesce(unixepoch(x), x)}, in which a later argument handles the numbers. */
    private void keepFallbacks(SqlTerm call) {
        uses.subMap(call.start(), call.end())
                .values()
                .removeIf(use -> !use.isCompared()
                        && call.withDescendants()
                                .anyMatch(later -> later.isName()
                                        && later.start() > use.start()
                                        && !uses.containsKey(later.start())
                                        && use.column().endsWith("." + later.text())));
    }

    /** Keeps the operands of the idiom {@code x = datetime(x)}, which selects the rows with text, unchanged. */
    private void keepTestsForText(List<SqlTerm> side, List<SqlTerm> other) {
        for (SqlTerm call : other) {
            SqlTerm argument = at(call.children(), 0);
            for (SqlTerm column :
                    call.isGroup("date", "time", "datetime") && call.children().size() == 1
                            ? side
                            : List.<SqlTerm>of()) {
                if (column.isName()
                        && column.text().equals(argument.text())
                        && column.qualifier().equals(argument.qualifier())) {
                    unchanged.addAll(List.of(column.start(), argument.start()));
                }
            }
        }
    }

    private void visitComparison(List<SqlTerm> terms, int operator) {
        List<SqlTerm> left = new ArrayList<>();
        addValues(terms, at(terms, operator - 1).is("not") ? operator - 2 : operator - 1, left);
        int next = operator + 1;
        while (at(terms, next).is("not", "distinct", "from")) {
            next++;
        }
        List<SqlTerm> right = new ArrayList<>();
        List<SqlTerm> list = at(terms, next).children();
        if (terms.get(operator).is("in") && !at(list, 0).is("select")) {
            arguments(list).forEach(item -> addValues(item, 0, right));
        } else {
            addValues(terms, next, right);
        }
        if (terms.get(operator).is("between")) {
            while (next < terms.size() && !terms.get(next).is("and")) {
                next++;
            }
            addValues(terms, next + 1, right);
        }
        keepTestsForText(left, right);
        keepTestsForText(right, left);
        addIfBesideText(left, right);
        addIfBesideText(right, left);
    }

    private void addIfBesideText(List<SqlTerm> side, List<SqlTerm> other) {
        List<SqlTerm> values = other.stream()
                .filter(value -> !value.is("null") && !isBound(value, Objects::isNull))
                .toList();
        if (!values.isEmpty() && values.stream().allMatch(this::yieldsDateText)) {
            side.forEach(value -> add(value, true));
        }
    }

    private void visitDateFunction(SqlTerm call) {
        List<List<SqlTerm>> arguments = arguments(call.children());
        int first = call.isGroup("strftime") ? 1 : 0;
        int end = Math.min(arguments.size(), first + (call.isGroup("timediff") ? 2 : 1));
        Predicate<@Nullable Object> readsText = value -> !String.valueOf(value).matches("(?i)unixepoch|julianday|auto");
        SqlTerm modifier = end < arguments.size() ? at(arguments.get(end), 0) : SqlTerm.NONE; // those must come first
        if (modifier.type() == Type.PARAMETER ? !isBound(modifier, readsText) : !readsText.test(modifier.text())) {
            return;
        }
        List<SqlTerm> values = new ArrayList<>();
        for (int i = first; i < end; i++) {
            // The Hibernate dialect has its operands in parentheses, and converts them itself.
            if (!at(arguments.get(i), 0).isGroup("")
                    || at(at(arguments.get(i), 0).children(), 0).is("select")) {
                addValues(arguments.get(i), 0, values);
            }
        }
        values.forEach(value -> add(value, false));
    }

    /** Adds the terms whose value an operand may return. Adds {@link SqlTerm#NONE} for a computed value. */
    private static void addValues(List<SqlTerm> terms, int index, List<SqlTerm> values) {
        int first = index; // the first part of a concatenation decides whether the result is a date
        int last = index;
        while (at(terms, first - 1).is("||")) {
            first -= 2;
        }
        while (at(terms, last + 1).is("||")) {
            last += 2;
        }
        SqlTerm term = at(terms, first);
        List<SqlTerm> inner = term.children();
        if (index < 0
                || Stream.of(at(terms, first - 1), at(terms, last + 1))
                        .anyMatch(neighbour -> neighbour.is("+", "-", "*", "/", "%", "&", "|", "<<", ">>", "->"))) {
            values.add(SqlTerm.NONE);
        } else if (term.type() != Type.GROUP || DATE_FUNCTIONS.contains(term.text())) {
            values.add(term);
        } else if (CHOICES.contains(term.text())) {
            arguments(inner).stream()
                    .skip(term.isGroup("iif") ? 1 : 0)
                    .forEach(argument -> addValues(argument, argument.size() == 1 ? 0 : -1, values));
        } else if (term.isGroup("case")) {
            for (int i = 1; i < inner.size(); i++) {
                if (inner.get(i - 1).is("then", "else")) {
                    addValues(inner, at(inner, i + 1).is("when", "else", "") ? i : -1, values);
                }
            }
        } else if (term.isGroup("substr", "substring", "nullif")
                || (term.isGroup("cast") && at(inner, 2).is("text", "varchar"))) {
            addValues(inner, 0, values);
        } else if (at(inner, 0).is("select") && !followsFunctionName(terms, first)) {
            int value = at(inner, 1).is("distinct") ? 2 : 1;
            boolean isCompound = inner.stream().anyMatch(word -> word.is("union"));
            addValues(inner, !isCompound && at(inner, value + 1).is("from", "as", "") ? value : -1, values);
        } else {
            addValues(inner, inner.size() == 1 && !followsFunctionName(terms, first) ? 0 : -1, values);
        }
    }

    private static boolean followsFunctionName(List<SqlTerm> terms, int index) {
        SqlTerm before = at(terms, index - 1);
        return before.isName()
                && !before.is(
                        "select", "where", "and", "or", "not", "on", "when", "then", "else", "having", "between", "in");
    }

    private static List<List<SqlTerm>> arguments(List<SqlTerm> terms) {
        List<List<SqlTerm>> arguments = new ArrayList<>();
        for (int from = 0, i = 0; i <= terms.size(); i++) {
            if (i == terms.size() || terms.get(i).is(",")) {
                arguments.add(terms.subList(from, i));
                from = i + 1;
            }
        }
        return arguments;
    }

    /** Returns whether a term is a parameter whose value meets a condition in every set. */
    private boolean isBound(SqlTerm term, Predicate<@Nullable Object> condition) {
        int index = term.type() == Type.PARAMETER ? Integer.parseInt(term.text()) : -1;
        return index >= 0
                && !parameters.isEmpty()
                && parameters.stream().allMatch(set -> index < set.length && condition.test(set[index]));
    }

    private boolean yieldsDateText(SqlTerm term) {
        return switch (term.type()) {
            case STRING -> isDateText(term.text());
            case PARAMETER -> isBound(term, value -> value == null || isDateText(value));
            case GROUP ->
                term.isGroup("date", "time", "datetime")
                        || (term.isGroup("strftime")
                                && DATE_FORMAT
                                        .matcher(at(term.children(), 0).text())
                                        .matches());
            default -> term.is("current_timestamp", "current_date", "current_time");
        };
    }

    private void add(SqlTerm term, boolean isCompared) {
        if (!term.isName()) {
            return;
        }
        long scope = valueSubqueries.stream()
                .filter(query -> query.contains(term))
                .mapToInt(SqlTerm::start)
                .max()
                .orElse(-1);
        String column =
                resolved.computeIfAbsent(scope + "." + term.qualifier() + "." + term.text(), key -> resolve(term));
        if (!column.isEmpty()) {
            uses.put(term.start(), new Use(term.start(), term.end(), column, isCompared));
        }
    }

    /** Returns the selected column that a reference names, or an empty string. */
    private String resolve(SqlTerm reference) {
        String qualifier = switch (reference.qualifier()) {
            case "new", "old" -> at(allTerms, 0).is("create") ? nameAfter("on") : reference.qualifier();
            case "excluded" -> nameAfter("into");
            default -> reference.qualifier();
        };
        boolean hasAnyTable = qualifier.isEmpty();
        String ofAnyTable = "";
        for (int i = 0; i < allTerms.size(); i++) {
            SqlTerm table = allTerms.get(i);
            SqlTerm next = at(allTerms, i + 1);
            boolean hasAlias = next.isName() && next.text().equals(qualifier);
            String column = table.text() + "." + reference.text();
            if (table.isName()
                    && isColumn.test(column)
                    && valueSubqueries.stream()
                            .noneMatch(query -> query.contains(table) && !query.contains(reference))) {
                if (hasAlias || table.text().equals(qualifier)) {
                    return column;
                }
                ofAnyTable = ofAnyTable.isEmpty() ? column : ofAnyTable;
            }
            hasAnyTable |= hasAlias && table.type() == Type.GROUP; // a subquery
            hasAnyTable |= table.isName() && table.text().equals(qualifier) && next.is("select"); // a CTE
        }
        return hasAnyTable ? ofAnyTable : "";
    }

    private String nameAfter(String keyword) {
        return allTerms.stream()
                .dropWhile(term -> !term.is(keyword))
                .skip(1)
                .findFirst()
                .orElse(SqlTerm.NONE)
                .text();
    }
}
