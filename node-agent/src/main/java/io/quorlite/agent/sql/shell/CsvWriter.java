package io.quorlite.agent.sql.shell;

import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows as RFC 4180 CSV, but with LF line endings. An empty string is {@code ""}, and null is an empty field.
 * Cells that a spreadsheet would interpret as formulas are not escaped.
 */
final class CsvWriter implements RowsWriter {
    private final PrintWriter out;
    private final ShellSettings settings;

    CsvWriter(PrintWriter out, ShellSettings settings) {
        this.out = out;
        this.settings = settings;
    }

    @Override
    public void begin(List<String> columns) {
        if (settings.headers()) {
            row(columns.toArray());
        }
    }

    @Override
    public void row(@Nullable Object[] cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.length; i++) {
            Object cell = cells[i];
            line.append(i == 0 ? "" : ",").append(cell == null ? "" : quoted(CellText.of(cell)));
        }
        out.print(line.append('\n'));
    }

    private String quoted(String text) {
        String shown = settings.terminal() ? CellText.visible(text, true) : text;
        boolean plain =
                !shown.isBlank() && shown.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
        return plain ? shown : '"' + shown.replace("\"", "\"\"") + '"';
    }

    @Override
    public void end() {}
}
