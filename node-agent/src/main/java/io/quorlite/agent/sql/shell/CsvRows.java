package io.quorlite.agent.sql.shell;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Scanner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rows of a CSV file, or of a file in the ASCII format of {@code sqlite3}. Not thread-safe. */
final class CsvRows {
    /** The length limit of a cell. A longer cell most likely comes from an unclosed quote. */
    private static final int CELL_CHARS_MAX = 16 << 20;

    private static final int SKIPPED_ROW_LINES_MAX = 200;

    /** The separators of cells and rows in the ASCII format, which has no quoting. */
    static final char UNIT_SEPARATOR = 0x1f;

    private static final String RECORD_SEPARATOR = "\036";

    /** A source of lines. */
    interface Lines {
        /** Returns the next line with its line break, or null at the end. */
        @Nullable String next() throws IOException;
    }

    private final Lines lines;
    private final char separator;
    private final boolean ascii;
    private final boolean trim;
    private final Cells cells = new Cells();
    private final Scanner records = new Scanner(new Source()).useDelimiter("(?<=" + RECORD_SEPARATOR + ")");
    private @Nullable Iterator<CsvRow> rows;
    private long line; // the line at which the parser starts, or that of the next ASCII row

    /**
     * Creates a parser.
     *
     * @param ascii whether to parse the ASCII format; each of its rows counts as a line
     * @param trim whether to strip the whitespace around unquoted cells
     * @param line the number of the first line
     */
    CsvRows(Lines lines, char separator, boolean ascii, boolean trim, int line) {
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
     * Call it before {@link #next}.
     */
    @Nullable CsvRow skip(int count) throws IOException {
        CsvRow last = null;
        for (long end = line + count; line < end; ) {
            CsvRow row = ascii ? next() : skipRow();
            if (row == null) {
                break;
            }
            last = row;
        }
        return last;
    }

    /** Reads one row, which need not be valid CSV. A malformed row counts as one cell. */
    private @Nullable CsvRow skipRow() throws IOException {
        String text = lines.next();
        for (int count = 1; text != null; count++) {
            try {
                CsvRow row = parser(new StringReader(text)).next();
                line += count;
                return row;
            } catch (CsvParseException e) {
                if (!isUnclosed(text)) {
                    line += count;
                    return new CsvRow(line - count, List.of(text.strip()), false);
                }
                String more = count < SKIPPED_ROW_LINES_MAX ? lines.next() : null;
                if (more == null) {
                    throw malformed(e);
                }
                text += more;
            }
        }
        return null;
    }

    /** Returns whether only a closing quote is missing. */
    private boolean isUnclosed(String malformed) {
        try {
            return parser(new StringReader(malformed + '"')).next() != null;
        } catch (CsvParseException e) {
            return false;
        }
    }

    /**
     * Returns the next row, or null at the end.
     *
     * @throws AgentException if a quote is not closed, or text follows a closing quote
     */
    @Nullable CsvRow next() throws IOException {
        try {
            if (ascii) {
                return records.hasNext() ? asciiRow(records.next().replace(RECORD_SEPARATOR, "")) : null;
            }
            rows = rows == null ? parser(new Source()) : rows;
            return rows.hasNext() ? rows.next() : null;
        } catch (CsvParseException e) {
            if (e.getCause() instanceof UncheckedIOException unreadable) {
                throw unreadable.getCause();
            }
            throw e.getCause() instanceof AgentException invalidText ? invalidText : malformed(e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private CsvRow asciiRow(String text) {
        List<@Nullable String> values = new ArrayList<>();
        for (String cell : text.split(Pattern.quote(String.valueOf(separator)), -1)) {
            values.add(unquoted(cell));
        }
        return new CsvRow(line++, values, false);
    }

    private @Nullable String unquoted(String cell) {
        String value = trim ? cell.strip() : cell;
        return value.isEmpty() ? null : value;
    }

    private Iterator<CsvRow> parser(Reader text) {
        return CsvReader.builder()
                .fieldSeparator(separator)
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .allowUnclosedQuote(false)
                .trimWhitespacesAroundQuotes(true)
                .maxBufferSize(CELL_CHARS_MAX)
                .build(cells, text)
                .iterator();
    }

    private AgentException malformed(CsvParseException failure) {
        // The parser counts lines from its own start, and words its limit for programmers.
        String problem = String.valueOf(failure.getMessage())
                .replaceFirst(" \\(record.*", "")
                .replaceFirst(
                        "(?s)The maximum buffer size.*", "a cell is longer than " + CELL_CHARS_MAX + " characters");
        return new AgentException(
                ErrorKind.USAGE,
                "CSV",
                "line " + cells.start + " of the CSV file: " + problem,
                "Check the quotes (\"). To include a quote in a quoted cell, write it twice.");
    }

    /** Builds the rows. Unlike the parser's own records, they tell {@code ""} from an empty cell. */
    private final class Cells extends AbstractBaseCsvCallbackHandler<CsvRow> {
        private List<@Nullable String> values = new ArrayList<>();
        private boolean anyQuoted;
        private long start;

        @Override
        protected void handleBegin(long startingLine) {
            start = line + startingLine - 1;
            values = new ArrayList<>(values.size());
            anyQuoted = false;
        }

        @Override
        protected void handleField(int index, char[] text, int from, int length, boolean quoted) {
            String cell = new String(text, from, length);
            values.add(quoted ? cell : unquoted(cell));
            anyQuoted |= quoted;
        }

        @Override
        protected void handleEmpty() {
            values.add(null);
        }

        @Override
        protected CsvRow buildRecord() {
            return new CsvRow(start, values, anyQuoted);
        }
    }

    /** The remaining lines as a stream. It wraps I/O errors, which a {@link Scanner} would take for the end. */
    private final class Source extends Reader {
        private String text = "";
        private int position;

        @Override
        public int read(char[] target, int from, int length) {
            try {
                if (position == text.length()) {
                    text = Objects.requireNonNullElse(lines.next(), "");
                    position = 0;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            int count = Math.min(length, text.length() - position);
            text.getChars(position, position + count, target, from);
            position += count;
            return count == 0 ? -1 : count;
        }

        @Override
        public void close() {}
    }
}
