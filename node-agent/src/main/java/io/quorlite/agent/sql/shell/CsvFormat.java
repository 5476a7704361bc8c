package io.quorlite.agent.sql.shell;

import io.quorlite.agent.sql.shell.ImportOptions.Dialect;
import io.quorlite.node.internal.host.config.TextLines;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The detection of a CSV file's separator. It reads the file only once, so the file may be a pipe. */
final class CsvFormat {
    private static final String SEPARATORS = ",;\t|";

    /** The line with which a file tells Excel its separator. */
    private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)(\"?)sep=([^\"\r\n])\\1\\R");

    private static final Pattern COMMA_OUTSIDE_NUMBER = Pattern.compile("(?<!\\d),|,(?!\\d)");

    /** The number of lines, after the skipped ones, that are parsed with each candidate separator. */
    private static final int SAMPLE_LINES = 200;

    private static final int SAMPLE_CHARS_MAX = 4 << 20;

    /** The score that a separator gains if it gives all sampled rows the same number of cells. */
    private static final int EVEN_BONUS = 1 << 24;

    private CsvFormat() {}

    /** Returns a parser that is positioned at the file's first row. */
    static CsvRows open(TextLines lines, ImportOptions options) throws IOException {
        List<String> sample = new ArrayList<>();
        String line;
        for (long chars = 0;
                sample.size() < options.skip() + SAMPLE_LINES
                        && chars < SAMPLE_CHARS_MAX
                        && (line = lines.next()) != null;
                chars += line.length()) {
            sample.add(line);
        }
        Matcher declared = SEPARATOR_LINE.matcher(sample.isEmpty() ? "" : sample.get(0));
        int lead = declared.matches() ? 1 : 0;
        char separator = options.separator() != null
                ? options.separator()
                : lead > 0 ? declared.group(2).charAt(0) : separator(sample, options);
        Iterator<String> sampled = sample.listIterator(lead);
        return new CsvRows(
                () -> sampled.hasNext() ? sampled.next() : lines.next(),
                separator,
                options.dialect() == Dialect.ASCII,
                options.trim(),
                lead + 1);
    }

    /**
     * Detects the separator. Prefers one that gives all rows the same number of cells, and then the one that gives the
     * first row the most cells. Decimal commas can fit that rule in a file without a header, so they rank last.
     */
    private static char separator(List<String> sample, ImportOptions options) throws IOException {
        if (options.dialect() == Dialect.ASCII) {
            return CsvRows.UNIT_SEPARATOR;
        }
        char best = ',';
        int most = 1;
        for (char candidate : SEPARATORS.toCharArray()) {
            int cells = score(sample, candidate, options.skip());
            if (cells > most || best == ',' && cells > EVEN_BONUS && hasCommasOnlyInNumbers(sample, options.skip())) {
                best = candidate;
                most = cells;
            }
        }
        if (options.dialect() != Dialect.CSV) {
            return best;
        }
        if (most > EVEN_BONUS && score(sample, ',', options.skip()) <= 1) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "CSV",
                    "--csv means commas, but the cells of " + options.file().path() + " are separated by "
                            + describe(best) + ".",
                    "Omit --csv or, to import each line as one cell, add --colsep ,");
        }
        return ',';
    }

    private static boolean hasCommasOnlyInNumbers(List<String> sample, int skip) {
        return sample.stream()
                .skip(skip)
                .noneMatch(line -> COMMA_OUTSIDE_NUMBER.matcher(line).find());
    }

    /**
     * Returns a score for how well a separator fits the sample; higher is better. The score is the first row's cell
     * count, plus a large bonus if all sampled rows have that many cells.
     */
    private static int score(List<String> sample, char separator, int skip) throws IOException {
        Iterator<String> lines = sample.iterator();
        CsvRows rows = new CsvRows(() -> lines.hasNext() ? lines.next() : null, separator, false, false, 1);
        int first = 0;
        boolean even = true;
        try {
            rows.skip(skip);
            for (CsvRow row = rows.next(); row != null; row = rows.next()) {
                if (!row.isBlank()) {
                    first = first == 0 ? row.cells().size() : first;
                    even &= row.cells().size() == first;
                }
            }
        } catch (AgentException e) {
            even &= !lines.hasNext(); // tolerate a parse error if the sample ends inside a quoted cell
        }
        return first > 1 && even ? first + EVEN_BONUS : first;
    }

    /** Names a separator, so that the user can check it. */
    static String describe(char separator) {
        return switch (separator) {
            case ',' -> "commas";
            case ';' -> "semicolons";
            case '\t' -> "tabs";
            case CsvRows.UNIT_SEPARATOR -> "ASCII separators";
            default -> "'" + separator + "'";
        };
    }
}
