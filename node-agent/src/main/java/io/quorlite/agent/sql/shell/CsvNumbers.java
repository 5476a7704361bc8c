package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.internal.value.UtcDates;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the cells of a CSV file for a table's numeric columns, and rejects a cell that would become text or lose
 * digits there. The file's decimal mark follows from the first cell that is a number in only one notation. Does no I/O;
 * not thread-safe.
 */
final class CsvNumbers {
    private static final Map<String, Long> BOOLEANS =
            Map.of("true", 1L, "t", 1L, "yes", 1L, "false", 0L, "f", 0L, "no", 0L);

    /** The text that SQLite converts to a number in a column with a numeric affinity. */
    private static final Pattern SQL_NUMBER =
            Pattern.compile("\\s*+[-+]?(?=\\.?\\d)(?<whole>\\d*+)(\\.\\d*+)?([eE][-+]?\\d++)?\\s*+");

    private static final Pattern DATE_TYPE = Pattern.compile("(?i)DATE|TIMESTAMP");

    /** The end of a time whose offset has no colon, such as PostgreSQL's {@code +01}. */
    private static final Pattern SHORT_OFFSET = Pattern.compile("(:[\\d.]++[-+]\\d\\d)(\\d\\d)?$");

    /** The digits of the number of days since 1900, which spreadsheets save for a date cell without a format. */
    private static final int SERIAL_DATE_DIGITS = 5;

    private static final int YEAR_DIGITS = 4;
    private static final int SHOWN_CHARS_MAX = 60;

    /** A column that receives cells. */
    record Target(String name, String declaredType, ColumnKind kind, boolean utcDates) {}

    /** A cell that is not empty, with its number in each notation, or null if it is no number in that notation. */
    private record Cell(
            long line,
            int column,
            String text,
            @Nullable String withPoint,
            @Nullable String withComma) {
        boolean isAmbiguous() {
            return withPoint != null && withComma != null && !withPoint.equals(withComma);
        }
    }

    /** A row whose cells wait for {@link #values}. */
    static final class Row {
        private final long line;
        private final List<@Nullable Cell> cells = new ArrayList<>();

        private Row(long line) {
            this.line = line;
        }

        long line() {
            return line;
        }

        /** Returns the approximate heap size in bytes. */
        long bytes() {
            long bytes = 0;
            for (Cell cell : cells) {
                bytes += 128 + (cell == null ? 0 : 2L * cell.text.length());
            }
            return bytes;
        }
    }

    private final ImportOptions options;
    private final List<Target> targets;
    private final boolean pointByDefault;
    private final BitSet columnsWithMark = new BitSet(); // the columns in which a cell has shown the mark
    private @Nullable DecimalMark mark;
    private @Nullable Cell origin; // the cell that decided the mark; null if the user did

    /**
     * Creates the converter for one file.
     *
     * @param separator the file's separator. Spreadsheets write semicolons and tabs with the user's notation, whereas
     *     other files have a decimal point unless a cell shows otherwise
     */
    CsvNumbers(ImportOptions options, List<Target> targets, char separator) {
        this.options = options;
        this.targets = targets;
        this.pointByDefault = separator != ';' && separator != '\t';
        this.mark = options.decimalMark();
        columnsWithMark.set(0, mark == null ? 0 : targets.size());
    }

    /** Returns the decimal mark of the rows so far, or null if no number has needed one. */
    @Nullable DecimalMark mark() {
        return mark;
    }

    /** Parses the cells of a row, and learns the decimal mark from them. */
    Row read(long line, List<@Nullable String> texts) {
        Row row = new Row(line);
        for (int i = 0; i < texts.size(); i++) {
            String text = texts.get(i);
            if (text == null || !targets.get(i).kind.readsNumbers()) {
                row.cells.add(text == null ? null : new Cell(line, i, text, null, null));
                continue;
            }
            Cell cell = new Cell(line, i, text, DecimalMark.POINT.read(text), DecimalMark.COMMA.read(text));
            if ((cell.withPoint == null) != (cell.withComma == null)) {
                decide(cell, cell.withComma == null ? DecimalMark.POINT : DecimalMark.COMMA);
            }
            row.cells.add(cell);
        }
        return row;
    }

    private void decide(Cell cell, DecimalMark shown) {
        if (mark == null) {
            mark = shown;
            origin = cell;
        } else if (mark != shown) {
            throw error(
                    cell,
                    "is no number with the decimal mark '" + mark.symbol() + "', which "
                            + (origin == null
                                    ? "--decimal names"
                                    : quoted(origin) + " in line " + origin.line + " has"),
                    "Write all numbers of the file with the same decimal mark.");
        }
        columnsWithMark.set(cell.column);
    }

