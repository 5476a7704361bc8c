package io.quorlite.agent.sql.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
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
    void detectsByteOrderMarkSeparatorAndLineEnding(String charset, String marked, String separator, String end)
            throws Exception {
        String text = PEOPLE.replace("§", separator.replace("T", "\t"))
                .replace("\n", end.replace("\\r", "\r").replace("\\n", "\n"));
        Path file = file(text, Charset.forName(charset), marked.equals("y") ? "\ufeff" : "");

        assertThat(load("--encoding", marked.equals("y") ? "UTF-8" : charset, file.toString(), "people"))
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
                .isEqualTo("Imported 2 rows into t, 1 of them with fewer cells than columns: a, b (UTF-8, commas)"
                        + "\nSkipped 2 empty rows; --keep-empty imports them as NULLs");
        assertThat(rows("SELECT a || coalesce(b, ' null') FROM t")).containsExactly("12", "3 null");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Report\\n\\na,b\\n1,2 | Line 3 of the CSV file has 2 cells, but line 1 defines 1 column",
                "Report,,x\\na,b,c    | The CSV header in line 1 has no name for column 2",
                "Report,,\\n1,2,3    | Line 2 of the CSV file has 3 cells, but line 1 defines 1 column",
                "From,May,\\na,b,c   | The CSV header in line 1 has no name for column 3",
                "a,b\\n1,~2\\n3,4     | line 2 of the CSV file: Unclosed quoted field",
                "a,b\\n1,~2~3\\n      | line 2 of the CSV file: Unexpected character after closing quote",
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

    private void execute(String script) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(script);
        }
    }

    private String loadWith(String options, String text) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
        arguments.addAll(List.of(file(text, Charset.forName("UTF-8"), "").toString(), "t"));
        return load(arguments.toArray(String[]::new));
    }

    @Test
    void keepsRowsOfQuotedEmptyCells() throws Exception {
        assertThat(load("\"\",\"\"\na,b\n\"\",\"\"\n\" \",\n")).startsWith("Imported 2 rows into t: a, b");
        assertThat(rows("SELECT quote(a) || quote(b) FROM t")).containsExactly("''" + "''", "' 'NULL");
    }

    @Test
    void namesUnnamedIndexColumnOfPandas() throws Exception {
        assertThat(load(",name\n0,Ana\n")).startsWith("Imported 1 row into t: column1, name");
        load(",name\n1,Bo\n");
        assertThat(rows("SELECT column1 || name FROM t")).containsExactly("0Ana", "1Bo");
    }

    @Test
    void reportsUnnamedAndGeneratedColumnsThatItIgnores() throws Exception {
        execute("CREATE TABLE t(name, loud AS (upper(name)))");
        assertThat(load(",name,loud\n0,Ana,ANA\n")).endsWith("unnamed or generated columns: 1, 3");
        assertThat(rows("SELECT name || loud FROM t")).containsExactly("AnaANA");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "--csv                   | 1,2",
                "--csv                   | b,a/2,1",
                "-csv -v -skip 1         | First,Second/1,2",
                "--csv --skip 1          | b,a/2,1",
                "--skip 1                | a,b/1,2",
                "--skip 1                | \"Q1\" for 5\" pipes/a,b/1,2",
                "--skip 1                | \"Q1\" sales, net/a;b/1;2",
                "--colsep :              | a:b/1:2",
                "--colsep \\t            | a\tb/1\t2",
                "--schema main --csv     | 1,2",
            })
    void acceptsOptionsOfSqlite3(String options, String text) throws Exception {
        execute("CREATE TABLE t(a, b)");
        loadWith(options, text.replace('/', '\n'));
        assertThat(rows("SELECT a || '+' || b FROM t")).containsExactly("1+2");
    }

    @Test
    void importsAsciiFormatIntoTemporaryTable() throws Exception {
        execute("CREATE TABLE t(other)");
        loadWith("--ascii --schema temp", "a\037b\036\"1\n\0372,\036");
        assertThat(rows("SELECT a || '+' || b FROM temp.t")).containsExactly("\"1\n+2,");
    }

    @Test
    void reportsSpacesAfterSeparatorsAndTrimsOnRequest() throws Exception {
        assertThat(load("a, b\n1, 2\n")).endsWith("--trim strips them");
        assertThat(loadWith("--trim", "a, b\n1, 3 \n1, \" 4\"\n")).doesNotContain("--trim");
        assertThat(rows("SELECT b FROM t")).containsExactly(" 2", "3", " 4");
    }

    @Test
    void fileWithOnlySkippedHeaderAddsNoRow() throws Exception {
        execute("CREATE TABLE t(a, b)");
        assertThat(loadWith("--csv --skip 1", "a,b\n")).startsWith("Imported 0 rows");
        assertThatThrownBy(() -> loadWith("--skip 1", "Title\n\"\",\"\"\n"))
                .hasMessageContaining("line 2 has no column names");
    }

    @Test
    void detectsRowsOfAnotherImportInStagingTable() throws Exception {
        execute("CREATE TABLE t(a)");
        Connection disturbed = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")
                            && arguments[0].toString().startsWith("INSERT")) {
                        execute("INSERT OR IGNORE INTO \"import into t\" VALUES (1, 'other')");
                    }
                    return method.invoke(connection, arguments);
                });
        String path = file("a\n1\n", Charset.forName("UTF-8"), "").toString();

        assertThatThrownBy(() -> new CsvImport(disturbed, 1).run(List.of(path, "t")))
                .hasMessageStartingWith("Another .import");
        assertThat(rows("SELECT a FROM t")).isEmpty();
    }

    @Test
    void rejectsOptionsThatDoNotFit() {
        assertThatThrownBy(() -> loadWith("--csv", "a;b\n1;2\n")).hasMessageContaining("separated by semicolons");
        assertThatThrownBy(() -> loadWith("--tsv", "a\n")).hasMessage(".import has no option --tsv.");
    }

    /** The second row spans two lines, and refers to a parent that follows it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1,,x,7   | UNIQUE constraint failed: t.id",
                "4,,a,7   | UNIQUE constraint failed: t.name",
                "4,,,7    | NOT NULL constraint failed: t.name",
                "4,,bad,7 | CHECK constraint failed",
                "1.5,,x,7 | datatype mismatch",
                "4,6,x,7  | FOREIGN KEY constraint failed",
                "4,,x,8   | FOREIGN KEY constraint failed",
            })
    void constraintErrorNamesItsLine(String row, String problem) throws Exception {
        execute("""
            PRAGMA foreign_keys = ON;
            CREATE TABLE team(id INTEGER PRIMARY KEY);
            INSERT INTO team VALUES (7);
            CREATE TABLE t(id INTEGER PRIMARY KEY, boss REFERENCES t, name NOT NULL UNIQUE ON CONFLICT ROLLBACK CHECK (name <> 'bad'),
              team REFERENCES team(id) DEFERRABLE INITIALLY DEFERRED);""");
        for (long limit : new long[] {Long.MAX_VALUE, 1}) {
            transactionBytesMax = limit;

            assertThatThrownBy(() -> load("id,boss,name,team\n1,,a,7\n2,5,\"b\nb\",\n\n" + row + "\n5,1,e,7\n"))
                    .hasMessageStartingWith("Line 6 of " + folder.resolve("a file.csv") + ": " + problem);

            assertThat(rows("SELECT id FROM t")).isEmpty();
            assertThat(assertTables()).containsExactly("t", "team");
        }
    }

    @Test
    void failedImportKeepsTheOpenTransaction() throws Exception {
        execute("CREATE TABLE t(a UNIQUE); BEGIN; INSERT INTO t VALUES ('1')");
        assertThatThrownBy(() -> load("a\n2\n1\n")).hasMessageStartingWith("Line 3 of");
        execute("COMMIT");
        assertThat(rows("SELECT a FROM t")).containsExactly("1");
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

    /** Repeated names become those that sqlite3 gives them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Key,Label,Label         | 1,2,3     | Key,Label_2,Label_3
            a,b,A                   | x,y,z     | a_1,b,A_3
            Key,Label,Label,Label_2 | 1,2,3,4   | Key,Label_02,Label_03,Label_2
            id,,value               | 1,2,3     | id,column2,value
            id,Q1,,Q2,              | v,w,x,y,z | id,Q1,column3,Q2,column5
            ,a,column1              | 1,2,3     | column1_,a,column1
            """)
    void namesRepeatedAndUnnamedColumnsAndAppendsToThem(String header, String row, String names) throws Exception {
        String text = header + ",,\n" + row + ",,\n";
        assertThat(load(text)).contains("repeated or missing name");
        load(text);

        assertThat(rows("SELECT group_concat(name) FROM pragma_table_info('t')"))
                .containsExactly(names);
        assertThat(rows("SELECT concat_ws(',', " + names + ") FROM t")).containsExactly(row, row);
    }

    @Test
    void keepsUnnamedLastColumnThatOnlyALaterRowFills() throws Exception {
        load("id,Colours,,\n1,red,,\n2,red,green,\n");
        assertThat(rows("SELECT column3 FROM t")).containsExactly(null, "green");
    }

    @Test
    void dropsNoValueOfRepeatedOrUnnamedColumnThatTheTableLacks() throws Exception {
        execute("CREATE TABLE t(a, b)");
        assertThatThrownBy(() -> load("a,b,b\n1,2,3")).hasMessageContainingAll("repeats the name 'b'", "b_2");
        assertThatThrownBy(() -> load("a,,b\n1,2,3")).hasMessageContaining("no name for column 2");
        load("a,,b\n1,,3");
        assertThat(rows("SELECT a || b FROM t")).containsExactly("13");
    }
}
