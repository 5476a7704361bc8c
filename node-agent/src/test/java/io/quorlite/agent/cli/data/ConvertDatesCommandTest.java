package io.quorlite.agent.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Full
@Timeout(120)
class ConvertDatesCommandTest {
    private static final String CONVERT = "convert-dates shop --date-class integer --zone America/New_York";

    @TempDir
    Path folder;

    @TempDir
    Path undo;

    /** Runs {@code sql} with arguments that spaces separate, and returns its output. */
    private String sql(int exitCode, String arguments, String... more) {
        List<String> line = new ArrayList<>(List.of(("sql " + arguments + " --data-dir " + folder).split(" ", -1)));
        line.addAll(List.of(more));
        StringWriter out = new StringWriter();
        PrintWriter both = new PrintWriter(out);
        int actual =
                CommandLines.execute(Map.of(), parser -> parser.setOut(both).setErr(both), line.toArray(String[]::new));
        assertThat(actual).as(out.toString()).isEqualTo(exitCode);
        return out.toString();
    }

    private String content() {
        return sql(0, "shop -o quiet", "-c", "PRAGMA quorlite_date_class; SELECT * FROM orders");
    }

    @Test
    void convertsConfirmedColumnsAndPutsTheUndoCopyBack() throws Exception {
        List<Integer> ports = FreePorts.draw(2);
        try (QuorliteNode node = QuorliteNode.builder(folder)
                .set("listen.peer", "127.0.0.1:" + ports.get(0))
                .set("listen.admin", "127.0.0.1:" + ports.get(1))
                .init()
                .start()) {
            node.awaitReady(Duration.ofSeconds(60));
            var source = node.store().databases().source("shop");
            try (Connection dump = new QuorliteDataSource(source, Map.of("date_class", "shell")).getConnection()) {
                dump.createStatement()
                        .execute("PRAGMA foreign_keys = OFF; CREATE TABLE orders(placed TIMESTAMP, due DATE);"
                                + " INSERT INTO orders VALUES (1580531415500, 1580446800000)");
            }
            String before = "none\n1580531415500,1580446800000\n";

            assertThat(sql(2, "convert-dates shop")).contains("--date-class", "--zone");
            assertThat(sql(2, CONVERT + " --column orders.due=day"))
                    .contains("instant, local-datetime, date, time, keep");
            assertThat(sql(2, CONVERT + " --yes"))
                    .contains("--column orders.placed=MEANING", "--column orders.due=date");
            String stated = CONVERT + " --column orders.placed=instant --column orders.due=date --undo-dir " + undo;
            assertThat(sql(0, stated + " --dry-run --yes")).contains("as instant: '2020-02-01 04:30:15.500'");
            assertThat(content()).isEqualTo(before);

            String copy = sql(0, stated + " --yes -o quiet").strip();
            assertThat(sql(0, stated)).contains("already has the form utc");
            assertThat(content()).isEqualTo("utc\n2020-02-01 04:30:15.500,2020-01-31\n");

            sql(0, "other --create", "-c", "CREATE TABLE kept(n); INSERT INTO kept VALUES (7)");
            assertThat(sql(5, "convert-dates other --yes --undo " + copy)).contains("shop.db", "other.db");
            assertThat(sql(0, "other -o quiet", "-c", "SELECT n FROM kept")).isEqualTo("7\n");

            sql(0, "convert-dates shop --yes --undo " + copy);
            assertThat(content()).isEqualTo(before);
        }
    }
}
