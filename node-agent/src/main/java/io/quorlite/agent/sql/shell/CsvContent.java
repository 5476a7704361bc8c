package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The values that {@code .import} takes from a CSV file, row by row, and the summary of them. Not thread-safe. */
final class CsvContent {
    private final TextLines lines;
    private final ImportOptions options;
    private final CsvReader rows;
    private final CsvColumns columns;
    private @Nullable CsvRow first; // the first row, until next() returns it; null if that row is the header
    private long lastLine;
    private long count;
    private long shorter;
    private long empty;

    /**
     * Reads the file up to its first row.
     *
     * @param stored the table's columns that can be inserted into; empty if the table does not exist
     * @param all those columns and the generated ones
     */
    CsvContent(TextLines lines, ImportOptions options, List<String> stored, List<String> all) throws IOException {
        this.lines = lines;
        this.options = options;
        this.rows = CsvFormat.open(lines, options);
        CsvRow skipped = rows.skip(options.skip());
        CsvRow row = nextRow();
        while (row != null && row.isBlank() && options.header() && !mayBeData(options, stored)) {
            row = nextRow();
        }
        if (row == null
                && skipped != null
                && !stored.isEmpty()) { // a header-only file (an empty table), and --skip removed the header
            this.columns = new CsvColumns(stored, null);
            return;
        }
        if (row == null) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "CSV",
                    "There are no rows in " + options.file().path() + ".",
                    "");
        }
        this.columns = stored.isEmpty()
                ? CsvColumns.ofNewTable(row, options)
                : CsvColumns.ofTable(skipped, row, options, stored, all);
        if (row.equals(columns.header())) {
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
    @Nullable List<@Nullable String> next() throws IOException {
        CsvRow row = first == null ? nextRow() : first;
        first = null;
        if (row == null) {
            return null;
        }
        lastLine = row.line();
        count++;
        shorter += row.cells().size() < columns.targets().size() ? 1 : 0;
        return columns.values(row);
    }

    private @Nullable CsvRow nextRow() throws IOException {
        CsvRow row;
        while ((row = rows.next()) != null && row.isEmpty() && !options.keepEmpty()) {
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
                + (options.header() && columns.header() == null ? ", no header" : "") + ")";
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
