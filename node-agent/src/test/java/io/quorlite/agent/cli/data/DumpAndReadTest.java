package io.quorlite.agent.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.sql.shell.Mode;
import io.quorlite.agent.sql.shell.Shell;
import io.quorlite.agent.sql.shell.ShellSettings;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shell commands {@code .dump} and {@code .read} on replicated databases. */
@Timeout(120)
class DumpAndReadTest {
    private static final String SCHEMA = """
    CREATE TABLE child(parent REFERENCES "my ""table"(id), twice AS (parent * 2), note);
    CREATE TABLE "my ""table"(id INTEGER PRIMARY KEY AUTOINCREMENT, v);
    CREATE VIRTUAL TABLE search USING fts5(body);
    CREATE TRIGGER indexing AFTER INSERT ON child BEGIN INSERT INTO search VALUES (new.note); END;
    CREATE VIEW found AS SELECT * FROM search('fox');
    CREATE INDEX by_note ON child(note);
    INSERT INTO "my ""table"(v) VALUES (NULL), (''), (x''), (x'00ff'), (-9223372036854775808), (0.1 + 0.2), (1e7), (-9e999), (5e-324),
      ('it''s; Zoë 😀'), (char(10) || '.quit' || char(10)), (char(13, 10, 0, 27)), (CAST(x'c328' AS TEXT)), ('007'), ('last');
    DELETE FROM "my ""table" WHERE v = 'last';
    INSERT INTO child VALUES (1, 'red fox');
    """;

    private static final String CONTENTS = """
    SELECT id, typeof(v), iif(typeof(v) = 'real', v, hex(v)) FROM "my ""table";
    SELECT * FROM child, found, sqlite_sequence;
    SELECT sql FROM sqlite_schema ORDER BY name;
    PRAGMA integrity_check;
    """;

    @TempDir
    Path temp;

    private Datastore store;

    @BeforeEach
    void open() throws Exception {
        store = Datastore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private String run(String database, String script) throws Exception {
        return run(store.databases().dataSource(database).getConnection(), script);
    }

    private static String run(Connection connection, String script) throws Exception {
        StringWriter out = new StringWriter();
        try (ClusterDatabase database = new ClusterDatabase(connection)) {
            new Shell(database, new PrintWriter(out), ShellSettings.forPipe(Mode.CSV, false), () -> false).run(script);
        }
        return out.toString();
    }

    @Test
    void dumpRestoresEveryValueInQuorliteAndInSqlite() throws Exception {
        String expected = run("source", SCHEMA + CONTENTS);
        String restore =
                ".read " + Files.writeString(temp.resolve("dump.sql"), run("source", ".dump")) + "\n" + CONTENTS;

        assertThat(run("copy", restore)).isEqualTo(expected).contains("red fox");
        assertThat(run(DriverManager.getConnection("jdbc:sqlite::memory:"), restore))
                .isEqualTo(expected);
    }

    @Test
    void dumpsSelectedTablesAndLeavesTransactionStateUnchanged() throws Exception {
        assertThat(run("source", SCHEMA + ".dump search\nDELETE FROM search;"))
                .contains("search_data")
                .doesNotContain("child");
        assertThat(run("source", "BEGIN; UPDATE child SET note = 'new';\n.dump chi%\nROLLBACK;"))
                .contains("VALUES(1,'new')", "by_note", "indexing")
                .doesNotContain("search_data");
        assertThatThrownBy(() -> run("source", ".dump missing")).hasMessageContaining("matches missing");
    }

    @Test
    void readDetectsEncodingAndReportsPlaceOfError() throws Exception {
        Path script = temp.resolve("script.sql");
        for (String charset : List.of("UTF-8", "UTF-16", "windows-1252")) {
            Files.writeString(script, "-- names\r\nSELECT 'Zoë'", Charset.forName(charset));
            assertThat(run("db", ".read " + script + "\nSELECT 2;")).isEqualTo("Zoë\n2\n");
        }
        Files.writeString(script, "SELECT 1;\nSELECT * FROM missing;");
        assertThatThrownBy(() -> run("db", ".read " + script)).hasMessage(script + ", line 2: no such table: missing");
        Files.writeString(script, ".read " + script);
        assertThatThrownBy(() -> run("db", ".read " + script)).hasMessageContaining("reads itself");
    }
}
