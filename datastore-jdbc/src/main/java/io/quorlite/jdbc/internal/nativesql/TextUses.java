package io.quorlite.jdbc.internal.nativesql;

import static io.quorlite.jdbc.internal.nativesql.SqlTerm.at;

import io.quorlite.jdbc.internal.nativesql.SqlTerm.Type;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the columns that an SQL string uses as a date in text form. A column alone in parentheses never
 * counts, so the Hibernate dialect's own conversions stay unchanged.
 */
final class TextUses {
    /** The evidence that a statement expects text. */
    enum Reason {
        /** The column is compared with the current date or time in UTC. */
        NOW,
        /** The column is compared with another date in text form. */
        TEXT,
        /** One of SQLite's date functions reads the column, without a modifier for numbers. */
        FUNCTION
    }

    /** @param column the name as {@code table.column}, in lower case */
    record Use(int start, int end, String column, Reason reason) {}

    static final Pattern DATE_TEXT = Pattern.compile("\\d{4}-[\\d%].*|\\d\\d:\\d\\d.*");

    private static final Pattern DATE_FORMAT = Pattern.compile("%(Y-|F|H:|T|R).*");
    private static final Set<String> DATE_FUNCTIONS =
            Set.of("date", "time", "datetime", "strftime", "julianday", "unixepoch", "timediff");
    private static final Set<String> CHOICES = Set.of("coalesce", "ifnull", "nullif", "min", "max", "iif");
    private static final Set<String> FUNCTIONS =
            Stream.concat(DATE_FUNCTIONS.stream(), CHOICES.stream()).collect(Collectors.toSet());

    private final IntPredicate isTextParameter;
    private final Predicate<String> isColumn;
    private final List<SqlTerm> names = new ArrayList<>();
    private final TreeMap<Integer, Use> uses = new TreeMap<>();

    private TextUses(IntPredicate isTextParameter, Predicate<String> isColumn) {
        this.isTextParameter = isTextParameter;
        this.isColumn = isColumn;
    }

    /**
     * Returns the uses in the order of their offsets.
     *
     * @param isTextParameter whether the parameter with an index from 0 is a date in text form
     * @param isColumn selects the columns by their names as {@code table.column}
     */
    static List<Use> find(String sql, IntPredicate isTextParameter, Predicate<String> isColumn) {
        TextUses search = new TextUses(isTextParameter, isColumn);
        List<SqlTerm> terms = SqlTerm.parse(sql, FUNCTIONS);
        flatten(terms).filter(term -> term.isName() && !term.is("as")).forEach(search.names::add);
        search.visit(terms);
        return List.copyOf(search.uses.values());
    }

