package io.quorlite.agent.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.Function;

class CsvImportTest {
    /** Sample CSV in which § stands for the separator. */
    private static final String PEOPLE =
            "name§age§note\nAna§007§\"says \"\"hi\"\", twice\"\nCé§§\"\"\nBo§\"1,5\"§=1+1\n";

    @TempDir
    Path folder;

    private Connection connection;
    private long transactionBytesMax = Long.MAX_VALUE;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private Path file(String text, Charset charset, String mark) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(mark.getBytes(charset));
        bytes.write(text.getBytes(charset));
        return Files.write(folder.resolve("a file.csv"), bytes.toByteArray());
    }

    private String load(String... arguments) throws Exception {
        return new CsvImport(connection, transactionBytesMax).run(List.of(arguments));
    }

    private String load(String text) throws Exception {
        return load(file(text, Charset.forName("UTF-8"), "").toString(), "t");
    }

    private List<String> rows(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            while (found.next()) {
                rows.add(found.getString(1));
            }
        }
        return rows;
    }

    /** Simulates Ctrl-C in the middle of an import. */
    @Test
    void cancelledImportLeavesNoRows() throws Exception {
        CsvImport csvImport = new CsvImport(connection, transactionBytesMax);
        Function.create(connection, "press", new Function() {
            @Override
            protected void xFunc() {
                csvImport.cancel();
            }
        });
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(a)");
            statement.execute("CREATE TEMP TRIGGER c AFTER INSERT ON t WHEN new.a = '2' BEGIN SELECT press(); END");
        }
        String path = file("a\n1\n2\n3\n", Charset.forName("UTF-8"), "").toString();

        assertThatThrownBy(() -> csvImport.run(List.of(path, "t"))).hasMessageStartingWith("Interrupted");
        assertThat(rows("SELECT a FROM t")).isEmpty();
    }

    /** A file that exceeds the transaction limit must still be imported completely or not at all. */
    @Test
    void importAboveTransactionLimitIsAtomic() throws Exception {
        transactionBytesMax = 1;
        assertThat(load("a,b\n1,2\n3,4\n")).startsWith("Imported 2 rows into t: a, b");
        assertThat(load("b\n5\n")).startsWith("Imported 1 row into t: b");
        assertThat(rows("SELECT a || b FROM t WHERE a IS NOT NULL")).containsExactly("12", "34");
        assertThatThrownBy(() -> load("a,b\n1,2\n1,2,3\n")).hasMessageContaining("has 3 cells");
        assertThat(rows("SELECT count(*) FROM t")).containsExactly("3");
        assertThat(assertTables()).containsExactly("t");
    }

    /** Covers the formats that spreadsheets, Windows and older programs write. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "UTF-8        | n | , | \\n",
                "UTF-8        | y | ; | \\r\\n",
                "UTF-8        | n | T | \\r",
                "UTF-16LE     | y | T | \\r\\n",
                "UTF-16BE     | n | ; | \\n",
                "windows-1252 | n | ; | \\r\\n",
            })
    void detectsEncodingSeparatorAndLineEnding(String charset, String marked, String separator, String end)
            throws Exception {
        String text = PEOPLE.replace("§", separator.replace("T", "\t"))
                .replace("\n", end.replace("\\r", "\r").replace("\\n", "\n"));
        Path file = file(text, Charset.forName(charset), marked.equals("y") ? "\ufeff" : "");

        assertThat(load(file.toString(), "people"))
                .startsWith("Imported 3 rows into people: name, age, note (" + charset + ", ");

        assertThat(rows("SELECT name || '|' || coalesce(age, 'null') || '|' || note FROM people"))
                .containsExactly("Ana|007|says \"hi\", twice", "Cé|null|", "Bo|1,5|=1+1");
    }

    @Test
    void honoursExcelSeparatorLine() throws Exception {
        assertThat(load("sep=;\r\na;b,c\r\n1;2\r\n")).isEqualTo("Imported 1 row into t: a, b,c (UTF-8, semicolons)");
    }

    @Test
    void ignoresEmptyRowsAndTrailingColumns() throws Exception {
        assertThat(load("a,b,,\n,,,\n1,2,,\n\n3\n"))
                .isEqualTo("Imported 2 rows into t, 1 of them with fewer cells than columns: a, b (UTF-8, commas)");
        assertThat(rows("SELECT a || coalesce(b, ' null') FROM t")).containsExactly("12", "3 null");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Report\\n\\na,b\\n1,2 | Line 3 of the CSV file has 2 cells, but line 1 defines 1 column",
                "Report,,x\\na,b,c    | The CSV header in line 1 has no name for column 2",
                "a,b\\n1,~2\\n3,4     | line 2 of the CSV file: unclosed quote (~)",
                "a,b\\n1,~2~3\\n      | line 2 of the CSV file: unexpected text after a closing quote",
                "                     | There are no rows in",
            })
    void reportsMalformedCsvAndCreatesNoTable(String text, String problem) {
        String written = text == null ? "" : text.replace("\\n", "\n").replace('~', '"');

        assertThatThrownBy(() -> load(written)).hasMessageContaining(problem.replace('~', '"'));

        assertThat(assertTables()).isEmpty();
    }

    private List<String> assertTables() {
        try {
            return new Catalog(connection).tables();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void appendsToExistingTableByColumnName() throws Exception {
        load("a,b\n1,2\n");
        load("B,A\n4,3\n");
        Path file = file("Title\n5,6\n", Charset.forName("UTF-8"), "");
        load("--no-header", "--skip", "1", file.toString(), "t");

        assertThat(rows("SELECT a || b FROM t")).containsExactly("12", "34", "56");
        assertThatThrownBy(() -> load("a,c\n1,2\n"))
                .hasMessageContaining("a column 'c' that does not exist in table t");
    }
}