    /** Returns whether the row has a number such as 1,234, whose value later rows may decide. */
    boolean needsLaterRows(Row row) {
        for (Cell cell : row.cells) {
            if (cell != null && isInDoubt(cell)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the rows so far leave a cell's value open. A decimal comma in another column does not make 48.137
     * a whole number, because spreadsheets keep the decimal points of pasted values, such as coordinates. For the same
     * reason, such a point says nothing about a spreadsheet's other columns.
     */
    private boolean isInDoubt(Cell cell) {
        boolean needsOwnColumn = mark == DecimalMark.COMMA ? mayHaveDecimalPoint(cell) : !pointByDefault;
        return cell.isAmbiguous() && (mark == null || needsOwnColumn && !columnsWithMark.get(cell.column));
    }

    private boolean mayHaveDecimalPoint(Cell cell) {
        return cell.text.indexOf('.') >= 0 && targets.get(cell.column).kind != ColumnKind.INTEGER;
    }

    /** Returns the values to insert for a row: strings, numbers and nulls. */
    List<@Nullable Object> values(Row row) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Cell cell : row.cells) {
            values.add(cell == null ? null : value(cell, targets.get(cell.column).kind));
        }
        return values;
    }

    private @Nullable Object value(Cell cell, ColumnKind kind) {
        if (cell.withPoint != null || cell.withComma != null) {
            return stored(cell, number(cell));
        }
        Target target = targets.get(cell.column);
        if (kind == ColumnKind.CONVERTED_TEXT
                && target.utcDates
                && DATE_TYPE.matcher(target.declaredType).find()) {
            return utcDate(cell);
        }
        if (kind == ColumnKind.CONVERTED_TEXT) {
            requireUnharmed(cell);
        }
        if (!kind.readsNumbers() || kind == ColumnKind.NUMBER_OR_TEXT) {
            return cell.text;
        }
        if (cell.text.isBlank()) {
            return null;
        }
        Long truth = kind == ColumnKind.BOOLEAN ? BOOLEANS.get(cell.text.strip().toLowerCase(Locale.ROOT)) : null;
        if (truth == null) {
            throw error(
                    cell,
                    kind == ColumnKind.BOOLEAN ? "is not true, false or a number" : "is not a number",
                    "Correct the cell, or leave it empty for NULL. To convert such cells with SQL, import the file"
                            + " into a new table first.");
        }
        return truth;
    }

    private String number(Cell cell) {
        if (isInDoubt(cell)) {
            if (mark != null || !pointByDefault || !mayHaveDecimalPoint(cell)) {
                throw error(
                        cell,
                        "is " + cell.withPoint + " with a decimal point, but " + cell.withComma
                                + " with a decimal comma",
                        "Name the file's decimal mark with .import --decimal point or .import --decimal comma.");
            }
            decide(cell, DecimalMark.POINT);
        }
        return Objects.requireNonNull(mark == DecimalMark.COMMA ? cell.withComma : cell.withPoint);
    }

    private Number stored(Cell cell, String number) {
        Number stored = DecimalMark.stored(number, targets.get(cell.column).kind == ColumnKind.REAL);
        if (stored == null) {
            throw error(
                    cell,
                    "would be rounded to " + CellText.of(Double.parseDouble(number)),
                    "Declare the column as TEXT to keep all digits, or round the number in the file.");
        }
        return stored;
    }

    /** Returns a date in the form {@code utc}, or null for a blank cell. Any other text would sort wrongly. */
    private @Nullable String utcDate(Cell cell) {
        String text = SHORT_OFFSET
                .matcher(cell.text.strip())
                .replaceFirst(offset -> "$1:" + Objects.requireNonNullElse(offset.group(2), "00"));
        if (text.isEmpty()) {
            return null;
        }
        try {
            if (text.indexOf('-') == YEAR_DIGITS
                    && UtcDates.FORM.read(text, OffsetDateTime.class, null) instanceof OffsetDateTime date) {
                // A day's text differs from its midnight's, so the column's type must choose between them.
                boolean isDay = date.toLocalTime().equals(LocalTime.MIDNIGHT)
                        && targets.get(cell.column).declaredType.equalsIgnoreCase("DATE");
                return UtcDates.format(isDay ? date.toLocalDate() : date);
            }
        } catch (DateTimeException expected) {
            // reported below
        }
        throw error(
                cell,
                "is not a date in ISO format, so it would not sort with this database's dates",
                "Write dates as 2024-02-01 or 2024-02-01 08:30:00, or import the file into a new table and convert"
                        + " them with SQL. If your clients use another form, run PRAGMA quorlite_date_class = explicit.");
    }

    /** Checks that text, such as a date without separators, keeps its meaning if SQLite converts it to a number. */
    private void requireUnharmed(Cell cell) {
        Matcher number = SQL_NUMBER.matcher(cell.text);
        if (!number.matches()) {
            return;
        }
        if (number.group("whole").length() > 1 && number.group("whole").startsWith("0")) {
            throw error(
                    cell,
                    "would become a number and lose its leading zeros",
                    "Declare the column as TEXT, or write a date as 2024-02-01.");
        }
        if (number.group("whole").length() == SERIAL_DATE_DIGITS
                && DATE_TYPE.matcher(targets.get(cell.column).declaredType).find()) {
            throw error(
                    cell,
                    "looks like a spreadsheet's serial date, which SQLite would read as a day before 4400 BC",
                    "Format the dates as 2024-02-01, and save the file again.");
        }
        var unused = stored(cell, Objects.requireNonNull(DecimalMark.POINT.read(cell.text)));
    }

    private static String quoted(Cell cell) {
        String text = cell.text.length() > SHOWN_CHARS_MAX ? cell.text.substring(0, SHOWN_CHARS_MAX) + "…" : cell.text;
        return "'" + CellText.visible(text, false) + "'";
    }

    private AgentException error(Cell cell, String problem, String remedy) {
        Target target = targets.get(cell.column);
        return new AgentException(
                ErrorKind.USAGE,
                "CSV",
                "Line " + cell.line + " of " + options.file().path() + ": " + quoted(cell) + " in column "
                        + CellText.visible(target.name + " (" + target.declaredType + ") ", false) + problem + ".",
                "No row was imported. " + remedy);
    }
}
