package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A CSV parser that accepts LF, CRLF and CR line endings. Not thread-safe. */
final class CsvReader {
    /** The length limit of a cell. A longer cell most likely comes from an unclosed quote. */
    private static final int CELL_CHARS_MAX = 16 << 20;

    private static final int END = -1;

    /** The separators of cells and rows in the ASCII format of {@code sqlite3}, which has no quoting. */
    static final char UNIT_SEPARATOR = 0x1f;

    private static final char RECORD_SEPARATOR = 0x1e;

    /** A source of lines. */
    interface Lines {
        /** Returns the next line with its line break, or null at the end. */
        @Nullable String next() throws IOException;
    }

    private final Lines lines;
    private final char separator;
    private final boolean ascii;
    private final boolean trim;
    private String text = ""; // the current line
    private int position;
    private long line;
    private boolean lenient; // true while skipping leading lines, which need not be valid CSV

    /**
     * Creates a parser.
     *
     * @param ascii whether to parse the ASCII format; each of its rows counts as a line
     * @param trim whether to strip the whitespace around unquoted cells
     * @param line the number of the first line
     */
    CsvReader(Lines lines, char separator, boolean ascii, boolean trim, int line) {
        this.lines = lines;
        this.separator = separator;
        this.ascii = ascii;
        this.trim = trim;
        this.line = line;
    }

    char separator() {
        return separator;
    }

    /**
     * Skips the rows that start in the next {@code count} lines. Returns the last of them, or null if there is none.
     */
    @Nullable CsvRow skip(int count) throws IOException {
        CsvRow last = null;
        lenient = true;
        for (long end = line + count; line < end && peek() != END; ) {
            last = next();
        }
        lenient = false;
        return last;
    }

    /**
     * Returns the next row, or null at the end.
     *
     * @throws AgentException if a quote is not closed, or text follows a closing quote
     */
    @Nullable CsvRow next() throws IOException {
        if (peek() == END) {
            return null;
        }
        long start = line;
        boolean anyQuoted = false;
        List<@Nullable String> cells = new ArrayList<>();
        int end;
        do {
            StringBuilder cell = new StringBuilder();
            end = read();
            while (end == ' ' && end != separator) { // spaces may precede an opening quote
                cell.append(' ');
                end = read();
            }
            boolean quoted = end == '"' && !ascii;
            anyQuoted |= quoted;
            end = quoted ? quoted(cell) : plain(cell, end);
            String value = trim && !quoted ? cell.toString().strip() : cell.toString();
            cells.add(value.isEmpty() && !quoted ? null : value);
        } while (end == separator);
        return new CsvRow(start, cells, anyQuoted);
    }

    /**
     * Reads an unquoted cell whose first character is {@code next} into {@code cell}. Returns the character that ended
     * it: a separator, a line break, or -1 at the end of the file.
     */
    private int plain(StringBuilder cell, int next) throws IOException {
        int c = next;
        while (c != separator && !isEnd(c)) {
            append(cell, c, line);
            c = read();
        }
        return c;
    }

    private int quoted(StringBuilder cell) throws IOException {
        long start = line;
        cell.setLength(0);
        while (true) {
            int c = read();
            if (c == END) {
                throw error(start, "unclosed quote (\")");
            }
            if (c == '"') {
                int next = read();
                if (next != '"') {
                    return afterQuote(next);
                }
            } else if (c == '\n' || (c == '\r' && peek() != '\n')) {
                line++;
            }
            append(cell, c, start);
        }
    }

    private int afterQuote(int next) throws IOException {
        int c = next;
        while (c == ' ' && c != separator) {
            c = read();
        }
        if (lenient) {
            return plain(new StringBuilder(), c);
        }
        if (c != separator && !isEnd(c)) {
            throw error(
                    line,
                    "unexpected text after a closing quote (\"); to include a quote in a quoted cell, write it twice");
        }
        return c;
    }

    private static void append(StringBuilder cell, int c, long start) {
        if (cell.length() >= CELL_CHARS_MAX) {
            throw error(
                    start, "a cell is longer than " + CELL_CHARS_MAX + " characters; check for an unclosed quote (\")");
        }
        cell.append((char) c);
    }

    private boolean isEnd(int c) throws IOException {
        if (ascii ? c != RECORD_SEPARATOR : c != '\r' && c != '\n') {
            return c == END;
        }
        if (c == '\r' && peek() == '\n') {
            position++;
        }
        line++;
        return true;
    }

    private int read() throws IOException {
        int c = peek();
        position += c == END ? 0 : 1;
        return c;
    }

    private int peek() throws IOException {
        if (position == text.length()) {
            String next = lines.next();
            if (next == null) {
                return END;
            }
            text = next;
            position = 0;
        }
        return text.charAt(position);
    }

    private static AgentException error(long line, String problem) {
        return new AgentException(ExitCode.USAGE, "CSV", "line " + line + " of the CSV file: " + problem, "");
    }
}
