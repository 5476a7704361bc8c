package io.quorlite.agent.sql.shell;

import java.io.PrintWriter;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes each result as a JSON array with one object per row. Text values are always strings, even if they look like
 * JSON. A blob is {@code {"base64": "…"}}, and an integer that a double cannot represent safely is a string.
 */
final class JsonResultWriter implements RowsWriter {
    /** The largest integer that JSON readers based on doubles handle exactly. */
    private static final long EXACT_MAX = (1L << 53) - 1;

    private final PrintWriter out;
    private List<String> names = List.of();
    private boolean first = true;

    JsonResultWriter(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void begin(List<String> columns) {
        Set<String> taken = new HashSet<>();
        names = columns.stream().map(column -> text(unique(column, taken))).toList();
        out.print('[');
    }

    /** Makes a duplicate column name unique by appending {@code :N}, as SQLite does. */
    private static String unique(String column, Set<String> taken) {
        String name = column;
        for (int i = 1; !taken.add(name); i++) {
            name = column + ":" + i;
        }
        return name;
    }

    @Override
    public void row(@Nullable Object[] cells) {
        StringBuilder line = new StringBuilder(first ? "{" : ",\n{");
        first = false;
        for (int i = 0; i < cells.length; i++) {
            line.append(i == 0 ? "" : ",").append(names.get(i)).append(':').append(value(cells[i]));
        }
        out.print(line.append('}'));
    }

    private static String value(@Nullable Object cell) {
        if (cell instanceof byte[] blob) {
            return "{\"base64\":\"" + Base64.getEncoder().encodeToString(blob) + "\"}";
        }
        if (cell instanceof Number number) {
            boolean exact = number instanceof Double || Math.abs(number.doubleValue()) <= EXACT_MAX;
            return exact ? CellText.of(number) : '"' + CellText.of(number) + '"';
        }
        return cell == null ? "null" : text(String.valueOf(cell));
    }

    private static String text(String text) {
        StringBuilder json = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c == '\n') {
                json.append("\\n");
            } else if (CellText.isPlain(c)) {
                json.append(c);
            } else {
                json.append(String.format("\\u%04x", (int) c));
            }
        }
        return json.append('"').toString();
    }

    @Override
    public void end() {
        out.print("]\n");
    }
}
