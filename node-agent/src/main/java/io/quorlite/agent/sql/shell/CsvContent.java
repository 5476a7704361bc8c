package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.host.config.TextLines;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The values that {@code .import} takes from a CSV file, row by row, and the summary of them. Not thread-safe. */
final class CsvContent {
    /** The heap for the rows that are read ahead, to find the decimal mark or the values of an unnamed column. */
    private static final long AHEAD_BYTES_MAX = 8 << 20;

    /** The heap of a cell, without its characters. */
    private static final int CELL_BYTES = 64;

    /**
     * The columns of the table that receives the rows. The lists are empty if the table does not exist.
     *
     * @param stored the columns that can be inserted into
     * @param types the declared types of those columns
     * @param all those columns and the generated ones
     * @param utcDates whether the database stores its dates as text in the default form
     */
    record Table(List<String> stored, List<String> types, List<String> all, boolean utcDates) {
        CsvNumbers.Target target(String column) {
            String type = stored.isEmpty() ? "TEXT" : types.get(CsvColumns.indexOf(stored, column));
            return new CsvNumbers.Target(column, type, ColumnKind.of(type), utcDates);
        }
    }

    private final TextLines lines;
    private final ImportOptions options;
    private final CsvRows rows;
    private final CsvColumns columns;
    private final CsvNumbers numbers;
    private final Queue<CsvNumbers.Row> ahead = new ArrayDeque<>(); // rows that are read, but not yet returned
    private final Queue<CsvRow> sample = new ArrayDeque<>(); // rows that were read to interpret the header
    private long aheadBytes;
    private @Nullable CsvRow first; // the first row, until it is read ahead; null if that row is the header
    private long lastLine;
    private long count;
    private long shorter;
    private long empty;

    /** Reads the file up to its first row. */
    CsvContent(TextLines lines, ImportOptions options, Table table) throws IOException {
        List<String> stored = table.stored();
        this.lines = lines;
        this.options = options;
        this.rows = CsvFormat.open(lines, options);
        CsvRow skipped = rows.skip(options.skip());
        CsvRow row = nextRow();
        while (row != null && row.isBlank() && options.header() && !mayBeData(options, stored)) {
            row = nextRow();
        }
        if (row == null && (skipped == null || stored.isEmpty())) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "CSV",
                    "There are no rows in " + options.file().path() + ".",
                    "");
        }
        if (row == null) { // a header-only file (an empty table), and --skip removed the header
            this.columns = new CsvColumns(stored, null);
        } else if (stored.isEmpty()) {
            if (options.header() && row.names().contains("")) {
                readSample();
            }
            this.columns = CsvColumns.ofNewTable(row, List.copyOf(sample), options);
        } else {
            this.columns = CsvColumns.ofTable(skipped, row, options, stored, table.all());
        }
        this.numbers = new CsvNumbers(
                options, columns.names().stream().map(table::target).toList(), rows.separator());
        if (row != null && row.equals(columns.header())) {
            empty = 0; // do not count the empty rows above the header
        } else {
            first = row;
        }
    }

    /**
     * Returns whether the first row may be data instead of a header, as in {@code sqlite3}: the table exists, and the
     * user has skipped lines or named a file format.
     */
    private static boolean mayBeData(ImportOptions options, List<String> stored) {
        return !stored.isEmpty() && (options.skip() > 0 || options.dialect() != ImportOptions.Dialect.DETECTED);
    }

    /** Returns the table columns that receive the values. */
    List<String> columns() {
        return columns.names();
    }

    /** Returns the values of the next row, or null at the end. */
    @Nullable List<@Nullable Object> next() throws IOException {
        if (ahead.isEmpty() && !readAhead()) {
            return null;
        }
        CsvNumbers.Row row = ahead.remove();
        boolean more = true;
        while (more && aheadBytes < AHEAD_BYTES_MAX && numbers.needsLaterRows(row)) {
            more = readAhead();
        }
        aheadBytes -= row.bytes();
        lastLine = row.line();
        count++;
        return numbers.values(row);
    }

    /** Appends the file's next row to {@link #ahead}. Returns false at the end. */
    private boolean readAhead() throws IOException {
        CsvRow row = first == null ? nextRow() : first;
        first = null;
        if (row == null) {
            return false;
        }
        shorter += row.cells().size() < columns.targets().size() ? 1 : 0;
        CsvNumbers.Row parsed = numbers.read(row.line(), columns.values(row));
        aheadBytes += parsed.bytes();
        return ahead.add(parsed);
    }

    /** Reads the first rows, which show whether a column without a name has values. */
    private void readSample() throws IOException {
        long bytes = 0;
        CsvRow row;
        while (bytes < AHEAD_BYTES_MAX && (row = rows.next()) != null) {
            sample.add(row);
            bytes += row.cells().stream()
                    .mapToLong(cell -> CELL_BYTES + (cell == null ? 0 : cell.length()))
                    .sum();
        }
    }

    private @Nullable CsvRow nextRow() throws IOException {
        CsvRow row;
        while ((row = sample.isEmpty() ? rows.next() : sample.remove()) != null
                && row.isEmpty()
                && !options.keepEmpty()) {
            empty++;
        }
        return row;
    }

    /** Returns the line on which the row starts that {@link #next} returned last. */
    long lastLine() {
        return lastLine;
    }

    /** Returns the number of rows that {@link #next} has returned. */
    long count() {
        return count;
    }

    /** Describes what was imported and what was left out, so that the user can check it. */
    String summary() {
        String summary = "Imported " + rows(count, "") + " into " + options.table()
                + (shorter == 0 ? "" : ", " + shorter + " of them with fewer cells than columns") + ": "
                + String.join(", ", columns()) + " (" + lines.charset().name() + ", "
                + CsvFormat.describe(rows.separator())
                + (numbers.mark() == DecimalMark.COMMA ? ", decimal comma" : "")
                + (options.header() && columns.header() == null ? ", no header" : "") + ")";
        if (!columns.renamed().isEmpty()) {
            summary += "\nThese columns have a repeated or missing name in the header: "
                    + String.join(", ", columns.renamed()) + "\nIf line "
                    + Objects.requireNonNull(columns.header()).line()
                    + " is a title instead, import the file again with --skip";
        }
        if (!columns.ignored().isEmpty()) {
            summary += "\nIgnored the file's unnamed or generated columns: "
                    + columns.ignored().stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
        CsvRow header = columns.header();
        if (header != null
                && !options.trim()
                && header.cells().stream().anyMatch(cell -> cell != null && cell.startsWith(" "))) {
            summary += "\nSpaces after the separators were kept in the values; --trim strips them";
        }
        return empty == 0
                ? summary
                : summary + "\nSkipped " + rows(empty, "empty ") + "; --keep-empty imports them as NULLs";
    }

    private static String rows(long count, String kind) {
        return count + " " + kind + (count == 1 ? "row" : "rows");
    }
}
