package io.quorlite.agent.shell;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of a CSV file.
 *
 * @param line the 1-based line on which the row starts
 * @param cells the cells; an empty unquoted cell is null
 */
record CsvRow(int line, List<@Nullable String> cells) {
    /** Returns whether all cells are blank. Spreadsheets export such rows. */
    boolean isEmpty() {
        return cells.stream().allMatch(cell -> cell == null || cell.isBlank());
    }
}