    /** Returns false if an SQL string has no date in text form and no date function. Faster than {@link #find}. */
    static boolean mentionsDates(String sql) {
        int previous = 0;
        int previousEnd = 0;
        for (SqlTokens tokens = new SqlTokens(sql); tokens.next(); ) {
            int start = tokens.start();
            if (sql.regionMatches(true, start, "current_", 0, "current_".length())
                    || (sql.charAt(start) == '\''
                            && DATE_TEXT.matcher(tokens.name()).matches())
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

    private static Stream<SqlTerm> flatten(List<SqlTerm> terms) {
        List<SqlTerm> all = new ArrayList<>();
        terms.forEach(term -> flatten(term, all));
        return all.stream();
    }

    private static void flatten(SqlTerm term, List<SqlTerm> into) {
        into.add(term);
        for (SqlTerm child : term.children()) {
            flatten(child, into);
        }
    }

    private void visit(List<SqlTerm> terms) {
        boolean inSetClause = false;
        for (int i = 0; i < terms.size(); i++) {
            SqlTerm term = terms.get(i);
            inSetClause = term.is("set") || (inSetClause && !term.is("where", "from", "returning", ";"));
            boolean assigns =
                    inSetClause && term.is("=", "==") && at(terms, i - 2).is("set", ",");
            if (term.is("<", "<=", ">", ">=", "=", "==", "<>", "!=", "is", "like", "glob", "between", "in")
                    && !assigns) {
                visitComparison(terms, i);
            } else if (term.type() == Type.GROUP) {
                visit(term.children());
                if (DATE_FUNCTIONS.contains(term.text())) {
                    visitDateFunction(term);
                }
            }
        }
    }

    private void visitComparison(List<SqlTerm> terms, int operator) {
        List<SqlTerm> sides = new ArrayList<>();
        int left = at(terms, operator - 1).is("not") ? operator - 2 : operator - 1;
        int right = operator + 1;
        while (at(terms, right).is("not", "distinct", "from")) {
            right++;
        }
        addValues(terms, left, sides);
        List<SqlTerm> list = at(terms, right).children();
        if (terms.get(operator).is("in") && !at(list, 0).is("select")) {
            arguments(list).forEach(item -> addValues(item, 0, sides));
        } else {
            addValues(terms, right, sides);
        }
        if (terms.get(operator).is("between")) {
            while (right < terms.size() && !terms.get(right).is("and")) {
                right++;
            }
            addValues(terms, right + 1, sides);
        }
        List<SqlTerm> texts = sides.stream().filter(this::isDateText).toList();
        if (!texts.isEmpty()) {
            Reason reason = texts.stream().allMatch(TextUses::isUtcNow) ? Reason.NOW : Reason.TEXT;
            sides.forEach(side -> add(side, reason));
        }
    }

    private void visitDateFunction(SqlTerm call) {
        List<List<SqlTerm>> arguments = arguments(call.children());
        int first = call.isGroup("strftime") ? 1 : 0;
        int end = Math.min(arguments.size(), first + (call.isGroup("timediff") ? 2 : 1));
        // A modifier for numbers must come first. A parameter in that place may be such a modifier.
        SqlTerm modifier = end < arguments.size() ? at(arguments.get(end), 0) : SqlTerm.NONE;
        if (modifier.text().matches("(?i)unixepoch|julianday|auto") || modifier.type() == Type.PARAMETER) {
            return;
        }
        List<SqlTerm> values = new ArrayList<>();
        for (int i = first; i < end; i++) {
            addValues(arguments.get(i), 0, values);
        }
        values.forEach(value -> add(value, Reason.FUNCTION));
    }

    /** Adds the terms whose value an operand may return unchanged. */
    private static void addValues(List<SqlTerm> terms, int index, List<SqlTerm> values) {
        SqlTerm term = at(terms, index);
        List<SqlTerm> inner = term.children();
        for (SqlTerm neighbour : List.of(at(terms, index - 1), at(terms, index + 1))) {
            if (neighbour.is("+", "-", "*", "/", "%", "&", "|", "<<", ">>", "->")
                    || (neighbour.is("||") && term.isName() && !isUtcNow(term))) {
                return;
            }
        }
        if (term.type() != Type.GROUP || DATE_FUNCTIONS.contains(term.text())) {
            values.add(term);
        } else if (CHOICES.contains(term.text())) {
            arguments(inner).stream()
                    .skip(term.isGroup("iif") ? 1 : 0)
                    .filter(argument -> argument.size() == 1)
                    .forEach(argument -> addValues(argument, 0, values));
        } else if (term.isGroup("case")) {
            for (int i = 1; i < inner.size(); i++) {
                if (inner.get(i - 1).is("then", "else") && at(inner, i + 1).is("when", "else", "")) {
                    addValues(inner, i, values);
                }
            }
        } else if (at(inner, 0).is("select")) {
            addValues(inner, at(inner, 1).is("distinct") ? 2 : 1, values);
        } else if (inner.size() == 1 && !inner.get(0).isName() && !followsFunctionName(terms, index)) {
            addValues(inner, 0, values);
        }
    }

    private static boolean followsFunctionName(List<SqlTerm> terms, int index) {
        SqlTerm before = at(terms, index - 1);
        return before.isName() && !before.is("where", "and", "or", "not", "on", "when", "having", "between");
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

    private boolean isDateText(SqlTerm term) {
        return switch (term.type()) {
            case STRING -> DATE_TEXT.matcher(term.text()).matches();
            case PARAMETER -> isTextParameter.test(Integer.parseInt(term.text()));
            case GROUP ->
                term.isGroup("date", "time", "datetime")
                        || (term.isGroup("strftime")
                                && DATE_FORMAT
                                        .matcher(at(term.children(), 0).text())
                                        .matches());
            default -> isUtcNow(term);
        };
    }

    private static boolean isUtcNow(SqlTerm term) {
        return flatten(List.of(term))
                        .anyMatch(part ->
                                isString(part, "now") || part.is("current_timestamp", "current_date", "current_time"))
                && flatten(List.of(term)).noneMatch(part -> isString(part, "localtime"));
    }

    private static boolean isString(SqlTerm term, String text) {
        return term.type() == Type.STRING && term.text().equalsIgnoreCase(text);
    }

    private void add(SqlTerm term, Reason reason) {
        String column = term.isName() ? resolve(term) : null;
        if (column != null) {
            uses.put(term.start(), new Use(term.start(), term.end(), column, reason));
        }
    }

    /** Returns a selected column of a table that the statement names, and prefers the table of the qualifier. */
    private @Nullable String resolve(SqlTerm reference) {
        String found = null;
        for (int i = 0; i < names.size(); i++) {
            String table = names.get(i).text();
            String column = table + "." + reference.text();
            if (isColumn.test(column)) {
                if (reference.qualifier().equals(table)
                        || reference.qualifier().equals(at(names, i + 1).text())) {
                    return column;
                }
                found = found == null ? column : found;
            }
        }
        return found;
    }
}
