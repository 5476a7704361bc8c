package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShellTest {
    private static final String ROW = "SELECT '007' a, 9007199254740993 b, NULL c, '' d, 0.1 e, x'6b38' f, '=1+1' g,"
            + " 'x' || char(27) || '[2J' || char(10) || 'y' h";

    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private Shell shell(StringWriter out, ShellSettings settings) {
        Database database = new Database() {
            @Override
            public Connection connection() {
                return connection;
            }

            @Override
            public void close() {}
        };
        return new Shell(database, new PrintWriter(out), settings, () -> false);
    }

    private String run(ShellSettings settings, String script) throws IOException {
        StringWriter out = new StringWriter();
        shell(out, settings).run(new ByteArrayInputStream(script.getBytes(UTF_8)), "UTF-8");
        return out.toString();
    }

    private String run(Mode mode, String script) throws IOException {
        return run(ShellSettings.forPipe(mode, true), script);
    }

    @Test
    void preservesValuesInEachMode() throws Exception {
        assertThat(run(Mode.CSV, ROW))
                .isEqualTo("a,b,c,d,e,f,g,h\n007,9007199254740993,,\"\",0.1,x'6b38',=1+1,\"x\u001b[2J\ny\"\n");
        assertThat(run(Mode.JSON, ROW))
                .isEqualTo("[{\"a\":\"007\",\"b\":\"9007199254740993\",\"c\":null,\"d\":\"\",\"e\":0.1,"
                        + "\"f\":{\"base64\":\"azg=\"},\"g\":\"=1+1\",\"h\":\"x\\u001b[2J\\ny\"}]\n");
        assertThat(run(Mode.TABLE, ROW)).isEqualTo("""
            a                   b  c     d    e  f        g     h
            ---  ----------------  ----  -  ---  -------  ----  -----------
            007  9007199254740993  NULL     0.1  x'6b38'  =1+1  x\\x1b[2J\\ny
            """);
        assertThat(run(Mode.LINE, "SELECT 'a' || char(10) || 'b' text, 2 n")).isEqualTo("text = a\nb\n   n = 2\n");
    }

    /** Ending the session would lose the tables that the user has created in it. */
    @Test
    void promptSurvivesErrorsWhilePreparingStatement() throws Exception {
        Database database = new Database() {
            @Override
            public Connection connection() {
                return connection;
            }

            @Override
            public void prepare(List<String> names) throws IOException {
                if (names.contains("lost")) {
                    throw new IOException("the disk is gone");
                }
                if (names.contains("damaged")) {
                    throw new StorageException("not a database");
                }
                if (names.contains("odd")) {
                    throw new IllegalStateException("what nobody thought of");
                }
            }

            @Override
            public void close() {}
        };
        StringWriter out = new StringWriter();
        Typed typed = new Typed("SELECT 1 lost;", "SELECT 1 damaged;", "SELECT 1 odd;", "SELECT 'here';");
        new Shell(database, new PrintWriter(out), ShellSettings.forPipe(Mode.CSV, false), () -> false)
                .runInteractive(typed);

        assertThat(typed.failures).containsExactly("the disk is gone", "not a database", "what nobody thought of");
        assertThat(out.toString()).contains("here");
    }

    /** CSV output is escaped on a terminal too, and truncated cells are marked. */
    @Test
    void escapesControlCharactersOnTerminal() throws Exception {
        assertThat(run(ShellSettings.forTerminal(Mode.CSV, true), ROW)).doesNotContain("\u001b");
        assertThat(run(ShellSettings.forTerminal(Mode.TABLE, true), ".width 5\nSELECT 'long text' a, 1 b"))
                .startsWith("a      b\n-----  -\nlong…  1\n")
                .contains(".width 0");
        assertThat(run(Mode.CSV, "CREATE TABLE \"a\u001b[2J\"(b);\n.tables")).isEqualTo("a\\x1b[2J\n");
        assertThat(run(ShellSettings.forPipe(Mode.CSV, true).onTerminal(true), ROW))
                .as("typed into a pipe")
                .doesNotContain("\u001b");
    }

    @Test
    void fitsTableToTerminalWidth() throws Exception {
        String wide = "SELECT '" + "a".repeat(40) + "' a, 12345678 b, '" + "日".repeat(30) + "' c;";

        String[] lines = run(ShellSettings.forTerminal(Mode.TABLE, true).withLineWidth(50), wide)
                .split("\n");

        assertThat(lines[1]).hasSize(50);
        assertThat(lines[2])
                .startsWith("aaaaaaaaaaaaaaaaaa")
                .contains("…  12345678  日日")
                .endsWith("日…");
    }

    @Test
    void helpFitsEightyColumns() throws Exception {
        assertThat(run(Mode.TABLE, ".help").lines())
                .hasSizeGreaterThan(8)
                .allMatch(line -> line.length() <= 80)
                .anyMatch(line -> line.startsWith(".import FILE TABLE "));
    }

    @Test
    void jsonKeepsColumnsWithDuplicateNames() throws Exception {
        assertThat(run(Mode.JSON, "SELECT 1 a, 2 a; SELECT 1 WHERE 0")).isEqualTo("[{\"a\":1,\"a:1\":2}]\n[]\n");
    }

    /** Uses more rows than are measured, and wide characters that take two columns. */
    @Test
    void alignsTableColumns() throws Exception {
        String table = run(
                Mode.TABLE,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)"
                        + " SELECT i, iif(i = 1, '日本', 'ab') text, i AS j FROM n");

        assertThat(table.lines()).hasSize(2002);
        assertThat(table).contains("\n  1  日本    1\n", "\n 12  ab     12\n", "\n2000  ab    2000\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT 1;\\nSELEC 2;\\nSELECT 3; | line 2: near \"SELEC\": syntax error",
                "SELECT 1;\\n.mode xml | line 2: .mode takes table, csv, json or line, not 'xml'",
                "SELECT 1;\\n\\n.tabels | line 3: Unknown command .tabels",
                "SELECT 1;\\n.schema nope | line 2: Table nope does not exist",
            })
    void scriptStopsAtFirstFailure(String script, String message) {
        StringWriter out = new StringWriter();

        assertThatThrownBy(() -> shell(out, ShellSettings.forPipe(Mode.CSV, false))
                        .run(
                                new ByteArrayInputStream(
                                        script.replace("\\n", "\n").getBytes(UTF_8)),
                                "UTF-8"))
                .isInstanceOf(AgentException.class)
                .hasMessageStartingWith(message);
        assertThat(out).hasToString("1\n");
    }

    @Test
    void omitsLineNumberForSingleLineArgument() {
        assertThatThrownBy(() -> shell(new StringWriter(), ShellSettings.forPipe(Mode.CSV, false))
                        .run("SELECT nope;\n"))
                .hasMessage("no such column: nope");
    }

    @Test
    void decodesStandardInputAsReadDoes(@TempDir Path folder) throws Exception {
        for (String charset : List.of("UTF-8", "UTF-16", "UTF-16LE", "windows-1252")) {
            byte[] script = "SELECT 1;\r\nSELECT hex('Zoë');".getBytes(charset);
            StringWriter out = new StringWriter();
            Shell shell = shell(out, ShellSettings.forPipe(Mode.CSV, false));

            shell.run(new ByteArrayInputStream(script), charset);
            shell.run(".read --encoding " + charset + " " + Files.write(folder.resolve("script.sql"), script));

            assertThat(out).as(charset).hasToString("1\n5A6FC3AB\n".repeat(2));
        }
    }

    @Test
    void runsEachStatementOfPipeBeforeReadingOn() throws Exception {
        StringWriter out = new StringWriter();
        Deque<String> writes = new ArrayDeque<>(List.of("SEL", "ECT 1;\n", "SELECT 'Zoë'\n;\n", ".quit\n"));
        List<String> printedBeforeRead = new ArrayList<>();
        InputStream pipe = new InputStream() {
            @Override
            public int read() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                printedBeforeRead.add(out.toString());
                byte[] written = writes.remove().getBytes(ISO_8859_1);
                System.arraycopy(written, 0, buffer, offset, written.length);
                return written.length;
            }
        };

        shell(out, ShellSettings.forPipe(Mode.CSV, false)).run(pipe, "ISO-8859-1");

        assertThat(printedBeforeRead).containsExactly("", "", "1\n", "1\nZoë\n");
    }

    @Test
    void columnNamedTriggerDoesNotSwallowTheScript() throws Exception {
        assertThat(run(Mode.CSV, "CREATE TABLE jobs (id INTEGER, trigger TEXT);\n.tables\n"))
                .isEqualTo("jobs\n");
    }

    @Test
    void keepsCarriageReturnInQuotesUnlessLinesEndWithIt() throws Exception {
        assertThat(run(Mode.CSV, "SELECT hex('a\rb\r\nc') h;")).isEqualTo("h\n610D620A63\n");
        assertThat(run(Mode.CSV, "SELECT -- old Mac\rhex('a\rb') h;\r.mode\r")).isEqualTo("h\n610A62\ncsv\n");
    }

    @Test
    void acceptsIndentedCommandsAndHashComments() throws Exception {
        assertThat(run(Mode.CSV, "# it's a comment\n  .mode\n\ufeff.mode\n")).isEqualTo("csv\ncsv\n");
    }

    @Test
    void rejectsZeroByte() {
        assertThatThrownBy(() -> run(Mode.CSV, "SELECT 1\0 WHERE 0;"))
                .hasMessageStartingWith("line 1: SQL cannot contain");
    }

    @Test
    void promptRejectsReplacementCharacter() throws Exception {
        Typed typed = new Typed("SELECT 'Zo\ufffd';");
        StringWriter out = new StringWriter();

        shell(out, ShellSettings.forTerminal(Mode.CSV, true)).runInteractive(typed);

        assertThat(out).hasToString("");
        assertThat(typed.failures).singleElement().asString().contains("U+FFFD");
    }

    @Test
    void csvOutputImportsAsTheSameRows(@TempDir Path folder) throws Exception {
        String csv = run(Mode.CSV, """
            CREATE TABLE t(a, b);
            INSERT INTO t VALUES ('', ''), (' ', NULL), (NULL, NULL), ('x;y', '"' || char(13, 10)), (NULL, '');
            SELECT * FROM t;""");

        assertThat(run(
                        Mode.JSON,
                        ".import --keep-empty " + Files.writeString(folder.resolve("t.csv"), csv)
                                + " copy\nSELECT * FROM copy"))
                .startsWith("Imported 5 rows")
                .endsWith(run(Mode.JSON, "SELECT * FROM t"));
    }

    /** A prompt that replays the given lines. */
    private static final class Typed implements Shell.Prompt {
        private final Deque<String> lines;
        private final List<String> failures = new ArrayList<>();
        private final List<Boolean> unfinished = new ArrayList<>();

        Typed(String... lines) {
            this.lines = new ArrayDeque<>(List.of(lines));
        }

        @Override
        public @Nullable String read(boolean isUnfinished) {
            unfinished.add(isUnfinished);
            return lines.poll();
        }

        @Override
        public int width() {
            return 80;
        }

        @Override
        public void failed(AgentException failure) {
            failures.add(String.valueOf(failure.getMessage()));
        }
    }

    @Test
    void interactiveSessionContinuesAfterFailure() throws Exception {
        Typed typed = new Typed(
                "CREATE TABLE t(a);",
                "INSERT INTO t",
                "VALUES (1),(2);",
                "SELECT nope; SELECT 5;",
                ".tables",
                ".quit",
                "x");
        StringWriter out = new StringWriter();

        shell(out, ShellSettings.forTerminal(Mode.CSV, true)).runInteractive(typed);

        assertThat(out).hasToString("(2 rows changed)\nt\n");
        assertThat(typed.failures).containsExactly("no such column: nope");
        assertThat(typed.unfinished).containsExactly(false, false, true, false, false, false);
        assertThat(typed.lines).containsExactly("x");
    }
}
