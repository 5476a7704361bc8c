package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parts of a schema whose SQL uses a date column, and so may assume its old form. They are found by name, because
 * only their author can tell what an expression assumes.
 */
final class SchemaDependents {
    /** The defaults that already give the form {@code utc}. */
    private static final String UTC_DEFAULT =
            "(?i)|null|current_(timestamp|date|time)|(datetime|date|time)\\(('now')?\\)";

    /** @param names the identifiers and words in the object's SQL, in lower case */
    private record Definition(String type, String name, String table, String sql, Set<String> names) {
        boolean mentions(String identifier) {
            return names.contains(identifier.toLowerCase(Locale.ROOT));
        }
    }

    private final List<Definition> definitions = new ArrayList<>();

    SchemaDependents(Queries sql) throws SQLException {
        for (List<String> row : sql.texts("SELECT type, name, tbl_name, sql FROM sqlite_schema s WHERE type <> 'index'"
                + " OR EXISTS (SELECT 1 FROM pragma_index_xinfo(s.name) WHERE cid = -2)"
                + " OR EXISTS (SELECT 1 FROM pragma_index_list(s.tbl_name) i WHERE i.name = s.name AND i.partial)"
                + " ORDER BY rowid")) {
            Set<String> names = new HashSet<>();
            for (SqlTokens tokens = new SqlTokens(row.get(3)); tokens.next(); ) {
                names.add(tokens.name().toLowerCase(Locale.ROOT));
            }
            definitions.add(new Definition(row.get(0), row.get(1), row.get(2), row.get(3), names));
        }
    }

    /** Describes each default, constraint, generated column, index, view and trigger that uses the column. */
    List<String> of(ColumnSurvey column) {
        String name = column.field().name();
        List<String> found = new ArrayList<>();
        if (!column.field().fallback().matches(UTC_DEFAULT)) {
            found.add("DEFAULT " + column.field().fallback());
        }
        Set<String> sources = sources(column.table().name());
        for (Definition each : definitions) {
            if (each.type().equals("table")) {
                if (each.name().equals(column.table().name())) {
                    found.addAll(expressions(each.sql(), name));
                }
            } else if (each.mentions(name) && sources.stream().anyMatch(each::mentions)) {
                found.add(each.type() + " " + each.name());
            }
        }
        return found;
    }

    /** Returns a table and the views that select from it, directly or through other views. */
    private Set<String> sources(String table) {
        Set<String> sources = new TreeSet<>(Set.of(table));
        for (int known = 0; known < sources.size(); ) {
            known = sources.size();
            for (Definition each : definitions) {
                if (each.type().equals("view") && sources.stream().anyMatch(each::mentions)) {
                    sources.add(each.name());
                }
            }
        }
        return sources;
    }

    /** Returns the CHECK constraints and the expressions of generated columns that use a column. */
    private static List<String> expressions(String createTable, String column) {
        List<String> found = new ArrayList<>();
        SqlTokens tokens = new SqlTokens(createTable);
        while (tokens.next()) {
            String keyword = tokens.word();
            int start = tokens.start();
            if ((keyword.equals("CHECK") || keyword.equals("AS")) && tokens.next() && tokens.is('(')) {
                boolean uses = false;
                for (int depth = 1; depth > 0 && tokens.next(); ) {
                    depth += tokens.is('(') ? 1 : tokens.is(')') ? -1 : 0;
                    uses |= tokens.name().equalsIgnoreCase(column);
                }
                if (uses) {
                    String text = createTable.substring(start, tokens.end()).replaceAll("\\s+", " ");
                    found.add(keyword.equals("AS") ? "generated column " + text : text);
                }
            }
        }
        return found;
    }

    /** Returns the full-text indexes that have the column as external content. Triggers normally keep them current. */
    List<String> fullTextIndexes(ColumnSurvey column) {
        return definitions.stream()
                .filter(each -> each.sql().matches("(?is)create virtual .*\\busing\\s+fts[45]\\b.*\\bcontent\\s*=.*"))
                .filter(each -> each.mentions(column.field().name())
                        && sources(column.table().name()).stream().anyMatch(each::mentions))
                .map(Definition::name)
                .toList();
    }
}
