package io.quorlite.jdbc.internal.conversion;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The findings of one pass over all rows of a database: its candidates, and the obstacles to their conversion. */
public final class DatabaseSurvey {
    private final boolean marked;
    private final List<ColumnSurvey> candidates = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final SchemaDependents dependents;

    /** @param rules the user's rules, by {@code TABLE.COLUMN} in any letter case */
    DatabaseSurvey(Queries sql, DateInterpreter dates, Map<String, ColumnRule> rules, boolean marked)
            throws SQLException {
        this.marked = marked;
        dependents = new SchemaDependents(sql);
        Set<String> unmatched = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        unmatched.addAll(rules.keySet());
        for (TableLayout table : TableLayout.readAll(sql)) {
            List<ColumnSurvey> columns = table.fields().stream()
                    .map(field -> new ColumnSurvey(table, field, rules.get(table.name() + "." + field.name()), dates))
                    .toList();
            scan(sql, table, columns);
            for (ColumnSurvey column : columns) {
                unmatched.remove(column.name());
                if (column.isCandidate()) {
                    candidates.add(column);
                    problems.addAll(column.problems());
                }
            }
            for (String generated : table.generated()) {
                if (unmatched.remove(table.name() + "." + generated)) {
                    problems.add(table.name() + "." + generated
                            + " is a generated column; omit it, and convert the columns that it is computed from.");
                }
            }
        }
        unmatched.forEach(name -> problems.add(name + " is not a column of a table; correct the name."));
    }

    private static void scan(Queries sql, TableLayout table, List<ColumnSurvey> columns) throws SQLException {
        List<String> names =
                table.fields().stream().map(TableLayout.Field::name).toList();
        RowPages.scan(sql, table.name(), table.key(), names, page -> {
            for (@Nullable Object[] row : page) {
                for (int i = 0; i < columns.size(); i++) {
                    Object value = row[table.key().size() + i];
                    if (value != null) {
                        columns.get(i).add(value, () -> describe(table, row));
                    }
                }
            }
        });
    }

    private static String describe(TableLayout table, @Nullable Object[] row) {
        return IntStream.range(0, table.key().size())
                .mapToObj(i -> table.key().get(i).name() + " = " + Queries.literal(row[i]))
                .collect(Collectors.joining(" AND "));
    }

    /** Returns whether the database had the form {@code utc} before the conversion. */
    public boolean wasMarked() {
        return marked;
    }

    public List<ColumnSurvey> candidates() {
        return List.copyOf(candidates);
    }

    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Describes the parts of the schema that use a column, unless the user keeps the column. */
    public List<String> dependentsOf(ColumnSurvey column) {
        ColumnRule rule = column.rule();
        return rule != null && rule.meaning() == ColumnRule.Meaning.KEEP ? List.of() : dependents.of(column);
    }

    /** Returns whether the conversion may run. An undecided column only prevents the first conversion. */
    public boolean isReady() {
        return problems.isEmpty() && (marked || candidates.stream().noneMatch(ColumnSurvey::isUndecided));
    }

    List<ColumnSurvey> changing() {
        return candidates.stream().filter(column -> column.changes() > 0).toList();
    }

    List<String> fullTextIndexes() {
        return changing().stream()
                .flatMap(column -> dependents.fullTextIndexes(column).stream())
                .distinct()
                .toList();
    }
}
