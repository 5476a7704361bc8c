package io.quorlite.agent.sql.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatementReaderTest {
    private static List<ShellStatement> read(String text) {
        StatementReader reader = new StatementReader();
        List<ShellStatement> statements = new ArrayList<>();
        for (String line : text.split("\n", -1)) {
            reader.add(line);
            take(reader, statements);
        }
        reader.end();
        take(reader, statements);
        assertThat(reader.isUnfinished()).isFalse();
        return statements;
    }

    private static void take(StatementReader reader, List<ShellStatement> statements) {
        for (ShellStatement next = reader.next(); next != null; next = reader.next()) {
            statements.add(next);
        }
    }

    @Test
    void ignoresSemicolonsInQuotesAndComments() {
        assertThat(read("""
            SELECT ';', "a;b", [c;d], `e;f`, 'it''s;' -- not; here
              /* nor; here */ ; SELECT
            2;;
            SELECT 3\
            """))
                .extracting(ShellStatement::text)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("SELECT ';'").endsWith("'it''s;'"),
                        second -> assertThat(second).isEqualTo("SELECT\n2"),
                        third -> assertThat(third).isEqualTo("SELECT 3"));
    }

    @Test
    void triggerStatementEndsAfterItsBody() {
        String trigger = """
            CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN
              SELECT CASE WHEN 1 THEN 2 END;
              -- the end;
              DELETE FROM b;
            END\
            """;

        assertThat(read(trigger + ";\nSELECT 1;"))
                .extracting(ShellStatement::text)
                .containsExactly(trigger, "SELECT 1");
    }

    @Test
    void recordsLineNumbersAndIdentifiers() {
        List<ShellStatement> statements =
                read("-- first\n\nSELECT 'history' FROM \"KV\";\nSELECT\n2; /*\n*/ SELECT 3; SELECT\n4;");

        assertThat(statements).extracting(ShellStatement::line).containsExactly(3, 4, 6, 6);
        assertThat(statements.get(0).words()).containsExactlyInAnyOrder("select", "from", "kv");
    }

    @Test
    void emptyInputAndCommentsYieldNoStatement() {
        assertThat(read("\n ; -- a comment\n/* another */ ;\n")).isEmpty();
    }
}
