package io.quorlite.agent.sql.shell;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jline.utils.WCWidth;
import org.jspecify.annotations.Nullable;

/**
 * Writes query results as an aligned table, one line per row. Column widths are computed from the first rows; a wider
 * cell in a later row misaligns only that row.
 */
final class TableWriter implements RowsWriter {
    static final String NULL = "NULL";

    /** The number of rows that are buffered to measure column widths. */
    private static final int MEASURED_ROWS_MAX = 500;

    private static final int MEASURED_CHARS_MAX = 1 << 20;

    /** The minimum width to which a column is shrunk to fit the terminal. */
    private static final int NARROWEST = 12;

    /** The longest column name, in characters, that stays untruncated when columns are narrowed to fit the terminal. */
    private static final int NAME_MAX = 20;

    private final PrintWriter out;
    private final ShellSettings settings;
    private final List<String[]> measured = new ArrayList<>();
    private int measuredChars;
    private int[] widths = {};
    private boolean[] numbers = {};
    private boolean open = true;
    private boolean cut;
    private boolean fitted;

    TableWriter(PrintWriter out, ShellSettings settings) {
        this.out = out;
        this.settings = settings;
    }

    @Override
    public void begin(List<String> columns) {
        widths = new int[columns.size()];
        numbers = new boolean[columns.size()];
        if (settings.headers()) {
            measured.add(columns.stream()
                    .map(column -> CellText.visible(column, false))
                    .toArray(String[]::new));
        }
    }

    @Override
    public void row(@Nullable Object[] cells) {
        String[] texts = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            Object cell = cells[i];
            texts[i] = cell == null ? NULL : shown(cell);
            numbers[i] |= cell instanceof Number;
            measuredChars += texts[i].length();
        }
        if (!open) {
            print(texts);
            return;
        }
        measured.add(texts);
        if (measured.size() > MEASURED_ROWS_MAX || measuredChars > MEASURED_CHARS_MAX) {
            printMeasured();
        }
    }

    private String shown(Object cell) {
        int max = settings.cellWidth();
        if (max == 0) {
            return CellText.visible(CellText.of(cell), false);
        }
        String text = cell instanceof String string
                // truncate first, to avoid escaping a huge value that is mostly not shown
                ? string.substring(0, Math.min(string.length(), max + 1))
                : CellText.of(cell);
        String shown = CellText.visible(text, false);
        if (shown.length() <= max) {
            return shown;
        }
        cut = true;
        int end = Character.isHighSurrogate(shown.charAt(max - 2)) ? max - 2 : max - 1;
        return shown.substring(0, end) + settings.ellipsis();
    }

    private void printMeasured() {
        open = false;
        for (String[] row : measured) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], width(row[i]));
            }
        }
        if (settings.cellWidth() > 0 && settings.lineWidth() > 0) {
            fit();
        }
        for (int i = 0; i < measured.size(); i++) {
            print(measured.get(i));
            if (i == 0 && settings.headers()) {
                String[] rule = new String[widths.length];
                for (int column = 0; column < rule.length; column++) {
                    rule[column] = "-".repeat(widths[column]);
                }
                print(rule);
            }
        }
        measured.clear();
    }

    /**
     * Shrinks the widest columns, rightmost first, until a row fits the terminal or all columns are at their minimum.
     */
    private void fit() {
        int[] least = new int[widths.length];
        for (int i = 0; i < widths.length; i++) {
            int name = settings.headers() ? width(measured.get(0)[i]) : 0;
            least[i] = Math.max(NARROWEST, Math.min(NAME_MAX, name));
        }
        int total = IntStream.of(widths).sum() + 2 * (widths.length - 1);
        for (; total > settings.lineWidth(); total--) {
            int widest = -1;
            for (int i = 0; i < widths.length; i++) {
                boolean wide = widths[i] > least[i] && (widest < 0 || widths[i] >= widths[widest]);
                widest = wide ? i : widest;
            }
            if (widest < 0) {
                break;
            }
            widths[widest]--;
        }
        fitted = true;
    }

    private String fitted(String text, int maxWidth) {
        if (!fitted || width(text) <= maxWidth) {
            return text;
        }
        cut = true;
        int end = 0;
        int taken = 1; // reserve one terminal column for the ellipsis
        while (taken + width(Character.toString(text.codePointAt(end))) <= maxWidth) {
            taken += width(Character.toString(text.codePointAt(end)));
            end = text.offsetByCodePoints(end, 1);
        }
        return text.substring(0, end) + settings.ellipsis();
    }

    /** Returns the display width of the text in terminal columns. */
    private static int width(String text) {
        return text.codePoints()
                .map(c -> c < 0x7f ? 1 : Math.max(0, WCWidth.wcwidth(c)))
                .sum();
    }

    private void print(String[] cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.length; i++) {
            String cell = fitted(cells[i], widths[i]);
            String pad = " ".repeat(Math.max(0, widths[i] - width(cell)));
            line.append(i == 0 ? "" : "  ").append(numbers[i] ? pad + cell : cell + pad);
        }
        out.print(line.toString().stripTrailing() + '\n');
    }

    @Override
    public void end() {
        if (open) {
            printMeasured();
        }
        if (cut) {
            out.print("(long cells are truncated: '.width 0' shows them in full, '.mode line' one per line)\n");
        }
    }
}
