package io.quorlite.agent.sql.shell;

import io.quorlite.agent.sql.shell.ImportOptions.Dialect;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The table column that each cell of a CSV row goes to. Does no I/O.
 *
 * @param targets a column name for each cell, or an empty string if the cell is ignored
 * @param header the row that names the columns; null if cells go to the columns by position
 */
record CsvColumns(List<String> targets, @Nullable CsvRow header) {
    private static final String HEADER_HINT =
            "If the header is on a later line, use .import --skip N; if the file has no header, use .import --no-header";

    /** Returns the columns of a table that the import creates. A column without a name is named after its position. */
    static CsvColumns ofNewTable(CsvRow first, ImportOptions options) {
        if (!options.header()) {
            return new CsvColumns(
                    IntStream.range(0, first.cells().size())
                            .mapToObj(CsvColumns::numbered)
                            .toList(),
                    null);
        }
        List<String> names = names(first);
        for (int i = 0; names.get(i).isEmpty(); i++) {
            String name = numbered(i);
            while (contains(names, name)) {
                name += "_";
            }
            names.set(i, name);
        }
        return new CsvColumns(names, first);
    }

    /**
     * Returns the columns of an existing table.
     *
     * @param skipped the last row that {@code --skip} has skipped, or null
     * @param first the first row after the skipped rows
     * @param stored the table's columns that can be inserted into
     * @param all those columns and the generated ones
     */
    static CsvColumns ofTable(
            @Nullable CsvRow skipped, CsvRow first, ImportOptions options, List<String> stored, List<String> all) {
        if (!options.header()) {
            return new CsvColumns(stored, null);
        }
        if (first.names().stream().noneMatch(name -> contains(all, name))) {
            // The first row is not a header. The sqlite3 shell expects none for an existing table, so its users either
            // skip the header with --skip or have no header.
            if (skipped != null
                    && !skipped.isBlank()
                    && skipped.names().stream().allMatch(name -> name.isEmpty() || contains(all, name))) {
                return byName(skipped, options.table(), stored, all);
            }
            if (options.dialect() != Dialect.DETECTED) {
                return new CsvColumns(stored, null);
            }
        }
        return byName(first, options.table(), stored, all);
    }

    private static CsvColumns byName(CsvRow header, String table, List<String> stored, List<String> all) {
        List<String> names = names(header);
        List<String> targets = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (name.isEmpty()) {
                boolean free = names.size() == stored.size() && !contains(names, stored.get(i));
                targets.add(free ? stored.get(i) : "");
            } else if (contains(all, name)) {
                targets.add(contains(stored, name) ? name : "");
            } else {
                throw error(
                        "The CSV file has a column '" + CellText.visible(name, false)
                                + "' that does not exist in table " + table + ".",
                        "Columns of " + table + ": " + String.join(", ", all) + "\n" + HEADER_HINT);
            }
        }
        return new CsvColumns(targets, header);
    }

    /**
     * Returns the names in a header. Trailing empty cells, which spreadsheets add, are dropped. Leading cells may be
     * empty, because pandas and R write their row labels without a name.
     */
    private static List<String> names(CsvRow header) {
        String place = "The CSV header in line " + header.line();
        if (header.isBlank()) {
            throw error(place + " has no column names.", HEADER_HINT);
        }
        List<String> names = new ArrayList<>(header.names());
        while (names.get(names.size() - 1).isEmpty()) {
            names.remove(names.size() - 1);
        }
        for (int i = 1; i < names.size(); i++) {
            String name = names.get(i);
            if (name.isEmpty() && !names.get(i - 1).isEmpty()) {
                throw error(place + " has no name for column " + (i + 1) + ".", HEADER_HINT);
            }
            if (!name.isEmpty() && contains(names.subList(0, i), name)) {
                throw error(place + " has two columns named '" + name + "'; rename one.", HEADER_HINT);
            }
        }
        return names;
    }

    /** Returns the columns that receive a cell. */
    List<String> names() {
        return targets.stream().filter(name -> !name.isEmpty()).toList();
    }

    /** Returns the 1-based positions of the cells that are ignored. */
    List<Integer> ignored() {
        return IntStream.rangeClosed(1, targets.size())
                .filter(i -> targets.get(i - 1).isEmpty())
                .boxed()
                .toList();
    }

    /** Returns a row's values for {@link #names}; a missing cell is null. Throws if a value has no column. */
    List<@Nullable String> values(CsvRow row) {
        List<@Nullable String> cells = row.cells();
        for (int i = targets.size(); i < cells.size(); i++) {
            String cell = cells.get(i);
            if (cell != null && !cell.isBlank()) {
                throw error(
                        "Line " + row.line() + " of the CSV file has " + cells.size() + " cells, but "
                                + (header == null ? "the table has " : "line " + header.line() + " defines ")
                                + targets.size() + (targets.size() == 1 ? " column." : " columns."),
                        "If title lines precede the header, skip them with .import --skip N");
            }
        }
        List<@Nullable String> values = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            if (!targets.get(i).isEmpty()) {
                values.add(i < cells.size() ? cells.get(i) : null);
            }
        }
        return values;
    }

    private static String numbered(int index) {
        return "column" + (index + 1);
    }

    private static boolean contains(List<String> names, String name) {
        return indexOf(names, name) >= 0;
    }

    /** Returns a name's position, or -1. Compares as SQLite does, which ignores the case of ASCII letters only. */
    static int indexOf(List<String> names, String name) {
        for (int position = 0; position < names.size(); position++) {
            String other = names.get(position);
            if (other.equalsIgnoreCase(name)
                    && IntStream.range(0, name.length())
                            .allMatch(i -> name.charAt(i) < 0x80 || name.charAt(i) == other.charAt(i))) {
                return position;
            }
        }
        return -1;
    }

    private static AgentException error(String problem, String hint) {
        return new AgentException(ExitCode.USAGE, "CSV", problem, hint);
    }
}
