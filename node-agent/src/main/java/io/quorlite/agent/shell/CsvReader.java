package io.quorlite.agent.shell;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A CSV parser that accepts LF, CRLF and CR line endings. Not thread-safe. */
final class CsvReader {
    /** The length limit of a cell. A longer cell most likely comes from an unclosed quote. */
    private static final int CELL_CHARS_MAX = 16 << 20;

    private static final int END = -1;

    private final PushbackReader in;
    private final char separator;
    private int line = 1;

    CsvReader(Reader in, char separator) {
        this.in = new PushbackReader(in);
        this.separator = separator;
    }

    /**
     * Returns the next row, or null at the end.
     *
     * @throws AgentException if a quote is not closed, or text follows a closing quote
     */
    @Nullable CsvRow next() throws IOException {
        int first = in.read();
        if (first == END) {
            return null;
        }
        in.unread(first);
        int start = line;
        List<@Nullable String> cells = new ArrayList<>();
        int end;
        do {
            StringBuilder cell = new StringBuilder();
            end = in.read();
            while (end == ' ') { // spaces may precede an opening quote
                cell.append(' ');
                end = in.read();
            }
            boolean quoted = end == '"';
            end = quoted ? quoted(cell) : plain(cell, end);
            cells.add(cell.isEmpty() && !quoted ? null : cell.toString());
        } while (end == separator);
        return new CsvRow(start, cells);
    }

    /**
     * Reads an unquoted cell whose first character is {@code next} into {@code cell}. Returns the character that ended
     * it: a separator, a line break, or -1 at the end of the file.
     */
    private int plain(StringBuilder cell, int next) throws IOException {
        int c = next;
        while (c != separator && !isEnd(c)) {
            append(cell, c, line);
            c = in.read();
        }
        return c;
    }

    private int quoted(StringBuilder cell) throws IOException {
        int start = line;
        cell.setLength(0);
        while (true) {
            int c = in.read();
            if (c == END) {
                throw error(start, "unclosed quote (\")");
            }
            if (c == '"') {
                int next = in.read();
                if (next != '"') {
                    return afterQuote(next);
                }
            } else if (c == '\n') {
                line++;
            }
            append(cell, c, start);
        }
    }

    private int afterQuote(int next) throws IOException {
        int c = next;
        while (c == ' ') {
            c = in.read();
        }
        if (c != separator && !isEnd(c)) {
            throw error(
                    line,
                    "unexpected text after a closing quote (\"); to include a quote in a quoted cell, write it twice");
        }
        return c;
    }

    private static void append(StringBuilder cell, int c, int start) {
        if (cell.length() >= CELL_CHARS_MAX) {
            throw error(
                    start, "a cell is longer than " + CELL_CHARS_MAX + " characters; check for an unclosed quote (\")");
        }
        cell.append((char) c);
    }

    private boolean isEnd(int c) throws IOException {
        if (c == '\r') {
            int next = in.read();
            if (next != '\n' && next != END) {
                in.unread(next);
            }
        }
        if (c == '\r' || c == '\n') {
            line++;
            return true;
        }
        return c == END;
    }

    private static AgentException error(int line, String problem) {
        return new AgentException(ExitCode.USAGE, "CSV", "line " + line + " of the CSV file: " + problem, "");
    }
}
