package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@code .import}. They include the options of the {@code sqlite3} shell.
 *
 * @param schema the table's schema; null to look the table up as SQL does
 * @param skip the number of leading lines to skip
 * @param header false if the user has said that the file has no header
 * @param keepEmpty whether to import rows without any value, instead of skipping them
 * @param trim whether to strip the whitespace around unquoted cells
 * @param separator the separator that the user has named; null to detect the separator
 * @param decimalMark the decimal mark that the user has named; null to detect the mark
 */
record ImportOptions(
        InputFile file,
        @Nullable String schema,
        String table,
        int skip,
        boolean header,
        boolean keepEmpty,
        boolean trim,
        Dialect dialect,
        @Nullable Character separator,
        @Nullable DecimalMark decimalMark) {
    private static final String USAGE = """
    Usage: .import [OPTION...] FILE TABLE
      --skip N        skips N leading lines
      --no-header     the file has no column names
      --keep-empty    imports rows without any value as NULLs
      --trim          strips the spaces around unquoted cells
      --decimal MARK  numbers have a decimal point or comma
      --csv           cells are separated by commas, as in sqlite3
      --ascii         cells and rows are separated by 0x1F and 0x1E, as in sqlite3
      --colsep CHAR   cells are separated by CHAR; \\t is a tab
      --encoding NAME the file is not UTF-8, but for example windows-1252
      --schema NAME   the table's schema: main or temp""";

    /** The file format that the user has named with an option of {@code sqlite3}, if any. */
    enum Dialect {
        DETECTED,
        CSV,
        ASCII
    }

    static ImportOptions parse(List<String> arguments) {
        List<String> names = new ArrayList<>();
        String schema = null;
        int skip = 0;
        boolean header = true;
        boolean keepEmpty = false;
        boolean trim = false;
        Dialect dialect = Dialect.DETECTED;
        Character separator = null;
        DecimalMark decimalMark = null;
        Charset encoding = StandardCharsets.UTF_8;
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word.startsWith("--") ? word.substring(1) : word) { // sqlite3 accepts one dash or two
                case "-skip" -> skip = lines(value(word, words));
                case "-no-header" -> header = false;
                case "-keep-empty" -> keepEmpty = true;
                case "-trim" -> trim = true;
                case "-csv" -> dialect = Dialect.CSV;
                case "-ascii" -> dialect = Dialect.ASCII;
                case "-colsep" -> separator = separator(value(word, words));
                case "-decimal" -> decimalMark = decimalMark(value(word, words));
                case "-encoding" -> encoding = InputFile.encoding(value(word, words));
                case "-schema" -> schema = value(word, words);
                case "-v" -> {} // -v is ignored: the summary is always printed
                default -> {
                    if (word.startsWith("--")) {
                        throw usage(".import has no option " + word + ".");
                    }
                    names.add(word);
                }
            }
        }
        if (names.size() != 2) {
            throw usage(".import takes a file and a table; put a name with spaces in quotes.");
        }
        return new ImportOptions(
                InputFile.named(names.get(0), encoding),
                schema,
                names.get(1),
                skip,
                header,
                keepEmpty,
                trim,
                dialect,
                separator,
                decimalMark);
    }

    /** Returns the quoted name of a table in the target table's schema. */
    String qualified(String name) {
        return (schema == null ? "" : Names.quoted(schema) + ".") + Names.quoted(name);
    }

    private static String value(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            throw usage(option + " takes a value.");
        }
        return words.next();
    }

    private static int lines(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw new AgentException(ErrorKind.USAGE, "--skip takes a number of lines, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private static char separator(String text) {
        if (text.equals("\\t")) {
            return '\t';
        }
        if (text.length() != 1 || text.equals("\"")) {
            throw new AgentException(
                    ErrorKind.USAGE, "--colsep takes one character other than a double quote, not '" + text + "'");
        }
        return text.charAt(0);
    }

    private static DecimalMark decimalMark(String text) {
        return switch (text) {
            case "point", "." -> DecimalMark.POINT;
            case "comma", "," -> DecimalMark.COMMA;
            default -> throw new AgentException(ErrorKind.USAGE, "--decimal takes point or comma, not '" + text + "'");
        };
    }

    private static AgentException usage(String problem) {
        return new AgentException(ErrorKind.USAGE, ErrorKind.USAGE.name(), problem, USAGE);
    }
}
