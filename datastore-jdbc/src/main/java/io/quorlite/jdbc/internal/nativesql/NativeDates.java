package io.quorlite.jdbc.internal.nativesql;

import static io.quorlite.jdbc.internal.nativesql.SqlTerm.at;

import io.quorlite.jdbc.internal.nativesql.TextUses.Use;
import io.quorlite.jdbc.internal.value.DateStorage;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of one Hibernate model's date columns to text in native SQL. While it is open, it applies to all
 * connections of this JVM with its URL and date options, because JDBC code shares the tables with Hibernate and a
 * pool's connections share no object. Thread-safe.
 */
public final class NativeDates {
    private static final List<NativeDates> OPEN = new CopyOnWriteArrayList<>();

    private final String url;
    private final DateStorage storage;
    private final Function<String, @Nullable UnaryOperator<String>> conversions;

    /**
     * @param conversions maps {@code table.column} in lower case to the SQL that converts a reference to that column;
     *     returns null for a column that needs no conversion
     */
    public NativeDates(String url, DateStorage storage, Function<String, @Nullable UnaryOperator<String>> conversions) {
        this.url = url;
        this.storage = storage;
        this.conversions = conversions;
    }

    public void open() {
        OPEN.add(this);
    }

    public void close() {
        OPEN.remove(this);
    }

    /** Returns the selected columns that a view, trigger or other definition in the schema uses as text. */
    public Set<String> usedAsText(String definition, Predicate<String> isColumn) {
        return uses(SqlTerm.parse(definition, TextUses.FUNCTIONS), List.of(), isColumn).stream()
                .map(Use::column)
                .collect(Collectors.toSet());
    }

    /** Returns the uses for which a number gives a wrong result. SQLite's date functions read Julian days. */
    private List<Use> uses(List<SqlTerm> statement, List<@Nullable Object[]> parameters, Predicate<String> isColumn) {
        return TextUses.find(statement, parameters, isColumn).stream()
                .filter(use -> use.isCompared() || storage.dateClass() == DateStorage.DateClass.INTEGER)
                .toList();
    }

    /** Converts the columns that an SQL string uses as text. Never changes a definition, which the schema stores. */
    public static Converted convert(String url, DateStorage storage, String sql, List<@Nullable Object[]> parameters) {
        List<NativeDates> models = OPEN.isEmpty()
                ? List.of()
                : OPEN.stream()
                        .filter(model -> model.url.equals(url) && model.storage.equals(storage))
                        .toList();
        if (models.isEmpty()
                || !(TextUses.mentionsDates(sql)
                        || parameters.stream().flatMap(Arrays::stream).anyMatch(TextUses::isDateText))) {
            return new Converted(sql, Map.of());
        }
        Function<String, @Nullable UnaryOperator<String>> conversions = column -> {
            for (NativeDates model : models) {
                UnaryOperator<String> conversion = model.conversions.apply(column);
                if (conversion != null) {
                    return conversion;
                }
            }
            return null;
        };
        List<List<SqlTerm>> statements = statementsOf(sql);
        List<Use> uses = new ArrayList<>();
        for (List<SqlTerm> statement : statements) {
            if (!isDefinition(statement)) {
                uses.addAll(models.get(0)
                        .uses(
                                statement,
                                statements.size() == 1 ? parameters : List.of(),
                                column -> conversions.apply(column) != null));
            }
        }
        StringBuilder converted = new StringBuilder();
        Map<String, String> originals = new HashMap<>();
        int copied = 0;
        for (Use use : uses) {
            String reference = sql.substring(use.start(), use.end());
            UnaryOperator<String> conversion = conversions.apply(use.column());
            if (conversion != null) {
                String text = "(" + conversion.apply(reference) + ")";
                originals.put(text, reference);
                converted.append(sql, copied, use.start()).append(text);
                copied = use.end();
            }
        }
        return new Converted(converted.append(sql, copied, sql.length()).toString(), originals);
    }

    /** Splits an SQL string at its semicolons, except those in the body of a trigger. */
    private static List<List<SqlTerm>> statementsOf(String sql) {
        List<SqlTerm> terms = SqlTerm.parse(sql, TextUses.FUNCTIONS);
        List<List<SqlTerm>> statements = new ArrayList<>();
        for (int from = 0, i = 0; i <= terms.size(); i++) {
            boolean isTrigger = at(terms, from).is("create")
                    && (at(terms, from + 1).is("trigger") || at(terms, from + 2).is("trigger"));
            if (i == terms.size()
                    || (terms.get(i).is(";") && (!isTrigger || at(terms, i - 1).is("end")))) {
                if (i > from) {
                    statements.add(terms.subList(from, i));
                }
                from = i + 1;
            }
        }
        return statements;
    }

    /** Returns whether the schema stores a statement's text. It does not store the query of {@code CREATE TABLE AS}. */
    private static boolean isDefinition(List<SqlTerm> statement) {
        boolean copiesRows = (at(statement, 1).is("table") || at(statement, 2).is("table"))
                && statement.stream().anyMatch(term -> term.is("select"));
        return statement.get(0).is("create", "alter") && !copiesRows;
    }

    /** @param originals maps each conversion in the SQL string to the column reference that it replaces */
    public record Converted(String sql, Map<String, String> originals) {
        /** Restores the labels of result columns, which SQLite takes from the text of their expressions. */
        public List<Result> relabel(List<Result> results) {
            return originals.isEmpty()
                    ? results
                    : results.stream().map(this::relabel).toList();
        }

        private Result relabel(Result result) {
            Rows rows = result.rows();
            return rows == null
                    ? result
                    : new Result(
                            new Rows(rows.columns().stream().map(this::relabel).toList(), rows.first()),
                            result.changes(),
                            result.insertedRowid());
        }

        private Column relabel(Column column) {
            String label = column.label();
            for (Map.Entry<String, String> original : originals.entrySet()) {
                label = label.replace(original.getKey(), original.getValue());
            }
            return new Column(label, column.declaredType(), column.table(), column.notNull(), column.autoIncrement());
        }
    }
}
