package io.quorlite.jdbc.session.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.testing.Effort;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SqlSplitterTest {
    private static final int NO_SQLITE_MODULE = 3;

    /** For each script, prints 1 or 0 for every prefix that ends with a semicolon or a line break. */
    private static final String ORACLE = """
    import sys
    try:
        import sqlite3
    except ImportError:
        sys.exit(3)
    for line in sys.stdin:
        sql = bytes.fromhex(line).decode()
        # The line break ends a comment, because SQLite's versions disagree on a comment at the end of the text.
        prefixes = (";" + sql[: i + 1] + "\\n" for i, c in enumerate(sql) if c in ";\\n")
        print("".join(str(int(sqlite3.complete_statement(prefix))) for prefix in prefixes))
    """;

    private static final List<String> KEYWORDS = List.of(
            "CREATE",
            "create",
            "TRIGGER",
            "Trigger",
            "TEMP",
            "temporary",
            "END",
            "end",
            "EXPLAIN",
            "CREATE TRIGGER",
            ";",
            ";",
            ";",
            "; END",
            "; END;");

    private static final List<String> OTHER_TOKENS = List.of(
            "QUERY PLAN",
            "TABLE",
            "BEGIN",
            "x",
            "1",
            "é",
            "$",
            "_",
            "(",
            ")",
            ",",
            ".",
            "-",
            "/",
            "*",
            "'a;b'",
            "'\n;'",
            "\"end\"",
            "[trigger]",
            "`;`",
            "''",
            "/* ; */",
            "/*\n*/",
            "-- ;\n",
            "--",
            "'",
            "\"",
            "`",
            "[",
            "]",
            "/*",
            "*/");

    private static final List<String> GAPS = List.of(" ", " ", " ", " ", "\n", "\n", "", "\t", "\r\n", "\f", "/**/");

    @TempDir
    Path folder;

    @Test
    void agreesWithSqlite3Complete() throws Exception {
        List<String> scripts = scripts();
        List<String> expected = sqlite3Complete(scripts);

        assertThat(expected).hasSameSizeAs(scripts);
        for (int i = 0; i < scripts.size(); i++) {
            String script = scripts.get(i);
            StringBuilder complete = new StringBuilder();
            for (int end = 1; end <= script.length(); end++) {
                if (script.charAt(end - 1) == ';' || script.charAt(end - 1) == '\n') {
                    SqlSplitter splitter = new SqlSplitter(statement -> {});
                    lines(script.substring(0, end)).forEach(splitter::add);
                    complete.append(splitter.isUnfinished() ? 0 : 1);
                }
            }
            assertThat(complete.toString()).as(script).isEqualTo(expected.get(i));
        }
    }

    @Test
    void findsTheSameStatementsLineByLineAsAtOnce() {
        for (String script : scripts()) {
            List<SqlText> found = new ArrayList<>();
            SqlSplitter splitter = new SqlSplitter(found::add);
            lines(script).forEach(splitter::add);
            splitter.end();

            assertThat(found).as(script).isEqualTo(SqlText.split(script));
        }
    }

    /** Here the splitter follows SQLite's parser, which {@code sqlite3_complete()} does not. */
    @Test
    void byteOrderMarkIsWhitespace() {
        assertThat(SqlText.split("\ufeffCREATE TRIGGER t AFTER INSERT ON a BEGIN SELECT 1; END; SELECT 2"))
                .extracting(SqlText::verb)
                .containsExactly("CREATE", "SELECT");
    }

    private static Stream<String> lines(String script) {
        return Stream.of(script.split("(?<=\n)"));
    }

    private static List<String> scripts() {
        List<String> scripts = new ArrayList<>(
                List.of(
                        "CREATE TABLE jobs (id INTEGER, trigger TEXT);\nSELECT 1;\n",
                        "CREATE INDEX i ON trigger(a);\nCREATE VIEW trigger AS SELECT 1;\n",
                        "EXPLAIN QUERY PLAN CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN\nSELECT CASE 1 WHEN 1 THEN 2 END;\nEND;\n"));
        Random random = new Random(Seeds.first());
        for (int i = Effort.of(30_000); i > 0; i--) {
            StringBuilder script = new StringBuilder();
            for (int tokens = 1 + random.nextInt(14); tokens > 0; tokens--) {
                List<String> kind = random.nextInt(3) == 0 ? OTHER_TOKENS : KEYWORDS;
                script.append(kind.get(random.nextInt(kind.size()))).append(GAPS.get(random.nextInt(GAPS.size())));
            }
            scripts.add(script.append(';').toString());
        }
        return scripts;
    }

    /** Calls SQLite's function through Python, because sqlite-jdbc does not expose it. */
    private List<String> sqlite3Complete(List<String> scripts) throws Exception {
        Path input = Files.write(
                folder.resolve("scripts"),
                scripts.stream()
                        .map(script -> HexFormat.of().formatHex(script.getBytes(UTF_8)))
                        .toList());
        Process python;
        try {
            python = new ProcessBuilder("python3", "-c", ORACLE)
                    .redirectInput(input.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return abort("python3 is not on the path");
        }
        String output = new String(python.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(python.waitFor() != NO_SQLITE_MODULE, "python3 has no sqlite3 module");
        assertThat(python.exitValue()).as(output).isZero();
        return output.lines().toList();
    }
}
