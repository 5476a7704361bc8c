package io.quorlite.jdbc.session.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.testing.fuzz.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fuzz target for the statement splitter and the classification of its statements. The splitter rejects no input,
 * so the target checks that the shell, which splits line by line, gets the same statements as the driver.
 */
class SplitterFuzzTest extends FuzzTarget {
    @Override
    protected List<byte[]> startingInputs(Path scratch) {
        return Stream.of(
                        "SELECT 'a;''\n', \"b\", `c`, [d;] -- e;\n; /* f;\n */ VALUES (changes(), last_insert_rowid())",
                        "EXPLAIN CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN\n DELETE FROM b;\n END;\nCOMMIT;",
                        "WITH x AS (SELECT 1)\nINSERT INTO t SELECT * FROM x RETURNING *; ROLLBACK TO s; ROLLBACK",
                        "PRAGMA main.foreign_keys = +1; PRAGMA query_only('on'); pragma table_xinfo(t);",
                        "\ufeffSELECT optimize(f), é FROM pragma_optimize, pragma_data_version; SELECT 'open")
                .map(sql -> sql.getBytes(UTF_8))
                .toList();
    }

    @Override
    protected boolean parse(byte[] input, Path scratch) {
        String text = new String(input, UTF_8);
        List<SqlText> statements = split(text);
        List<SqlText> byLine = split(text.split("(?<=\n)", -1));
        if (!byLine.equals(statements)) {
            throw new AssertionError("the lines give " + byLine + ", but the whole text gives " + statements);
        }
        for (SqlText statement : statements) {
            if (!split(statement.sql()).equals(List.of(statement))) {
                throw new AssertionError("the statement changes if it is split again: " + statement);
            }
            var unused = Arrays.asList(
                    statement.onlyReads(),
                    statement.asksForRowid(),
                    statement.asksForChanges(),
                    statement.asksForDataVersion(),
                    statement.rollsBack(),
                    DriverPragma.of(statement));
        }
        return true;
    }

    private static List<SqlText> split(String... parts) {
        List<SqlText> found = new ArrayList<>();
        SqlSplitter splitter = new SqlSplitter(found::add);
        Stream.of(parts).forEach(splitter::add);
        splitter.end();
        return found;
    }
}
