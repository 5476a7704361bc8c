package io.quorlite.agent.sql.shell;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of a CSV file.
 *
 * @param line the 1-based line on which the row starts
 * @param cells the cells; an empty unquoted cell is null
 * @param quoted whether any cell is in quotes
 */
record CsvRow(long line, List<@Nullable String> cells, boolean quoted) {
    /** Returns whether no cell has any text other than whitespace. */
    boolean isBlank() {
        for (String cell : cells) {
            if (cell != null && !cell.isBlank()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the row has no value, like the rows that spreadsheets add. A quoted cell is always a value. */
    boolean isEmpty() {
        return !quoted && isBlank();
    }

    /** Returns the number of cells up to the last one that has text. */
    int width() {
        List<String> texts = names();
        int width = texts.size();
        while (width > 0 && texts.get(width - 1).isEmpty()) {
            width--;
        }
        return width;
    }

    /** Returns the cells as column names; a missing name is an empty string. */
    List<String> names() {
        return cells.stream().map(cell -> cell == null ? "" : cell.strip()).toList();
    }
}
