package io.quorlite.agent.sql.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports files into the table {@code t(v, other REAL)}. In a file's text, a slash stands for a line break. */
class CsvNumbersTest {
    @TempDir
    Path folder;

    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private String load(String type, String text, long transactionBytesMax, String... options) throws Exception {
        new ImportTransactions(connection).execute("CREATE TABLE IF NOT EXISTS t(v " + type + ", other REAL)");
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(Files.writeString(folder.resolve("in.csv"), text.replace('/', '\n'))
                .toString());
        arguments.add("t");
        return new CsvImport(connection, transactionBytesMax).run(arguments);
    }

    private String stored() throws SQLException {
        return String.join(" ", new Catalog(connection).texts("SELECT quote(v) FROM t ORDER BY rowid"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            REAL          | v;other/1,50/1.234,25/-0,5/ 7 /1,5e3 | 1.5 1234.25 -0.5 7.0 1500.0
            REAL          | V,other/"1,234.5"/"12,34,567"/.5/+2. | 1234.5 1234567.0 0.5 2.0
            DECIMAL(9, 2) | v;other/1 234,5/1\u00a0234/1'234/\u22123 | 1234.5 1234 1234 -3
            REAL          | v;other/1.234/2/3,5                  | 1234.0 2.0 3.5
            REAL          | v;other/1.234/2/3.5                  | 1.234 2.0 3.5
            REAL          | v;other/1,234;/1;2,5                 | 1.234 1.0
            INTEGER       | v;other/1.234;2,5                    | 1234
            REAL          | v,other/1.234,1                      | 1.234
            REAL          | v,other/"",1/" ",1                   | NULL NULL
            INTEGER       | v/007/9223372036854775807/9007199254740993.0 | 7 9223372036854775807 9007199254740993
            REAL          | v/0.10000000000000001/1.000000000000000056e-01/0.1000000000000000000/0e999 | 0.1 0.1 0.1 0.0
            BOOLEAN       | v/TRUE/f/1/no                        | 1 0 1 0
            DATE          | v;other/2024-02-01/01.02.2024/20240201/1,5 | '2024-02-01' '01.02.2024' 20240201 '1,5'
            DATETIME      | v/2024-02-01 08:30:00                | '2024-02-01 08:30:00'
            INTERVAL      | v/3 days                             | '3 days'
            NUM           | v;other/2024-02-01/1,5               | '2024-02-01' 1.5
            VARCHAR(9)    | v;other/007;1.5/1,50                 | '007' '1,50'
            ~~            | v;other/007/1,50                     | '007' '1,50'
            """)
    void storesTheValuesThatTheFileMeans(String type, String text, String expected) throws Exception {
        load(type, text, Long.MAX_VALUE);

        assertThat(stored()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            REAL    | v/1/NA                   | 3 | 'NA' in column v (REAL) is not a number
            MONEY   | v/$5                     | 2 | '$5' in column v (MONEY) is not a number
            BIGINT  | v;other/1,2,3            | 2 | is not a number
            REAL    | v;other/1,23.4           | 2 | is not a number
            BOOLEAN | v/maybe                  | 2 | is not true, false or a number
            REAL    | v;other/1.234            | 2 | is 1.234 with a decimal point, but 1234 with a decimal comma
            REAL    | v,other/"1,234"          | 2 | is 1234 with a decimal point, but 1.234 with a decimal comma
            INTEGER | v,other/1.234            | 2 | is 1.234 with a decimal point
            REAL    | v;other/48.137;1,5       | 2 | is 48.137 with a decimal point
            REAL    | v;other/1,5/2.5          | 3 | is no number with the decimal mark ',', which '1,5' in line 2 has
            NUMERIC | v/12345678901234567.89   | 2 | would be rounded to 1.2345678901234568E16
            DECIMAL | v/90071992547409.93      | 2 | would be rounded
            REAL    | v;other/1,234;48.1375    | 2 | is 1234 with a decimal point
            INTEGER | v;other/1.234;48.1375    | 2 | is 1.234 with a decimal point
            REAL    | v/9007199254740993       | 2 | would be rounded
            INTEGER | v/12345678901234567890   | 2 | would be rounded
            REAL    | v/1e-99999999999         | 2 | would be rounded to 0.0
            UUID    | v/12e45678               | 2 | would be rounded
            DATE    | v/01022024               | 2 | would become a number and lose its leading zeros
            DATE    | v/45322                  | 2 | looks like a spreadsheet's serial date
            """)
    void rejectsCellAndImportsNothing(String type, String text, int line, String problem) throws Exception {
        for (long transactionBytesMax : new long[] {Long.MAX_VALUE, 1}) {
            assertThatThrownBy(() -> load(type, text, transactionBytesMax))
                    .hasMessageStartingWith("Line " + line + " of " + folder.resolve("in.csv"))
                    .hasMessageContaining(problem);

            assertThat(stored()).isEmpty();
            assertThat(new Catalog(connection).tables()).containsExactly("t");
        }
    }

    @Test
    void optionDecidesAmbiguousNumbers() throws Exception {
        assertThat(load("REAL", "v;other/1.234", 1, "--decimal", "comma")).endsWith("semicolons, decimal comma)");
        load("REAL", "v;other/1.234", 1, "--decimal", "point");

        assertThat(stored()).isEqualTo("1234.0 1.234");
        assertThatThrownBy(() -> load("REAL", "v;other/1,5", 1, "--decimal", "point"))
                .hasMessageContaining("'.', which --decimal names");
    }

    @Test
    void decimalCommaBeyondTheSearchedRowsFailsTheImport() {
        String text = "v,other/" + ("1.234," + " ".repeat(1 << 20) + "/").repeat(6) + "\"1,5\",";

        assertThatThrownBy(() -> load("REAL", text, 1)).hasMessageContaining("which '1.234' in line 2 has");
    }

    @Test
    void decimalCommaIsNoSeparatorInFileWithoutHeader() throws Exception {
        load("REAL", "1,5;2,5/3,5;4,5", 1, "--no-header");

        assertThat(stored()).isEqualTo("1.5 3.5");
    }

    @Test
    void readsExtremeDoublesAsTheShellPrintsThem() throws Exception {
        for (double value :
                new double[] {Double.NEGATIVE_INFINITY, Double.MAX_VALUE, Double.MIN_VALUE, 0x1p-44, 1e23}) {
            assertThat(DecimalMark.stored(CellText.of(value), true)).isEqualTo(value);
        }
    }
}
