package io.quorlite.agent.sql.shell;

import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes query results for the SQL shell's {@code line} mode: one {@code column = value} line per cell, without
 * truncation, which suits long values.
 */
final class LineWriter implements RowsWriter {
    private final PrintWriter out;
    private List<String> columns = List.of();
    private int width;
    private boolean first = true;

    LineWriter(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void begin(List<String> names) {
        columns = names.stream().map(name -> CellText.visible(name, false)).toList();
        width = columns.stream().mapToInt(String::length).max().orElse(0);
    }

    @Override
    public void row(@Nullable Object[] cells) {
        out.print(first ? "" : "\n");
        first = false;
        for (int i = 0; i < cells.length; i++) {
            String name = columns.get(i);
            Object cell = cells[i];
            out.print(" ".repeat(width - name.length()) + name + " = "
                    + (cell == null ? TableWriter.NULL : CellText.visible(CellText.of(cell), true)) + '\n');
        }
    }

    @Override
    public void end() {}
}
