package io.quorlite.agent.sql.shell;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.quorlite.agent.sql.shell.ImportOptions.Dialect;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** The largest number of cells in a line that is taken for a title, such as a name and a date. */
    private static final int TITLE_CELLS_MAX = 2;

    /**
     * Returns the columns of a table that the import creates. A column without a name is named after its position,
     * unless it is at the end and empty, like the columns that spreadsheets add.
     *
     * @param sample the rows after {@code first}; needed only if that row has an empty cell
     */
    static CsvColumns ofNewTable(CsvRow first, List<CsvRow> sample, ImportOptions options) {
        if (!options.header()) {
            return new CsvColumns(
                    IntStream.range(0, first.cells().size())
                            .mapToObj(CsvColumns::numbered)
                            .toList(),
                    null);
        }
        List<String> names = names(first);
        long named = first.names().stream().filter(name -> !name.isEmpty()).count();
        int width = first.width();
        if (named > 1) { // a single cell above wider rows is a title, which values() reports
            width = Math.min(
                    names.size(),
                    Math.max(
                            width, sample.stream().mapToInt(CsvRow::width).max().orElse(0)));
        }
        for (int i = 0; i < width; i++) {
            if (named <= TITLE_CELLS_MAX && lacksName(first, i) && hasBetterHeader(sample, width)) {
                throw unnamed(first, i);
            }
        }
        return new CsvColumns(names.subList(0, width), first);
    }

    /** Returns whether the first row that fills all columns has no number, so that it may be the real header. */
    private static boolean hasBetterHeader(List<CsvRow> sample, int width) {
        return sample.stream()
                .map(CsvRow::names)
                .filter(cells ->
                        cells.size() >= width && !cells.subList(0, width).contains(""))
                .limit(1)
                .anyMatch(cells -> cells.stream().noneMatch(cell -> cell.matches("[-+]?[\\d.,]+")));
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
        List<String> written = header.names();
        int width = names.size();
        while (width > header.width() && !contains(all, names.get(width - 1))) {
            width--;
        }
        List<String> targets = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            String name = names.get(i);
            if (contains(all, name)) {
                targets.add(contains(stored, name) ? name : "");
            } else if (written.get(i).isEmpty()) {
                boolean free = width == stored.size() && !contains(names, stored.get(i));
                targets.add(free ? stored.get(i) : "");
            } else {
                String shown = CellText.visible(written.get(i), false);
                throw error(
                        (name.equals(written.get(i))
                                        ? "The CSV file has a column '" + shown + "' that"
                                        : "The CSV header repeats the name '" + shown + "', so column " + (i + 1)
                                                + " is called " + CellText.visible(name, false) + ", which")
                                + " does not exist in table " + table + ".",
                        "Columns of " + table + ": " + String.join(", ", all) + "\n" + HEADER_HINT);
            }
        }
        return new CsvColumns(targets, header);
    }

    /**
     * Returns a distinct name for each cell of a header. As in {@code sqlite3}, a repeated name gets its position as a
     * suffix, with leading zeros if the result would be another column's name.
     */
    private static List<String> names(CsvRow header) {
        if (header.isBlank()) {
            throw error("The CSV header in line " + header.line() + " has no column names.", HEADER_HINT);
        }
        List<String> written = header.names();
        Map<String, Long> counts = written.stream().collect(groupingBy(CsvColumns::folded, counting()));
        for (String suffix = "_"; ; suffix += "0") {
            List<String> names = new ArrayList<>();
            for (String name : written) {
                if (name.isEmpty()) {
                    name = numbered(names.size());
                    while (counts.containsKey(name)) {
                        name += "_";
                    }
                } else if (counts.getOrDefault(folded(name), 0L) > 1) {
                    name += suffix + (names.size() + 1);
                }
                names.add(name);
            }
            if (names.stream().map(CsvColumns::folded).distinct().count() == names.size()) {
                return names;
            }
        }
    }

    /** Returns whether a header's cell is empty. Leading cells do not count: pandas and R put row labels there. */
    private static boolean lacksName(CsvRow header, int index) {
        List<String> names = header.names();
        return index < names.size()
                && names.get(index).isEmpty()
                && names.subList(0, index).stream().anyMatch(name -> !name.isEmpty());
    }

    private static AgentException unnamed(CsvRow header, int index) {
        return error(
                "The CSV header in line " + header.line() + " has no name for column " + (index + 1) + ".",
                "If that line is the header, name the column there.\n" + HEADER_HINT);
    }

    /** Returns the columns that receive a cell whose name in the header is repeated or missing. */
    List<String> renamed() {
        List<String> written = header == null ? targets : header.names();
        return IntStream.range(0, targets.size())
                .filter(i -> !targets.get(i).isEmpty() && !targets.get(i).equals(written.get(i)))
                .mapToObj(targets::get)
                .toList();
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
            if (hasText(cells.get(i))) {
                throw error(
                        "Line " + row.line() + " of the CSV file has " + cells.size() + " cells, but "
                                + (header == null ? "the table has " : "line " + header.line() + " defines ")
                                + targets.size() + (targets.size() == 1 ? " column." : " columns."),
                        "If title lines precede the header, skip them with .import --skip N; otherwise name every column in the header");
            }
        }
        List<@Nullable String> values = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            if (!targets.get(i).isEmpty()) {
                values.add(i < cells.size() ? cells.get(i) : null);
            } else if (header != null && i < cells.size() && hasText(cells.get(i)) && lacksName(header, i)) {
                throw unnamed(header, i);
            }
        }
        return values;
    }

    private static boolean hasText(@Nullable String cell) {
        return cell != null && !cell.isBlank();
    }

    private static String numbered(int index) {
        return "column" + (index + 1);
    }

    private static boolean contains(List<String> names, String name) {
        return indexOf(names, name) >= 0;
    }

    /** Returns a name's position, or -1. Compares as SQLite does. */
    static int indexOf(List<String> names, String name) {
        return names.stream().map(CsvColumns::folded).toList().indexOf(folded(name));
    }

    /** Returns a name with its ASCII letters in lower case, because SQLite ignores the case of only those. */
    private static String folded(String name) {
        char[] letters = name.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            letters[i] = letters[i] < 0x80 ? Character.toLowerCase(letters[i]) : letters[i];
        }
        return new String(letters);
    }

    private static AgentException error(String problem, String hint) {
        return new AgentException(ErrorKind.USAGE, "CSV", problem, hint);
    }
}
